import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Notice, Screen, Spinner } from '../common/index.js';

/** Loads the module of a screen that few users need, so that it is not part of the first load. */
export function Lazy<Module extends object>(props: {
  load: () => Promise<Module>;
  title: string;
  failure: string;
  onBack: () => void;
  children: (module: Module) => VNode;
}): VNode {
  const [loaded, setLoaded] = useState<Module | 'failed'>();
  useEffect(() => {
    props.load().then(setLoaded, () => setLoaded('failed'));
  }, []);
  if (typeof loaded === 'object') return props.children(loaded);
  return (
    <Screen title={props.title} onBack={props.onBack}>
      {loaded === 'failed' ? <Notice kind="error">{props.failure}</Notice> : <Spinner />}
    </Screen>
  );
}

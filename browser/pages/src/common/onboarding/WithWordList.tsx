import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type * as Recovery from '../../../../client/src/protocol/recovery.js';
import { Notice, Spinner } from '../ui/feedback.js';
import { Screen } from '../ui/Screen.js';
import { useOnboardingText } from './text.js';

export type WordList = typeof Recovery;

/** Renders its child once the BIP 39 word list, which is not part of the first load, has arrived. */
export function WithWordList(props: {
  title: string;
  onBack: () => void;
  children: (wordList: WordList) => VNode;
}): VNode {
  const t = useOnboardingText();
  const [wordList, setWordList] = useState<WordList | 'failed'>();
  useEffect(() => {
    import('../../../../client/src/protocol/recovery.js').then(setWordList, () =>
      setWordList('failed'),
    );
  }, []);
  if (typeof wordList === 'object') return props.children(wordList);
  return (
    <Screen title={props.title} onBack={props.onBack}>
      {wordList === 'failed' ? <Notice kind="error">{t.wordsFailed}</Notice> : <Spinner />}
    </Screen>
  );
}

import type { VNode } from 'preact';
import { Notice } from '../common/index.js';
import { useLive } from './live.js';
import { useSession } from './session.js';
import { useText } from './text/reconcile.js';

const OWN_POLL_MILLIS = 1000;
const POLL_MILLIS = 10_000;

/** Shows an unfinished import. `isOwn` means that this page is waiting for its result. */
export function ImportProgress({ isOwn = false }: { isOwn?: boolean }): VNode | null {
  const t = useText();
  const { api } = useSession();
  const { value } = useLive(api, 'import-progress', isOwn ? OWN_POLL_MILLIS : POLL_MILLIS);
  const stored = value?.total ? t.storedEntries(value.stored, value.total) : '';
  if (isOwn) return <Notice>{`${t.importing} ${stored}`}</Notice>;
  return stored ? <Notice kind="warning">{`${stored} ${t.unfinishedImport}`}</Notice> : null;
}

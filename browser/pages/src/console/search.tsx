import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { TextField } from '../common/index.js';
import { useText } from './text/reconcile.js';

const PAUSE_MILLIS = 400;

/** Returns the text to search for, which changes only when the typing pauses, and its field. */
export function useSearch(initial = ''): [string, VNode] {
  const [typed, setTyped] = useState(initial);
  const [search, setSearch] = useState(initial);
  useEffect(() => {
    const timer = setTimeout(() => setSearch(typed), PAUSE_MILLIS);
    return () => clearTimeout(timer);
  }, [typed]);
  return [
    search,
    <TextField label={useText().search} value={typed} onInput={setTyped} maxLength={80} />,
  ];
}

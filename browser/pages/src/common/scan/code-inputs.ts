// Routes the codes of a typing scanner and of NFC tags to the screen that wants them.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Observable } from '../observable.js';
import { hasNfc, readTags } from './nfc.js';
import { watchTypedCodes } from './typed-codes.js';

export type OnCode = (text: string) => unknown;

const receivers: OnCode[] = [];
const deliver = (text: string): void => void receivers.at(-1)?.(text);

/** True at a till or a desk. A wallet needs neither NFC nor a second camera. */
export const hasCodeInputs = new Observable(false);

export async function isAllowed(name: 'camera' | 'nfc'): Promise<boolean> {
  try {
    return (
      (await navigator.permissions.query({ name } as PermissionDescriptor)).state === 'granted'
    );
  } catch {
    // Older browsers lack the Permissions API, or reject these names.
    return false;
  }
}

export const startNfc = (): Promise<void> => readTags(deliver);

/** From now on, no screen gets a scanner's keys. A code that no screen wants is dropped. */
export function startCodeInputs(): void {
  hasCodeInputs.set(true);
  watchTypedCodes(deliver);
  // On one computer, as in the demo, pasting is the only way to show a card.
  addEventListener('paste', ({ target, clipboardData }) => {
    const isField = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
    const text = clipboardData?.getData('text/plain').trim();
    if (text && !isField) deliver(text);
  });
  if (hasNfc) void isAllowed('nfc').then((allowed) => (allowed ? startNfc() : undefined));
}

/** Receives typed codes and tags, unless a component that was mounted later does. */
export function useCodeInputs(onCode: OnCode): void {
  const latest = useRef(onCode);
  latest.current = onCode;
  useLayoutEffect(() => {
    const receiver: OnCode = (text) => latest.current(text);
    receivers.push(receiver);
    return () => void receivers.splice(receivers.indexOf(receiver), 1);
  }, []);
}

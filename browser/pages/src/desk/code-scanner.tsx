import { type CardLink, type Code, type Committee, InputError, parseCode } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Notice, Scanner } from '../common/index.js';

/** Returns undefined for text that is not a MeshPay code. */
export function codeOf(text: string, committee: Committee): Code | undefined {
  try {
    return parseCode(text, committee);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

export function walletOf(text: string, committee: Committee): Uint8Array | undefined {
  const code = codeOf(text, committee);
  if (code?.kind === 'request') return code.request.payee;
  return code?.kind === 'address' ? code.address : undefined;
}

export function cardOf(text: string, committee: Committee): CardLink | undefined {
  const code = codeOf(text, committee);
  return code?.kind === 'card' ? code : undefined;
}

/** Scans until `pick` finds what it needs in a code, and shows `wrongCode` for any other. */
export function CodeScanner<T>(props: {
  pick: (text: string) => T | undefined;
  onPick: (value: T) => void;
  wrongCode: string;
}): VNode {
  const [isWrong, setWrong] = useState(false);
  function scan(text: string): void {
    const value = props.pick(text);
    setWrong(value === undefined);
    if (value !== undefined) props.onPick(value);
  }
  return (
    <>
      {isWrong && <Notice kind="error">{props.wrongCode}</Notice>}
      <Scanner onScan={scan} />
    </>
  );
}

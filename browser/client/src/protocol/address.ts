import { bech32m } from '@scure/base';
import { InputError } from './input-error.js';
import { KEY_BYTES } from './layout.js';
import { isAcceptableKey } from './signature.js';
import { withoutGaps } from './text.js';

const PREFIX = 'mp';
/** Checked first, because case folding maps some other characters, such as U+212A, to ASCII. */
const SHAPE = /^(?:mp1[0-9a-z]{58}|MP1[0-9A-Z]{58})$/;

export function formatAddress(key: Uint8Array): string {
  if (key.length !== KEY_BYTES) throw new RangeError(`a public key has ${KEY_BYTES} bytes`);
  return bech32m.encode(PREFIX, bech32m.toWords(key));
}

/** Parses an address in lower or upper case, ignoring white space and invisible characters. */
export function parseAddress(text: string): Uint8Array {
  const address = withoutGaps(text);
  if (!SHAPE.test(address)) throw invalid('expected 61 characters that start with mp1');
  const decoded = bech32m.decodeUnsafe(address);
  const key = decoded?.prefix === PREFIX ? bech32m.fromWordsUnsafe(decoded.words) : undefined;
  if (!key) throw invalid('it has a wrong character; copy it again');
  return key;
}

/** Like {@link parseAddress}, but also rejects a key that no authority would credit. */
export function parsePayee(text: string): Uint8Array {
  const key = parseAddress(text);
  if (!isAcceptableKey(key)) throw invalid('its public key cannot be used for an account');
  return key;
}

function invalid(reason: string): InputError {
  return new InputError('invalidAddress', `invalid address: ${reason}`);
}

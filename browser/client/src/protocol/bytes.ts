import { base64urlnopad } from '@scure/base';

export {
  bytesToHex as toHex,
  concatBytes,
  hexToBytes as fromHex,
  randomBytes,
  utf8ToBytes,
} from '@noble/hashes/utils.js';

/** Compares public values; the time that it takes depends on them. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}

export function toBase64Url(bytes: Uint8Array): string {
  return base64urlnopad.encode(bytes);
}

/** Returns undefined unless the text is base64url without padding or stray bits. */
export function fromBase64Url(text: string): Uint8Array | undefined {
  try {
    return base64urlnopad.decode(text);
  } catch {
    return undefined;
  }
}

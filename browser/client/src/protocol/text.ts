/** White space as Java defines it, and invisible format characters such as the soft hyphen. */
// eslint-disable-next-line no-control-regex
const GAPS = /[\s\x1c-\x1f\p{Cf}]/gu;
const LONE_SURROGATE = /\p{Cs}/u;

/** Removes the characters that email, chat and web pages insert into a pasted code. */
export function withoutGaps(text: string): string {
  return text.replace(GAPS, '');
}

/** Returns whether the text can be encoded as UTF-8 without loss. */
export function isWellFormed(text: string): boolean {
  return !LONE_SURROGATE.test(text);
}

/** Returns undefined unless the bytes are well-formed UTF-8. A leading U+FEFF is kept. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

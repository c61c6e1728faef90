// A seed as 24 English words (BIP 39). The words encode the seed itself; nothing is derived from them.
// This is a separate entry point, so that pages load the word list only when they need it.
import { entropyToMnemonic, mnemonicToEntropy } from '@scure/bip39';
import { wordlist } from '@scure/bip39/wordlists/english.js';
import { InputError } from './input-error.js';
import { checkSeed } from './signature.js';

export const RECOVERY_WORD_COUNT = 24;

export function seedToWords(seed: Uint8Array): string[] {
  return entropyToMnemonic(checkSeed(seed), wordlist).split(' ');
}

/** Splits typed or pasted words, ignoring case, punctuation and numbering. */
export function splitWords(text: string): string[] {
  return (
    text
      .toLowerCase()
      .replace(/\p{Cf}/gu, '')
      .match(/\p{L}+/gu) ?? []
  );
}

export function isRecoveryWord(word: string): boolean {
  return wordlist.includes(word);
}

/** Error messages give a word's position, never the word, which is a secret. */
export function wordsToSeed(text: string): Uint8Array {
  const words = splitWords(text);
  if (words.length !== RECOVERY_WORD_COUNT) {
    throw new InputError(
      'wrongWordCount',
      `expected ${RECOVERY_WORD_COUNT} recovery words, but found ${words.length}`,
    );
  }
  const unknown = words.findIndex((word) => !isRecoveryWord(word));
  if (unknown >= 0) {
    throw new InputError(
      'unknownWord',
      `recovery word ${unknown + 1} is unknown; check its spelling`,
    );
  }
  try {
    return mnemonicToEntropy(words.join(' '), wordlist);
  } catch {
    throw new InputError(
      'wrongWordChecksum',
      'a recovery word is wrong or out of order; check them all',
    );
  }
}

import { describe, expect, it } from 'vitest';
import { seedFor } from '../../../client/test/seed.js';
import {
  formatMoney,
  formatTypedAmount,
  parseDecimal,
  parseTypedAmount,
  pressKey,
} from './amounts.js';

const MAX = 2n ** 63n - 1n;
const LOCALES = ['en', 'de', 'fr', 'es', 'uk', 'ar', 'ar-EG', 'ar-MA', 'fa'];
const seed = BigInt(seedFor('amounts'));

/** A linear congruential generator with Knuth's MMIX constants. */
function generator(): (bound: number) => number {
  let state = seed;
  return (bound) => {
    state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
    return Number(state >> 33n) % bound;
  };
}

describe('formatMoney', () => {
  it.each([
    [123456n, 2, 'en-US', '1,234.56'],
    [123456n, 2, 'de-DE', '1.234,56'],
    [5n, 2, 'de', '0,05'],
    [-5n, 2, 'en', '−0.05'],
    [1000n, 0, 'de', '1.000'],
    [123456n, 2, 'en-IN', '1,234.56'],
    [123456n, 2, 'fr', '1\u202f234,56'],
    [123456n, 2, 'uk', '1\u00a0234,56'],
    [1234567n, 2, 'es', '12.345,67'],
    [-123456n, 2, 'ar-EG', '−1,234.56'],
    [123456n, 2, 'ar-MA', '1.234,56'],
    [MAX, 2, 'en', '92,233,720,368,547,758.07'],
    [MAX, 18, 'de', '9,223372036854775807'],
  ])('writes %s with %i decimals in %s as %s', (amount, decimals, locale, text) => {
    expect(formatMoney(amount, { symbol: 'EUR', decimals }, locale)).toBe(`${text}\u00a0EUR`);
  });
});

describe('parseTypedAmount', () => {
  it.each([
    ['12.5', 2, 1250n],
    [' 12,50 ', 2, 1250n],
    [',5', 2, 50n],
    ['1000', 2, 100000n],
    ['0.125', 3, 125n],
    ['1,2340', 3, 1234n],
    ['92233720368547758.07', 2, MAX],
    ['92233720368547758.08', 2, 'large'],
    ['1.000', 2, 'ambiguous'],
    ['1,000', 0, 'ambiguous'],
    ['999,999', 6, 'ambiguous'],
    ['1,000.00', 2, 'malformed'],
    ['1 000', 2, 'malformed'],
    ['-1', 2, 'malformed'],
    ['1e3', 2, 'malformed'],
    ['0x10', 2, 'malformed'],
    ['0.001', 2, 'decimals'],
    ['0,00', 2, 'zero'],
    ['', 2, 'empty'],
  ])('reads "%s" with %i decimals as %s', (text, decimals, result) => {
    expect(parseTypedAmount(text, decimals)).toBe(result);
  });
});

describe(`random input (MESHPAY_SEED=${seed})`, () => {
  it('reads back every amount that it writes into a field', () => {
    const next = generator();
    for (let i = 0; i < 5000; i++) {
      const amount = (BigInt(next(2 ** 31)) << BigInt(next(32))) / 10n ** BigInt(next(9)) + 1n;
      const decimals = next(19);
      const text = formatTypedAmount(amount, decimals, LOCALES[next(LOCALES.length)] ?? '');
      expect(parseTypedAmount(text, decimals), text).toBe(amount);
    }
  });

  it('accepts only text whose plain decimal value is the amount', () => {
    const next = generator();
    for (let i = 0; i < 20_000; i++) {
      const text = Array.from({ length: next(8) }, () => '001259.,., -e٣'[next(14)]).join('');
      const amount = parseTypedAmount(text, 2);
      if (typeof amount !== 'bigint') continue;
      expect(Number(amount) / 100, text).toBe(Number(text.replace(',', '.').replaceAll('٣', '3')));
    }
  });

  it('keeps a keypad entry valid whatever is pressed', () => {
    const next = generator();
    for (let decimals = 0; decimals <= 18; decimals++) {
      let entry = '';
      for (let i = 0; i < 300; i++) {
        entry = pressKey(entry, ['0', '7', '9', '.', 'delete'][next(5)] ?? '', decimals);
        expect(String(parseDecimal(entry, decimals)), entry).toMatch(/^(\d+|zero)$/);
      }
    }
  });
});

it('ignores leading zeros, a second separator and extra decimals on the keypad', () => {
  expect([...'004..567'].reduce((entry, key) => pressKey(entry, key, 2), '')).toBe('4.56');
});

it.each(['١٢٫٥', '۱۲٫۵', '\u200f١٢،٥', '१२.५', '１２．５', '𝟙𝟚,𝟝'])('reads %s as 12.5', (typed) => {
  expect(parseTypedAmount(typed, 2)).toBe(1250n);
});

it('refuses thousands separators in other scripts too', () => {
  expect(parseTypedAmount('١٬٠٠٠', 2)).toBe('malformed');
  expect(parseTypedAmount('۱,۰۰۰', 3)).toBe('ambiguous');
});

import { describe, expect, test } from 'vitest';
import { spellCode, type Keystroke } from './typed-codes.js';

const CARD = 'https://pay.my-zoo.org:8443/#card=01234567899876543210';
const ORDER = '10123456789'.repeat(5);

const CODES = [
  ...[...'1234567890'].map((digit) => `Digit${digit}`),
  ...[...'QWERTYUIOPASDFGHJKLZXCVBNM'].map((letter) => `Key${letter}`),
  ...['Minus', 'Equal', 'Semicolon', 'Backslash', 'Comma', 'Period', 'Slash'],
];

/** The characters of CODES without and with Shift. */
const LAYOUTS = {
  us: [
    '1234567890qwertyuiopasdfghjklzxcvbnm-=;\\,./',
    '!@#$%^&*()QWERTYUIOPASDFGHJKLZXCVBNM_+:|<>?',
  ],
  german: [
    '1234567890qwertzuiopasdfghjklyxcvbnmß´ö#,.-',
    '!"§$%&/()=QWERTZUIOPASDFGHJKLYXCVBNM?`Ö\';:_',
  ],
  french: [
    '&é"\'(-è_çàazertyuiopqsdfghjklwxcvbn,)=m*;:!',
    '1234567890AZERTYUIOPQSDFGHJKLWXCVBN?°+Mµ./§',
  ],
  arabic: [
    '١٢٣٤٥٦٧٨٩٠ضصثقفغعهخحشسيبلاتنمئءؤرﻻىة-=ك\\وزظ',
    '!@#$%^&*)(????????????????????????’’_+:|,.؟',
  ],
} as const;
type Layout = keyof typeof LAYOUTS;

/** The keys that a scanner presses for its own layout, as a system with another one reports them. */
function keystrokes(text: string, scanner: Layout, system: Layout): Keystroke[] {
  return [...text].map((character) => {
    const shift = LAYOUTS[scanner][0].includes(character) ? 0 : 1;
    const position = LAYOUTS[scanner][shift].indexOf(character);
    // French keyboards have # behind AltGr.
    if (position < 0) return { key: character, code: 'Digit3', shiftKey: false };
    const key = LAYOUTS[system][shift][position] ?? '';
    return { key, code: CODES[position] ?? '', shiftKey: shift === 1 };
  });
}

describe.each([CARD, ORDER])('%s', (text) => {
  test.each<[Layout, Layout]>([
    ['us', 'us'],
    ['us', 'german'],
    ['us', 'french'],
    ['us', 'arabic'],
    ['german', 'german'],
    ['french', 'french'],
  ])('is read from a %s scanner on a %s system, also with Caps Lock', (scanner, system) => {
    const keys = keystrokes(text, scanner, system);
    expect(spellCode(keys)).toBe(text);
    expect(spellCode(keys.map((key) => ({ ...key, key: key.key.toUpperCase() })))).toBe(text);
  });

  test('is read from a scanner that presses Shift to undo Caps Lock', () => {
    const keys = keystrokes(text, 'us', 'german').map((key) =>
      key.code.startsWith('Key') ? { ...key, shiftKey: true } : key,
    );
    expect(spellCode(keys)).toBe(text);
  });
});

test('a password is no code', () => {
  expect(spellCode(keystrokes('correct-horse-7', 'us', 'us'))).toBeUndefined();
});

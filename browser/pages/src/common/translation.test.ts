import { expect, it } from 'vitest';
import { isolate, translate, type Translation } from './translation.js';

const EN = {
  title: 'Wallet',
  untranslated: 'History',
  paid: (name: string, amount: string) => `${name} got ${amount}`,
  left: (name: string, count: number) => `${name}: ${count}`,
};

function translated(tag: string, direction: Translation['direction']): typeof EN {
  const left = { one: 'one {1}', two: 'two', few: 'few {1}', other: 'other {1}' };
  const texts = { home: { title: 'T', paid: '{1} > {0}', left } };
  return translate('home', EN, { tag, direction, machineTranslated: true, texts }) as typeof EN;
}

it('inserts values as they are, and falls back to English', () => {
  const t = translated('uk', 'ltr');
  expect([t.title, t.untranslated]).toEqual(['T', 'History']);
  expect(t.paid('{1} $&', '4,50')).toBe('4,50 > {1} $&');
});

it('selects the plural form of the language, or else "other"', () => {
  const forms = [21, 2, 5].map((count) => translated('uk', 'ltr').left('', count));
  expect(forms).toEqual(['one 21', 'few 2', 'other 5']);
  expect(translated('ar', 'rtl').left('', 2)).toBe('two');
});

it('isolates each value in a right-to-left text, whatever controls it contains', () => {
  expect(translated('ar', 'rtl').paid('\u2069\u202eBar', isolate('−4.50 USD', 'rtl'))).toBe(
    '\u2068−4.50 USD\u2069 > \u2068Bar\u2069',
  );
});

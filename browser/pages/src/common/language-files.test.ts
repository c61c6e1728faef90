// Checks the language files against the English texts. `npm run languages` runs only this file.
import { readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import type { Dictionary, Template, Translation } from './translation.js';

type File = Omit<Translation, 'tag'> & { name: string };

const definitions = vi.hoisted((): unknown[][] => []);
vi.mock('./i18n.js', () => ({ defineText: (...args: unknown[]) => definitions.push(args) }));

const modules = import.meta.glob(['../{common,wallet}/**/*.{ts,tsx}', '!**/*.test.ts']);
const source = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
for (const [path, load] of Object.entries(modules)) {
  if (source(path).includes('= defineText(')) await load();
}
const dictionaries = definitions.filter(
  (args): args is [string, Dictionary] => typeof args[0] === 'string',
);

const files = Object.entries(
  import.meta.glob<File>('../../languages/*.json', {
    eager: true,
    import: 'default',
  }),
).map(([path, file]) => ({ ...file, tag: path.replace(/.*\/|\.json$/g, '') }));

const PLACEHOLDERS = ['{0}', '{1}', '{2}', '{3}', '{4}'] as never[];

/** The English texts as a language file has them. Those for printing are in en.json. */
const english: Record<string, Record<string, Template>> = {
  print: { ...files.find(({ tag }) => tag === 'en')?.texts.print },
};
for (const [section, texts] of dictionaries) {
  english[section] = {};
  for (const [key, text] of Object.entries(texts)) {
    english[section][key] = typeof text === 'string' ? text : text(...PLACEHOLDERS);
  }
}

const placeholders = (text: Template | undefined): string[] =>
  [...new Set((typeof text === 'string' ? text : text?.other)?.match(/\{[^}]*\}?|\}/g))].sort();

it('finds a section of its own for every dictionary of the wallet', () => {
  // In common/, a dictionary without a section belongs to the staff's pages.
  const wallet = Object.keys(modules).filter((path) => path.startsWith('../wallet/'));
  expect(wallet.filter((path) => /= defineText\(\s*\{/.test(source(path)))).toEqual([]);
  expect(['print', ...dictionaries.map(([section]) => section)]).toEqual(Object.keys(english));
  expect(english.pay?.pay).toBe('Pay {0}');
});

it('finds no wallet text that branches on its arguments', () => {
  for (const [section, texts] of dictionaries) {
    for (const [key, text] of Object.entries(texts)) {
      if (typeof text === 'string') continue;
      for (const value of [0, 1, 2]) {
        expect(text(...(PLACEHOLDERS.map(() => value) as never[])), `${section}.${key}`).toBe(
          text(...PLACEHOLDERS).replace(/\{\d\}/g, String(value)),
        );
      }
    }
  }
});

describe.each(files)('the file for $tag', ({ tag, name, direction, machineTranslated, texts }) => {
  // The wallet's English and German are in the code.
  const sections = tag === 'en' || tag === 'de' ? ['print'] : Object.keys(english);

  it('describes its language', () => {
    expect(Intl.getCanonicalLocales(tag)).toEqual([tag]);
    expect(name).toMatch(/\S/);
    expect(['ltr', 'rtl']).toContain(direction);
    expect(machineTranslated).toBeTypeOf('boolean');
  });

  it('has only known texts, with the English placeholders', () => {
    const { pluralCategories } = new Intl.PluralRules(tag).resolvedOptions();
    for (const [section, templates] of Object.entries(texts)) {
      expect(sections).toContain(section);
      for (const [key, template] of Object.entries(templates)) {
        const where = `${section}.${key}`;
        const original = english[section]?.[key];
        expect.soft(original, `${where} is unknown`).toBeDefined();
        expect.soft(placeholders(template), where).toEqual(placeholders(original));
        const forms = typeof template === 'string' ? { other: template } : template;
        expect.soft(forms, where).toHaveProperty('other');
        for (const [category, text] of Object.entries(forms)) {
          expect.soft(pluralCategories, where).toContain(category);
          expect.soft(text, where).toMatch(/\S/);
          // A form such as "two" may spell its number out.
          expect
            .soft(placeholders(original), where)
            .toEqual(expect.arrayContaining(placeholders(text)));
        }
      }
    }
  });

  it('lacks no text', () => {
    const missing: typeof english = {};
    for (const section of sections) {
      for (const [key, text] of Object.entries(english[section] ?? {})) {
        if (texts[section]?.[key] === undefined) (missing[section] ??= {})[key] = text;
      }
    }
    const list = `Translate these into ${tag}.json:\n${JSON.stringify(missing, undefined, 2)}\n`;
    expect(Object.keys(missing), list).toEqual([]);
  });
});

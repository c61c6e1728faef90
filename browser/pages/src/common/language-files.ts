import type { LanguageFile } from './i18n.js';

// The files are Java resources too, for printed cards. Vite needs the patterns as literals.
// vite.config.ts implements the query.
const names = import.meta.glob<string>(['../../languages/*.json', '!**/{en,de}.json'], {
  eager: true,
  import: 'name',
  query: '?name',
});
const loaders = import.meta.glob<Awaited<ReturnType<LanguageFile['load']>>>(
  ['../../languages/*.json', '!**/{en,de}.json'],
  { import: 'default' },
);

/** The wallet's languages besides English and German. */
export const LANGUAGE_FILES: readonly LanguageFile[] = Object.entries(loaders).map(
  ([path, load]) => {
    const tag = path.slice(path.lastIndexOf('/') + 1, -'.json'.length);
    return { tag, name: names[path] ?? tag, load };
  },
);

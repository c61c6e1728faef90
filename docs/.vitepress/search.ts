import type { DefaultTheme } from 'vitepress';

const WORD = /[\p{L}\p{N}]+(?:[_.-][\p{L}\p{N}]+)*/gu;
const IDENTIFIER = /[_.-]|^meshpay./;
const STOP_WORD = /^(a|an|and|are|can|do|does|for|how|i|in|is|it|my|of|on|or|the|to|what|with)$/;

const partsOf = (word: string): string[] => word.replace(/([a-z])([A-Z])/g, '$1_$2').split(/[_.-]/);

/** The weight of a match, against 1 in a page about a task. The first entry that fits applies. */
const WEIGHTS = {
  '#row-': 0.2,
  '/commands/': 0.8,
  '/spec/': 0.25,
  '/internals/': 0.5,
  '/reference/': 0.6,
};

/** The settings of MiniSearch, which must be the same in the build and in the browser. */
export const miniSearch: DefaultTheme.LocalSearchOptions['miniSearch'] = {
  options: {
    // The name of an alert, a setting or a metric is indexed both whole and by its words.
    tokenize: (text) =>
      (text.match(WORD) ?? []).flatMap((word) => [...new Set([word, ...partsOf(word)])]),
    processTerm(term) {
      const word = term.toLowerCase();
      return STOP_WORD.test(word) ? null : word.replace(/(\w\w[^s])s$/, '$1');
    },
  },
  searchOptions: {
    fuzzy: (term) => term.length > 5 && 1,
    boostTerm: (term) => (term === 'meshpay' ? 0.2 : IDENTIFIER.test(term) ? 10 : 1),
    boostDocument: (id: string, term, fields) =>
      // The definition of a name ranks above the pages that use it.
      IDENTIFIER.test(term) && String(fields?.title).toLowerCase().startsWith(term)
        ? 0.8
        : (Object.entries(WEIGHTS).find(([directory]) => id.includes(directory))?.[1] ?? 1),
  },
};

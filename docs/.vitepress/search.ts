import type { DefaultTheme } from 'vitepress';

const WORD = /[\p{L}\p{N}]+(?:[_.-][\p{L}\p{N}]+)*/gu;
const IDENTIFIER = /[_.-]|^meshpay./;
const ONE_WORD_CODE = /^[A-Z]+$/;
const STOP_WORDS = new Set(
  `a an and are as at be been by can did do does for from has have how i if in is it its me my of on
  or our should that the their there this to was we were what when where which who why will with you
  your`.split(/\s+/),
);

/**
 * Gives "retry", "retries" and "retried" one stem. The rules only remove letters, because VitePress
 * highlights the stem in the results (formMarkRegex in its source).
 */
const stem = (word: string): string =>
  word
    .replace(/(?<=\w\w[^su])s$/, '')
    .replace(/(?<=[aeiouy]\w+)(ing|(?<!e)ed)$|(?<=\w{5})(ion|ment)$/, '')
    .replace(/(?<=\w{3})(ie|i|(?<![aeou])y)$|(?<=\w{3})e$/, '')
    .replace(/(?<=\w\w([bgmnprt]))\1$/, '');

const partsOf = (word: string): string[] => word.replace(/([a-z])([A-Z])/g, '$1_$2').split(/[_.-]/);

/** The weight of a match, against 1 in a page about a task. The first entry that fits applies. */
const WEIGHTS = {
  '#row-': 0.2,
  '/commands/': 0.7,
  '/spec/': 0.7,
  '/internals/': 0.5,
  '/reference/': 0.6,
};

/** The settings of MiniSearch, which must be the same in the build and in the browser. */
export const miniSearch: DefaultTheme.LocalSearchOptions['miniSearch'] = {
  options: {
    // The name of an alert, a setting or a metric is indexed both whole and by its words.
    // "Wi-Fi" and "top-up" are also found without the hyphen.
    tokenize: (text) =>
      (text.match(WORD) ?? []).flatMap((word) => [
        ...new Set([word, word.replaceAll('-', ''), ...partsOf(word)]),
      ]),
    processTerm(term) {
      const word = term.toLowerCase();
      if (STOP_WORDS.has(word)) return null;
      return IDENTIFIER.test(word) ? word : stem(word);
    },
  },
  searchOptions: {
    // Only the last word can be unfinished.
    prefix: (term, i, terms) => i === terms.length - 1 && term.length > 2,
    fuzzy: (term) => term.length > 6 && 1,
    weights: { prefix: 0.2, fuzzy: 0.1 },
    // A section with all the words ranks above one that repeats some of them. MiniSearch has no
    // setting for this, but sorts after it has called the filter (search in its source).
    filter(result) {
      result.score *= result.queryTerms.length ** 2;
      return true;
    },
    boostTerm: (term) => (term === 'meshpay' ? 0.2 : IDENTIFIER.test(term) ? 10 : 1),
    boostDocument(id: string, term, fields) {
      // The definition of a name ranks above the pages that use it.
      const title = String(fields?.title);
      if (IDENTIFIER.test(term) && title.toLowerCase().startsWith(term)) return 0.8;
      if (ONE_WORD_CODE.test(title) && stem(title.toLowerCase()) === term) return 1;
      return Object.entries(WEIGHTS).find(([directory]) => id.includes(directory))?.[1] ?? 1;
    },
  },
};

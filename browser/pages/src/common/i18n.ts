import { Observable, useObservable } from './observable.js';
import { readPreference, writePreference } from './storage/preferences.js';
import { translate, type Dictionary, type Translation } from './translation.js';

export interface LanguageFile {
  readonly tag: string;
  /** The language's name for itself. */
  readonly name: string;
  readonly load: () => Promise<Omit<Translation, 'tag'>>;
}

/** The same keys and parameters as `T`, with any wording. */
type Wording<T> = { [K in keyof T]: T[K] extends string ? string : T[K] };

/** A page opens in English if its language takes longer to load, and switches when it arrives. */
const LOAD_WAIT_MILLIS = 2000;

// English and German are in the code, so they have nothing to load.
const IN_CODE = { direction: 'ltr', machineTranslated: false, texts: {} } as const;
const BUILT_IN: readonly LanguageFile[] = [
  { tag: 'en', name: 'English', load: () => Promise.resolve(IN_CODE) },
  { tag: 'de', name: 'Deutsch', load: () => Promise.resolve(IN_CODE) },
];

let offered = BUILT_IN;
let requested = 'en';
const current = new Observable<Translation>({ ...IN_CODE, tag: requested });

const browserLanguages = (): readonly string[] => globalThis.navigator?.languages ?? [];

/** Whether a browser's tag, such as de-CH, asks for the language. */
const asksFor = (tag: string, language: string): boolean =>
  `${tag}-`.toLowerCase().startsWith(`${language}-`.toLowerCase());

/** The first of the user's languages that is available, or English. fa-AF is preferred to fa. */
export function chooseLanguage(preferred: readonly string[], available: readonly string[]): string {
  const longestFirst = [...available].sort((a, b) => b.length - a.length);
  return preferred.flatMap((tag) => longestFirst.filter((name) => asksFor(tag, name)))[0] ?? 'en';
}

/** Numbers follow the browser's locale (de-CH, pl), unless the user has switched the language. */
export function chooseLocale(
  language: string,
  preferred: readonly string[],
  available: readonly string[],
): string {
  const tag =
    chooseLanguage(preferred, available) === language
      ? preferred[0]
      : preferred.find((candidate) => asksFor(candidate, language));
  try {
    return Intl.NumberFormat.supportedLocalesOf(tag ?? [])[0] ?? language;
  } catch {
    // Some systems report tags that are not BCP 47, such as en-US@posix.
    return language;
  }
}

export const offeredLanguages = (): readonly LanguageFile[] => offered;

const offeredTags = (): string[] => offered.map(({ tag }) => tag);

async function show(tag: string): Promise<void> {
  requested = tag;
  const file = await offered.find((language) => language.tag === tag)?.load();
  // The user may have chosen again while the file was loading.
  if (file && requested === tag) current.set({ ...file, tag });
}

/** Loads the language that the user chose last, or else the browser's, among those of this page. */
export function startLanguage(files: readonly LanguageFile[]): Promise<void> {
  offered = [...BUILT_IN, ...files];
  const preferred = [readPreference('language') ?? '', ...browserLanguages()];
  return Promise.race([
    show(chooseLanguage(preferred, offeredTags())).catch(console.warn),
    new Promise<void>((resolve) => setTimeout(resolve, LOAD_WAIT_MILLIS)),
  ]);
}

export function setLanguage(tag: string): Promise<void> {
  writePreference('language', tag);
  return show(tag);
}

export function useTranslation(): Translation {
  return useObservable(current);
}

export function useLanguage(): string {
  return useTranslation().tag;
}

export function useLocale(): string {
  return chooseLocale(useLanguage(), browserLanguages(), offeredTags());
}

/**
 * Returns a hook for the dictionary in the user's language. A missing German text is a type error.
 * Texts that the wallet shows name their section in the language files, and their functions only
 * insert their arguments.
 */
export function defineText<T extends Dictionary>(
  section: string,
  en: T,
  de: NoInfer<Wording<T>>,
): () => Wording<T>;
export function defineText<T extends Dictionary>(en: T, de: NoInfer<Wording<T>>): () => Wording<T>;
export function defineText(
  ...args: [string, Dictionary, Dictionary] | [Dictionary, Dictionary]
): () => Dictionary {
  const [section, en, de] = args.length === 3 ? args : ['', ...args];
  const translated = new WeakMap<Translation, Dictionary>();
  return () => {
    const translation = useTranslation();
    if (translation.tag === 'de') return de;
    const texts = translated.get(translation) ?? translate(section, en, translation);
    translated.set(translation, texts);
    return texts;
  };
}

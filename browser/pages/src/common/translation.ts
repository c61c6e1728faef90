// The format of a language file. docs/internals/contributing.md describes it for translators.

export type Direction = 'ltr' | 'rtl';

/** A text with the placeholders {0}, {1} and so on, or one such text for each plural form. */
export type Template = string | Partial<Record<Intl.LDMLPluralRule, string>>;

export interface Translation {
  /** The BCP 47 tag, which is the file's name. */
  readonly tag: string;
  readonly direction: Direction;
  readonly machineTranslated: boolean;
  /** Templates by section and key. */
  readonly texts: Readonly<Record<string, Readonly<Record<string, Template>>>>;
}

export type Dictionary = Record<string, string | ((...values: never[]) => string)>;

/**
 * Keeps a right-to-left sentence from reordering the signs and digits of a value inside it, and
 * the value from reordering the sentence (Unicode Standard Annex 9, "Explicit Directional
 * Isolates"). The value loses its own directional controls, which could end the isolate early.
 */
export function isolate(value: string, direction: Direction): string {
  if (direction === 'ltr') return value;
  return `\u2068${value.replace(/[\u202a-\u202e\u2066-\u2069]/g, '')}\u2069`;
}

/** The first number among the values selects the plural form. */
function fill(template: Template, values: unknown[], { tag, direction }: Translation): string {
  const count = values.find((value) => typeof value === 'number') ?? 0;
  const text =
    typeof template === 'string'
      ? template
      : (template[new Intl.PluralRules(tag).select(count)] ?? template.other ?? '');
  return text.replace(/\{(\d)\}/g, (_, index) => isolate(String(values[Number(index)]), direction));
}

/** Returns a section in the translation's language. A text that it lacks stays English. */
export function translate(section: string, en: Dictionary, translation: Translation): Dictionary {
  const result = { ...en };
  for (const [key, english] of Object.entries(en)) {
    const template = translation.texts[section]?.[key];
    if (template === undefined) continue;
    const text = (...values: unknown[]): string => fill(template, values, translation);
    result[key] = typeof english === 'string' ? text() : text;
  }
  return result;
}

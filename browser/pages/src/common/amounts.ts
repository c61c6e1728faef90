// Amounts are bigint counts of a token's smallest unit and never pass through a float.

/** What formatting needs to know about a token. */
export interface Denomination {
  readonly symbol: string;
  readonly decimals: number;
}

const AMOUNT_MAX = 2n ** 63n - 1n;

const formats = new Map<string, Intl.NumberFormat>();

function numberFormat(locale: string): Intl.NumberFormat {
  const format = formats.get(locale) ?? new Intl.NumberFormat(locale, { numberingSystem: 'latn' });
  formats.set(locale, format);
  return format;
}

export function decimalSeparator(locale: string): string {
  const parts = numberFormat(locale).formatToParts(0.5);
  return parts.find(({ type }) => type === 'decimal')?.value ?? '.';
}

function split(amount: bigint, decimals: number): [whole: bigint, fraction: string] {
  const unit = 10n ** BigInt(decimals);
  return [amount / unit, (unit + (amount % unit)).toString().slice(1)];
}

/** Formats an amount with all of the token's decimals and without its symbol. */
export function formatNumber(amount: bigint, decimals: number, locale: string): string {
  if (amount < 0n) return `−${formatNumber(-amount, decimals, locale)}`;
  const [whole, fraction] = split(amount, decimals);
  return numberFormat(locale).format(whole) + (fraction && decimalSeparator(locale) + fraction);
}

export function formatMoney(amount: bigint, token: Denomination, locale: string): string {
  return `${formatNumber(amount, token.decimals, locale)}\u00a0${token.symbol}`;
}

const DIGIT = /\p{Nd}/u;

/**
 * Replaces the digits of any script and the Arabic separators by ASCII, and drops direction marks.
 * Unicode encodes decimal digits in contiguous runs from 0 to 9 (stability policy for Numeric_Type).
 */
export function toAsciiDigits(text: string): string {
  return text
    .replace(/\p{Bidi_Control}/gu, '')
    .replace(/[\u066b\uff0e]/g, '.')
    .replace(/[\u060c\uff0c]/g, ',')
    .replace(/\p{Nd}/gu, (digit) => {
      const codePoint = digit.codePointAt(0) ?? 0;
      let start = codePoint;
      while (DIGIT.test(String.fromCodePoint(start - 1))) start--;
      return String((codePoint - start) % 10);
    });
}

export type AmountProblem = 'empty' | 'malformed' | 'ambiguous' | 'decimals' | 'zero' | 'large';

/**
 * Reads a typed amount. Both "." and "," are decimal separators, because a phone's keyboard need
 * not match the page's language. "1.000" and "1,000" could also mean a thousand, so both are refused.
 */
export function parseTypedAmount(typed: string, decimals: number): bigint | AmountProblem {
  const text = toAsciiDigits(typed).trim();
  if (text === '') return 'empty';
  if (/^0*[1-9]\d{0,2}[.,]\d{3}$/.test(text)) return 'ambiguous';
  return parseDecimal(text, decimals);
}

/** Reads digits with at most one separator, which is known to be the decimal separator. */
export function parseDecimal(text: string, decimals: number): bigint | AmountProblem {
  const match = /^(\d*)(?:[.,](\d*))?$/.exec(text);
  if (!match) return 'malformed';
  const [, whole = '', fraction = ''] = match;
  if (/[1-9]/.test(fraction.slice(decimals))) return 'decimals';
  const amount = BigInt(`0${whole}${fraction.slice(0, decimals).padEnd(decimals, '0')}`);
  if (amount === 0n) return 'zero';
  return amount > AMOUNT_MAX ? 'large' : amount;
}

/** The text for an amount field that `parseTypedAmount` reads back as `amount`. */
export function formatTypedAmount(amount: bigint, decimals: number, locale: string): string {
  const [whole, fraction] = split(amount, decimals);
  const padding = decimals === 3 ? '0' : '';
  return `${whole}${fraction && decimalSeparator(locale) + fraction + padding}`;
}

/** The keypad entry for an amount. A whole amount has no decimals, so that digits can be added. */
export function keypadEntry(amount: bigint, decimals: number): string {
  const [whole, fraction] = split(amount, decimals);
  return /[1-9]/.test(fraction) ? `${whole}.${fraction}` : `${whole}`;
}

/** Applies a keypad key (a digit, "." or "delete"). Ignores a key that would make the entry invalid. */
export function pressKey(entry: string, key: string, decimals: number): string {
  if (key === 'delete') return entry.slice(0, -1);
  if (key === '.') return decimals === 0 || entry.includes('.') ? entry : `${entry || '0'}.`;
  const next = entry === '0' ? key : entry + key;
  const fraction = next.split('.')[1] ?? '';
  return fraction.length > decimals || parseDecimal(next, decimals) === 'large' ? entry : next;
}

// International Bank Account Numbers (ISO 13616).
import { InputError } from './input-error.js';
import { withoutGaps } from './text.js';

/** The countries of the Single Euro Payments Area, by the length of their IBANs. */
const COUNTRIES_BY_LENGTH = {
  15: 'NO',
  16: 'BE',
  18: 'DK FI NL',
  19: 'MK SI',
  20: 'AT EE LT LU',
  21: 'CH HR LI LV',
  22: 'BG DE GB IE ME RS VA',
  23: 'GI',
  24: 'AD CZ ES MD RO SE SK',
  25: 'PT',
  26: 'IS',
  27: 'FR GR IT MC SM',
  28: 'AL CY HU PL',
  31: 'MT',
};

const SHAPE = /^[A-Z]{2}(?!00|01|99)[0-9]{2}[A-Z0-9]{11,30}$/i;

/**
 * Returns the IBAN in upper case without separators. It verifies the check digits and, for European
 * countries, the length.
 */
export function parseIban(text: string): string {
  const compact = withoutGaps(text).replace(/^IBAN:?|[.-]/gi, '');
  const iban = compact.toUpperCase();
  if (!SHAPE.test(compact) || !hasCountryLength(iban) || remainder(iban) !== 1) {
    throw new InputError('invalidIban', 'invalid IBAN: a character is wrong or missing; check it');
  }
  return iban;
}

/** Writes an IBAN in groups of four characters. */
export function formatIban(iban: string): string {
  return iban.replace(/(.{4})(?=.)/g, '$1 ');
}

function hasCountryLength(iban: string): boolean {
  return Object.entries(COUNTRIES_BY_LENGTH).every(
    ([length, countries]) =>
      !countries.includes(iban.slice(0, 2)) || iban.length === Number(length),
  );
}

/** MOD 97-10 of ISO 7064, with the first four characters moved to the end and A..Z as 10..35. */
function remainder(iban: string): number {
  const digits = [...iban.slice(4), ...iban.slice(0, 4)].map((each) => parseInt(each, 36));
  return Number(BigInt(digits.join('')) % 97n);
}

import {
  EXTERNAL_RECIPIENT_BYTES_MAX,
  InputError,
  formatIban,
  parseIban,
  utf8ToBytes,
} from '@meshpay/client';
import { toAsciiDigits } from '../common/amounts.js';

/** The longest name in a SEPA credit transfer; the gateway's BankRecipient has the same limit. */
export const HOLDER_CHARACTERS_MAX = 70;

export const TOWN_CHARACTERS_MAX = 35;

const oneLine = (text: string): string => text.replace(/[\s\p{C}]+/gu, ' ').trim();

/** Browsers also know "UK" and "EU", which ISO 3166 only reserves. */
const isCountry = (code: string): boolean =>
  /^(?!UK|EU)[A-Z]{2}$/.test(code) &&
  new Intl.DisplayNames('en', { type: 'region', fallback: 'none' }).of(code) !== undefined;

export type BankRecipient = Readonly<
  { to: string; invalid?: never } | { to?: never; invalid: 'iban' | 'holder' | 'town' | 'country' }
>;

/** Builds the text from which the gateway takes the IBAN and the name for its bank order. */
export function bankRecipient(
  ibanText: string,
  holderText: string,
  address?: { town: string; country: string },
): BankRecipient {
  let iban: string;
  try {
    iban = formatIban(parseIban(toAsciiDigits(ibanText)));
  } catch (error) {
    if (error instanceof InputError) return { invalid: 'iban' };
    throw error;
  }
  // A Swiss QR-IBAN accepts only QR-bills; see the gateway's BankRecipient.
  if (/^(CH|LI)\d\d 3[01]/.test(iban)) return { invalid: 'iban' };
  const holder = oneLine(holderText);
  const [town, country] = [
    oneLine(address?.town ?? ''),
    oneLine(address?.country ?? '').toUpperCase(),
  ];
  if (address && !(/^[^@,\d]*\p{L}[^@,\d]*$/u.test(town) && town.length <= TOWN_CHARACTERS_MAX))
    return { invalid: 'town' };
  if (address && !isCountry(country)) return { invalid: 'country' };
  const to = `${iban}, ${holder}${address ? ` @ ${town}, ${country}` : ''}`;
  const isValid =
    /\p{L}/u.test(holder) &&
    // The gateway cannot pay a recipient that contains a second IBAN.
    !/[a-z]{2}\d{2}[ -]?[a-z\d]{4}[ -]?\d{4}/i.test(holder) &&
    holder.length <= HOLDER_CHARACTERS_MAX &&
    utf8ToBytes(to).length <= EXTERNAL_RECIPIENT_BYTES_MAX;
  return isValid ? { to } : { invalid: 'holder' };
}

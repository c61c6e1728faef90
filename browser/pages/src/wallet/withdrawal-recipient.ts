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

export type BankRecipient = Readonly<
  { to: string; invalid?: never } | { to?: never; invalid: 'iban' | 'holder' }
>;

/** Builds the text from which the gateway takes the IBAN and the name for its bank order. */
export function bankRecipient(ibanText: string, holderText: string): BankRecipient {
  let iban: string;
  try {
    iban = formatIban(parseIban(toAsciiDigits(ibanText)));
  } catch (error) {
    if (error instanceof InputError) return { invalid: 'iban' };
    throw error;
  }
  const holder = holderText.replace(/[\s\p{C}]+/gu, ' ').trim();
  const to = `${iban}, ${holder}`;
  const isValid =
    /\p{L}/u.test(holder) &&
    // The gateway cannot pay a recipient that contains a second IBAN.
    !/[a-z]{2}\d{2}[ -]?[a-z\d]{4}[ -]?\d{4}/i.test(holder) &&
    holder.length <= HOLDER_CHARACTERS_MAX &&
    utf8ToBytes(to).length <= EXTERNAL_RECIPIENT_BYTES_MAX;
  return isValid ? { to } : { invalid: 'holder' };
}

// Finds the payment that a customer describes. Pure functions without I/O.
import { parseDecimal, toAsciiDigits } from '../common/amounts.js';
import type { Payment } from './ledger.js';

/** People remember the time of a purchase only roughly. */
const TIME_TOLERANCE_MINUTES = 10;
const HALF_DAY_MINUTES = 12 * 60;
/** Fewer characters of a number or an address would match by chance. */
const IDENTIFIER_CHARACTERS_MIN = 4;

/** What was typed, or else the accounts of the card or wallet that was scanned. */
export interface Search {
  readonly text: string;
  readonly payers?: readonly string[];
}

const fold = (text: string): string =>
  toAsciiDigits(text).normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

/** Returns the payments that match every word of the search. */
export function searchPayments(payments: readonly Payment[], { text, payers }: Search): Payment[] {
  const words = fold(text).split(/\s+/).filter(Boolean);
  return payments
    .filter(({ entry }) => payers?.includes(entry.counterparty) ?? true)
    .filter((payment) => words.every((word) => matches(payment, word)));
}

function matches({ entry, sale, millis }: Payment, word: string): boolean {
  const [, hours, minutes] = /^(\d\d?):(\d\d)$/.exec(word) ?? [];
  if (hours !== undefined) {
    // A wallet lists a payment under the order's timestamp.
    const times = [millis, Number(entry.timestampMicros / 1000n)];
    return times.some((each) => isNear(new Date(each), Number(hours) * 60 + Number(minutes)));
  }
  const identifiers = [entry.id, entry.counterparty, sale?.cardSerial ?? ''];
  if (word.length >= IDENTIFIER_CHARACTERS_MIN && identifiers.some((id) => id.includes(word))) {
    return true;
  }
  const amount = parseDecimal(word.replace(',', '.'), entry.token.decimals);
  if (typeof amount === 'bigint') return amount === entry.amount;
  const names = [sale?.request.reference, ...(sale?.basket?.lines ?? []).map(({ name }) => name)];
  return fold(names.join(' ')).includes(word);
}

/** Ignores the half of the day, so that "2:30" also finds 14:30. */
function isNear(date: Date, minuteOfDay: number): boolean {
  const apart = Math.abs(date.getHours() * 60 + date.getMinutes() - minuteOfDay) % HALF_DAY_MINUTES;
  return Math.min(apart, HALF_DAY_MINUTES - apart) <= TIME_TOLERANCE_MINUTES;
}

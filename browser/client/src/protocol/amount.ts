import { InputError } from './input-error.js';
import { I64_MAX } from './layout.js';

/** A currency or voucher. Amounts are integers in its smallest unit. */
export interface Token {
  readonly id: number;
  readonly symbol: string;
  readonly decimals: number;
}

export const AMOUNT_MAX = I64_MAX;

const AMOUNT = /^(0|[1-9][0-9]*)(?:\.([0-9]+))?$/;

/** Formats an amount with all its decimals and without the symbol, for example `-0.05`. */
export function formatAmount(amount: bigint, token: Token): string {
  const digits = (amount < 0n ? -amount : amount).toString().padStart(token.decimals + 1, '0');
  const point = digits.length - token.decimals;
  const fraction = token.decimals > 0 ? `.${digits.slice(point)}` : '';
  return `${amount < 0n ? '-' : ''}${digits.slice(0, point)}${fraction}`;
}

/** Parses a positive amount such as `12.50`. It accepts no sign or grouping, and never rounds. */
export function parseAmount(text: string, token: Token): bigint {
  const [, whole, fraction = ''] = AMOUNT.exec(text) ?? [];
  if (whole === undefined) {
    const example = formatAmount(1234n, token);
    throw new InputError('invalidAmount', `invalid amount: expected a number such as ${example}`);
  }
  if (fraction.length > token.decimals) {
    throw new InputError(
      'tooManyDecimals',
      `invalid amount: ${token.symbol} has only ${token.decimals} decimals`,
    );
  }
  return checkAmount(BigInt(whole + fraction.padEnd(token.decimals, '0')));
}

/** Returns the amount if an order can carry it. */
export function checkAmount(amount: bigint): bigint {
  if (amount < 1n) throw new InputError('amountZero', 'the amount must be above 0');
  if (amount > AMOUNT_MAX) {
    throw new InputError('amountTooLarge', 'the amount exceeds 2^63-1 of the smallest unit');
  }
  return amount;
}

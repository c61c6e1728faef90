// What a seller has chosen to refund. Pure functions without I/O.
import type { TillRequest } from '../common/contract.js';

export type SoldLine = TillRequest.Line;

export interface RefundChoice {
  readonly amount: bigint | undefined;
  /** How many of each sold line are chosen. */
  readonly counts: readonly number[];
  /** What the request names. Absent in a refund by amount. */
  readonly lines?: SoldLine[];
}

export const unitPrice = (line: SoldLine): bigint =>
  BigInt(line.priceUnits) + BigInt(line.depositUnits);

export const hasDeposit = (lines: readonly SoldLine[] = []): boolean =>
  lines.some(({ depositUnits }) => depositUnits !== '0');

export const priceOf = (lines: readonly SoldLine[]): bigint =>
  lines.reduce((sum, line) => sum + unitPrice(line) * BigInt(line.quantity), 0n);

/** It goes by amount, so that it includes the tip and what was typed on the keypad. */
export const chooseAll = (sold: readonly SoldLine[], refundable: bigint): RefundChoice => ({
  amount: refundable,
  counts: sold.map(({ quantity }) => quantity),
});

export function chooseItems(
  sold: readonly SoldLine[],
  counts: readonly number[],
  refundable: bigint,
): RefundChoice {
  const lines = sold
    .map((line, i) => ({ ...line, quantity: counts[i] ?? 0 }))
    .filter(({ quantity }) => quantity > 0);
  const amount = priceOf(lines);
  if (amount === 0n) return { amount: undefined, counts };
  // Returned cups or cash have paid for a part, so only a full refund takes everything back.
  const isWholeSale =
    amount > refundable && sold.every(({ quantity }, i) => quantity === counts[i]);
  return isWholeSale ? chooseAll(sold, refundable) : { amount, counts, lines };
}

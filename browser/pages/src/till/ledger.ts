// Matches a stall's verified history with this terminal's sales. Pure functions without I/O.
import {
  type Committee,
  type HistoryEntry,
  type PaymentRequest,
  equalBytes,
  refundNumber,
} from '@meshpay/client';
import { isSaleOf } from '../common/sale-id.js';
import type { Basket } from './basket.js';
import { type Booking, type DayOf, type WatchedDay, book, dayOf } from './booking.js';

/** A payment request that this terminal has shown to a customer. */
export interface Sale {
  readonly request: PaymentRequest;
  readonly createdMillis: number;
  /** Absent while the sale is open; else the keys of the payments known when it was closed. */
  readonly closedWith?: readonly string[];
  /** Absent if the sale is only a keypad amount. */
  readonly basket?: Basket;
  /** The number of the last card that was sent for it. A card's secret and PIN are never stored. */
  readonly cardSerial?: string;
  /** A payment that this terminal has sent without learning the outcome. */
  readonly attempt?: Readonly<{ kind: 'order'; code: string } | { kind: 'card'; id: string }>;
  /** An order code that waits for its payer's earlier orders. Anyone can sign one, so it blocks nothing. */
  readonly waitingCode?: string;
  /** The key of another sale's order to this stall that was scanned for this one, and may be its payment. */
  readonly otherKey?: string;
  /** The gateway's answer to the sale's cancellation. It refuses one that a payment has overtaken. */
  readonly cancellation?: 'unanswered' | 'accepted' | 'refused';
}

export interface Refund extends Booking {
  readonly entry: HistoryEntry;
}

/** A customer's payment to the stall, with its refunds. */
export interface Payment extends Booking {
  readonly entry: HistoryEntry;
  /** Absent if the customer paid the sticker or another terminal's sale. */
  readonly sale: Sale | undefined;
  readonly refunds: readonly Refund[];
  readonly refundable: bigint;
  /** The idempotency key of the next refund. */
  readonly nextRefundNumber: number;
  /** Whether the gateway will refund the rest by itself, because it is cancelled or a duplicate. */
  readonly isBeingRefunded: boolean;
}

type Received = Omit<Payment, 'isBeingRefunded'>;

export interface SaleState {
  readonly sale: Sale;
  /**
   * `waiting` means that this terminal has seen no payment, not that none exists. `cancelled` means
   * that the stall has a payment which the gateway may refund, so the sale must not count as paid.
   */
  readonly status: 'waiting' | 'paid' | 'wrongAmount' | 'cancelled' | 'refunded';
  /** All payments under the sale's order id, oldest first. */
  readonly payments: readonly Payment[];
  /** The unrefunded payments that repeat the sale's payment or have another amount or token. */
  readonly surplus: readonly Payment[];
  /** A closed sale reopens when a further payment arrives for it. */
  readonly isOpen: boolean;
}

export interface Ledger {
  readonly payments: readonly Payment[];
  /** Oldest first. */
  readonly sales: readonly SaleState[];
  /** Top-ups, withdrawals and spending: all that is neither a payment nor its refund. */
  readonly others: readonly (HistoryEntry & Booking)[];
}

/** A sale that starts later than this after a cancelled one is for another customer. */
const CORRECTION_MAX_MILLIS = 5 * 60_000;

const millisOf = (micros: bigint): number => Number(micros / 1000n);

export function buildLedger(
  committee: Committee,
  history: readonly HistoryEntry[],
  sales: readonly Sale[],
  watched: readonly WatchedDay[] = [],
  days: DayOf = dayOf,
): Ledger {
  const salesById = new Map(sales.map((sale) => [sale.request.orderId, sale]));
  const sent = history.filter(({ kind }) => kind === 'sent');
  const sentByRecipient = groupBy(sent, ({ counterparty }) => counterparty);
  const isTopUp = ({ id, order }: HistoryEntry): boolean =>
    !salesById.has(id) && committee.gateways.some(({ key }) => equalBytes(key, order.sender));
  const received = history
    .filter((entry) => entry.kind === 'received' && !isTopUp(entry))
    .sort((a, b) => Number(a.recordedMicros - b.recordedMicros))
    .map((entry) =>
      toPayment(
        entry,
        salesById.get(entry.id),
        sentByRecipient.get(entry.counterparty) ?? [],
        watched,
        days,
      ),
    );
  const receivedById = groupBy(received, ({ entry }) => entry.id);
  const payments = received.map((payment) => ({
    ...payment,
    isBeingRefunded: isBeingRefunded(payment, receivedById.get(payment.entry.id) ?? []),
  }));
  const paymentsById = groupBy(payments, ({ entry }) => entry.id);
  const counted = new Set(
    payments.flatMap(({ entry, refunds }) => [entry, ...refunds.map((each) => each.entry)]),
  );
  return {
    payments,
    others: history
      .filter((entry) => !counted.has(entry))
      .map((entry) => ({
        ...entry,
        ...book(millisOf(entry.recordedMicros), millisOf(entry.timestampMicros), watched, days),
      })),
    sales: [...sales]
      .sort((a, b) => a.createdMillis - b.createdMillis)
      .map((sale) => toSaleState(sale, paymentsById.get(sale.request.orderId) ?? [])),
  };
}

function toPayment(
  entry: HistoryEntry,
  sale: Sale | undefined,
  sent: HistoryEntry[],
  watched: readonly WatchedDay[],
  days: DayOf,
): Received {
  const booking = book(
    millisOf(entry.recordedMicros),
    sale?.createdMillis ?? millisOf(entry.timestampMicros),
    watched,
    days,
  );
  const refunds: Refund[] = [];
  let left = entry.amount;
  let lastNumber = 0;
  for (const each of sent) {
    const number = refundNumber(each.order, entry.order);
    if (number === undefined) continue;
    const claimedMillis = Math.max(millisOf(each.timestampMicros), booking.millis);
    refunds.push({
      entry: each,
      ...book(millisOf(each.recordedMicros), claimedMillis, watched, days),
    });
    left -= each.amount;
    lastNumber = Math.max(lastNumber, number);
  }
  return {
    entry,
    sale,
    ...booking,
    refunds: refunds.sort((a, b) =>
      Number(a.entry.order.sequenceNumber - b.entry.order.sequenceNumber),
    ),
    refundable: left > 0n ? left : 0n,
    nextRefundNumber: lastNumber + 1,
  };
}

/** The rule of the gateway's `AutomaticRefunds`. `ofSale` has the same order id, oldest first. */
function isBeingRefunded(payment: Received, ofSale: readonly Received[]): boolean {
  const { entry, sale, refundable } = payment;
  if (refundable === 0n || (sale && sale.request.token.id !== entry.token.id)) return false;
  if (sale?.cancellation === 'accepted') return true;
  const kept = ofSale.find(
    (each) =>
      each.refundable > 0n &&
      each.entry.amount === entry.amount &&
      each.entry.token.id === entry.token.id,
  );
  return kept !== payment && isSaleOf(entry.id, entry.amount);
}

/** Whether the gateway has accepted the sale's cancellation, or may have. */
export function isCancelled(sale: Sale | undefined): boolean {
  return sale?.cancellation === 'accepted' || sale?.cancellation === 'unanswered';
}

/**
 * Returns the payments for the sales that were closed unpaid just before an instant, with no other
 * sale in between. Their customer is probably still at the counter, and believes to have paid.
 */
export function paidAfterCancellation(sales: Ledger['sales'], millis: number): Payment[] {
  const recent = sales.filter(
    ({ sale: { createdMillis } }) =>
      millis - CORRECTION_MAX_MILLIS <= createdMillis && createdMillis < millis,
  );
  const payments: Payment[] = [];
  for (const state of recent.reverse()) {
    if (state.sale.closedWith?.length !== 0) break;
    payments.unshift(...state.payments);
  }
  return payments;
}

/** Returns what is still to pay if a sale's only payment has used up a balance. */
export function restOf({ sale: { request }, status, surplus }: SaleState): bigint | undefined {
  const [part] = surplus;
  const isPart =
    status === 'wrongAmount' &&
    surplus.length === 1 &&
    part?.entry.token.id === request.token.id &&
    part.refunds.length === 0 &&
    part.entry.amount < request.amount;
  return isPart ? request.amount - part.entry.amount : undefined;
}

function toSaleState(sale: Sale, payments: readonly Payment[]): SaleState {
  const isExact = ({ entry }: Payment): boolean => sale.request.isPaidBy(entry.order);
  const kept = payments.filter(({ refundable }) => refundable > 0n);
  const accepted = isCancelled(sale) ? undefined : kept.find(isExact);
  const surplus = kept.filter((payment) => payment !== accepted);
  let status: SaleState['status'] = 'waiting';
  if (accepted !== undefined) status = 'paid';
  else if (surplus.length > 0) status = isCancelled(sale) ? 'cancelled' : 'wrongAmount';
  // The gateway lets no second card pay a sale, even if the first paid a part and got it back.
  else if (payments.length > 0) status = 'refunded';
  const { closedWith } = sale;
  const isOpen = !closedWith || kept.some(({ entry }) => !closedWith.includes(entry.key));
  return { sale, status, payments, surplus, isOpen };
}

/** `Map.groupBy` needs Safari 17.4. */
export function groupBy<T, K>(items: readonly T[], keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}

// A day's totals and their export. Pure functions without I/O.
import { type HistoryEntry, type Token, equalBytes, formatAmount } from '@meshpay/client';
import type { TillRequest } from '../common/contract.js';
import { isDepositReturn } from '../common/price-list.js';
import { isFromTill } from '../common/sale-id.js';
import type { Cells } from '../common/workbook.js';
import { type Booking, type DayOf, dayOf, localTime } from './booking.js';
import { type Ledger, type Payment, type Sale, groupBy } from './ledger.js';

/** A payment, a refund or a payout of deposits. Each counts on the day on which it was made. */
export interface Line extends Booking {
  readonly kind: 'payment' | 'refund' | 'deposit';
  /** Negative unless it is a payment. */
  readonly amount: bigint;
  readonly entry: HistoryEntry;
  /** Absent for a payout of deposits. */
  readonly payment?: Payment;
}

export interface Total {
  readonly token: Token;
  readonly payments: number;
  readonly received: bigint;
  readonly refunded: bigint;
  /** The deposits that were paid out. */
  readonly paidOut: bigint;
}

/** How one day's takings lead to the stall's balance. */
export interface Reconciliation {
  readonly otherDays: bigint;
  readonly topUps: bigint;
  /** Deposits that were handed over to the site, less the site's advances. */
  readonly deposits: bigint;
  /** Withdrawals, and all other payments that are not refunds. */
  readonly spent: bigint;
  readonly balance: bigint;
}

const TITLES = 'time,type,amount,token,description,customer,order_id,order_digest,refund_of';
const TYPES: Record<string, string> = { time: 'date', amount: 'number' };

/**
 * The start of a formula (OWASP, "CSV Injection"), including the full-width forms. In a locale that
 * separates cells by semicolons, a cell also starts after each of those.
 */
const FORMULA = /(^|;)(?=[\s"]*[=+\-@\uff1d\uff0b\uff0d\uff20])/g;

/** Returns the deposits that went to visitors. Only its recipient tells one from a handover. */
export function depositPayouts(others: Ledger['others'], feeAccount: string): Line[] {
  return others
    .filter(
      ({ kind, id, counterparty }) =>
        kind === 'sent' && isDepositReturn(id) && counterparty !== feeAccount,
    )
    .map((entry) => ({ ...entry, kind: 'deposit', amount: -entry.amount, entry }));
}

/** Groups payments, their refunds and the payouts of deposits by day, newest first. */
export function linesByDay(
  payments: readonly Payment[],
  payouts: readonly Line[] = [],
  days: DayOf = dayOf,
): Map<string, Line[]> {
  const lines = payments
    .flatMap((payment): Line[] => [
      { ...payment, kind: 'payment', amount: payment.entry.amount, payment },
      ...payment.refunds.map((refund): Line => ({
        ...refund,
        kind: 'refund',
        amount: -refund.entry.amount,
        payment,
      })),
    ])
    .concat(payouts);
  lines.sort((a, b) => b.millis - a.millis);
  return groupBy(lines, ({ millis }) => days(millis));
}

/** `others` are payments to the sticker, for example. The id of a payout does not name its till. */
type Source = TillRequest.Terminal | 'others' | 'deposits';

/** Groups all lines by the till that made their sale. */
export function linesByTill(
  lines: readonly Line[],
  tills: readonly TillRequest.Terminal[],
): { source: Source; lines: Line[] }[] {
  const groups = groupBy(lines, ({ payment }): Source => {
    if (!payment) return 'deposits';
    const [till, second] = tills.filter(({ id }) => isFromTill(payment.entry.id, id));
    return till && !second ? till : 'others';
  });
  return [...tills, 'others' as const, 'deposits' as const]
    .map((source) => ({ source, lines: groups.get(source) ?? [] }))
    .filter((each) => each.lines.length > 0);
}

/** Returns one total for each token that has lines, or a zero total for the first token. */
export function totals(lines: readonly Line[], tokens: readonly Token[]): Total[] {
  const used = tokens.filter(({ id }) => lines.some(({ entry }) => entry.token.id === id));
  return (used.length > 0 ? used : tokens.slice(0, 1)).map((token) => {
    const ofKind = (kind: Line['kind']): Line[] =>
      lines.filter((line) => line.kind === kind && line.entry.token.id === token.id);
    const sum = (kind: Line['kind']): bigint =>
      ofKind(kind).reduce((total, { entry }) => total + entry.amount, 0n);
    const payments = ofKind('payment').length;
    return {
      token,
      payments,
      received: sum('payment'),
      refunded: sum('refund'),
      paidOut: sum('deposit'),
    };
  });
}

/** Every entry of the history is in exactly one of the sums, or in the takings of `day`. */
export function reconcile(
  byDay: ReadonlyMap<string, readonly Line[]>,
  others: Ledger['others'],
  day: string,
  token: Token,
): Reconciliation {
  const sum = (items: readonly { amount: bigint }[]): bigint =>
    items.reduce((total, { amount }) => total + amount, 0n);
  const net = (lines: readonly Line[]): bigint =>
    sum(lines.filter(({ entry }) => entry.token.id === token.id));
  const all = [...byDay.values()].flat();
  const counted = new Set(all.map(({ entry }) => entry.key));
  const moved = others.filter(
    ({ key, token: { id }, withdrawal, order }) =>
      !counted.has(key) &&
      id === token.id &&
      withdrawal !== 'voided' &&
      (order.kind === 'withdrawal' || !equalBytes(order.sender, order.recipient)),
  );
  const takings = net(all);
  const sumOf = (isReceived: boolean, isDeposit: boolean): bigint =>
    sum(
      moved.filter(
        ({ kind, id }) => (kind === 'received') === isReceived && isDepositReturn(id) === isDeposit,
      ),
    );
  const [topUps, spent] = [sumOf(true, false), sumOf(false, false)];
  const deposits = sumOf(false, true) - sumOf(true, true);
  const otherDays = takings - net(byDay.get(day) ?? []);
  return { otherDays, topUps, deposits, spent, balance: takings + topUps - deposits - spent };
}

/** Returns the table of an export, oldest line first. */
export function toCells(lines: readonly Line[], describe: (sale: Sale) => string): Cells {
  const titles = TITLES.split(',');
  const rows = [...lines]
    .reverse()
    .map(({ kind, millis, amount, entry, payment }) => [
      localTime(millis),
      kind,
      formatAmount(amount, entry.token),
      entry.token.symbol,
      payment?.sale ? describe(payment.sale) : '',
      entry.counterparty,
      entry.id,
      entry.key,
      kind === 'refund' && payment ? payment.entry.key : '',
    ]);
  return { titles, types: titles.map((title) => TYPES[title] ?? 'text'), rows };
}

/** Returns RFC 4180 text. The byte-order mark makes Excel read it as UTF-8. */
export function toCsv(lines: readonly Line[], describe: (sale: Sale) => string): string {
  const { types, rows } = toCells(lines, describe);
  const texts = rows.map((row) =>
    row.map((cell, i) => (types[i] === 'text' ? textCell(cell) : cell)).join(','),
  );
  return `\ufeff${[TITLES, ...texts].join('\r\n')}\r\n`;
}

/** Quotes untrusted text, with an apostrophe wherever a spreadsheet could start a formula. */
export function textCell(text: string): string {
  const safe = text.replace(/[\p{Cc}\u2028\u2029]/gu, ' ').replace(FORMULA, "$1'");
  return /[",;]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

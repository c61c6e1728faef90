// Signing without a connection (docs/spec/client-rules.md). It reads and writes only the store.
import { formatOrderCode, type Order, ordersOf } from '../protocol/index.js';
import type { Context } from './context.js';
import { refuse, refuseOffline } from './refusal.js';
import { type Draft, isRevoked } from './signing.js';
import type { StateCache } from './state-cache.js';
import type { KnownState, OfflineResult, OfflineState } from './types.js';

/** Bounds the codes that a payer may have to show again, and the work of catching up. */
export const OUTSTANDING_ORDERS_MAX = 32;
/** An attempt is repeated when another tab takes the sequence number. */
const ATTEMPTS_MAX = 64;

/** What the store knows about the account. */
interface Position {
  /** The last state that a quorum has signed. */
  readonly state: KnownState | undefined;
  /** The stored orders, oldest first, and those of them whose number has no certificate. */
  readonly stored: readonly Order[];
  readonly outstanding: readonly Order[];
  /** The orders that `state` does not reflect, with or without a certificate. */
  readonly since: readonly Order[];
  /** The number after the highest that is signed or verified. Undefined if an order is unknown. */
  readonly next: bigint | undefined;
}

/** Signs and stores the draft unless an order names it already, and returns the code to show. */
export async function signOffline(
  context: Context,
  cache: StateCache,
  draft: Draft,
): Promise<OfflineResult> {
  const { ledger } = context;
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const position = await positionOf(context, cache);
    const { state, stored, outstanding, since, next } = position;
    const paid = ledger.sentPayments().map(({ order }) => order);
    const earlier = [...paid, ...outstanding, ...stored].find((order) => draft.names(order));
    if (earlier !== undefined) return repeat(context, position, draft, earlier);

    if (state === undefined || next === undefined) return refuseOffline('notSynced');
    if (state.frozen || (await ledger.unfinishedThaw())) return refuse('frozen');
    if (isRevoked(context, draft)) return refuse('payeeRevoked');
    // No till can deliver a withdrawal.
    if (since.some(({ kind }) => kind !== 'transfer')) return refuse('earlierOrderPending');
    if (outstanding.length >= OUTSTANDING_ORDERS_MAX) return refuseOffline('tooManyOrders');
    const available = spendable(position, draft.token);
    if (available < draft.amount) return refuse('insufficientFunds', available);
    // A till may have to deliver the previous order, which the store is about to stop returning.
    const previous = outstanding.at(-1);
    if (previous && !(await release(context, previous))) return refuse('earlierOrderPending');

    const order = draft.sign(next);
    // If another tab was first, this signature is discarded and has never left the device.
    if (await ledger.addOrder(order)) return show(context, order);
  }
  return refuse('busy');
}

export async function offlineState(context: Context, cache: StateCache): Promise<OfflineState> {
  const { ledger } = context;
  const position = await positionOf(context, cache);
  const { state, outstanding, since, next } = position;
  const isShown = await Promise.all(outstanding.map((order) => ledger.isShown(order)));
  return {
    shown: outstanding.filter((_, index) => isShown[index]).map((order) => ledger.summary(order)),
    undelivered: since.filter((order) => order.kind === 'transfer'),
    spendable: new Map(
      state?.balances.map(({ token }) => [token.id, spendable(position, token.id)]),
    ),
    isSynced: next !== undefined,
  };
}

async function positionOf({ ledger }: Context, cache: StateCache): Promise<Position> {
  const state = await cache.load();
  // In this order, an order that another tab replaces as the last one has its copy or certificate.
  const stored = await ledger.storedOrders();
  await ledger.reload();
  const outstanding = stored.filter(({ sequenceNumber }) => !ledger.sent(sequenceNumber));
  if (state === undefined) return { state, stored, outstanding, since: [], next: undefined };

  const verified = state.nextSequenceNumber;
  // A pending order reduces `spendable`. It may be another device's, and has taken its number.
  const hasPending = state.balances.some(({ balance, spendable }) => spendable < balance);
  const end = [
    hasPending ? verified + 1n : verified,
    ledger.nextSequenceNumber,
    (stored.at(-1)?.sequenceNumber ?? -1n) + 1n,
  ].reduce((a, b) => (a > b ? a : b));
  const since = new Set<Order>();
  let isComplete = true;
  for (let number = 0n; number < end; number++) {
    const certificate = ledger.sent(number);
    const orders = certificate
      ? ordersOf(certificate)
      : outstanding.filter(({ sequenceNumber }) => sequenceNumber === number);
    // An unknown order may have paid the same sale, or spent the balance.
    isComplete &&= orders.length > 0;
    if (number >= verified) for (const order of orders) since.add(order);
  }
  return { state, stored, outstanding, since: [...since], next: isComplete ? end : undefined };
}

function spendable({ state, since }: Position, token: number): bigint {
  const balance = state?.balances.find((each) => each.token.id === token)?.balance ?? 0n;
  const rest = since.reduce(
    (sum, order) => (order.token === token ? sum - order.amount : sum),
    balance,
  );
  return rest > 0n ? rest : 0n;
}

/** Answers a draft that an earlier order names. */
async function repeat(
  context: Context,
  { state }: Position,
  draft: Draft,
  order: Order,
): Promise<OfflineResult> {
  const { ledger } = context;
  if (order.token !== draft.token || order.amount !== draft.amount) return refuse('alreadyPaid');
  if (ledger.has(order)) {
    const confirmed = order.sequenceNumber < (state?.nextSequenceNumber ?? 0n);
    return { status: 'paid', payment: ledger.entry(order), confirmed, repeated: true };
  }
  return ledger.sent(order.sequenceNumber) ? refuse('superseded') : show(context, order);
}

async function show(context: Context, order: Order): Promise<OfflineResult> {
  const summary = context.ledger.summary(order);
  return order.kind === 'transfer' && (await release(context, order))
    ? { status: 'shown', order: summary, code: formatOrderCode(order) }
    : { status: 'pending', order: summary, reason: 'noQuorum' };
}

/**
 * Marks a transfer as shown, unless the user has tried to give it up. `Wallet.abandon` writes its
 * own mark before it reads this one, so of two tabs at most one succeeds (Dekker's algorithm).
 */
async function release({ ledger }: Context, order: Order): Promise<boolean> {
  if (order.kind !== 'transfer' || (await ledger.isCancelled(order))) return false;
  if (!(await ledger.isShown(order))) await ledger.markShown(order);
  return !(await ledger.isCancelled(order));
}

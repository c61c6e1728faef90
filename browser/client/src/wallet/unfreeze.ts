// Unfreezing: any of the conflicting transfers may have a hidden certificate, so a thaw pays them all.
import { broadcast } from '../net/retry.js';
import {
  equalBytes,
  mergeDuplicates,
  type MessageOf,
  type Order,
  paymentsOf,
  type SigningKey,
  signThaw,
  THAW_ORDERS_MAX,
  type ThawOrder,
  toHex,
  type TransferOrder,
  verifyThaw,
} from '../protocol/index.js';
import type { Context } from './context.js';
import { fetchSent } from './fetch.js';
import { isToSelf, signPlaceholder } from './placeholder.js';
import { authoritiesWith, isOwnOrder, readAccount } from './quorum-read.js';
import { refuse } from './refusal.js';
import { completeThaw } from './thawing.js';
import type { Refused, UnfreezePlan, UnfreezeResult } from './types.js';

/** How long to wait beyond a quorum. An authority whose order is not listed refuses the thaw. */
const CONFLICT_GRACE_MILLIS = 1_000;

type Conflicts = ReadonlyMap<number, MessageOf<'conflictResponse'>>;

/** Finds out what unfreezing would pay. It signs nothing. */
export async function planUnfreeze(context: Context): Promise<UnfreezePlan | Refused> {
  const { ledger } = context;
  const view = await readAccount(context);
  if (!context.committee.requiresEpochs) return refuse('unfreezeDisabled');
  const conflicts = view && (await readConflicts(context));
  if (view === undefined || conflicts === undefined) return refuse('noQuorum');
  const next = view.state.nextSequenceNumber;
  const isConflicting = (order: Order): boolean =>
    order.sequenceNumber === next && isOwnOrder(context, order);

  // A second thaw would split the votes, so one that already has a vote is the only choice.
  const voted = [...conflicts.values()]
    .flatMap(({ thaw }) => thaw ?? [])
    .filter((thaw) => thaw.sequenceNumber === next || thaw.sequenceNumber === next + 1n)
    .filter((thaw) => ledger.isSent(thaw) && verifyThaw(context.committee, thaw))
    .sort((a, b) => Number(votesFor(context, conflicts, b) - votesFor(context, conflicts, a)))[0];
  const reported = [...conflicts.values()].flatMap((each) => each.orders);
  const stored = await ledger.uncertifiedOrders();
  const thawNumber = voted?.sequenceNumber ?? next + 1n;
  const successor = stored.find(({ sequenceNumber }) => sequenceNumber === thawNumber);
  let orders = voted?.orders;
  if (orders === undefined) {
    // A certificate under `next` would let a till race the thaw for the successor's number.
    if (successor && !view.state.frozen) return refuse('notFrozen');
    const all = distinct([...reported, ...view.pending, ...stored].filter(isConflicting));
    if (all.length < 2) return refuse('notFrozen');
    orders = all.filter((order) => order.kind === 'transfer');
    // Withdrawals that a committee change has carried over have no votes, and the thaw cancels them.
    const willing = authoritiesWith(conflicts, (each) => {
      const conflicting = distinct(each.orders.filter(isConflicting));
      return conflicting.length !== 1 || conflicting[0]?.kind === 'transfer';
    });
    if (orders.length < all.length && !context.isQuorum(willing)) {
      return refuse(view.isSplit ? 'notUnfreezable' : 'notFrozen');
    }
    if (orders.length > THAW_ORDERS_MAX) return refuse('notUnfreezable');
  } else if (voted?.sequenceNumber === next && !(await fetchSent(context, next - 1n, next))) {
    return refuse('historyUnavailable');
  }

  const paid = voted ? paymentsOf(voted) : mergeDuplicates(orders);
  const unpaid = paid.filter((order) => order.sequenceNumber === next || !ledger.has(order));
  const totals = view.state.balances.flatMap(({ token, balance }) => {
    const total = unpaid.reduce(
      (sum, each) => sum + (each.token === token.id && !isToSelf(each) ? each.amount : 0n),
      0n,
    );
    return total === 0n ? [] : { token, total, shortfall: total > balance ? total - balance : 0n };
  });
  const payments = unpaid
    .sort((a, b) => Number(a.timestampMicros - b.timestampMicros))
    .map((order) => ledger.summary(order));
  const cancelled = distinct(
    reported.filter((order) => order.kind === 'withdrawal' && isConflicting(order)),
  )
    .sort((a, b) => a.token - b.token)
    .map((order) => ledger.summary(order));
  const superseded = successor && ledger.summary(successor);
  return {
    status: 'planned',
    payments,
    totals,
    cancelled,
    superseded,
    listed: orders,
    thaw: voted,
  };
}

/** Signs, stores and completes the thaw, provided that it pays exactly what the user has seen. */
export async function unfreeze(
  context: Context,
  key: SigningKey,
  accepted: UnfreezePlan,
): Promise<UnfreezeResult> {
  const { ledger } = context;
  const plan = await planUnfreeze(context);
  if (plan.status === 'refused') return plan;
  if (digestsOf(plan.listed) !== digestsOf(accepted.listed)) return refuse('planChanged');
  if (plan.superseded?.key !== accepted.superseded?.key) return refuse('planChanged');
  if (plan.totals.some(({ shortfall }) => shortfall > 0n)) return refuse('insufficientFunds');
  // A thaw must list a transfer, even if only withdrawals conflict.
  const withdrawal = plan.listed.length === 0 ? plan.cancelled?.[0]?.order : undefined;
  const listed = withdrawal ? [signPlaceholder(context, key, withdrawal)] : plan.listed;
  const thaw = plan.thaw ?? signThaw(context.committee, key, listed, true);
  await ledger.saveThaw(thaw);
  const obstacle = await completeThaw(context, thaw);
  if (ledger.has(thaw)) {
    return { status: 'unfrozen', payments: paymentsOf(thaw).map((order) => ledger.entry(order)) };
  }
  return obstacle ? { status: 'unfreezing', ...obstacle } : refuse('superseded');
}

function readConflicts(context: Context): Promise<Conflicts | undefined> {
  return context.step(async () => {
    const { account } = context;
    const deadline = context.deadline();
    const answers = new Map<number, MessageOf<'conflictResponse'>>();
    await broadcast(context.authorities, deadline, async (node) => {
      const response = await context.request(node, { type: 'conflictRequest', account }, deadline);
      if (response?.type !== 'conflictResponse') return false;
      if (context.isQuorum(answers.set(node, response).keys()))
        deadline.endAfter(CONFLICT_GRACE_MILLIS);
      return true;
    });
    return context.isQuorum(answers.keys()) ? answers : undefined;
  });
}

function votesFor({ committee }: Context, conflicts: Conflicts, { digest }: ThawOrder): bigint {
  return committee.powerOf(
    authoritiesWith(conflicts, ({ thaw }) => thaw !== undefined && equalBytes(thaw.digest, digest)),
  );
}

function distinct(orders: readonly Order[]): Order[] {
  return [...new Map(orders.map((order) => [toHex(order.digest), order])).values()];
}

function digestsOf(orders: readonly TransferOrder[]): string {
  return orders
    .map(({ digest }) => toHex(digest))
    .sort()
    .join();
}

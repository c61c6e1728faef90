// Rules 4, 6 and 7 of docs/spec/client-rules.md: from a signed order to its certificate.
import { broadcast } from '../net/retry.js';
import {
  buildCertificate,
  equalBytes,
  type ErrorCode,
  type Order,
  type RequestBody,
  type SignedLeaf,
} from '../protocol/index.js';
import { catchUp } from './catch-up.js';
import type { Context } from './context.js';
import { confirm } from './delivery.js';
import { fetchSent, fetchSentFrom } from './fetch.js';
import { authoritiesWith, isOwnOrder, type QuorumView, readAccount } from './quorum-read.js';
import { confirmSent } from './replay.js';
import { NO_QUORUM, type Obstacle, voteIn } from './responses.js';
import { completeThaw } from './thawing.js';

/** How long to wait beyond a quorum for an authority that alone may know a pending order. */
const PENDING_GRACE_MILLIS = 50;
/** The same for a store that has no order yet or was overtaken: the key may be in use elsewhere. */
const FOREIGN_GRACE_MILLIS = 500;
/** Rounds of `completeOrders` in total, and in a row without a new certificate. */
const ROUNDS_MAX = 1_024;
const STALLED_ROUNDS_MAX = 6;
const HINT_MILLIS = 1_000;

/**
 * Requests votes for a stored order.
 *
 * @returns `decided` once the ledger has a certificate with the order's sequence number, which may
 *     be that of another order, and `contested` if another order has too many votes
 */
export function collectVotes(
  context: Context,
  order: Order,
): Promise<'decided' | 'contested' | Obstacle> {
  return context.step(() => requestVotes(context, order));
}

async function requestVotes(
  context: Context,
  order: Order,
): Promise<'decided' | 'contested' | Obstacle> {
  const { committee, ledger } = context;
  const number = order.sequenceNumber;
  const deadline = context.deadline();
  const votes = new Map<number, SignedLeaf>();
  const errors = new Map<number, ErrorCode>();
  const contesting = new Set<number>();
  const frozen = new Set<number>();
  await broadcast(context.authorities, deadline, async (node) => {
    const response = await context.request(node, voteRequest(context, order), deadline);
    if (deadline.ended()) return true;
    const vote = voteIn(committee, node, order, response);
    if (vote !== undefined) {
      errors.delete(node);
      if (context.isQuorum(votes.set(node, vote).keys())) deadline.end();
      return true;
    }
    if (response?.type !== 'error') return false;
    errors.set(node, response.code);
    if (response.code === 'SEQUENCE_ALREADY_USED') {
      if (!(await ledger.loadSent(number))) {
        const hint = deadline.child(HINT_MILLIS);
        await fetchSentFrom(context, node, number, number + 1n, hint).finally(() => hint.end());
      }
      if (ledger.sent(number)) deadline.end();
    } else if (response.code === 'SEVERAL_CARRIED' || response.code === 'THAW_PENDING') {
      if (context.blocksQuorum(frozen.add(node))) deadline.end();
    } else if (isRival(context, order, response.pendingOrder)) {
      if (context.blocksQuorum(contesting.add(node))) deadline.end();
    } else {
      await catchUp(context, node, response, deadline);
    }
    return false;
  });
  if (committee.powerOf(votes.keys()) >= committee.quorum && !ledger.sent(number)) {
    await ledger.record(buildCertificate(committee, order, votes.values()));
  }
  if (await ledger.loadSent(number)) return 'decided';
  if (context.blocksQuorum(contesting)) return 'contested';
  if (committee.requiresEpochs && context.blocksQuorum([...frozen, ...contesting])) {
    context.frozenAt = { epoch: committee.epoch, sequenceNumber: number };
    return { reason: 'frozen' };
  }
  const error = [...errors.values()].find((code) =>
    context.includesHonest(authoritiesWith(errors, (other) => other === code)),
  );
  return error === undefined || error === 'OVERLOADED' ? NO_QUORUM : { reason: 'rejected', error };
}

export function voteRequest({ committee: { epoch } }: Context, order: Order): RequestBody {
  if (order.kind === 'deposit') throw new TypeError('authorities do not vote for deposit orders');
  return order.kind === 'transfer'
    ? { type: 'transferRequest', epoch, order }
    : { type: 'withdrawalRequest', epoch, order };
}

/**
 * Completes every order that the account has signed, whether the store or only an authority has it.
 * This needs no key.
 *
 * @returns a fresh view whose next sequence number is unused, or why there is none
 */
export async function completeOrders(context: Context): Promise<QuorumView | Obstacle> {
  const { ledger } = context;
  await ledger.load();
  // An order with a thaw's sequence number would split the votes again.
  const thaw = await ledger.unfinishedThaw();
  const continueThaw = async (): Promise<Obstacle | undefined> => {
    const obstacle = thaw && (await completeThaw(context, thaw));
    // Once the thaw is final, missing receipts do not hold up payments.
    return thaw && ledger.has(thaw) ? undefined : obstacle;
  };
  const obstacle = await continueThaw();
  // A committee change may have carried only one of the orders, which can then be completed.
  if (obstacle?.reason === 'noQuorum') return obstacle;
  let stalledRounds = 0;
  for (let round = 0; round < ROUNDS_MAX && stalledRounds < STALLED_ROUNDS_MAX; round++) {
    const before = ledger.nextSequenceNumber;
    const outcome = await completeNext(context);
    if (outcome !== 'again') {
      if (obstacle === undefined || 'reason' in outcome) return outcome;
      return (await continueThaw()) ? { reason: 'frozen' } : completeOrders(context);
    }
    stalledRounds = ledger.nextSequenceNumber > before ? 0 : stalledRounds + 1;
  }
  return NO_QUORUM;
}

async function completeNext(context: Context): Promise<QuorumView | Obstacle | 'again'> {
  const { ledger } = context;
  const stored = await ledger.uncertifiedOrder();
  const last = await ledger.lastOrder();
  const isSoleSigner = last !== undefined && last.sequenceNumber + 1n >= ledger.nextSequenceNumber;
  const view = await readAccount(
    context,
    isSoleSigner ? PENDING_GRACE_MILLIS : FOREIGN_GRACE_MILLIS,
  );
  if (view === undefined) return NO_QUORUM;
  const next = view.state.nextSequenceNumber;
  const fetchOne = async (number: bigint): Promise<Obstacle | 'again'> =>
    (await fetchSent(context, number, number + 1n)) ? 'again' : NO_QUORUM;

  const newest = ledger.sent(ledger.nextSequenceNumber - 1n);
  if (newest !== undefined && next < ledger.nextSequenceNumber) {
    return (await confirmSent(context, next)) ? 'again' : NO_QUORUM;
  }
  if (stored !== undefined && stored.sequenceNumber < next) return fetchOne(stored.sequenceNumber);
  if (context.committee.requiresEpochs) {
    // An order that lost its sequence number may still have been paid by a thaw with the next one.
    const after = last && !ledger.has(last) ? last.sequenceNumber + 1n : next;
    if (after < next && !ledger.sent(after)) return fetchOne(after);
    // The predecessor may be a thaw that is not final. Fetching it has a quorum acknowledge it.
    const executing = authoritiesWith(view.answers, (info) => info.nextSequenceNumber >= next);
    if (!context.isQuorum(executing) && !ledger.sent(next - 1n)) return fetchOne(next - 1n);
  }
  if (!view.isSettled) {
    // One authority is ahead. It is either faulty, or the only one that has the certificate.
    const hint = context.relay.deadline(HINT_MILLIS);
    if (await fetchSent(context, next, next + 1n, hint).finally(() => hint.end())) return 'again';
  }
  if (view.isSplit) return { reason: 'frozen' };

  // An order with votes comes before the stored one, which could otherwise split the votes.
  const order = view.pending[0] ?? (stored?.sequenceNumber === next ? stored : undefined);
  if (order !== undefined) {
    // Adopting another device's order keeps its sequence number taken if later reads miss it.
    if (stored?.sequenceNumber !== next) await ledger.addOrder(order);
    const outcome = await collectVotes(context, order);
    if (typeof outcome !== 'string') return outcome;
    const certificate = ledger.sent(next);
    return certificate === undefined || (await confirm(context, certificate)) ? 'again' : NO_QUORUM;
  }
  // A later order implies a predecessor, which only the authorities can supply.
  const signed = [stored, ...[...view.answers.values()].map((info) => info.pendingOrder)];
  if (signed.some((each) => each && each.sequenceNumber > next)) return fetchOne(next);
  return view.isSettled ? view : 'again';
}

function isRival(context: Context, order: Order, other: Order | undefined): boolean {
  return (
    other?.sequenceNumber === order.sequenceNumber &&
    !equalBytes(other.digest, order.digest) &&
    isOwnOrder(context, other)
  );
}

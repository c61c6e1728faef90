// Rules 1, 2 and 5 of docs/spec/client-rules.md. Only this file and offline.ts release an order.
import { equalBytes, type Order } from '../protocol/index.js';
import type { Context } from './context.js';
import { confirm, confirmCredits } from './delivery.js';
import { fetchSent } from './fetch.js';
import { surplusIn } from './history-sync.js';
import type { Payment } from './ledger.js';
import type { QuorumView } from './quorum-read.js';
import { refuse } from './refusal.js';
import type { KnownState, PayResult, Refused } from './types.js';
import { collectVotes, completeOrders } from './voting.js';
import type { Obstacle } from './responses.js';

/** An attempt is repeated when another tab or device takes the sequence number. */
const ATTEMPTS_MAX = 1_024;

/** An order before it has a sequence number. */
export interface Draft {
  readonly id: string;
  readonly token: number;
  readonly amount: bigint;
  /** Absent for a withdrawal. */
  readonly recipient?: Uint8Array;
  /** Whether another store may have used the id, so that the whole history must be checked. */
  readonly isRepeatable: boolean;
  /** Whether the order has the draft's id and recipient. */
  names(order: Order): boolean;
  /** The last check before signing. `reread` says that it took long enough to outdate the state. */
  check?(state: KnownState): Promise<Refused | 'reread' | undefined> | Refused | undefined;
  sign(sequenceNumber: bigint): Order;
}

/**
 * Gets the draft certified at most once.
 *
 * It signs with sequence number n only if it has the certificates of 0..n-1 and none of them names
 * the draft. Only one order can be certified with n, so no tab or device can pay the draft again.
 */
export async function submitDraft(context: Context, draft: Draft): Promise<PayResult> {
  const { ledger } = context;
  let released: Order | undefined;
  let hasConfirmedCredits = false;
  const matches = (order: Order): boolean =>
    order.token === draft.token && order.amount === draft.amount;

  const earlierResult = async (): Promise<PayResult | undefined> => {
    const named = ledger.sentPayments().filter(({ order }) => draft.names(order));
    const payment = named.find(({ order }) => matches(order));
    if (payment === undefined) return named.length > 0 ? refuse('alreadyPaid') : undefined;
    const isOurs = released && equalBytes(released.digest, payment.order.digest);
    return paid(context, payment, !isOurs);
  };

  /** A refusal is true only if no order of the draft can still be certified. */
  const giveUp = async (refusal: Refused, obstacle?: Obstacle): Promise<PayResult> => {
    const stored = await ledger.uncertifiedOrders();
    const undecided = released && !(await ledger.isDecided(released, obstacle === undefined));
    const order = undecided ? released : stored.find((each) => draft.names(each));
    const earlier = await earlierResult();
    if (earlier !== undefined) return earlier;
    if (order !== undefined && draft.names(order) && matches(order)) {
      return { status: 'pending', order: ledger.summary(order), reason: 'noQuorum', ...obstacle };
    }
    return stored.length > 0 && refusal.code === 'noQuorum'
      ? refuse('earlierOrderPending')
      : refusal;
  };

  await ledger.load();
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const known = await earlierResult();
    if (known !== undefined) return known;
    const view = await completeOrders(context);
    if ('reason' in view) return giveUp(refusalFor(view), view);
    const next = view.state.nextSequenceNumber;

    if (draft.isRepeatable || released !== undefined) {
      const wasComplete = ledger.hasAllSent(next);
      if (!(await fetchSent(context, 0n, next))) return giveUp(refuse('historyUnavailable'));
      if (!wasComplete) continue; // Fetching can take long, so the view is outdated.
    }
    const earlier = await earlierResult();
    if (earlier !== undefined) return earlier;

    if (isRevoked(context, draft)) return giveUp(refuse('payeeRevoked'));
    const verdict = await draft.check?.(view.state);
    if (verdict === 'reread') continue;
    if (verdict !== undefined) return giveUp(verdict);
    const available = spendable(view, draft.token);
    if (available < draft.amount) {
      if (hasConfirmedCredits || !lacksCredits(context, view, draft.token)) {
        return giveUp(refuse('insufficientFunds', available));
      }
      await confirmCredits(context);
      hasConfirmedCredits = true;
      continue;
    }

    if (ledger.nextSequenceNumber > next) continue;
    const order = draft.sign(next);
    // If another tab was first, this signature is discarded and has never left the device.
    if (!(await ledger.addOrder(order))) continue;
    released = order;
    const outcome = await collectVotes(context, order);
    if (typeof outcome !== 'string') return giveUp(refusalFor(outcome), outcome);
  }
  return giveUp(refuse('busy'));
}

async function paid(
  context: Context,
  { order, certificate }: Payment,
  repeated: boolean,
): Promise<PayResult> {
  const confirmed = await confirm(context, certificate);
  if (!context.ledger.has(order)) return refuse('superseded');
  return { status: 'paid', payment: context.ledger.entry(order), confirmed, repeated };
}

export function isRevoked({ committee }: Context, { recipient }: Draft): boolean {
  return committee.gateways.some(
    ({ key, retired }) => retired && recipient !== undefined && equalBytes(key, recipient),
  );
}

export function refusalFor({ reason }: Obstacle): Refused {
  return refuse(reason === 'frozen' ? 'frozen' : 'noQuorum');
}

function spendable({ state }: QuorumView, token: number): bigint {
  return state.balances.find((each) => each.token.id === token)?.spendable ?? 0n;
}

/** Whether the ledger has received payments that an authority has not executed. */
function lacksCredits(context: Context, { answers }: QuorumView, token: number): boolean {
  return [...answers.values()].some((info) => (surplusIn(context, info, token) ?? 0n) < 0n);
}

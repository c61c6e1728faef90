// The payee's side of a payment by a payer without a connection: from a scanned order to its execution.
import { broadcast } from '../net/retry.js';
import {
  type AnyCertificate,
  buildCertificate,
  type Certificate,
  equalBytes,
  type ErrorCode,
  type PaymentRequest,
  type SignedLeaf,
  type TransferOrder,
  verifyOrder,
} from '../protocol/index.js';
import { submit } from './catch-up.js';
import type { Context } from './context.js';
import { collectAcknowledgements, confirm } from './delivery.js';
import { authoritiesWith } from './quorum-read.js';
import { voteIn } from './responses.js';
import type { SubmitResult, SyncResult } from './types.js';
import { voteRequest } from './voting.js';

/** How long refusals may last, because the payer's previous payment may still be executing. */
const REFUSAL_GRACE_MILLIS = 300;
/** Errors that say nothing about the order. */
const TRANSIENT: readonly ErrorCode[] = ['OVERLOADED', 'WRONG_EPOCH', 'NOT_VOTING'];
const UNKNOWN = { status: 'unknown' } as const;

/** An error that more than f voting power has reported. */
interface Refusal {
  readonly error: ErrorCode;
  readonly authorities: readonly number[];
}

/**
 * Delivers another account's order, whomever it pays. It never reads that account, and ignores the
 * details of errors, because a web node with private reads withholds both.
 */
export async function submitOrder(
  context: Context,
  order: TransferOrder,
  request: PaymentRequest | undefined,
  sync: () => Promise<SyncResult>,
): Promise<SubmitResult> {
  const { ledger } = context;
  await ledger.load();
  if (!verifyOrder(context.committee, order)) return { status: 'refused', code: 'badSignature' };

  const booked = async (): Promise<SubmitResult | undefined> => {
    // The payer's next order needs this one executed. Confirming also discards a forged certificate.
    if (ledger.has(order)) await confirm(context, ledger.entry(order).certificate);
    if (!ledger.has(order)) return undefined;
    const payment = ledger.entry(order);
    return { status: request?.isPaidBy(payment.order) ? 'paid' : 'otherSale', payment };
  };

  const attempt = async (): Promise<SubmitResult> => {
    const known = await booked();
    if (known !== undefined) return known;
    const outcome = await certify(context, order);
    const isOurs = ledger.isReceived(order);
    if (outcome !== undefined && 'votes' in outcome) {
      if (!isOurs) {
        return (await collectAcknowledgements(context, outcome))
          ? { status: 'otherSale' }
          : UNKNOWN;
      }
      await ledger.record(outcome);
    } else if (outcome?.error === 'SEQUENCE_ALREADY_USED') {
      if (!isOurs) return { status: 'otherSale' };
      // If a quorum has used the number, every later quorum's balances include what used it.
      const isVoid = (await sync()).proven && context.isQuorum(outcome.authorities);
      return (await booked()) ?? (isVoid ? { status: 'refused', code: 'superseded' } : UNKNOWN);
    }
    return (await booked()) ?? (outcome && 'error' in outcome ? resultOf(outcome) : UNKNOWN);
  };
  return context.step(attempt);
}

async function certify(
  context: Context,
  order: TransferOrder,
): Promise<Certificate | Refusal | undefined> {
  const { committee } = context;
  // Without the payee's read key, which the relay would prove again after each withheld detail.
  const payer = context.of(order.sender);
  const deadline = context.deadline();
  const votes = new Map<number, SignedLeaf>();
  const errors = new Map<number, ErrorCode>();
  const believed = (): Refusal | undefined =>
    [...errors.values()]
      .map((error) => ({ error, authorities: authoritiesWith(errors, (each) => each === error) }))
      .find(({ authorities }) => context.includesHonest(authorities));

  await broadcast(context.authorities, deadline, async (node) => {
    const response = await payer.request(node, voteRequest(context, order), deadline);
    if (deadline.ended()) return true;
    const vote = voteIn(committee, node, order, response);
    if (vote !== undefined) {
      errors.delete(node);
      if (context.isQuorum(votes.set(node, vote).keys())) deadline.end();
    } else if (response?.type === 'error' && !TRANSIENT.includes(response.code)) {
      const isRepeated = errors.get(node) === response.code;
      errors.set(node, response.code);
      const refusal = believed();
      if (refusal?.error === 'SEQUENCE_ALREADY_USED' && context.isQuorum(refusal.authorities)) {
        deadline.end();
      } else if (refusal !== undefined) {
        deadline.endAfter(REFUSAL_GRACE_MILLIS);
      }
      if (response.code === 'SEQUENCE_TOO_HIGH' && !isRepeated) {
        const previous = predecessorOf(context, order);
        if (previous !== undefined) await submit(payer, node, previous, deadline);
      }
    }
    // A voter is asked again, because it may execute the order before a quorum has voted.
    return false;
  });
  if (committee !== context.committee) return undefined;
  return context.isQuorum(votes.keys())
    ? buildCertificate(committee, order, votes.values())
    : believed();
}

/** Returns the certificate of the payer's previous order, if that paid this account too. */
function predecessorOf(
  { ledger }: Context,
  { sender, sequenceNumber }: TransferOrder,
): AnyCertificate | undefined {
  return ledger
    .payments()
    .find(
      ({ order }) =>
        order.sequenceNumber === sequenceNumber - 1n && equalBytes(order.sender, sender),
    )?.certificate;
}

function resultOf({ error }: Refusal): SubmitResult {
  switch (error) {
    case 'SEQUENCE_TOO_HIGH':
      return { status: 'earlierOrderMissing' };
    case 'UNKNOWN_ACCOUNT':
    case 'INSUFFICIENT_BALANCE':
      return { status: 'refused', code: 'insufficientFunds', error };
    case 'CONFLICTING_ORDER':
    case 'SEVERAL_CARRIED':
    case 'THAW_PENDING':
      return { status: 'refused', code: 'frozen', error };
    default:
      return { status: 'refused', code: 'rejected', error };
  }
}

// Rule 13 of docs/spec/client-rules.md: the steps of a withdrawal before and after its votes.
import { broadcast } from '../net/retry.js';
import {
  AMOUNT_MAX,
  type Certificate,
  compareSettlements,
  isPayoutCommitment,
  payoutCode,
  randomOrderId,
  type RequestBody,
  sealPayoutDetails,
  type Settlement,
  settlementDigest,
  SigningKey,
  signVoid,
  signWithdrawal,
  toHex,
} from '../protocol/index.js';
import type { Context } from './context.js';
import { catchUp } from './catch-up.js';
import { isAcknowledgement } from './responses.js';
import { fetchReceiptFrom, receiptFilter, receiptIn } from './fetch.js';
import { voteRequest } from './voting.js';

/** One gateway is enough, so each further one is asked this much later. */
const GATEWAY_STAGGER_MILLIS = 500;
/** After this time without an answer, the request is chosen anew: another tab may have cancelled. */
const GATEWAY_ATTEMPT_MILLIS = 3_000;
/** A gateway accepts this in place of the payer's signature only after the expiry. */
const NO_SIGNATURE = new Uint8Array(64);

type ProbeOutcome = 'accepted' | 'partitioned' | 'noQuorum';

/**
 * Tests whether a quorum would vote for a withdrawal, because a signed one blocks all payments until
 * it does. The probe is a withdrawal from an account that does not exist: an authority answers
 * PARTITIONED before it looks at the account.
 */
export function probeWithdrawals(context: Context, token: number): Promise<ProbeOutcome> {
  return context.step(() => probeOnce(context, token));
}

async function probeOnce(context: Context, token: number): Promise<ProbeOutcome> {
  const probe = signWithdrawal(context.committee, SigningKey.generate(), {
    id: randomOrderId(),
    token,
    amount: AMOUNT_MAX,
    sequenceNumber: 0n,
    timestampMicros: 0n,
    expiryMicros: 1n,
    externalRecipient: 'probe\t',
  });
  const deadline = context.deadline();
  const accepting = new Set<number>();
  const refusing = new Set<number>();
  await broadcast(context.authorities, deadline, async (node) => {
    const response = await context.request(node, voteRequest(context, probe), deadline);
    if (response?.type !== 'error') return false;
    if (response.code === 'UNKNOWN_ACCOUNT') accepting.add(node);
    if (response.code === 'PARTITIONED' || response.code === 'NOT_VOTING') refusing.add(node);
    const isRefused = context.blocksQuorum(refusing) && !context.follower.isChanging();
    if (context.isQuorum(accepting) || isRefused) deadline.end();
    return accepting.has(node);
  });
  if (context.isQuorum(accepting)) return 'accepted';
  return refusing.size > 0 ? 'partitioned' : 'noQuorum';
}

/** Obtains a gateway's receipt and delivers it. The ledger gets it once a quorum has accepted it. */
export async function settle(
  context: Context,
  key: SigningKey,
  certificate: Certificate,
): Promise<void> {
  if (context.ledger.receipt(certificate.order.sequenceNumber)) return;
  let receipt = await context.step(() => obtainReceipt(context, key, certificate));
  // Each round has a receipt of higher precedence, and there is at most one rank per gateway.
  while (receipt !== undefined) {
    const offered: Settlement = receipt;
    receipt = await context.step(() => deliverReceipt(context, certificate, offered));
  }
}

async function obtainReceipt(
  context: Context,
  key: SigningKey,
  certificate: Certificate,
): Promise<Settlement | undefined> {
  const { committee, ledger } = context;
  const { order } = certificate;
  const firstGateway = committee.authorities.length;
  const deadline = context.deadline();
  const isCredible = receiptFilter(context);
  const gateways = [...committee.gateways.keys()]
    .filter((index) => !committee.gateways[index]?.retired)
    .map((index) => firstGateway + index);
  let isExpired = false;
  let receipt: Settlement | undefined;

  const gatewayRequest = async (node: number): Promise<RequestBody> => {
    if (await ledger.get('cancellations', toHex(order.digest))) {
      return { type: 'voidRequest', signature: signVoid(committee, key, order), certificate };
    }
    // Unsigned, so that a forged WITHDRAWAL_EXPIRED cannot cancel a valid withdrawal.
    if (isExpired) return { type: 'voidRequest', signature: NO_SIGNATURE, certificate };
    if (order.kind !== 'withdrawal' || !isPayoutCommitment(order.externalRecipient)) {
      return { type: 'confirmationRequest', certificate };
    }
    // Sent even without details: an older gateway would settle a bare certificate with nobody to pay.
    const text = await ledger.loadPayoutText(order.externalRecipient);
    const details = text === undefined ? undefined : { code: payoutCode(key, order.id), text };
    const gateway = committee.gateways[node - firstGateway]!.key;
    const sealedDetails = sealPayoutDetails(details, order.digest, gateway);
    return { type: 'payoutRequest', sealedDetails, certificate };
  };
  const askGateway = async (node: number): Promise<Settlement | undefined> => {
    const rank = gateways.indexOf(node);
    if (rank > 0) await deadline.sleep(rank * GATEWAY_STAGGER_MILLIS);
    const attempt = deadline.child(GATEWAY_ATTEMPT_MILLIS);
    // Registered before the request is chosen, so that no cancellation falls in between.
    context.gatewayAttempts.add(attempt);
    attempt.onEnd(() => context.gatewayAttempts.delete(attempt));
    const response = await context.request(node, await gatewayRequest(node), attempt);
    attempt.end();
    if (response?.type === 'error' && response.code === 'WITHDRAWAL_EXPIRED') isExpired = true;
    if (response?.type === 'error' && response.code === 'BAD_SIGNATURE') isExpired = false;
    return receiptIn(context, order, response);
  };

  await broadcast([...context.authorities, ...gateways], deadline, async (node) => {
    const answer = await (node < firstGateway
      ? fetchReceiptFrom(context, node, order, deadline)
      : askGateway(node));
    if (answer && isCredible(node, answer)) receipt ??= answer;
    if (receipt !== undefined) deadline.end();
    return false;
  });
  return receipt;
}

/** Returns a contradicting receipt that takes precedence, if an authority has one. */
async function deliverReceipt(
  context: Context,
  { order }: Certificate,
  settlement: Settlement,
): Promise<Settlement | undefined> {
  const { committee } = context;
  const deadline = context.deadline();
  const digest = settlementDigest(settlement);
  const accepted = new Set<number>();
  let prevailing: Settlement | undefined;
  await broadcast(context.authorities, deadline, async (node) => {
    const response = await context.request(node, { type: 'settlement', settlement }, deadline);
    if (isAcknowledgement(context, node, digest, response)) {
      accepted.add(node);
    } else if (response?.type === 'error' && response.code === 'UNKNOWN_WITHDRAWAL') {
      const theirs = await fetchReceiptFrom(context, node, order, deadline);
      if (theirs && compareSettlements(theirs, settlement) === 0) accepted.add(node);
      if (theirs && compareSettlements(theirs, settlement) < 0) prevailing = theirs;
    } else if (response?.type === 'error') {
      await catchUp(context, node, response, deadline);
    }
    if (prevailing !== undefined || context.isQuorum(accepted)) deadline.end();
    return accepted.has(node);
  });
  if (prevailing === undefined && committee.powerOf(accepted) >= committee.quorum) {
    await context.ledger.recordReceipt(settlement);
  }
  return prevailing;
}

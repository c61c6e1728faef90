// From a signed thaw to the receipts of its payees. Every step can be repeated, and needs no key.
import { broadcast } from '../net/retry.js';
import {
  type AnyCertificate,
  buildCertificate,
  type ErrorCode,
  isMerged,
  type Order,
  type RequestBody,
  type SignedLeaf,
  type ThawOrder,
} from '../protocol/index.js';
import { catchUp } from './catch-up.js';
import type { Context } from './context.js';
import { collectAcknowledgements } from './delivery.js';
import { fetchSent } from './fetch.js';
import { authoritiesWith, readAccount } from './quorum-read.js';
import { NO_QUORUM, type Obstacle, voteIn } from './responses.js';

/** Errors that a repeated request does not cure. */
const REFUSALS: readonly ErrorCode[] = [
  'SEQUENCE_ALREADY_USED',
  'INSUFFICIENT_BALANCE',
  'CONFLICTING_ORDER',
  'SEVERAL_CARRIED',
  'THAW_PENDING',
  'THAW_INCOMPLETE',
];

/**
 * Continues the stored thaw, and removes it from the store once nothing remains to be done.
 *
 * @returns undefined if it was executed or never can be; `ledger.has(thaw)` tells which
 */
export function completeThaw(context: Context, thaw: ThawOrder): Promise<Obstacle | undefined> {
  return context.step(async () => {
    const { committee, ledger } = context;
    const obstacle = await advance(context, thaw);
    if (obstacle === undefined && committee === context.committee) await ledger.forgetThaw(thaw);
    return obstacle;
  });
}

async function advance(context: Context, thaw: ThawOrder): Promise<Obstacle | undefined> {
  const { committee, ledger } = context;
  const number = thaw.sequenceNumber;
  let certificate = await ledger.loadSent(number);
  if (certificate === undefined) {
    const request = { type: 'thawRequest', epoch: committee.epoch, thaw } as const;
    const outcome = await certify(context, thaw, request);
    if (!('reason' in outcome)) {
      certificate = outcome;
    } else {
      if (outcome.reason === 'noQuorum') return outcome;
      const next = (await readAccount(context))?.state.nextSequenceNumber;
      if (next === undefined) return NO_QUORUM;
      if (next < number && outcome.error !== 'SEQUENCE_ALREADY_USED') return outcome;
      // One order was executed meanwhile, as after a committee change, so the account can pay again.
      // The next order takes the thaw's sequence number, so at most one of the two is executed.
      if (next === number && outcome.error !== 'SEQUENCE_ALREADY_USED') {
        return outcome.reason === 'rejected' ? undefined : outcome;
      }
      if (!(await fetchSent(context, number, number + 1n))) return NO_QUORUM;
      certificate = ledger.sent(number);
      if (certificate === undefined || !ledger.has(thaw)) return undefined;
    }
  } else if (!ledger.has(thaw)) {
    return undefined;
  }
  // After a change, the listed orders stay paid, but can no longer get certificates of their own.
  if (certificate.epoch !== context.committee.epoch)
    return ledger.has(thaw) ? undefined : NO_QUORUM;
  const acknowledgements = await collectAcknowledgements(context, certificate);
  if (acknowledgements === undefined) return NO_QUORUM;
  await ledger.record(certificate);
  return issueReceipts(context, thaw, buildCertificate(committee, thaw, acknowledgements));
}

/** Gets each listed order an ordinary certificate, which puts it into its payee's history. */
async function issueReceipts(
  context: Context,
  thaw: ThawOrder,
  acknowledged: AnyCertificate,
): Promise<Obstacle | undefined> {
  for (const [index, order] of thaw.orders.entries()) {
    if (isMerged(thaw, order)) continue;
    const receipt = await certify(context, order, {
      type: 'thawReceiptRequest',
      index,
      acknowledged,
    });
    if ('reason' in receipt) {
      // Authorities that refuse have forgotten this thaw, and its payments are made regardless.
      if (receipt.error === 'SEQUENCE_ALREADY_USED') continue;
      return NO_QUORUM;
    }
    if (!(await collectAcknowledgements(context, receipt))) return NO_QUORUM;
    await context.ledger.record(receipt);
  }
  return undefined;
}

async function certify(
  context: Context,
  order: Order | ThawOrder,
  request: RequestBody,
): Promise<AnyCertificate | Obstacle> {
  const { committee } = context;
  const deadline = context.deadline();
  const votes = new Map<number, SignedLeaf>();
  const refusals = new Map<number, ErrorCode>();
  await broadcast(context.authorities, deadline, async (node) => {
    const response = await context.request(node, request, deadline);
    const vote = voteIn(committee, node, order, response);
    if (vote !== undefined) {
      votes.set(node, vote);
      refusals.delete(node);
    } else if (response?.type === 'error') {
      await catchUp(context, node, response, deadline);
      if (REFUSALS.includes(response.code)) refusals.set(node, response.code);
    }
    if (context.isQuorum(votes.keys()) || context.blocksQuorum(refusals.keys())) deadline.end();
    return vote !== undefined;
  });
  if (committee.powerOf(votes.keys()) >= committee.quorum) {
    return buildCertificate(committee, order, votes.values());
  }
  const error = REFUSALS.find((code) =>
    context.includesHonest(authoritiesWith(refusals, (other) => other === code)),
  );
  if (error !== undefined) return { reason: 'rejected', error };
  // A single authority that has executed the thaw can supply its certificate.
  const isSpent = [...refusals.values()].includes('SEQUENCE_ALREADY_USED');
  if (isSpent && order.kind === 'thaw')
    return { reason: 'rejected', error: 'SEQUENCE_ALREADY_USED' };
  return context.blocksQuorum(refusals.keys()) ? { reason: 'frozen' } : NO_QUORUM;
}

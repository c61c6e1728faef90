// A certificate of an earlier epoch is never executed: its order is certified again, or was paid.
import { broadcast } from '../net/retry.js';
import {
  type AnyCertificate,
  buildCertificate,
  type Certificate,
  equalBytes,
  type Order,
  ordersOf,
  type SignedLeaf,
  toHex,
  verifyCertificate,
} from '../protocol/index.js';
import { catchUp } from './catch-up.js';
import type { Context } from './context.js';
import { voteIn } from './responses.js';

/** The order depends on a payment that is missing, which somebody may be delivering just now. */
const UNPAYABLE = ['SEQUENCE_TOO_HIGH', 'UNKNOWN_ACCOUNT', 'INSUFFICIENT_BALANCE'];
const REFUSAL_GRACE_MILLIS = 500;

/**
 * Exchanges a stored certificate of an earlier epoch for a current one.
 *
 * @returns `executed` if its order was already paid, and undefined if that is unknown or untrue
 */
export async function recertify(
  context: Context,
  certificate: Certificate,
): Promise<Certificate | 'executed' | undefined> {
  const { committee, ledger } = context;
  const { order } = certificate;
  const deadline = context.deadline();
  const votes = new Map<number, SignedLeaf>();
  const spent = new Set<number>();
  const refusing = new Set<number>();
  await broadcast(context.authorities, deadline, async (node) => {
    const response = await context.request(
      node,
      { type: 'recertifyRequest', certificate },
      deadline,
    );
    const vote = voteIn(committee, node, order, response);
    if (vote !== undefined) votes.set(node, vote);
    if (response?.type === 'error' && response.code === 'SEQUENCE_ALREADY_USED') spent.add(node);
    else if (response?.type === 'error') {
      if (ledger.isSent(order)) await catchUp(context, node, response, deadline);
      const isRefused = UNPAYABLE.includes(response.code) && context.isQuorum(refusing.add(node));
      if (isRefused) deadline.endAfter(REFUSAL_GRACE_MILLIS);
    }
    if (context.isQuorum(votes.keys()) || context.includesHonest(spent)) deadline.end();
    // A voter is asked again, because it may execute the order before a quorum has voted.
    return false;
  });
  if (committee !== context.committee) return undefined;
  if (context.isQuorum(votes.keys())) {
    const current = buildCertificate(committee, order, votes.values());
    await ledger.record(current);
    return current;
  }
  const executed = context.includesHonest(spent) ? await findExecuted(context, order) : undefined;
  if (executed === undefined) return undefined;
  if (pays(executed, order)) return 'executed';
  // Only leaked keys of the earlier epoch can have signed the stored certificate.
  await ledger.discard(order);
  return undefined;
}

/** Returns the certificate that used the order's sequence number, according to more than f power. */
async function findExecuted(context: Context, order: Order): Promise<AnyCertificate | undefined> {
  const { sequenceNumber } = order;
  const first = await fetchAgreed(context, order, sequenceNumber);
  if (first === undefined || first === 'none') return undefined;
  if (first.order.kind === 'thaw' || pays(first, order)) return first;
  const next = await fetchAgreed(context, order, sequenceNumber + 1n);
  if (next === undefined) return undefined;
  return next !== 'none' && pays(next, order) ? next : first;
}

/** Returns the payer's first certificate from this sequence number on, or `none` for no such one. */
async function fetchAgreed(
  context: Context,
  { sender: account }: Order,
  firstSequenceNumber: bigint,
): Promise<AnyCertificate | 'none' | undefined> {
  const { committee } = context;
  const deadline = context.deadline();
  const listing = new Map<string, Set<number>>();
  let agreed: AnyCertificate | 'none' | undefined;
  await broadcast(context.authorities, deadline, async (node) => {
    const request = {
      type: 'syncRequest',
      account,
      firstSequenceNumber,
      certificatesMax: 1,
    } as const;
    const response = await context.request(node, request, deadline);
    if (response?.type === 'error') return response.code === 'HISTORY_UNAVAILABLE';
    if (response?.type !== 'syncResponse') return false;
    const [certificate] = response.certificates;
    if (certificate === undefined) {
      if (response.nextSequenceNumber !== firstSequenceNumber) return false;
    } else {
      const signers = committee.of(certificate.epoch);
      if (!signers || !verifyCertificate(signers, certificate)) return false;
    }
    const key = certificate ? toHex(certificate.order.digest) : '';
    const nodes = (listing.get(key) ?? new Set<number>()).add(node);
    listing.set(key, nodes);
    // Only a quorum rules out a final thaw, which a quorum has executed.
    if (certificate ? context.includesHonest(nodes) : context.isQuorum(nodes)) {
      agreed = certificate ?? 'none';
      deadline.end();
    }
    return true;
  });
  return agreed;
}

function pays(certificate: AnyCertificate, order: Order): boolean {
  return ordersOf(certificate).some(({ digest }) => equalBytes(digest, order.digest));
}

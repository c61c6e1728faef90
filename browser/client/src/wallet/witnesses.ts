// Which certificates in an authority's history the client believes.
import { broadcast } from '../net/retry.js';
import { type AnyCertificate, equalBytes, toHex, verifyCertificate } from '../protocol/index.js';
import type { Deadline } from '../net/deadline.js';
import type { Context } from './context.js';
import { isAcknowledgement } from './responses.js';

/** Only leaked keys can produce more unconfirmed certificates than a history has. */
const WITNESSED_MAX = 100_000;

/**
 * Verifies a certificate from an authority's history, and stores it once it is known to be final.
 * One of an earlier epoch needs more than f voting power to list it, because retired keys may have
 * leaked. A thaw of this epoch needs a quorum of acknowledgements, because a change could drop it.
 *
 * @returns whether it is valid and involves the account, even if it is not stored yet
 */
export async function acceptFrom(
  context: Context,
  node: number,
  certificate: AnyCertificate,
  deadline: Deadline,
): Promise<boolean> {
  const { committee, ledger, witnesses } = context;
  const { epoch, order } = certificate;
  if (epoch === committee.epoch && order.kind !== 'thaw') return ledger.accept(certificate);
  if (ledger.has(order)) return true;
  const signers = committee.of(epoch);
  if (!signers || !ledger.involves(certificate) || !verifyCertificate(signers, certificate)) {
    return false;
  }
  // An ended deadline may mean a new epoch, in which `node` is another authority.
  if (deadline.ended()) return true;
  if (signers === committee) {
    if (await isAcknowledged(context, certificate, deadline)) await ledger.record(certificate);
    return true;
  }
  // Otherwise a pending payment would block its wallet for good once few members have that history.
  const own = ledger.isSent(order) ? await ledger.storedOrders() : [];
  if (own.some(({ digest }) => equalBytes(digest, order.digest))) {
    await ledger.record(certificate);
    return true;
  }
  if (committee !== context.committee) return true;
  if (witnesses.size >= WITNESSED_MAX) witnesses.clear();
  const key = `${committee.epoch}-${toHex(order.digest)}`;
  const listing = (witnesses.get(key) ?? new Set<number>()).add(node);
  witnesses.set(key, listing);
  if (context.includesHonest(listing)) {
    await ledger.record(certificate);
    witnesses.delete(key);
  }
  return true;
}

/** Unlike `confirm`, it repairs no lagging authority, because that would fetch the thaw again. */
async function isAcknowledged(
  context: Context,
  certificate: AnyCertificate,
  parent: Deadline,
): Promise<boolean> {
  const deadline = context.deadline(parent);
  const acknowledged = new Set<number>();
  let isFinal = false;
  await broadcast(context.authorities, deadline, async (node) => {
    const response = await context.request(
      node,
      { type: 'confirmationRequest', certificate },
      deadline,
    );
    if (!isAcknowledgement(context, node, certificate.order.digest, response)) return false;
    isFinal ||= context.isQuorum(acknowledged.add(node));
    if (isFinal) deadline.end();
    return true;
  });
  return isFinal;
}

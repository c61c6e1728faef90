// Rule 9 of docs/spec/client-rules.md: confirming a certificate.
import { broadcast } from '../net/retry.js';
import { type AnyCertificate, equalBytes, type SignedLeaf } from '../protocol/index.js';
import { catchUp, CREDITS_MAX, submit, submitCredits } from './catch-up.js';
import type { Context } from './context.js';
import { recertify } from './recertify.js';
import { isAcknowledgement } from './responses.js';

/** How long the authorities outside the quorum get. Anti-entropy covers the rest. */
const BACKGROUND_DELIVERY_MILLIS = 3_000;
/** The credits that one repair has certified again. The next repair continues with older ones. */
const RECERTIFIED_MAX = 256;

/**
 * Has a stored certificate executed. One of an earlier epoch is certified again first.
 *
 * @returns whether a quorum has acknowledged it, or it was executed in an earlier epoch
 */
export function confirm(context: Context, certificate: AnyCertificate): Promise<boolean> {
  return context.step(async () => {
    const { epoch, order } = certificate;
    let current: AnyCertificate | 'executed' | undefined = certificate;
    if (epoch < context.committee.epoch) {
      // A thaw is stored only when it is final.
      current =
        order.kind === 'thaw' ? 'executed' : await recertify(context, { ...certificate, order });
    }
    if (typeof current !== 'object') return current === 'executed';
    return (await collectAcknowledgements(context, current)) !== undefined;
  });
}

/** Submits a current certificate to all authorities. Returns the acknowledgements of a quorum. */
export async function collectAcknowledgements(
  context: Context,
  certificate: AnyCertificate,
): Promise<SignedLeaf[] | undefined> {
  if (certificate.epoch !== context.committee.epoch) return undefined;
  const deadline = context.deadline();
  const acknowledged = new Map<number, SignedLeaf>();
  return new Promise((resolve, reject) => {
    broadcast(context.authorities, deadline, async (node) => {
      const response = await submit(context, node, certificate, deadline);
      if (response?.type === 'error') await catchUp(context, node, response, deadline);
      if (response?.type !== 'confirmationResponse') return false;
      if (context.isQuorum(acknowledged.keys())) return true;
      if (!isAcknowledgement(context, node, certificate.order.digest, response)) return false;
      if (context.isQuorum(acknowledged.set(node, response.acknowledgement).keys())) {
        // One at a time, so that a dead authority does not use up the web node's request limit.
        context.backgroundDelivery?.end();
        context.backgroundDelivery = deadline;
        deadline.endAfter(BACKGROUND_DELIVERY_MILLIS);
        resolve([...acknowledged.values()]);
      }
      return true;
    }).then(() => resolve(undefined), reject);
  });
}

/** Submits the newest received payments, which their payers may have failed to confirm. */
export async function confirmCredits(context: Context): Promise<void> {
  await recertifyCredits(context);
  const deadline = context.deadline();
  const served = new Set<number>();
  await broadcast(context.authorities, deadline, async (node) => {
    await submitCredits(context, node, deadline);
    if (context.isQuorum(served.add(node))) deadline.end();
    return true;
  });
}

/**
 * Confirms the credits of earlier epochs, newest first, until it reaches some that were executed
 * there. A gateway completes its own payments, and stops if its account makes one that it has lost.
 */
async function recertifyCredits(context: Context): Promise<void> {
  const { committee, ledger } = context;
  const earlier = ledger
    .credits()
    .filter(({ certificate }) => certificate.epoch < committee.epoch)
    .filter(({ order }) => !committee.gateways.some(({ key }) => equalBytes(key, order.sender)))
    .slice(0, RECERTIFIED_MAX);
  for (let first = 0; first < earlier.length; first += CREDITS_MAX) {
    const batch = earlier.slice(first, first + CREDITS_MAX);
    const confirmed = await Promise.all(batch.map((each) => confirm(context, each.certificate)));
    const wereExecuted = batch.every(
      ({ order }, i) => confirmed[i] && ledger.entry(order).certificate.epoch < committee.epoch,
    );
    if (wereExecuted) return;
  }
}

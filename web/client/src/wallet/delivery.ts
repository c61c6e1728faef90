// Rules 8 and 9 of docs/protocol.md, section 12: confirming, and catch-up of lagging authorities.
import type { Deadline } from '../net/deadline.js';
import { broadcast } from '../net/retry.js';
import {
  type AnyCertificate,
  type Message,
  type MessageOf,
  type SignedLeaf,
  verifyAcknowledgement,
} from '../protocol/index.js';
import type { Context } from './context.js';
import { fetchReceipt, fetchReceived, fetchSent } from './fetch.js';
import { recertify } from './recertify.js';

/** How long the authorities outside the quorum get. Anti-entropy covers the rest. */
const BACKGROUND_DELIVERY_MILLIS = 3_000;
/** What one unsigned error can make the client send. */
const CATCH_UP_CERTIFICATES_MAX = 32;
const CREDITS_MAX = 8;
const CATCH_UP_MILLIS = 3_000;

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

export function isAcknowledgement(
  { committee }: Context,
  node: number,
  digest: Uint8Array,
  response: Message | undefined,
): boolean {
  return (
    response?.type === 'confirmationResponse' &&
    response.acknowledgement.authority === node &&
    verifyAcknowledgement(committee, digest, response.acknowledgement)
  );
}

/** Submits the newest received payments, which their payers may have failed to confirm. */
export async function confirmCredits(context: Context): Promise<void> {
  const credits = context.ledger.credits().slice(0, CREDITS_MAX);
  const earlier = credits.filter(({ certificate }) => certificate.epoch < context.committee.epoch);
  await Promise.all(earlier.map(({ certificate }) => confirm(context, certificate)));
  const deadline = context.deadline();
  const served = new Set<number>();
  await broadcast(context.authorities, deadline, async (node) => {
    await submitCredits(context, node, deadline);
    if (context.isQuorum(served.add(node))) deadline.end();
    return true;
  });
}

/** Sends an authority what its error says that it lacks. The error is only a hint. */
export async function catchUp(
  context: Context,
  node: number,
  error: MessageOf<'error'>,
  parent: Deadline,
): Promise<void> {
  // A false hint can name a certificate that does not exist, and must not use up the whole step.
  const deadline = parent.child(CATCH_UP_MILLIS);
  await submitMissing(context, node, error, deadline).finally(() => deadline.end());
}

async function submitMissing(
  context: Context,
  node: number,
  { code, detail }: MessageOf<'error'>,
  deadline: Deadline,
): Promise<void> {
  switch (code) {
    case 'SEQUENCE_TOO_HIGH':
    case 'MISSING_PREDECESSOR':
      return submitSent(context, node, detail, deadline);
    case 'WITHDRAWAL_UNDER_WAY':
      return submitReceipt(context, node, detail, deadline);
    case 'UNKNOWN_ACCOUNT':
    case 'INSUFFICIENT_BALANCE': {
      await fetchReceived(context, 'new', deadline);
      await submitCredits(context, node, deadline);
      const ended = context.ledger.withdrawals()[0]?.order.sequenceNumber;
      if (ended !== undefined && context.ledger.receipt(ended)?.outcome === 'voided') {
        await submitReceipt(context, node, ended, deadline);
      }
      return;
    }
    default:
      return;
  }
}

async function submitSent(
  context: Context,
  node: number,
  first: bigint,
  deadline: Deadline,
): Promise<void> {
  const end = first + BigInt(CATCH_UP_CERTIFICATES_MAX);
  for (let number = first; number >= 0n && number < end; number++) {
    // The first is certainly needed. Beyond the known certificates, there may be none to fetch.
    if (number > first && number >= context.ledger.nextSequenceNumber) return;
    await fetchSent(context, number, number + 1n, deadline);
    const certificate = context.ledger.sent(number);
    if (certificate === undefined) return;
    const response = await submit(context, node, certificate, deadline);
    if (response?.type === 'error' && response.code === 'WITHDRAWAL_UNDER_WAY') {
      await submitReceipt(context, node, response.detail, deadline);
    }
    if (response?.type !== 'confirmationResponse') return;
  }
}

async function submitCredits(context: Context, node: number, deadline: Deadline): Promise<void> {
  for (const credit of context.ledger.credits().slice(0, CREDITS_MAX).reverse()) {
    await submit(context, node, credit.certificate, deadline);
  }
}

async function submitReceipt(
  context: Context,
  node: number,
  sequenceNumber: bigint,
  deadline: Deadline,
): Promise<void> {
  if (sequenceNumber < 0n) return;
  await fetchSent(context, sequenceNumber, sequenceNumber + 1n, deadline);
  const withdrawal = context.ledger.sent(sequenceNumber)?.order;
  if (withdrawal?.kind !== 'withdrawal') return;
  const settlement = await fetchReceipt(context, withdrawal, deadline);
  if (settlement) await context.request(node, { type: 'settlement', settlement }, deadline);
}

/** Sends nothing of an earlier epoch, which no authority would execute. */
async function submit(
  context: Context,
  node: number,
  certificate: AnyCertificate,
  deadline: Deadline,
): Promise<Message | undefined> {
  if (certificate.epoch !== context.committee.epoch) return undefined;
  return context.request(node, { type: 'confirmationRequest', certificate }, deadline);
}

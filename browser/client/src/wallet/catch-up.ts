// Rule 8 of docs/spec/client-rules.md: catch-up of lagging authorities.
import type { Deadline } from '../net/deadline.js';
import type { AnyCertificate, Message, MessageOf } from '../protocol/index.js';
import type { Context } from './context.js';
import { fetchReceipt, fetchReceived, fetchSent } from './fetch.js';

/** What one unsigned error can make the client send. */
const CATCH_UP_CERTIFICATES_MAX = 32;
export const CREDITS_MAX = 8;
const CATCH_UP_MILLIS = 3_000;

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

export async function submitCredits(
  context: Context,
  node: number,
  deadline: Deadline,
): Promise<void> {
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
export async function submit(
  context: Context,
  node: number,
  certificate: AnyCertificate,
  deadline: Deadline,
): Promise<Message | undefined> {
  if (certificate.epoch !== context.committee.epoch) return undefined;
  return context.request(node, { type: 'confirmationRequest', certificate }, deadline);
}

// Rule 11 of docs/spec/client-rules.md: fetching certificates and receipts, and verifying each.
import type { Deadline } from '../net/deadline.js';
import { broadcast, retry } from '../net/retry.js';
import {
  compareSettlements,
  type Message,
  type MessageOf,
  type Order,
  ordersOf,
  type Settlement,
  toHex,
  verifySettlement,
} from '../protocol/index.js';
import type { Context } from './context.js';
import { authoritiesWith } from './quorum-read.js';
import { acceptFrom } from './witnesses.js';

/** The first page of received payments is small, because usually only one is new. */
const FIRST_PAGE_CERTIFICATES = 4;
const PAGE_CERTIFICATES_MAX = 64;

/**
 * `new` stops at the first page that ends with a known payment, and `all` reads the whole list.
 * `thawed` reads the list of thaws that pay the account, whose payments may have no receipts.
 */
export type Depth = 'new' | 'all' | 'thawed';

/** Obtains the certificates of the sequence numbers first..end-1. Returns whether it has them all. */
export async function fetchSent(
  context: Context,
  first: bigint,
  end: bigint,
  parent?: Deadline,
): Promise<boolean> {
  const { ledger } = context;
  for (let number = first; number < end; number++) {
    if (ledger.sent(number) ?? (await ledger.loadSent(number))) continue;
    await context.step(() => {
      const deadline = context.deadline(parent);
      return broadcast(context.authorities, deadline, async (node) => {
        const response = await fetchSentFrom(context, node, number, end, deadline);
        if (ledger.sent(number)) deadline.end();
        return isUnavailable(response);
      });
    });
    if (!ledger.sent(number)) return false;
  }
  return true;
}

/** Asks one authority once for a page of sent certificates, and stores the valid ones. */
export async function fetchSentFrom(
  context: Context,
  node: number,
  first: bigint,
  end: bigint,
  deadline: Deadline,
): Promise<Message | undefined> {
  const { account } = context;
  const certificatesMax = Math.min(Number(end - first), PAGE_CERTIFICATES_MAX);
  const response = await context.request(
    node,
    { type: 'syncRequest', account, firstSequenceNumber: first, certificatesMax },
    deadline,
  );
  if (response?.type === 'syncResponse') {
    for (const certificate of response.certificates) {
      if (!(await acceptFrom(context, node, certificate, deadline))) break;
    }
  }
  return response;
}

/** Merges the authorities' lists of received payments. Returns whether a quorum listed them. */
export function fetchReceived(context: Context, depth: Depth, parent?: Deadline): Promise<boolean> {
  return context.step(async () => {
    const deadline = context.lifetime(parent);
    const listed = new Set<number>();
    const answered = new Set<number>();
    await broadcast(context.authorities, deadline, async (node) => {
      const outcome = await fetchReceivedFrom(context, node, depth, deadline);
      if (outcome === 'listed') listed.add(node);
      if (outcome !== 'failed') answered.add(node);
      if (context.isQuorum(answered) && context.includesHonest(listed)) deadline.end();
      return true;
    });
    return context.isQuorum(listed);
  });
}

/**
 * Pages through one authority's list, newest first.
 *
 * @returns `listed` if it reached the depth, and `truncated` if the authority lacks earlier epochs
 */
export async function fetchReceivedFrom(
  context: Context,
  node: number,
  depth: Depth,
  deadline: Deadline,
): Promise<'listed' | 'truncated' | 'failed'> {
  const wasKnown = context.ledger.snapshot();
  const seen = new Set<string>();
  for (let before = 0n; ;) {
    const page = await fetchPage(
      context,
      node,
      depth === 'thawed' ? depth : 'received',
      before,
      deadline,
    );
    if (page === undefined) return 'failed';
    if (page === 'unavailable') return context.committee.previous ? 'truncated' : 'failed';
    // Every further page must add a certified payment, so a faulty authority cannot page forever.
    const seenBefore = seen.size;
    for (const { certificate } of page.entries) seen.add(toHex(certificate.order.digest));
    const oldest = page.entries.at(-1)?.certificate.order;
    if (page.nextBeforePosition === 0n) return 'listed';
    if (oldest === undefined && context.committee.previous) return 'truncated';
    if (oldest === undefined || seen.size === seenBefore) return 'failed';
    if (depth === 'new' && wasKnown(oldest)) return 'listed';
    before = page.nextBeforePosition;
  }
}

/** Asks one node once for a withdrawal's receipt. */
export async function fetchReceiptFrom(
  context: Context,
  node: number,
  withdrawal: Order,
  deadline: Deadline,
): Promise<Settlement | undefined> {
  const { sender: account, sequenceNumber } = withdrawal;
  const request = { type: 'settlementRequest', account, sequenceNumber } as const;
  return receiptIn(context, withdrawal, await context.request(node, request, deadline));
}

/** Obtains the receipt of a withdrawal that is known to have ended. */
export async function fetchReceipt(
  context: Context,
  withdrawal: Order,
  parent?: Deadline,
): Promise<Settlement | undefined> {
  let receipt = context.ledger.receipt(withdrawal.sequenceNumber);
  if (receipt !== undefined) return receipt;
  return context.step(async () => {
    const deadline = context.deadline(parent);
    const isCredible = receiptFilter(context);
    const asked = new Set<number>();
    await broadcast(context.authorities, deadline, async (node) => {
      const answer = await fetchReceiptFrom(context, node, withdrawal, deadline);
      if (answer && isCredible(node, answer)) receipt ??= answer;
      if (receipt !== undefined || context.isQuorum(asked.add(node))) deadline.end();
      return true;
    });
    return receipt;
  });
}

/**
 * Returns a test for the verified receipts of one withdrawal. The key of a revoked gateway may be
 * stolen, so its receipt counts only once more than f voting power has returned it.
 */
export function receiptFilter(context: Context): (node: number, receipt: Settlement) => boolean {
  const received = new Map<number, Settlement>();
  return (node, receipt) =>
    context.committee.gateways[receipt.gateway]?.retired === false ||
    context.includesHonest(
      authoritiesWith(
        received.set(node, receipt),
        (other) => compareSettlements(other, receipt) === 0,
      ),
    );
}

/** Returns the receipt in a response if a gateway has signed it for this withdrawal. */
export function receiptIn(
  { committee }: Context,
  withdrawal: Order,
  response: Message | undefined,
): Settlement | undefined {
  if (response?.type !== 'settlementResponse') return undefined;
  return verifySettlement(committee, withdrawal, response.settlement)
    ? response.settlement
    : undefined;
}

/** Returns a page once all its payments are verified. */
async function fetchPage(
  context: Context,
  node: number,
  roles: 'received' | 'thawed',
  beforePosition: bigint,
  parent: Deadline,
): Promise<MessageOf<'historyResponse'> | 'unavailable' | undefined> {
  const { ledger, account } = context;
  const certificatesMax = beforePosition === 0n ? FIRST_PAGE_CERTIFICATES : PAGE_CERTIFICATES_MAX;
  const deadline = context.deadline(parent);
  let page: MessageOf<'historyResponse'> | 'unavailable' | undefined;
  await retry(deadline, async () => {
    const response = await context.request(
      node,
      { type: 'historyRequest', account, roles, beforePosition, certificatesMax },
      deadline,
    );
    // Older authorities do not know the list of thaws.
    const isUnknown =
      roles === 'thawed' && response?.type === 'error' && response.code === 'MALFORMED';
    if (isUnknown || isUnavailable(response)) page = 'unavailable';
    if (response?.type !== 'historyResponse') return page !== undefined;
    let previous = beforePosition;
    for (const { position, certificate } of response.entries) {
      const descends = position > 0n && (previous === 0n || position < previous);
      if (!descends || !ordersOf(certificate).some((order) => ledger.isReceived(order)))
        return false;
      if (!(await acceptFrom(context, node, certificate, deadline))) return false;
      previous = position;
    }
    page = response;
    return true;
  }).finally(() => deadline.end());
  return page;
}

function isUnavailable(response: Message | undefined): boolean {
  return response?.type === 'error' && response.code === 'HISTORY_UNAVAILABLE';
}

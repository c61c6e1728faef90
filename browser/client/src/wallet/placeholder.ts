// A transfer of one unit to the account itself uses a sequence number and moves no money.
import {
  equalBytes,
  type Order,
  type SigningKey,
  signTransfer,
  type TransferOrder,
} from '../protocol/index.js';
import type { Context } from './context.js';
import { authoritiesWith, balanceIn, readAccount } from './quorum-read.js';
import { collectVotes } from './voting.js';

const PLACEHOLDER_ID = '00000000-0000-0000-0000-000000000000';
/** How long to wait beyond a quorum, because any authority may be needed for the votes. */
const GRACE_MILLIS = 500;

/** Signs the placeholder for an order. Every device signs the same bytes, so it need not be stored. */
export function signPlaceholder(
  { committee }: Context,
  key: SigningKey,
  { token, sequenceNumber }: Order,
): TransferOrder {
  const fields = { id: PLACEHOLDER_ID, recipient: key.publicKey, amount: 1n, timestampMicros: 0n };
  return signTransfer(committee, key, { ...fields, token, sequenceNumber });
}

export function isPlaceholder(order: Order): boolean {
  return order.id === PLACEHOLDER_ID && isToSelf(order);
}

export function isToSelf(order: Order): boolean {
  return order.kind === 'transfer' && equalBytes(order.sender, order.recipient);
}

/**
 * Gives up an order that authorities do not vote for, unless that could split the votes.
 *
 * @param mayGiveUp the last check before the placeholder is signed
 * @returns whether its sequence number now has a certificate
 */
export async function abandon(
  context: Context,
  key: SigningKey,
  order: Order,
  mayGiveUp = (): Promise<boolean> => Promise.resolve(true),
): Promise<boolean> {
  const view = await readAccount(context, GRACE_MILLIS);
  if (view === undefined) return false;
  const free = authoritiesWith(
    view.answers,
    (info) =>
      info.nextSequenceNumber === order.sequenceNumber &&
      info.pendingOrder === undefined &&
      balanceIn(info, order.token).balance > 0n,
  );
  return (
    context.isQuorum(free) &&
    (await mayGiveUp()) &&
    (await collectVotes(context, signPlaceholder(context, key, order))) === 'decided'
  );
}

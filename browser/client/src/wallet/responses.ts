// What the authorities' responses to an order or a certificate prove.
import {
  type Committee,
  type Message,
  type Order,
  type SignedLeaf,
  type ThawOrder,
  verifyAcknowledgement,
  verifyVote,
} from '../protocol/index.js';
import type { Context } from './context.js';
import type { Pending } from './types.js';

/** Why an order has no certificate. None of these frees its sequence number. */
export type Obstacle = Pick<Pending, 'reason' | 'error'>;

export const NO_QUORUM: Obstacle = { reason: 'noQuorum' };

/** Returns the vote in a response if the authority has signed it for this order. */
export function voteIn(
  committee: Committee,
  node: number,
  order: Order | ThawOrder,
  response: Message | undefined,
): SignedLeaf | undefined {
  if (response?.type !== 'transferResponse' && response?.type !== 'withdrawalResponse')
    return undefined;
  const { vote } = response;
  return vote.authority === node && verifyVote(committee, order.digest, vote) ? vote : undefined;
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

// Decides which wallet may empty a voucher. Two sweeps with one sequence number could split the
// votes, and no thaw could cover both. A wallet therefore first pays one unit from the voucher to
// itself, under an id that names the wallet. Conflicting claims cost nothing to thaw.
import { sha256 } from '@noble/hashes/sha2.js';
import {
  concatBytes,
  equalBytes,
  type Order,
  ordersOf,
  type SigningKey,
  utf8ToBytes,
  versionedOrderId,
} from '../protocol/index.js';
import type { Context } from './context.js';
import { fetchSent } from './fetch.js';
import { isToSelf } from './placeholder.js';
import { planUnfreeze, unfreeze } from './unfreeze.js';

const PREFIX = utf8ToBytes('MeshPay sweep\0');

/** Returns the id of a wallet's claim or sweep with this sequence number. */
export function sweepId(voucher: Uint8Array, wallet: Uint8Array, sequenceNumber: bigint): string {
  const number = new Uint8Array(8);
  new DataView(number.buffer).setBigInt64(0, sequenceNumber, true);
  const hash = sha256(concatBytes(PREFIX, voucher, wallet, number));
  hash[15] = 0; // Unlike the id of a refund.
  return versionedOrderId(hash, 8);
}

/**
 * Returns who may sweep with the next sequence number: the wallet of the previous claim or sweep.
 * Of thawed claims, the first in the thaw's list wins.
 */
export async function holderOf(
  voucher: Context,
  wallet: Uint8Array,
  next: bigint,
): Promise<'us' | 'other' | 'nobody'> {
  if (next > 0n) await fetchSent(voucher, next - 1n, next);
  const certificate = voucher.ledger.sent(next - 1n);
  const orders = certificate ? ordersOf(certificate) : [];
  const last = orders.find((order) => !isToSelf(order)) ?? orders[0];
  if (last === undefined) return 'nobody';
  if (last.id === sweepId(voucher.account, wallet, last.sequenceNumber)) return 'us';
  return isToSelf(last) && last.timestampMicros === 0n ? 'other' : 'nobody';
}

/**
 * Unfreezes a voucher if that needs no consent: besides claims, it pays at most the one order that
 * would have been completed anyway, or a sweep to this wallet. Returns whether to read it again.
 */
export async function thawClaims(
  voucher: Context,
  key: SigningKey,
  wallet: Uint8Array,
): Promise<boolean> {
  const plan = await planUnfreeze(voucher);
  if (plan.status === 'refused') return plan.code === 'notFrozen';
  const isOurs = (order: Order): boolean =>
    order.kind === 'transfer' && equalBytes(order.recipient, wallet);
  const payments = plan.payments.map(({ order }) => order).filter((order) => !isToSelf(order));
  if (payments.length > 1 && !payments.some(isOurs)) return false;
  const result = await unfreeze(voucher, key, plan);
  return result.status !== 'refused' || result.code !== 'insufficientFunds';
}

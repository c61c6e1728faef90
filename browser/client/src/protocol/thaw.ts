// The order that unfreezes an account by paying all of its conflicting transfers.
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, equalBytes, toHex } from './bytes.js';
import type { Committee } from './committee.js';
import { KEY_BYTES, malformed, Reader, SIGNATURE_BYTES, Writer } from './layout.js';
import { ORDER_BYTES, readOrder, type TransferOrder, verifyOrder } from './order.js';
import { type SigningKey, verifyCached } from './signature.js';

export interface ThawOrder {
  readonly kind: 'thaw';
  readonly sender: Uint8Array;
  /** One more than the sequence number of the listed orders. */
  readonly sequenceNumber: bigint;
  /** In ascending order of their bytes. */
  readonly orders: readonly TransferOrder[];
  /** Whether transfers with one id, recipient and token are paid once. */
  readonly mergesDuplicates?: boolean;
  readonly bytes: Uint8Array;
  readonly digest: Uint8Array;
}

export const THAW_ORDERS_MAX = 4;

const THAW_BYTES = 793;
const DIGEST_KIND = 4;
/** A bit of the order count, so that versions that would pay every duplicate reject the thaw. */
const MERGES_DUPLICATES = 0x80;

/**
 * Signs a thaw of 1 to 4 transfers with one sequence number. Equal sets give equal bytes.
 *
 * @param merges whether to pay any duplicates once, as a wallet should
 */
export function signThaw(
  committee: Committee,
  key: SigningKey,
  orders: readonly TransferOrder[],
  merges = false,
): ThawOrder {
  const sorted = [...new Map(orders.map((order) => [toHex(order.digest), order])).values()].sort(
    (a, b) => (precedes(a, b) ? -1 : 1),
  );
  const [first] = sorted;
  if (first === undefined || sorted.length > THAW_ORDERS_MAX) {
    throw malformed(`a thaw lists 1..${THAW_ORDERS_MAX} orders`);
  }
  const out = new Writer().bytes(key.publicKey).i64(first.sequenceNumber + 1n);
  const hasDuplicates = mergeDuplicates(sorted).length < sorted.length;
  out.u8(sorted.length | (merges && hasDuplicates ? MERGES_DUPLICATES : 0));
  for (const order of sorted) out.bytes(order.bytes);
  out.bytes(new Uint8Array((THAW_ORDERS_MAX - sorted.length) * ORDER_BYTES.transfer));
  const signature = key.sign(committee.signedMessage('thaw', sha256(out.finish())));
  return decodeThaw(out.bytes(signature).finish());
}

/** Returns whether the sender signed the thaw and every order in it. */
export function verifyThaw(committee: Committee, { sender, bytes, orders }: ThawOrder): boolean {
  const message = committee.signedMessage('thaw', sha256(bytes.subarray(0, -SIGNATURE_BYTES)));
  return (
    verifyCached(sender, message, bytes.subarray(-SIGNATURE_BYTES)) &&
    orders.every((order) => verifyOrder(committee, order))
  );
}

/** Checks the layout only; see {@link verifyThaw}. */
export function decodeThaw(bytes: Uint8Array): ThawOrder {
  return Reader.whole(bytes, readThaw);
}

export function readThaw(reader: Reader): ThawOrder {
  const bytes = reader.bytes(THAW_BYTES);
  return Reader.whole(bytes.subarray(0, -SIGNATURE_BYTES), (fields) => {
    const sender = fields.bytes(KEY_BYTES);
    const sequenceNumber = fields.i64();
    const flagged = fields.u8();
    const count = flagged & ~MERGES_DUPLICATES;
    if (count < 1 || count > THAW_ORDERS_MAX) throw malformed('a thaw does not list 1..4 orders');
    const orders = Array.from({ length: count }, () => readOrder(fields, 'transfer'));
    const padding = fields.bytes((THAW_ORDERS_MAX - count) * ORDER_BYTES.transfer);
    const isListValid = orders.every((order, index) => {
      const previous = orders[index - 1];
      return (
        equalBytes(order.sender, sender) &&
        order.sequenceNumber + 1n === sequenceNumber &&
        (previous === undefined || precedes(previous, order))
      );
    });
    if (!isListValid || sequenceNumber < 1n || padding.some((byte) => byte !== 0)) {
      throw malformed('a thaw does not list sorted orders of its payer and the preceding number');
    }
    const digest = sha256(concatBytes(Uint8Array.of(0, DIGEST_KIND), bytes));
    const thaw = { kind: 'thaw', sender, sequenceNumber, orders, bytes, digest } as const;
    return flagged === count ? thaw : { ...thaw, mergesDuplicates: true };
  });
}

/** Keeps only the largest of any duplicates, which covers whichever of them has a certificate. */
export function mergeDuplicates(orders: readonly TransferOrder[]): TransferOrder[] {
  return orders.filter((order) => largestDuplicate(orders, order) === order);
}

/** Returns the listed transfers whose amounts the thaw moves. */
export function paymentsOf(thaw: ThawOrder): readonly TransferOrder[] {
  return thaw.mergesDuplicates ? mergeDuplicates(thaw.orders) : thaw.orders;
}

/** Returns the one of {@link paymentsOf} that pays a listed transfer. */
export function paymentFor(thaw: ThawOrder, listed: TransferOrder): TransferOrder {
  return thaw.mergesDuplicates ? largestDuplicate(thaw.orders, listed) : listed;
}

/** Whether a listed transfer shares its payment with another, and therefore gets no receipt. */
export function isMerged(thaw: ThawOrder, listed: TransferOrder): boolean {
  return thaw.mergesDuplicates === true && duplicatesOf(thaw.orders, listed).length > 1;
}

function duplicatesOf(orders: readonly TransferOrder[], order: TransferOrder): TransferOrder[] {
  return orders.filter(
    ({ id, recipient, token }) =>
      id === order.id && token === order.token && equalBytes(recipient, order.recipient),
  );
}

function largestDuplicate(orders: readonly TransferOrder[], order: TransferOrder): TransferOrder {
  return duplicatesOf(orders, order).reduce((best, each) =>
    each.amount > best.amount || (each.amount === best.amount && precedes(each, best))
      ? each
      : best,
  );
}

function precedes(a: TransferOrder, b: TransferOrder): boolean {
  return toHex(a.bytes) < toHex(b.bytes);
}

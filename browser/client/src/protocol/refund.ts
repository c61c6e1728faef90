// Refund ids as specified in docs/spec/orders.md#refunds.
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, equalBytes, utf8ToBytes } from './bytes.js';
import { InputError } from './input-error.js';
import { versionedOrderId } from './order-id.js';
import type { Order } from './order.js';

export const REFUND_NUMBER_MAX = 255;

/** Returns the order id of a payment's refund with this number, 1..255. */
export function refundId(payment: Pick<Order, 'digest'>, number: number): string {
  if (!Number.isInteger(number) || number < 1 || number > REFUND_NUMBER_MAX) {
    throw new InputError(
      'invalidRefundNumber',
      `refund number ${number} is not in 1..${REFUND_NUMBER_MAX}`,
    );
  }
  const hash = sha256(concatBytes(utf8ToBytes('MeshPay refund\0'), payment.digest));
  hash[15] = number;
  return versionedOrderId(hash, 8);
}

/** Returns the refund number if the order refunds the payment, in full or in part. */
export function refundNumber(order: Order, payment: Order): number | undefined {
  const number = parseInt(order.id.slice(-2), 16);
  const isRefund =
    order.kind === 'transfer' &&
    payment.kind === 'transfer' &&
    order.token === payment.token &&
    equalBytes(order.sender, payment.recipient) &&
    equalBytes(order.recipient, payment.sender) &&
    number > 0 &&
    order.id === refundId(payment, number);
  return isRefund ? number : undefined;
}

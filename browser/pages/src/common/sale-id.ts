// The order id of a sale at a till with a login (docs/spec/orders.md#sale-ids). The gateway refunds
// the payments for such a sale if its till has cancelled it, and all but one otherwise.
import { concatBytes, fromHex, randomOrderId, toHex, utf8ToBytes } from '@meshpay/client';
import { sha256 } from '@noble/hashes/sha2.js';

const NONCE_BYTES = 3;
const TILL_BYTES = 2;
const CHECK_OFFSET = NONCE_BYTES + TILL_BYTES;
const CHECK_BYTES = 4;
const TIME_MARK = 0x7473;

export function saleId(
  terminalId: string,
  amount: bigint,
  nonce = bytesOf(randomOrderId()).subarray(0, NONCE_BYTES),
  seconds = Math.floor(Date.now() / 1000),
): string {
  const till = hash('MeshPay till', nonce, utf8ToBytes(terminalId)).subarray(0, TILL_BYTES);
  const id = new Uint8Array(16);
  id.set(concatBytes(nonce, till));
  const view = new DataView(id.buffer);
  view.setUint16(9, TIME_MARK);
  view.setUint32(11, seconds);
  return withCheck(id, amount);
}

/** Whether this is the id of a sale of exactly this amount. */
export function isSaleOf(orderId: string, amount: bigint): boolean {
  return withCheck(bytesOf(orderId), amount) === orderId;
}

/** Whether this till has made the id. The check has 16 bits, so it serves only for reports. */
export function isFromTill(orderId: string, terminalId: string): boolean {
  const id = bytesOf(orderId);
  const till = hash('MeshPay till', id.subarray(0, NONCE_BYTES), utf8ToBytes(terminalId));
  return id.subarray(NONCE_BYTES, CHECK_OFFSET).every((byte, i) => byte === till[i]);
}

function withCheck(id: Uint8Array, amount: bigint): string {
  const units = new Uint8Array(8);
  new DataView(units.buffer).setBigInt64(0, amount);
  id.fill(0, CHECK_OFFSET, CHECK_OFFSET + CHECK_BYTES);
  id.set(hash('MeshPay sale', id, units).subarray(0, CHECK_BYTES), CHECK_OFFSET);
  // The version and variant of RFC 9562, section 5.8.
  const view = new DataView(id.buffer, id.byteOffset);
  view.setUint8(6, (view.getUint8(6) & 0x0f) | 0x80);
  view.setUint8(8, (view.getUint8(8) & 0x3f) | 0x80);
  return toHex(id).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

function bytesOf(orderId: string): Uint8Array {
  return fromHex(orderId.replaceAll('-', ''));
}

function hash(purpose: string, first: Uint8Array, second: Uint8Array): Uint8Array {
  return sha256(concatBytes(utf8ToBytes(`${purpose}\0`), first, second));
}

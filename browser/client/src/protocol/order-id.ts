// Order ids are UUIDs (RFC 9562), held as lower-case text so that `===` compares them.
import { fromHex, randomBytes, toHex } from './bytes.js';
import { InputError } from './input-error.js';

export const ORDER_ID_BYTES = 16;

const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

const REQUEST_ID = /^.{14}8.{6}74-73(.{8})00$/;
/** The offsets of all current time zones are multiples of it, so rounding keeps the local day. */
const ROUNDING_MICROS = 15n * 60n * 1_000_000n;

/** Returns a version 4 UUID. `crypto.randomUUID` is missing on plain HTTP. */
export function randomOrderId(): string {
  return versionedOrderId(randomBytes(ORDER_ID_BYTES), 4);
}

/**
 * Returns a new id for a payment request. It contains the time, which every device that pays the
 * request signs, so that they all sign the same bytes (docs/spec/orders.md#one-intent-one-order).
 */
export function requestOrderId(): string {
  const bytes = randomBytes(ORDER_ID_BYTES);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  view.setUint16(9, 0x7473);
  view.setUint32(11, Math.floor(Date.now() / 1_000));
  view.setUint8(15, 0);
  return versionedOrderId(bytes, 8);
}

/** Whether the id is a {@link requestOrderId}. */
export function hasRequestTime(id: string): boolean {
  return REQUEST_ID.test(id);
}

/**
 * Returns the timestamp of an order whose id several devices may pay. An id without a time gets the
 * payer's, rounded down so that devices usually agree, because its payee dates the sale by it.
 */
export function sharedTimestampMicros(id: string, nowMicros: bigint): bigint {
  const seconds = REQUEST_ID.exec(id)?.[1];
  return seconds ? BigInt(`0x${seconds}`) * 1_000_000n : nowMicros - (nowMicros % ROUNDING_MICROS);
}

/** Makes a UUID from the first 16 bytes. Version 8 is for ids derived from a hash. */
export function versionedOrderId(source: Uint8Array, version: 4 | 8): string {
  const bytes = new Uint8Array(source.subarray(0, ORDER_ID_BYTES));
  const view = new DataView(bytes.buffer);
  view.setUint8(6, (view.getUint8(6) & 0x0f) | (version << 4));
  view.setUint8(8, (view.getUint8(8) & 0x3f) | 0x80);
  return orderIdFromBytes(bytes);
}

export function parseOrderId(text: string): string {
  if (!UUID.test(text)) throw new InputError('invalidOrderId', 'invalid order id: expected a UUID');
  return text.toLowerCase();
}

export function orderIdFromBytes(bytes: Uint8Array): string {
  return toHex(bytes).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

export function orderIdToBytes(id: string): Uint8Array {
  return fromHex(parseOrderId(id).replaceAll('-', ''));
}

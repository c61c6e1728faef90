// Orders as specified in docs/spec/orders.md.
import { sha256 } from '@noble/hashes/sha2.js';
import { checkAmount } from './amount.js';
import { concatBytes, utf8ToBytes } from './bytes.js';
import type { Committee } from './committee.js';
import { InputError } from './input-error.js';
import { DIGEST_BYTES, KEY_BYTES, malformed, Reader, SIGNATURE_BYTES, Writer } from './layout.js';
import { ORDER_ID_BYTES, orderIdFromBytes, orderIdToBytes } from './order-id.js';
import { type SigningKey, verifyCached } from './signature.js';
import { decodeUtf8, isWellFormed } from './text.js';

interface OrderFields {
  readonly id: string;
  /** The token's id. */
  readonly token: number;
  readonly amount: bigint;
  readonly sequenceNumber: bigint;
  readonly timestampMicros: bigint;
}

interface Signed {
  /** The payer, who signs. */
  readonly sender: Uint8Array;
  /** The whole order with its signature. Store and resend exactly these bytes. */
  readonly bytes: Uint8Array;
  /** The order's identity, to which votes refer. */
  readonly digest: Uint8Array;
}

export interface TransferFields extends OrderFields {
  readonly recipient: Uint8Array;
}

export interface WithdrawalFields extends OrderFields {
  readonly expiryMicros: bigint;
  /** An address on the gateway's primary ledger, such as an IBAN. */
  readonly externalRecipient: string;
}

export interface TransferOrder extends TransferFields, Signed {
  readonly kind: 'transfer';
}

export interface WithdrawalOrder extends WithdrawalFields, Signed {
  readonly kind: 'withdrawal';
}

/** Part of the wire format, but no authority votes for one: gateways issue ordinary transfers. */
export interface DepositOrder extends TransferFields, Signed {
  readonly kind: 'deposit';
  readonly externalReference: Uint8Array;
}

export type Order = TransferOrder | WithdrawalOrder | DepositOrder;
export type OrderKind = Order['kind'];
export type OrderOf<Kind extends OrderKind> = Extract<Order, { kind: Kind }>;

export const EXTERNAL_RECIPIENT_BYTES_MAX = 128;
export const ORDER_BYTES = { transfer: 172, withdrawal: 277, deposit: 204 } as const;

/** In the order of their numbers on the wire, from 1. */
const KINDS = ['transfer', 'withdrawal', 'deposit'] as const;
const DOMAINS = { transfer: 'transfer', withdrawal: 'withdraw', deposit: 'deposit' } as const;

/** Signs a transfer. Never sign two orders with one sequence number: that can freeze the account. */
export function signTransfer(
  committee: Committee,
  key: SigningKey,
  fields: TransferFields,
): TransferOrder {
  const body = new Writer().bytes(orderIdToBytes(fields.id)).bytes(key.publicKey);
  body.bytes(fields.recipient, KEY_BYTES);
  return sign(committee, key, 'transfer', writeTerms(committee, body, fields));
}

/** Signs a withdrawal. It takes a sequence number, like a transfer. */
export function signWithdrawal(
  committee: Committee,
  key: SigningKey,
  fields: WithdrawalFields,
): WithdrawalOrder {
  const recipient = utf8ToBytes(checkExternalRecipient(fields.externalRecipient));
  const body = new Writer().bytes(orderIdToBytes(fields.id)).bytes(key.publicKey);
  writeTerms(committee, body, fields).i64(fields.expiryMicros);
  body.u8(recipient.length).bytes(recipient);
  body.bytes(new Uint8Array(EXTERNAL_RECIPIENT_BYTES_MAX - recipient.length));
  return sign(committee, key, 'withdrawal', body);
}

/** Returns the text if a withdrawal can carry it. */
export function checkExternalRecipient(text: string): string {
  const length = utf8ToBytes(text).length;
  if (length < 1 || length > EXTERNAL_RECIPIENT_BYTES_MAX || !isWellFormed(text)) {
    throw new InputError(
      'invalidRecipient',
      `invalid recipient: expected 1..${EXTERNAL_RECIPIENT_BYTES_MAX} bytes of text`,
    );
  }
  return text;
}

/** Checks the layout only; see {@link verifyOrder}. */
export function decodeOrder<Kind extends OrderKind>(kind: Kind, bytes: Uint8Array): OrderOf<Kind> {
  return Reader.whole(bytes, (reader) => readOrder(reader, kind));
}

/** Returns whether the sender signed the order for this committee. */
export function verifyOrder(committee: Committee, { kind, sender, bytes }: Order): boolean {
  const message = committee.signedMessage(DOMAINS[kind], bytes.subarray(0, -SIGNATURE_BYTES));
  return verifyCached(sender, message, bytes.subarray(-SIGNATURE_BYTES));
}

export function readOrder<Kind extends OrderKind>(reader: Reader, kind: Kind): OrderOf<Kind> {
  const bytes = reader.bytes(ORDER_BYTES[kind]);
  const body = bytes.subarray(0, -SIGNATURE_BYTES);
  return Reader.whole(body, (fields) => readBody(fields, kind, bytes)) as OrderOf<Kind>;
}

export function pendingKindNumber(order: Order | undefined): number {
  return order === undefined ? 0 : KINDS.indexOf(order.kind) + 1;
}

/** Decodes the pendingKind and pendingOrder fields of an AccountInfo or an ERROR. */
export function decodePendingOrder(kindNumber: number, bytes: Uint8Array): Order | undefined {
  if (kindNumber === 0 && bytes.length === 0) return undefined;
  const kind = KINDS[kindNumber - 1];
  if (kind === undefined) throw malformed('the pending order does not match its kind');
  return decodeOrder(kind, bytes);
}

function writeTerms(committee: Committee, body: Writer, fields: OrderFields): Writer {
  // An order that no authority votes for would still occupy its sequence number in the wallet.
  if (committee.token(fields.token) === undefined) {
    throw new InputError('unknownToken', `this committee has no token ${fields.token}`);
  }
  if (fields.sequenceNumber < 0n) throw new RangeError('the sequence number is negative');
  body.u32(fields.token).i64(checkAmount(fields.amount));
  return body.i64(fields.sequenceNumber).i64(fields.timestampMicros);
}

function sign<Kind extends OrderKind>(
  committee: Committee,
  key: SigningKey,
  kind: Kind,
  body: Writer,
): OrderOf<Kind> {
  const signature = key.sign(committee.signedMessage(DOMAINS[kind], body.finish()));
  return decodeOrder(kind, body.bytes(signature).finish());
}

function readBody(reader: Reader, kind: OrderKind, bytes: Uint8Array): Order {
  const common = {
    id: orderIdFromBytes(reader.bytes(ORDER_ID_BYTES)),
    sender: reader.bytes(KEY_BYTES),
    bytes,
    digest: sha256(concatBytes(Uint8Array.of(0, KINDS.indexOf(kind) + 1), bytes)),
  };
  if (kind === 'withdrawal') {
    return {
      kind,
      ...common,
      ...readTerms(reader),
      expiryMicros: reader.i64(),
      externalRecipient: readExternalRecipient(reader),
    };
  }
  const transfer = { ...common, recipient: reader.bytes(KEY_BYTES), ...readTerms(reader) };
  return kind === 'transfer'
    ? { kind, ...transfer }
    : { kind, ...transfer, externalReference: reader.bytes(DIGEST_BYTES) };
}

function readTerms(reader: Reader): Omit<OrderFields, 'id'> {
  return {
    token: reader.u32(),
    amount: reader.i64(),
    sequenceNumber: reader.i64(),
    timestampMicros: reader.i64(),
  };
}

function readExternalRecipient(reader: Reader): string {
  const length = reader.u8();
  const field = reader.bytes(EXTERNAL_RECIPIENT_BYTES_MAX);
  const text = decodeUtf8(field.subarray(0, length));
  if (!text || length > field.length || field.subarray(length).some((byte) => byte !== 0)) {
    throw malformed('the external recipient is not 1..128 bytes of zero-padded UTF-8');
  }
  return text;
}

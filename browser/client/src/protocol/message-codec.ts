// The message layouts of docs/spec/. Fields are read in the order in which they are listed.
import { decodeAccountInfo, encodeAccountInfo } from './account-info.js';
import { utf8ToBytes } from './bytes.js';
import { decodeCertificate, encodeCertificate } from './certificate.js';
import { ERROR_CODES } from './error-code.js';
import {
  DIGEST_BYTES,
  KEY_BYTES,
  malformed,
  Reader,
  SIGNATURE_BYTES,
  type Template,
  Writer,
} from './layout.js';
import type { Message, MessageBody, MessageType } from './message.js';
import { decodePendingOrder, pendingKindNumber, readOrder } from './order.js';
import { SEALED_DETAILS_BYTES } from './payout-details.js';
import { encodeSettlement, readSettlement } from './settlement.js';
import { readSignedLeaf, writeSignedLeaf } from './signed-leaf.js';
import { decodeUtf8 } from './text.js';
import { decodeThaw, readThaw } from './thaw.js';

export const MESSAGE_TEMPLATES: Readonly<Record<MessageType, Template>> = {
  transferRequest: { id: 1, blockLength: 188 },
  transferResponse: { id: 2, blockLength: 110 },
  confirmationRequest: { id: 3, blockLength: 8 },
  confirmationResponse: { id: 4, blockLength: 110 },
  withdrawalRequest: { id: 5, blockLength: 293 },
  withdrawalResponse: { id: 6, blockLength: 110 },
  syncRequest: { id: 7, blockLength: 50 },
  syncResponse: { id: 8, blockLength: 48 },
  accountInfoRequest: { id: 9, blockLength: 40 },
  accountInfoResponse: { id: 10, blockLength: 78 },
  settlement: { id: 15, blockLength: 163 },
  error: { id: 16, blockLength: 21 },
  historyRequest: { id: 17, blockLength: 51 },
  historyResponse: { id: 18, blockLength: 48 },
  settlementRequest: { id: 26, blockLength: 48 },
  settlementResponse: { id: 27, blockLength: 163 },
  voidRequest: { id: 28, blockLength: 72 },
  payoutRequest: { id: 68, blockLength: 185 },
  arrivalRequest: { id: 29, blockLength: 50 },
  arrivalResponse: { id: 30, blockLength: 24 },
  challengeRequest: { id: 60, blockLength: 8 },
  challengeResponse: { id: 61, blockLength: 40 },
  proofRequest: { id: 62, blockLength: 200 },
  proofResponse: { id: 63, blockLength: 8 },
  linkRequest: { id: 37, blockLength: 20 },
  linkResponse: { id: 38, blockLength: 24 },
  recertifyRequest: { id: 41, blockLength: 8 },
  thawRequest: { id: 42, blockLength: 809 },
  conflictRequest: { id: 44, blockLength: 40 },
  conflictResponse: { id: 45, blockLength: 48 },
  thawReceiptRequest: { id: 46, blockLength: 9 },
};

const ROLES = ['sent', 'received', 'both', 'thawed'] as const;
const POSITION_BYTES = 8;
const KIND_BYTES = 1;
const CHUNK_BYTES_MAX = 1_024;
const CONFLICTING_ORDERS_MAX = 5;

export function encode(message: Message): Uint8Array<ArrayBuffer> {
  const out = new Writer().header(MESSAGE_TEMPLATES[message.type]).i64(message.requestId);
  return writeBody(out, message).finish();
}

/** Checks the layout only. Throws an `InputError` if the bytes are not exactly one client message. */
export function decode(bytes: Uint8Array): Message {
  return Reader.whole(bytes, (reader) => {
    const type = reader.header(MESSAGE_TEMPLATES);
    const message = { requestId: reader.i64(), ...readBody(reader, type) };
    if (message.type === 'accountInfoResponse' && message.info.requestId !== message.requestId) {
      throw malformed('the sealed request id differs from that of the response');
    }
    return message;
  });
}

function writeBody(out: Writer, body: MessageBody): Writer {
  switch (body.type) {
    case 'transferRequest':
    case 'withdrawalRequest':
      return out.i64(body.epoch).bytes(body.order.bytes);
    case 'transferResponse':
    case 'withdrawalResponse':
      return writeSignedLeaf(out.bytes(body.orderDigest, DIGEST_BYTES), body.vote);
    case 'confirmationRequest':
    case 'recertifyRequest':
      return out.data(encodeCertificate(body.certificate));
    case 'confirmationResponse':
      return writeSignedLeaf(out.bytes(body.orderDigest, DIGEST_BYTES), body.acknowledgement);
    case 'syncRequest':
      return out
        .bytes(body.account, KEY_BYTES)
        .i64(body.firstSequenceNumber)
        .u16(body.certificatesMax);
    case 'syncResponse':
      out.bytes(body.account, KEY_BYTES).i64(body.nextSequenceNumber);
      return out.group(0, body.certificates, (each) => out.data(encodeCertificate(each)));
    case 'accountInfoRequest':
    case 'conflictRequest':
      return out.bytes(body.account, KEY_BYTES);
    case 'accountInfoResponse':
      return writeSignedLeaf(out, body.seal).data(encodeAccountInfo(body.info));
    case 'settlement':
    case 'settlementResponse':
      return out.bytes(encodeSettlement(body.settlement));
    case 'error':
      out.u16(ERROR_CODES.indexOf(body.code) + 1).u16(body.requestTemplateId);
      out.i64(body.detail).u8(pendingKindNumber(body.pendingOrder));
      return out.data(body.pendingOrder?.bytes ?? new Uint8Array());
    case 'historyRequest':
      out.bytes(body.account, KEY_BYTES).choice(ROLES, body.roles);
      return out.i64(body.beforePosition).u16(body.certificatesMax);
    case 'historyResponse':
      out.bytes(body.account, KEY_BYTES).i64(body.nextBeforePosition);
      return out.group(POSITION_BYTES, body.entries, (each) =>
        out.i64(each.position).data(encodeCertificate(each.certificate)),
      );
    case 'settlementRequest':
      return out.bytes(body.account, KEY_BYTES).i64(body.sequenceNumber);
    case 'voidRequest':
      return out.bytes(body.signature, SIGNATURE_BYTES).data(encodeCertificate(body.certificate));
    case 'payoutRequest':
      out.bytes(body.sealedDetails, SEALED_DETAILS_BYTES);
      return out.data(encodeCertificate(body.certificate));
    case 'arrivalRequest':
      return out.bytes(body.account, KEY_BYTES).i64(body.firstPosition).u16(body.waitMillis);
    case 'arrivalResponse':
      return out.i64(body.position).i64(body.nextPosition);
    case 'challengeRequest':
    case 'proofResponse':
      return out;
    case 'challengeResponse':
      return out.bytes(body.challenge, DIGEST_BYTES);
    case 'proofRequest':
      out.bytes(body.account, KEY_BYTES).bytes(body.readKey, KEY_BYTES);
      out.bytes(body.grant, SIGNATURE_BYTES).bytes(body.signature, SIGNATURE_BYTES);
      return out.data(utf8ToBytes(body.origin));
    case 'linkRequest':
      return out.i64(body.epoch).u32(body.offset);
    case 'linkResponse':
      return out.i64(body.epoch).u32(body.totalBytes).u32(body.offset).data(body.chunk);
    case 'thawRequest':
      return out.i64(body.epoch).bytes(body.thaw.bytes);
    case 'conflictResponse':
      out.bytes(body.account, KEY_BYTES).i64(body.nextSequenceNumber);
      out.group(KIND_BYTES, body.orders, (each) =>
        out.u8(pendingKindNumber(each)).data(each.bytes),
      );
      return out.data(body.thaw?.bytes ?? new Uint8Array());
    case 'thawReceiptRequest':
      return out.u8(body.index).data(encodeCertificate(body.acknowledged));
  }
}

function readBody(reader: Reader, type: MessageType): MessageBody {
  switch (type) {
    case 'transferRequest':
      return { type, epoch: reader.i64(), order: readOrder(reader, 'transfer') };
    case 'withdrawalRequest':
      return { type, epoch: reader.i64(), order: readOrder(reader, 'withdrawal') };
    case 'transferResponse':
    case 'withdrawalResponse':
      return { type, orderDigest: reader.bytes(DIGEST_BYTES), vote: readSignedLeaf(reader) };
    case 'confirmationRequest':
    case 'recertifyRequest':
      return { type, certificate: decodeCertificate(reader.data()) };
    case 'confirmationResponse':
      return {
        type,
        orderDigest: reader.bytes(DIGEST_BYTES),
        acknowledgement: readSignedLeaf(reader),
      };
    case 'syncRequest':
      return {
        type,
        account: reader.bytes(KEY_BYTES),
        firstSequenceNumber: reader.i64(),
        certificatesMax: reader.u16(),
      };
    case 'syncResponse':
      return {
        type,
        account: reader.bytes(KEY_BYTES),
        nextSequenceNumber: reader.i64(),
        certificates: reader.group(0, () => decodeCertificate(reader.data())),
      };
    case 'accountInfoRequest':
    case 'conflictRequest':
      return { type, account: reader.bytes(KEY_BYTES) };
    case 'accountInfoResponse':
      return { type, seal: readSignedLeaf(reader), info: decodeAccountInfo(reader.data()) };
    case 'settlement':
    case 'settlementResponse':
      return { type, settlement: readSettlement(reader) };
    case 'error':
      return readError(reader);
    case 'historyRequest':
      return {
        type,
        account: reader.bytes(KEY_BYTES),
        roles: reader.choice(ROLES),
        beforePosition: reader.i64(),
        certificatesMax: reader.u16(),
      };
    case 'historyResponse':
      return {
        type,
        account: reader.bytes(KEY_BYTES),
        nextBeforePosition: reader.i64(),
        entries: reader.group(POSITION_BYTES, () => ({
          position: reader.i64(),
          certificate: decodeCertificate(reader.data()),
        })),
      };
    case 'settlementRequest':
      return { type, account: reader.bytes(KEY_BYTES), sequenceNumber: reader.i64() };
    case 'voidRequest':
      return {
        type,
        signature: reader.bytes(SIGNATURE_BYTES),
        certificate: decodeCertificate(reader.data()),
      };
    case 'payoutRequest':
      return {
        type,
        sealedDetails: reader.bytes(SEALED_DETAILS_BYTES),
        certificate: decodeCertificate(reader.data()),
      };
    case 'arrivalRequest':
      return {
        type,
        account: reader.bytes(KEY_BYTES),
        firstPosition: reader.i64(),
        waitMillis: reader.u16(),
      };
    case 'arrivalResponse':
      return { type, position: reader.i64(), nextPosition: reader.i64() };
    case 'challengeRequest':
    case 'proofResponse':
      return { type };
    case 'challengeResponse':
      return { type, challenge: reader.bytes(DIGEST_BYTES) };
    case 'proofRequest':
      return {
        type,
        account: reader.bytes(KEY_BYTES),
        readKey: reader.bytes(KEY_BYTES),
        grant: reader.bytes(SIGNATURE_BYTES),
        signature: reader.bytes(SIGNATURE_BYTES),
        origin: readOrigin(reader),
      };
    case 'linkRequest':
      return { type, epoch: reader.i64(), offset: readLinkPosition(reader) };
    case 'linkResponse':
      return readLinkResponse(reader);
    case 'thawRequest':
      return { type, epoch: reader.i64(), thaw: readThaw(reader) };
    case 'conflictResponse':
      return readConflictResponse(reader);
    case 'thawReceiptRequest':
      return readThawReceiptRequest(reader);
  }
}

function readOrigin(reader: Reader): string {
  const origin = decodeUtf8(reader.data()) ?? '';
  if (!/^[!-~]{1,300}$/.test(origin)) throw malformed('the origin is not printable ASCII');
  return origin;
}

function readLinkPosition(reader: Reader): number {
  const position = reader.u32();
  if (position >= 2 ** 31) throw malformed('a position in a link is not below 2^31');
  return position;
}

function readThawReceiptRequest(reader: Reader): MessageBody {
  const index = reader.u8();
  const acknowledged = decodeCertificate(reader.data());
  if (acknowledged.order.kind !== 'thaw' || index >= acknowledged.order.orders.length) {
    throw malformed('the index names no order of a thaw');
  }
  return { type: 'thawReceiptRequest', index, acknowledged };
}

function readLinkResponse(reader: Reader): MessageBody {
  const body = {
    epoch: reader.i64(),
    totalBytes: readLinkPosition(reader),
    offset: readLinkPosition(reader),
    chunk: reader.data(),
  };
  if (body.chunk.length > CHUNK_BYTES_MAX || body.offset + body.chunk.length > body.totalBytes) {
    throw malformed('the chunk is too long, or lies outside the link');
  }
  return { type: 'linkResponse', ...body };
}

function readConflictResponse(reader: Reader): MessageBody {
  const account = reader.bytes(KEY_BYTES);
  const nextSequenceNumber = reader.i64();
  const orders = reader.group(KIND_BYTES, () => {
    const order = decodePendingOrder(reader.u8(), reader.data());
    if (order === undefined) throw malformed('a conflicting order is empty');
    return order;
  });
  if (orders.length > CONFLICTING_ORDERS_MAX) throw malformed('too many conflicting orders');
  const thawBytes = reader.data();
  const thaw = thawBytes.length === 0 ? undefined : decodeThaw(thawBytes);
  return { type: 'conflictResponse', account, nextSequenceNumber, orders, thaw };
}

function readError(reader: Reader): MessageBody {
  const code = ERROR_CODES[reader.u16() - 1];
  if (code === undefined) throw malformed('unknown error code');
  const requestTemplateId = reader.u16();
  const detail = reader.i64();
  const pendingOrder = decodePendingOrder(reader.u8(), reader.data());
  if (pendingOrder !== undefined && code !== 'CONFLICTING_ORDER') {
    throw malformed('only CONFLICTING_ORDER carries an order');
  }
  return { type: 'error', code, requestTemplateId, detail, pendingOrder };
}

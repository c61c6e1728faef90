// The messages of docs/spec/ that clients send and receive.
import type { AccountInfo } from './account-info.js';
import { randomBytes } from './bytes.js';
import type { AnyCertificate } from './certificate.js';
import type { ErrorCode } from './error-code.js';
import { Reader } from './layout.js';
import type { Order, TransferOrder, WithdrawalOrder } from './order.js';
import type { Settlement } from './settlement.js';
import type { SignedLeaf } from './signed-leaf.js';
import type { ThawOrder } from './thaw.js';

export type HistoryRoles = 'sent' | 'received' | 'both' | 'thawed';

export interface PositionedCertificate {
  /** The place in the responding authority's journal; meaningless at other authorities. */
  readonly position: bigint;
  readonly certificate: AnyCertificate;
}

/** A request without its id. */
export type RequestBody = Readonly<
  | { type: 'transferRequest'; epoch: bigint; order: TransferOrder }
  | { type: 'withdrawalRequest'; epoch: bigint; order: WithdrawalOrder }
  | { type: 'confirmationRequest'; certificate: AnyCertificate }
  | {
      type: 'syncRequest';
      account: Uint8Array;
      firstSequenceNumber: bigint;
      certificatesMax: number;
    }
  | { type: 'accountInfoRequest'; account: Uint8Array }
  | { type: 'settlement'; settlement: Settlement }
  | {
      type: 'historyRequest';
      account: Uint8Array;
      roles: HistoryRoles;
      beforePosition: bigint;
      certificatesMax: number;
    }
  | { type: 'settlementRequest'; account: Uint8Array; sequenceNumber: bigint }
  | { type: 'voidRequest'; signature: Uint8Array; certificate: AnyCertificate }
  | { type: 'payoutRequest'; sealedDetails: Uint8Array; certificate: AnyCertificate }
  | { type: 'arrivalRequest'; account: Uint8Array; firstPosition: bigint; waitMillis: number }
  | { type: 'challengeRequest' }
  | {
      type: 'proofRequest';
      account: Uint8Array;
      readKey: Uint8Array;
      grant: Uint8Array;
      signature: Uint8Array;
      origin: string;
    }
  | { type: 'linkRequest'; epoch: bigint; offset: number }
  | { type: 'recertifyRequest'; certificate: AnyCertificate }
  | { type: 'thawRequest'; epoch: bigint; thaw: ThawOrder }
  | { type: 'conflictRequest'; account: Uint8Array }
  /** `acknowledged` has a quorum's acknowledgements of the thaw in place of its votes. */
  | { type: 'thawReceiptRequest'; index: number; acknowledged: AnyCertificate }
>;

/** A response without its id. Decoding verifies no signature. */
export type ResponseBody = Readonly<
  | { type: 'transferResponse'; orderDigest: Uint8Array; vote: SignedLeaf }
  | { type: 'withdrawalResponse'; orderDigest: Uint8Array; vote: SignedLeaf }
  | { type: 'confirmationResponse'; orderDigest: Uint8Array; acknowledgement: SignedLeaf }
  | {
      type: 'syncResponse';
      account: Uint8Array;
      nextSequenceNumber: bigint;
      certificates: readonly AnyCertificate[];
    }
  | { type: 'accountInfoResponse'; seal: SignedLeaf; info: AccountInfo }
  | {
      type: 'historyResponse';
      account: Uint8Array;
      nextBeforePosition: bigint;
      entries: readonly PositionedCertificate[];
    }
  | { type: 'settlementResponse'; settlement: Settlement }
  | { type: 'arrivalResponse'; position: bigint; nextPosition: bigint }
  | { type: 'challengeResponse'; challenge: Uint8Array }
  | { type: 'proofResponse' }
  | { type: 'linkResponse'; epoch: bigint; totalBytes: number; offset: number; chunk: Uint8Array }
  | {
      type: 'conflictResponse';
      account: Uint8Array;
      nextSequenceNumber: bigint;
      orders: readonly Order[];
      thaw: ThawOrder | undefined;
    }
  | {
      type: 'error';
      code: ErrorCode;
      requestTemplateId: number;
      detail: bigint;
      pendingOrder?: Order | undefined;
    }
>;

export type MessageBody = RequestBody | ResponseBody;
export type MessageType = MessageBody['type'];
export type Message = MessageBody & { readonly requestId: bigint };
export type MessageOf<Type extends MessageType> = Extract<Message, { type: Type }>;

/** Returns a random i64 other than 0. A counter would let a relay replay old seals. */
export function randomRequestId(): bigint {
  return Reader.whole(randomBytes(8), (reader) => reader.i64()) || 1n;
}

// The end of a withdrawal, as specified in docs/spec/withdrawals.md.
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, equalBytes } from './bytes.js';
import type { Committee } from './committee.js';
import { DIGEST_BYTES, KEY_BYTES, Reader, SIGNATURE_BYTES, Writer } from './layout.js';
import type { Order } from './order.js';
import { type SigningKey, verifyCached } from './signature.js';

/** A gateway's signed receipt: it has paid a withdrawal out, or it never will. */
export interface Settlement {
  /** Always the genesis epoch, so that a receipt outlives committee changes. */
  readonly epoch: bigint;
  /** The index among the committee's gateways. */
  readonly gateway: number;
  readonly outcome: 'settled' | 'voided';
  readonly orderDigest: Uint8Array;
  readonly account: Uint8Array;
  readonly sequenceNumber: bigint;
  readonly timestampMicros: bigint;
  readonly signature: Uint8Array;
}

const OUTCOMES = ['settled', 'voided'] as const;
const DIGEST_KIND = 4;

/** Returns whether a gateway, even a revoked one, signed the settlement for this withdrawal. */
export function verifySettlement(
  committee: Committee,
  withdrawal: Order,
  settlement: Settlement,
): boolean {
  const gateway = committee.gateways[settlement.gateway];
  const body = encodeSettlement(settlement).subarray(0, -SIGNATURE_BYTES);
  return (
    gateway !== undefined &&
    settlement.epoch === committee.genesis.epoch &&
    settlement.sequenceNumber === withdrawal.sequenceNumber &&
    equalBytes(settlement.account, withdrawal.sender) &&
    equalBytes(settlement.orderDigest, withdrawal.digest) &&
    verifyCached(gateway.key, committee.signedMessage('settle', body), settlement.signature)
  );
}

/** Returns the digest that authorities acknowledge. */
export function settlementDigest(settlement: Settlement): Uint8Array {
  return sha256(concatBytes(Uint8Array.of(0, DIGEST_KIND), encodeSettlement(settlement)));
}

/**
 * Orders two settlements of one withdrawal: negative if `a` takes precedence, and 0 if they have the
 * same effect. Voided comes first, then settled by the gateway with the lowest index.
 */
export function compareSettlements(a: Settlement, b: Settlement): number {
  const rank = ({ outcome, gateway }: Settlement): number => (outcome === 'voided' ? -1 : gateway);
  return rank(a) - rank(b);
}

/** Returns the payer's signature for a VOID_REQUEST. */
export function signVoid(committee: Committee, key: SigningKey, withdrawal: Order): Uint8Array {
  return key.sign(committee.signedMessage('void', withdrawal.digest));
}

export function encodeSettlement(settlement: Settlement): Uint8Array {
  return new Writer()
    .i64(settlement.epoch)
    .u16(settlement.gateway)
    .choice(OUTCOMES, settlement.outcome)
    .bytes(settlement.orderDigest, DIGEST_BYTES)
    .bytes(settlement.account, KEY_BYTES)
    .i64(settlement.sequenceNumber)
    .i64(settlement.timestampMicros)
    .bytes(settlement.signature, SIGNATURE_BYTES)
    .finish();
}

export function decodeSettlement(bytes: Uint8Array): Settlement {
  return Reader.whole(bytes, readSettlement);
}

export function readSettlement(reader: Reader): Settlement {
  return {
    epoch: reader.i64(),
    gateway: reader.u16(),
    outcome: reader.choice(OUTCOMES),
    orderDigest: reader.bytes(DIGEST_BYTES),
    account: reader.bytes(KEY_BYTES),
    sequenceNumber: reader.i64(),
    timestampMicros: reader.i64(),
    signature: reader.bytes(SIGNATURE_BYTES),
  };
}

// Certificates as specified in docs/spec/orders.md#certificates.
import type { Committee } from './committee.js';
import type { ErrorCode } from './error-code.js';
import { Reader, Writer } from './layout.js';
import { type Order, readOrder, verifyOrder } from './order.js';
import {
  readSignedLeaf,
  SIGNED_LEAF_BYTES,
  type SignedLeaf,
  verifyVote,
  writeSignedLeaf,
} from './signed-leaf.js';
import { readThaw, type ThawOrder, verifyThaw } from './thaw.js';

/**
 * An order with the votes of a quorum. It proves nothing until {@link verifyCertificate} accepts it.
 * Two certificates of one order may have different votes, so compare them by `order.digest`.
 */
export interface Certificate<O extends Order | ThawOrder = Order> {
  readonly epoch: bigint;
  readonly order: O;
  readonly votes: readonly SignedLeaf[];
  /** Present if and only if the order is a withdrawal. */
  readonly withdrawalProof?: WithdrawalProof;
}

/** The certificate of a thaw is final only once a quorum has acknowledged it. */
export type AnyCertificate = Certificate<Order | ThawOrder>;

export interface WithdrawalProof {
  readonly votingPower: bigint;
  readonly quorum: bigint;
  readonly createdAtMicros: bigint;
  readonly expiresAtMicros: bigint;
}

const TEMPLATES = {
  transfer: { id: 20, blockLength: 180 },
  withdrawal: { id: 21, blockLength: 317 },
  deposit: { id: 22, blockLength: 212 },
  thaw: { id: 43, blockLength: 801 },
} as const;

/** Builds a certificate from verified votes, one per authority, in any order. */
export function buildCertificate<O extends Order | ThawOrder>(
  committee: Committee,
  order: O,
  votes: Iterable<SignedLeaf>,
  createdAtMicros: bigint = BigInt(Date.now()) * 1000n,
): Certificate<O> {
  const sorted = [...votes].sort((a, b) => a.authority - b.authority);
  const certificate = { epoch: committee.epoch, order, votes: sorted };
  if (order.kind !== 'withdrawal') return certificate;
  const withdrawalProof = {
    votingPower: committee.powerOf(sorted.map((vote) => vote.authority)),
    quorum: committee.quorum,
    createdAtMicros,
    expiresAtMicros: order.expiryMicros,
  };
  return { ...certificate, withdrawalProof };
}

/** Returns the payments and withdrawals that a certificate stands for. */
export function ordersOf({ order }: AnyCertificate): readonly Order[] {
  return order.kind === 'thaw' ? order.orders : [order];
}

/**
 * Returns whether the certificate is valid in the committee's epoch, which makes a payment final.
 * For an old receipt, pass `committee.of(certificate.epoch)`, but never take that as a new payment:
 * the keys of an earlier epoch may have leaked.
 */
export function verifyCertificate(committee: Committee, certificate: AnyCertificate): boolean {
  return certificateError(committee, certificate) === undefined;
}

/** Returns the code with which an authority rejects the certificate, or undefined if it is valid. */
export function certificateError(
  committee: Committee,
  certificate: AnyCertificate,
): ErrorCode | undefined {
  const { epoch, order, votes, withdrawalProof } = certificate;
  if (order.kind === 'thaw' && !committee.requiresEpochs) return 'UNSUPPORTED';
  if (epoch !== committee.epoch) return 'WRONG_EPOCH';
  let previous = -1;
  for (const { authority } of votes) {
    if (authority >= committee.authorities.length) return 'UNKNOWN_AUTHORITY';
    if (authority <= previous) return 'VOTES_OUT_OF_ORDER';
    previous = authority;
  }
  const power = committee.powerOf(votes.map((vote) => vote.authority));
  if (power < committee.quorum) return 'TOO_FEW_VOTES';
  if (
    order.kind === 'withdrawal' &&
    (withdrawalProof?.votingPower !== power ||
      withdrawalProof.quorum !== committee.quorum ||
      withdrawalProof.expiresAtMicros !== order.expiryMicros)
  ) {
    return 'MALFORMED';
  }
  if (!votes.every((vote) => verifyVote(committee, order.digest, vote))) return 'BAD_VOTE';
  const isSigned =
    order.kind === 'thaw' ? verifyThaw(committee, order) : verifyOrder(committee, order);
  if (!isSigned) return 'BAD_SIGNATURE';
  for (const { token, amount } of ordersOf(certificate)) {
    if (committee.token(token) === undefined) return 'UNKNOWN_TOKEN';
    if (amount < 1n) return 'INVALID_AMOUNT';
  }
  if (order.sequenceNumber < 0n) return 'SEQUENCE_ALREADY_USED';
  return undefined;
}

export function encodeCertificate({
  epoch,
  order,
  votes,
  withdrawalProof,
}: AnyCertificate): Uint8Array {
  const out = new Writer().header(TEMPLATES[order.kind]);
  if (order.kind === 'withdrawal') {
    if (withdrawalProof === undefined) throw new TypeError('the withdrawal has no quorum proof');
    const { votingPower, quorum, createdAtMicros, expiresAtMicros } = withdrawalProof;
    out.bytes(order.bytes).i64(epoch).i64(votingPower).i64(quorum);
    out.i64(createdAtMicros).i64(expiresAtMicros);
  } else {
    out.i64(epoch).bytes(order.bytes);
  }
  return out.group(SIGNED_LEAF_BYTES, votes, (vote) => writeSignedLeaf(out, vote)).finish();
}

/** Checks the layout only; see {@link verifyCertificate}. */
export function decodeCertificate(bytes: Uint8Array): AnyCertificate {
  return Reader.whole(bytes, (reader) => {
    const kind = reader.header(TEMPLATES);
    const block =
      kind === 'withdrawal'
        ? {
            order: readOrder(reader, kind),
            epoch: reader.i64(),
            withdrawalProof: readProof(reader),
          }
        : {
            epoch: reader.i64(),
            order: kind === 'thaw' ? readThaw(reader) : readOrder(reader, kind),
          };
    return { ...block, votes: reader.group(SIGNED_LEAF_BYTES, () => readSignedLeaf(reader)) };
  });
}

function readProof(reader: Reader): WithdrawalProof {
  return {
    votingPower: reader.i64(),
    quorum: reader.i64(),
    createdAtMicros: reader.i64(),
    expiresAtMicros: reader.i64(),
  };
}

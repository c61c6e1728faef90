// Votes, acknowledgements and seals as specified in docs/spec/orders.md#votes-and-other-signed-leaves.
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes } from './bytes.js';
import type { Committee } from './committee.js';
import { DIGEST_BYTES, malformed, type Reader, SIGNATURE_BYTES, Writer } from './layout.js';
import { verifyCached } from './signature.js';

/** An authority's signature on a Merkle root, with the path from one leaf to that root. */
export interface SignedLeaf {
  /** The signer's index in the committee. Check that it is the authority that you asked. */
  readonly authority: number;
  readonly leafIndex: number;
  readonly leafCount: number;
  readonly rootSignature: Uint8Array;
  /** 0..10 nodes of 32 bytes, concatenated, starting with the leaf's sibling. */
  readonly path: Uint8Array;
}

export const SIGNED_LEAF_BYTES = 70;

const LEAVES_MAX = 1_024;
const PATH_BYTES_MAX = 320;

export function verifyVote(
  committee: Committee,
  orderDigest: Uint8Array,
  vote: SignedLeaf,
): boolean {
  return verifySignedLeaf(committee, 'vote', orderDigest, vote);
}

/** `digest` is that of the executed order, or of the accepted settlement. */
export function verifyAcknowledgement(
  committee: Committee,
  digest: Uint8Array,
  acknowledgement: SignedLeaf,
): boolean {
  return verifySignedLeaf(committee, 'ack', leafHash(digest), acknowledgement);
}

export function verifySignedLeaf(
  committee: Committee,
  domain: 'vote' | 'ack' | 'account',
  leaf: Uint8Array,
  signed: SignedLeaf,
): boolean {
  const authority = committee.authorities[signed.authority];
  const root = merkleRoot(leaf, signed);
  if (authority === undefined || root === undefined) return false;
  const body = new Writer().u16(signed.leafCount).bytes(root).finish();
  return verifyCached(authority.key, committee.signedMessage(domain, body), signed.rootSignature);
}

export function leafHash(content: Uint8Array): Uint8Array {
  return sha256(concatBytes(Uint8Array.of(0), content));
}

export function readSignedLeaf(reader: Reader): SignedLeaf {
  const signed = {
    authority: reader.u16(),
    leafIndex: reader.u16(),
    leafCount: reader.u16(),
    rootSignature: reader.bytes(SIGNATURE_BYTES),
    path: reader.data(),
  };
  if (signed.path.length % DIGEST_BYTES !== 0 || signed.path.length > PATH_BYTES_MAX) {
    throw malformed('a path is not 0..10 nodes of 32 bytes');
  }
  return signed;
}

export function writeSignedLeaf(out: Writer, signed: SignedLeaf): Writer {
  out.u16(signed.authority).u16(signed.leafIndex).u16(signed.leafCount);
  return out.bytes(signed.rootSignature, SIGNATURE_BYTES).data(signed.path);
}

/** Returns undefined unless the path has exactly the length that the index and count require. */
function merkleRoot(
  leaf: Uint8Array,
  { leafIndex, leafCount, path }: SignedLeaf,
): Uint8Array | undefined {
  if (leafCount > LEAVES_MAX || leafIndex >= leafCount) return undefined;
  let node = leaf;
  let used = 0;
  for (let index = leafIndex, width = leafCount; width > 1; index >>= 1, width = (width + 1) >> 1) {
    // The last node of an odd-sized level moves up unchanged.
    if ((index ^ 1) >= width) continue;
    const sibling = path.subarray(used, used + DIGEST_BYTES);
    used += DIGEST_BYTES;
    const pair = index % 2 === 1 ? [sibling, node] : [node, sibling];
    node = sha256(concatBytes(Uint8Array.of(1), ...pair));
  }
  return used === path.length ? node : undefined;
}

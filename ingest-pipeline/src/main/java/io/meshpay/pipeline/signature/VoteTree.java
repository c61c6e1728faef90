package io.meshpay.pipeline.signature;

import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.certificate.RootBody;
import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.merkle.ProvenTree;
import io.meshpay.protocol.value.Signature;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A cached Merkle tree of votes that an authority has batch-signed, with the verification state of
 * its root signature.
 */
final class VoteTree {
  /** Trees with more leaves than the authorities' default batch size are not cached. */
  static final int LEAVES_MAX = 64;

  private final UnsafeBuffer signature = new UnsafeBuffer(new byte[Signature.BYTES]);
  private final MerkleHasher hasher;
  private ProvenTree tree;
  private int leavesMax = 1;
  private int authority;
  private int entry;

  VoteTree(MerkleHasher hasher) {
    this.hasher = hasher;
    tree = new ProvenTree(leavesMax, hasher);
  }

  /**
   * Reinitializes this object for the tree that contains a vote.
   *
   * @param rootBody leaf count and root, at offset 0
   * @param entry see {@link #entry()}
   */
  void reset(Slot slot, VoteCursor vote, DirectBuffer rootBody, int entry) {
    authority = vote.authority;
    this.entry = entry;
    signature.putBytes(0, slot.message, vote.signatureOffset, Signature.BYTES);
    if (vote.leafCount > leavesMax) {
      leavesMax = BitUtil.findNextPositivePowerOfTwo(vote.leafCount);
      tree = new ProvenTree(leavesMax, hasher);
    }
    tree.reset(vote.leafCount, rootBody, RootBody.ROOT_OFFSET);
  }

  /** Returns whether the vote has this tree's authority, signature and leaf count. */
  boolean matches(Slot slot, VoteCursor vote) {
    return authority == vote.authority
        && tree.leafCount() == vote.leafCount
        && ByteRanges.areEqual(signature, 0, slot.message, vote.signatureOffset, Signature.BYTES);
  }

  int authority() {
    return authority;
  }

  DirectBuffer signature() {
    return signature;
  }

  /** Returns whether the root signature has been verified as valid. */
  boolean isVerified() {
    return entry == PendingSignatures.NONE;
  }

  void setVerified() {
    entry = PendingSignatures.NONE;
  }

  /**
   * Returns the batch entry of the root signature, or {@link PendingSignatures#NONE} if it is
   * already verified.
   */
  int entry() {
    return entry;
  }

  /** Returns whether the vote's path leads to the root; see {@link ProvenTree#leadsToRoot}. */
  boolean has(Slot slot, VoteCursor vote) {
    return tree.leadsToRoot(
        slot.digest, 0, vote.leafIndex, slot.message, vote.pathOffset, vote.pathBytes);
  }
}

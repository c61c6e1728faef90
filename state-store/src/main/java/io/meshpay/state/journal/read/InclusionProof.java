package io.meshpay.state.journal.read;

import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.JournalMerkleTree;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A Merkle inclusion proof, which shows that a journal with a given root hash contains a change. It
 * consists of the audit path of the change's leaf (RFC 6962, section 2.1.1).
 *
 * @param kind the kind of change
 * @param position the change's position, 1..{@code treeSize}
 * @param orderDigest the digest of the order that was voted for or executed
 * @param treeSize the number of leaves in the tree
 * @param path the sibling hashes from the leaf up to the root
 */
public record InclusionProof(
    ChangeKind kind, long position, Digest orderDigest, long treeSize, List<Digest> path) {

  public InclusionProof {
    if (position < 1 || position > treeSize) {
      throw new IllegalArgumentException(
          "position " + position + " is outside a tree of size " + treeSize);
    }
    path = List.copyOf(path);
  }

  /** Verifies the proof against a root, using the algorithm of RFC 9162, 2.1.3.2. */
  public boolean isProofOf(Digest root) {
    MerkleHasher hasher = new MerkleHasher();
    byte[] node = leafHash();
    long index = position - 1;
    long last = treeSize - 1;
    for (Digest sibling : path) {
      if (last == 0) {
        return false;
      }
      byte[] other = sibling.toBytes();
      if ((index & 1) == 1 || index == last) {
        hasher.node(other, 0, node, 0, node, 0);
        // A node without a sibling moves up unchanged.
        while ((index & 1) == 0 && index != 0) {
          index >>>= 1;
          last >>>= 1;
        }
      } else {
        hasher.node(node, 0, other, 0, node, 0);
      }
      index >>>= 1;
      last >>>= 1;
    }
    return last == 0 && Digest.of(node).equals(root);
  }

  private byte[] leafHash() {
    byte[] hash = new byte[Digest.BYTES];
    UnsafeBuffer digest = new UnsafeBuffer(orderDigest.toBytes());
    new JournalMerkleTree().leafHash(kind, position, digest, 0, new UnsafeBuffer(hash), 0);
    return hash;
  }
}

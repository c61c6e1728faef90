package io.meshpay.client.net;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.merkle.MerklePath;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.DigestList;
import io.meshpay.protocol.value.Signature;
import java.util.ArrayList;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/**
 * The Merkle tree over the accepted orders of a batch, from which the signed leaf of each follows.
 * Sets of orders are bit masks over the batch.
 */
final class BatchTree {
  private final long accepted;
  private final Digest root;
  private final List<DigestList> paths = new ArrayList<>();

  /**
   * @param leaves the leaf of every order in the batch
   * @param accepted not empty
   */
  BatchTree(List<Digest> leaves, long accepted) {
    this.accepted = accepted;
    MerkleTree tree = new MerkleTree(Long.bitCount(accepted));
    MutableDirectBuffer buffer = Buffers.of(new byte[MerklePath.BYTES_MAX]);
    for (int i = 0; i < leaves.size(); i++) {
      if (has(i)) {
        leaves.get(i).copyTo(buffer, 0);
        tree.addLeaf(buffer, 0);
      }
    }
    tree.build();
    root = tree.root();
    for (int leaf = 0; leaf < tree.size(); leaf++) {
      paths.add(DigestList.read(buffer, 0, tree.copyPath(leaf, buffer, 0)));
    }
  }

  long accepted() {
    return accepted;
  }

  boolean has(int order) {
    return (accepted >>> order & 1) == 1;
  }

  Digest root() {
    return root;
  }

  /** Returns what an authority's signature on the root means for one accepted order. Unverified. */
  SignedLeaf leaf(int order, int authority, Signature rootSignature) {
    int index = Long.bitCount(accepted & ((1L << order) - 1));
    return new SignedLeaf(authority, index, paths.size(), rootSignature, paths.get(index));
  }
}

package io.meshpay.protocol.merkle;

import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Sha256;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Computes the two hashes of a Merkle tree (RFC 6962, section 2.1). A leaf is SHA-256(0x00 ‖ data)
 * and an inner node is SHA-256(0x01 ‖ left ‖ right), so neither can be mistaken for the other.
 *
 * <p>Reusable without allocation, but not thread-safe.
 */
public final class MerkleHasher {
  private static final byte LEAF = 0;
  private static final byte NODE = 1;

  private static final int NODE_BYTES = 1 + 2 * Digest.BYTES;

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  /** Grows to the longest leaf. */
  private Sha256 leaves = new Sha256(1 + Digest.BYTES);

  private final Sha256 nodes = new Sha256(NODE_BYTES);
  private final byte[] leaf = new byte[Digest.BYTES];

  public MerkleHasher() {
    nodes.message()[0] = NODE;
  }

  /** Writes the leaf hash of {@code length} bytes of {@code data} to {@code hash}. */
  public void leaf(
      DirectBuffer data, int offset, int length, MutableDirectBuffer hash, int hashOffset) {
    hashLeaf(data, offset, length);
    hash.putBytes(hashOffset, leaf);
  }

  /** Returns the leaf hash of {@code length} bytes of {@code data}. */
  public Digest leaf(DirectBuffer data, int offset, int length) {
    hashLeaf(data, offset, length);
    return Digest.of(leaf);
  }

  /**
   * Hashes two 32-byte sibling nodes into their parent. The ranges may overlap, because both inputs
   * are read before the parent is written.
   */
  public void node(
      byte[] left, int leftOffset, byte[] right, int rightOffset, byte[] parent, int parentOffset) {
    copy(left, leftOffset, nodes.message(), 1);
    copy(right, rightOffset, nodes.message(), 1 + Digest.BYTES);
    nodes.hash(NODE_BYTES, parent, parentOffset);
  }

  /** Copies a node. For so few bytes, this is faster than the JVM's bulk copy. */
  static void copy(byte[] from, int fromOffset, byte[] to, int toOffset) {
    for (int at = 0; at < Digest.BYTES; at += Long.BYTES) {
      WORD.set(to, toOffset + at, (long) WORD.get(from, fromOffset + at));
    }
  }

  private void hashLeaf(DirectBuffer data, int offset, int length) {
    data.boundsCheck(offset, length);
    if (length >= leaves.messageBytesMax()) {
      leaves = new Sha256(1 + length);
    }
    leaves.message()[0] = LEAF;
    data.getBytes(offset, leaves.message(), 1, length);
    leaves.hash(1 + length, leaf, 0);
  }
}

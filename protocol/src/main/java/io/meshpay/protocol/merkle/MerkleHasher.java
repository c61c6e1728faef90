package io.meshpay.protocol.merkle;

import io.meshpay.protocol.value.Digest;
import java.security.DigestException;
import java.security.MessageDigest;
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

  private final MessageDigest sha256;

  /** Scratch space for data that is not backed by an array; grows to the longest input. */
  private byte[] copy = {};

  private final byte[] leaf = new byte[Digest.BYTES];
  private final byte[] node = new byte[1 + 2 * Digest.BYTES];

  public MerkleHasher() {
    sha256 = Digest.newSha256();
    node[0] = NODE;
  }

  /** Writes the leaf hash of {@code length} bytes of {@code data} to {@code hash}. */
  public void leaf(
      DirectBuffer data, int offset, int length, MutableDirectBuffer hash, int hashOffset) {
    absorbLeaf(data, offset, length);
    finish(leaf, 0);
    hash.putBytes(hashOffset, leaf);
  }

  /** Returns the leaf hash of {@code length} bytes of {@code data}. */
  public Digest leaf(DirectBuffer data, int offset, int length) {
    absorbLeaf(data, offset, length);
    return Digest.finish(sha256);
  }

  /**
   * Hashes two 32-byte sibling nodes into their parent. The ranges may overlap, because both inputs
   * are read before the parent is written.
   */
  void node(
      byte[] left, int leftOffset, byte[] right, int rightOffset, byte[] parent, int parentOffset) {
    System.arraycopy(left, leftOffset, node, 1, Digest.BYTES);
    System.arraycopy(right, rightOffset, node, 1 + Digest.BYTES, Digest.BYTES);
    sha256.update(node);
    finish(parent, parentOffset);
  }

  private void absorbLeaf(DirectBuffer data, int offset, int length) {
    sha256.update(LEAF);
    byte[] array = data.byteArray();
    if (array == null) {
      if (copy.length < length) {
        copy = new byte[length];
      }
      data.getBytes(offset, copy, 0, length);
      sha256.update(copy, 0, length);
    } else {
      data.boundsCheck(offset, length);
      sha256.update(array, data.wrapAdjustment() + offset, length);
    }
  }

  private void finish(byte[] hash, int offset) {
    try {
      sha256.digest(hash, offset, Digest.BYTES);
    } catch (DigestException e) {
      throw new IllegalStateException("cannot write the 32-byte SHA-256 digest", e);
    }
  }
}

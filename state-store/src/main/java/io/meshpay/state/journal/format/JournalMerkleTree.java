package io.meshpay.state.journal.format;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.value.Digest;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An incremental Merkle tree over all changes in the journal (RFC 6962, section 2.1). A leaf is
 * SHA-256(0x00 ‖ kind u8 ‖ position i64 ‖ order digest 32), in the journal's byte order. Position p
 * has leaf index p - 1.
 *
 * <p>Only the peaks are stored: the roots of the perfect subtrees that correspond to the set bits
 * of the size, largest first. They suffice to compute the root and to append, so a few hundred
 * bytes summarise the whole history.
 *
 * <p>Appending does not allocate. Not thread-safe.
 */
public final class JournalMerkleTree {
  /** Sufficient for up to 2^63-1 leaves. */
  public static final int PEAKS_MAX = 63;

  private static final int LEAF_BYTES = 1 + Long.BYTES + Digest.BYTES;
  private static final int LEAF_DIGEST = 1 + Long.BYTES;

  private final MerkleHasher hasher = new MerkleHasher();
  private final UnsafeBuffer leaf = new UnsafeBuffer(new byte[LEAF_BYTES]);

  /** Has one extra slot, which holds a new leaf until it is merged. */
  private final byte[] peaks = new byte[(PEAKS_MAX + 1) * Digest.BYTES];

  private final UnsafeBuffer peaksBuffer = new UnsafeBuffer(peaks);
  private final byte[] root = new byte[Digest.BYTES];
  private long size;

  /** Returns the number of leaves. */
  public long size() {
    return size;
  }

  /** Removes all leaves. */
  public void clear() {
    size = 0;
  }

  /**
   * Adds the leaf of a change.
   *
   * @param position {@code size() + 1}
   */
  public void append(ChangeKind kind, long position, DirectBuffer orderDigest, int offset) {
    if (position != size + 1) {
      throw new IllegalArgumentException("position " + position + " after " + size);
    }
    int at = Long.bitCount(size) * Digest.BYTES;
    leafHash(kind, position, orderDigest, offset, peaksBuffer, at);
    merge();
  }

  /** Adds a leaf by its hash. */
  public void appendHash(DirectBuffer hash, int offset) {
    peaksBuffer.putBytes(Long.bitCount(size) * Digest.BYTES, hash, offset, Digest.BYTES);
    merge();
  }

  /** Merges the new leaf with peaks of equal height, like carry propagation in binary addition. */
  private void merge() {
    int last = Long.bitCount(size) * Digest.BYTES;
    for (long carry = size; (carry & 1) == 1; carry >>= 1) {
      last -= Digest.BYTES;
      hasher.node(peaks, last, peaks, last + Digest.BYTES, peaks, last);
    }
    size++;
  }

  public void leafHash(
      ChangeKind kind,
      long position,
      DirectBuffer orderDigest,
      int offset,
      MutableDirectBuffer into,
      int intoOffset) {
    leaf.putByte(0, (byte) kind.record().number());
    leaf.putLong(1, position, JournalFormat.ORDER);
    ByteRanges.copyWords(orderDigest, offset, leaf, LEAF_DIGEST, Digest.BYTES);
    hasher.leaf(leaf, 0, LEAF_BYTES, into, intoOffset);
  }

  /** Returns the root. The root of an empty tree is the SHA-256 of empty input. */
  public Digest root() {
    int count = Long.bitCount(size);
    if (count == 0) {
      return Digest.finish(Digest.newSha256());
    }
    System.arraycopy(peaks, (count - 1) * Digest.BYTES, root, 0, Digest.BYTES);
    for (int i = count - 2; i >= 0; i--) {
      hasher.node(peaks, i * Digest.BYTES, root, 0, root, 0);
    }
    return Digest.of(root);
  }

  /** Returns the byte length of the peaks of a tree of this size. */
  public static int peaksBytes(long size) {
    return Long.bitCount(size) * Digest.BYTES;
  }

  /** Writes the peaks, largest subtree first, as {@link #peaksBytes} bytes. */
  public void copyPeaks(MutableDirectBuffer into, int offset) {
    into.putBytes(offset, peaks, 0, peaksBytes(size));
  }

  /** Restores the tree from its size and peaks. */
  public void restore(long restoredSize, DirectBuffer from, int offset) {
    size = restoredSize;
    from.getBytes(offset, peaks, 0, peaksBytes(size));
  }
}

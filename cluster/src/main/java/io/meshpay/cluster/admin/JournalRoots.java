package io.meshpay.cluster.admin;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.JournalMerkleTree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The Merkle roots of the perfect subtrees of a replica's journal, one for each set bit of its
 * size, largest first. Two journals of different lengths have the same subtrees for the leading
 * bits that their sizes share, so replicas can be compared while they grow. Equal sizes compare
 * everything.
 */
public record JournalRoots(long size, List<Digest> roots) {
  /** The roots of a journal that is empty or has not been read. */
  public static final JournalRoots EMPTY = new JournalRoots(0, List.of());

  /** Reads a tree, on the thread that appends to it. */
  public static JournalRoots of(JournalMerkleTree tree) {
    byte[] peaks = new byte[JournalMerkleTree.peaksBytes(tree.size())];
    tree.copyPeaks(new UnsafeBuffer(peaks), 0);
    List<Digest> roots = new ArrayList<>();
    for (int at = 0; at < peaks.length; at += Digest.BYTES) {
      roots.add(Digest.of(Arrays.copyOfRange(peaks, at, at + Digest.BYTES)));
    }
    return new JournalRoots(tree.size(), List.copyOf(roots));
  }

  /** Returns a position at or before which the journals differ, or 0 if none is known. */
  public long differenceFrom(JournalRoots other) {
    long position = 0;
    for (int i = 0; i < Math.min(roots.size(), other.roots.size()); i++) {
      long leaves = Long.highestOneBit(size - position);
      if (leaves != Long.highestOneBit(other.size - position)) {
        break;
      }
      position += leaves;
      if (!roots.get(i).equals(other.roots.get(i))) {
        return position;
      }
    }
    return 0;
  }

  void write(FieldWriter out) {
    out.i64(size).list(roots, (root, each) -> each.fixed(root));
  }

  static JournalRoots read(FieldReader in) {
    JournalRoots read =
        new JournalRoots(in.i64(), in.list(JournalMerkleTree.PEAKS_MAX, FieldReader::digest));
    FieldReader.require(
        read.roots.size() == Long.bitCount(read.size), "its roots do not match its size");
    return read;
  }
}

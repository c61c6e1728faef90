package io.meshpay.cluster.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.admin.JournalRoots;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.JournalMerkleTree;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class JournalRootsTest {
  private static final int SIZE_MAX = 40;

  /** Returns the roots of a journal that has a wrong change at one position, unless that is 0. */
  private static JournalRoots roots(int size, int wrongPosition) {
    JournalMerkleTree tree = new JournalMerkleTree();
    UnsafeBuffer leaf = new UnsafeBuffer(new byte[Digest.BYTES]);
    for (int position = 1; position <= size; position++) {
      leaf.putInt(0, position == wrongPosition ? -1 : position);
      tree.appendHash(leaf, 0);
    }
    return JournalRoots.of(tree);
  }

  @Test
  void aLaggingReplicaDoesNotDiffer() {
    for (int size = 0; size <= SIZE_MAX; size++) {
      for (int other = 0; other <= SIZE_MAX; other++) {
        assertEquals(0, roots(size, 0).differenceFrom(roots(other, 0)));
      }
    }
  }

  @Test
  void everyDifferenceIsFoundAtEqualSizesAndOlderOnesDespiteALag() {
    for (int size = 1; size <= SIZE_MAX; size++) {
      for (int wrong = 1; wrong <= size; wrong++) {
        assertTrue(roots(size, wrong).differenceFrom(roots(size, 0)) >= wrong);
      }
    }
    assertEquals(32, roots(35, 30).differenceFrom(roots(40, 0)));
  }
}

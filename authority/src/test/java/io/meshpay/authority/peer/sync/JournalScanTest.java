package io.meshpay.authority.peer.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class JournalScanTest {
  private static final int PAGE = 100;

  /** The positions that are missing locally. */
  private final BitSet missing = new BitSet();

  /** Reads one page and fetches what is missing. */
  private void readPage(JournalScan walk, int positions) {
    int first = Math.toIntExact(walk.position());
    boolean hasNews = !missing.get(first, first + positions).isEmpty();
    missing.clear(first, first + positions);
    walk.advance(first + positions, hasNews);
  }

  private int pagesUntilNothingIsMissing(JournalScan walk) {
    int pages = 0;
    for (; !missing.isEmpty(); pages++) {
      assertFalse(walk.isFinished());
      readPage(walk, PAGE);
    }
    return pages;
  }

  @Test
  void costOfRecentGapIsIndependentOfJournalLength() {
    for (int target : new int[] {1_000_000, 60_000_000}) {
      missing.set(target - 50 * PAGE, target + 1);
      int pages = pagesUntilNothingIsMissing(new JournalScan(1, target, true));
      assertTrue(pages <= 50 + 25, pages + " pages");
    }
  }

  @Test
  void findsGapFollowedByEquallyLongCompleteRange() {
    missing.set(900_000, 950_000);
    int pages = pagesUntilNothingIsMissing(new JournalScan(1, 1_000_000, true));
    assertTrue(pages <= 500 + 30, pages + " pages");
  }

  @Test
  void readsEachPageOnceWithoutSearch() {
    missing.set(10_000);
    assertEquals(100, pagesUntilNothingIsMissing(new JournalScan(1, 10_000, false)));
  }

  @Test
  void nothingIsMissingBelowReadPositionForRandomGaps() {
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < 500 * Seed.ROUNDS; round++) {
      int target = 1 + random.nextInt(5_000);
      for (int gaps = random.nextInt(4); gaps > 0; gaps--) {
        int first = 1 + random.nextInt(target);
        missing.set(first, first + 1 + random.nextInt(target - first + 1));
      }
      JournalScan walk = new JournalScan(1, target, true);
      for (int pages = 0; !walk.isFinished(); pages++) {
        assertTrue(pages < 2 * target + 64, "it doesn't end");
        readPage(walk, 1 + random.nextInt(20));
        assertTrue(missing.isEmpty() || missing.nextSetBit(0) > walk.readPosition());
      }
      assertTrue(walk.hasReachedTarget());
      assertTrue(missing.isEmpty());
    }
  }

  @Test
  void byzantinePositionsStayWithinJournal() {
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < 500 * Seed.ROUNDS; round++) {
      JournalScan walk = new JournalScan(1, Long.MAX_VALUE >> random.nextInt(40), true);
      for (int pages = 0; pages < 200 && !walk.isFinished(); pages++) {
        long first = walk.position();
        assertTrue(first > walk.readPosition(), first + " was read");
        walk.advance(
            first + ((Long.MAX_VALUE - first) >> random.nextInt(64)), random.nextBoolean());
      }
    }
  }

  @Test
  void deletedHistoryEndsSearch() {
    JournalScan walk = new JournalScan(1, 1_000_000, true);
    readPage(walk, PAGE);
    assertFalse(walk.isInOrder());

    walk.skipTo(999_990);

    assertTrue(walk.isInOrder());
    assertEquals(999_990, walk.position());
  }
}

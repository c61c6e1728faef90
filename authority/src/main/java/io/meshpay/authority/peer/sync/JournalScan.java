package io.meshpay.authority.peer.sync;

/**
 * Chooses which page of a peer's journal catch-up reads next, so that missing payments are found
 * early.
 *
 * <p>To be sure that nothing is missing, catch-up must read every page written since the two
 * authorities' states were last equal. Under constant load that can be an hour of history, even if
 * only the last minute was missed. So if a page has nothing new and many pages follow, this class
 * searches for the gap: exponentially backwards from the end, then by bisection (Bentley and Yao,
 * "An almost optimal algorithm for unbounded searching", 1976). The gap is read first, and then all
 * pages sequentially. A search that misses the gap, or is misled by the peer, costs only time.
 * Whatever a probe finds is fetched at once, so the accounts that are paying now catch up first.
 */
final class JournalScan {
  /** The minimum number of remaining pages for a search to pay off. */
  private static final int SEARCHED_PAGES_MIN = 16;

  /**
   * A range this small is read rather than bisected, because each probe costs the peer a disk seek.
   */
  private static final int BISECTED_PAGES_MIN = 4;

  private enum Phase {
    IN_ORDER,
    LEAPING,
    HALVING,
    IN_GAP
  }

  private final long targetPosition;
  private final boolean maySearch;

  private Phase phase = Phase.IN_ORDER;
  private long position;

  /** The first position not yet read in order. */
  private long unreadPosition;

  private boolean isAtEnd;

  /** The approximate number of positions per page; 0 until a search starts. */
  private long pagePositions;

  /** The gap starts between these two positions. */
  private long beforeGap;

  private long inGap;

  /**
   * @param targetPosition the last position that must be read
   */
  JournalScan(long firstPosition, long targetPosition, boolean maySearch) {
    this.targetPosition = targetPosition;
    this.maySearch = maySearch;
    position = firstPosition;
    unreadPosition = firstPosition;
  }

  /** Returns the first position of the page to read next. */
  long position() {
    return position;
  }

  /** Returns whether no search is in progress, and no gap is being read. */
  boolean isInOrder() {
    return phase == Phase.IN_ORDER;
  }

  boolean hasSearched() {
    return pagePositions > 0;
  }

  /** Returns the position up to which all pages have been read. */
  long readPosition() {
    return unreadPosition - 1;
  }

  boolean hasReachedTarget() {
    return unreadPosition > targetPosition;
  }

  /** Returns whether no pages remain. */
  boolean isFinished() {
    return isAtEnd || hasReachedTarget();
  }

  /** Skips to a position, because the peer no longer has the earlier ones. */
  void skipTo(long firstPosition) {
    unreadPosition = Math.max(unreadPosition, firstPosition);
    resumeInOrder();
  }

  /**
   * Advances after a page.
   *
   * @param nextPosition the position after the page, or its start if the journal has nothing more
   * @param hadMissing whether the page listed anything that is missing here
   */
  void advance(long nextPosition, boolean hadMissing) {
    switch (phase) {
      case IN_ORDER -> advanceInOrder(nextPosition, hadMissing);
      case LEAPING -> {
        if (hadMissing) {
          inGap = position;
          bisect();
        } else {
          gallopBack();
        }
      }
      case HALVING -> {
        if (hadMissing) {
          inGap = position;
        } else {
          beforeGap = position;
        }
        bisect();
      }
      case IN_GAP -> {
        if (nextPosition <= position || nextPosition > targetPosition) {
          resumeInOrder();
        } else {
          position = nextPosition;
        }
      }
    }
  }

  private void advanceInOrder(long nextPosition, boolean hadMissing) {
    long passed = nextPosition - position;
    isAtEnd = passed <= 0;
    unreadPosition = nextPosition;
    position = nextPosition;
    boolean isFar = (targetPosition - nextPosition) / SEARCHED_PAGES_MIN >= passed;
    if (maySearch && !hasSearched() && !hadMissing && !isAtEnd && isFar) {
      pagePositions = passed;
      beforeGap = nextPosition;
      phase = Phase.LEAPING;
      position = targetPosition - passed;
    }
  }

  private void gallopBack() {
    long leap = targetPosition - position;
    if (position - beforeGap > leap) {
      position -= leap;
    } else {
      resumeInOrder();
    }
  }

  private void bisect() {
    long between = inGap - beforeGap;
    if (between / BISECTED_PAGES_MIN > pagePositions) {
      phase = Phase.HALVING;
      position = beforeGap + between / 2;
    } else if (beforeGap == unreadPosition) {
      resumeInOrder();
    } else {
      phase = Phase.IN_GAP;
      position = beforeGap;
    }
  }

  private void resumeInOrder() {
    phase = Phase.IN_ORDER;
    position = unreadPosition;
  }
}

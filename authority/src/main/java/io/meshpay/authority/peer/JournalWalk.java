package io.meshpay.authority.peer;

/**
 * In which order the pages of another authority's journal are looked at.
 *
 * <p>To know that nothing is lacking takes every page since the two were last equal, and under
 * constant load that may be an hour ago, while what was missed is the last minute. So where a page
 * has nothing new and many follow, the gap is searched for: from the end backwards in leaps that
 * double, then by halving (Bentley and Yao, "An almost optimal algorithm for unbounded searching",
 * 1976). It is read first, and everything in order after it. A search that misses a gap, or is lied
 * to, costs time alone.
 */
final class JournalWalk {
  /** So many pages must follow for a search to take fewer. */
  private static final int SEARCHED_PAGES_MIN = 16;

  /** So many pages are read rather than halved: the other one must find each place on its disk. */
  private static final int HALVED_PAGES_MIN = 4;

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

  /** The first that wasn't read in order. */
  private long unreadPosition;

  private boolean isAtEnd;

  /** How many positions a page has, about; 0 until there is a search. */
  private long pagePositions;

  /** The gap begins between these two. */
  private long beforeGap;

  private long inGap;

  /**
   * @param targetPosition the last one that must be read
   */
  JournalWalk(long firstPosition, long targetPosition, boolean maySearch) {
    this.targetPosition = targetPosition;
    this.maySearch = maySearch;
    position = firstPosition;
    unreadPosition = firstPosition;
  }

  /** Where the page begins that is to be looked at now. */
  long position() {
    return position;
  }

  /** Whether all that matters of that page is whether anything of it is lacking. */
  boolean isSearching() {
    return phase == Phase.LEAPING || phase == Phase.HALVING;
  }

  boolean hasSearched() {
    return pagePositions > 0;
  }

  /** Up to where all pages were read. */
  long readPosition() {
    return unreadPosition - 1;
  }

  boolean hasReachedTarget() {
    return unreadPosition > targetPosition;
  }

  /** Whether there is no page left. */
  boolean isOver() {
    return isAtEnd || hasReachedTarget();
  }

  /** What is before a position isn't there any more. */
  void skipTo(long firstPosition) {
    unreadPosition = Math.max(unreadPosition, firstPosition);
    goOnInOrder();
  }

  /**
   * Goes on after a page.
   *
   * @param nextPosition where it ends; its beginning if the journal has nothing more
   * @param hadNews whether anything of it was lacking
   */
  void pass(long nextPosition, boolean hadNews) {
    switch (phase) {
      case IN_ORDER -> passInOrder(nextPosition, hadNews);
      case LEAPING -> {
        if (hadNews) {
          inGap = position;
          halve();
        } else {
          leapBack();
        }
      }
      case HALVING -> {
        if (hadNews) {
          inGap = position;
        } else {
          beforeGap = position;
        }
        halve();
      }
      case IN_GAP -> {
        if (nextPosition <= position || nextPosition > targetPosition) {
          goOnInOrder();
        } else {
          position = nextPosition;
        }
      }
    }
  }

  private void passInOrder(long nextPosition, boolean hadNews) {
    long passed = nextPosition - position;
    isAtEnd = passed <= 0;
    unreadPosition = nextPosition;
    position = nextPosition;
    boolean isFar = (targetPosition - nextPosition) / SEARCHED_PAGES_MIN >= passed;
    if (maySearch && !hasSearched() && !hadNews && !isAtEnd && isFar) {
      pagePositions = passed;
      beforeGap = nextPosition;
      phase = Phase.LEAPING;
      position = targetPosition - passed;
    }
  }

  private void leapBack() {
    long leap = targetPosition - position;
    if (position - beforeGap > leap) {
      position -= leap;
    } else {
      goOnInOrder();
    }
  }

  private void halve() {
    long between = inGap - beforeGap;
    if (between / HALVED_PAGES_MIN > pagePositions) {
      phase = Phase.HALVING;
      position = beforeGap + between / 2;
    } else if (beforeGap == unreadPosition) {
      goOnInOrder();
    } else {
      phase = Phase.IN_GAP;
      position = beforeGap;
    }
  }

  private void goOnInOrder() {
    phase = Phase.IN_ORDER;
    position = unreadPosition;
  }
}

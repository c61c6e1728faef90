package io.meshpay.authority.peer;

/**
 * Which heartbeats are left out while nothing happens. Their pauses grow step by step, so that who
 * hears them can tell from the last one how long to wait for the next: see {@link Peer#isHeard}.
 */
final class BeatPace {
  /** So much later a death is noticed while nobody pays. */
  static final int SLOWER_TIMES_MAX = 4;

  private static final int BEATS_PER_STEP = 4;

  private int calmBeats;
  private int turns;

  /** To be asked each time that a heartbeat could be sent. */
  boolean isDue(boolean isCalm) {
    if (!isCalm) {
      quicken();
    }
    if (++turns <= calmBeats / BEATS_PER_STEP) {
      return false;
    }
    turns = 0;
    calmBeats = Math.min(calmBeats + 1, (SLOWER_TIMES_MAX - 1) * BEATS_PER_STEP);
    return true;
  }

  /** None of the next ones is left out. */
  void quicken() {
    calmBeats = 0;
  }
}

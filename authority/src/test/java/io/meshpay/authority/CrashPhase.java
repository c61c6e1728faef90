package io.meshpay.authority;

import java.util.List;
import java.util.random.RandomGenerator;

/** The phase of an authority's life in which a crash test kills it. */
enum CrashPhase {
  /** At a random time in the first half second of load. */
  SERVING,
  /** While the journal rotates to a new segment. */
  ROTATION,
  /** While it builds a snapshot's state. */
  SNAPSHOT,
  /** While or just after it writes a snapshot, so that a later start loads that snapshot. */
  SNAPSHOT_FILE,
  /** While or just after it archives or deletes old segments. */
  SEGMENT_REMOVAL,
  /** At any time during startup. */
  STARTING,
  /** During startup, while it loads its data. */
  OPENING,
  /** During a graceful shutdown. */
  STOPPING;

  private static final int STARTING_FIRST = 3;

  /** These follow, so that a short run has every phase too. */
  private static final List<CrashPhase> ONCE_EACH =
      List.of(SERVING, ROTATION, SNAPSHOT, SNAPSHOT_FILE, OPENING, STOPPING);

  /**
   * Picks a random phase.
   *
   * @param round counted from 0; the first rounds start with an empty directory
   * @param removesSegments whether old segments are archived or deleted; if so, half of the rounds,
   *     and at least one, kill it in that phase
   */
  static CrashPhase draw(int round, boolean removesSegments, RandomGenerator random) {
    if (round < STARTING_FIRST) {
      return STARTING;
    } else if (removesSegments && (round == STARTING_FIRST || random.nextBoolean())) {
      return SEGMENT_REMOVAL;
    }
    if (!removesSegments && round - STARTING_FIRST < ONCE_EACH.size()) {
      return ONCE_EACH.get(round - STARTING_FIRST);
    }
    int draw = random.nextInt(20);
    if (draw < 6) {
      return SERVING;
    } else if (draw < 8) {
      return ROTATION;
    } else if (draw < 10) {
      return SNAPSHOT;
    } else if (draw < 13) {
      return SNAPSHOT_FILE;
    } else if (draw < 15) {
      return STARTING;
    }
    return draw < 18 ? OPENING : STOPPING;
  }
}

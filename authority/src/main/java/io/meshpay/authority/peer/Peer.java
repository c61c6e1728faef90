package io.meshpay.authority.peer;

import io.meshpay.protocol.message.Heartbeat;
import org.jspecify.annotations.Nullable;

/** What an authority knows of another one. */
final class Peer {
  static final long NEVER = Long.MAX_VALUE;

  /** With the usual heartbeats three seconds: clients try again after two at most. */
  private static final int SETTLING_SILENCES = 3;

  final int authority;
  final CatchUpProgress progress = new CatchUpProgress();

  /** Its last heartbeat; null if there was none yet. */
  private @Nullable Heartbeat last;

  /** The one that told of most changes. */
  private @Nullable Heartbeat furthest;

  private long heardAtMicros;
  private boolean isOut;
  private boolean isUnreachable;
  private boolean isHeardAtLastLook;

  /** Whether its journal was as long at the heartbeat before. */
  private boolean stoodStill;

  /** Between its last two heartbeats, if it stands still; else 0. */
  private long paceMicros;

  /** The highest position that its journal is known to have reached. */
  private long highestPosition;

  /** When it was last known to have nothing that this authority lacks. */
  private long levelAtMicros;

  /** Whether certificates may have passed by, as one of the two was away. */
  private boolean mayLack = true;

  /** Whether it is worth searching its journal for them, see {@link JournalWalk}. */
  private boolean mayHaveGap = true;

  /** When it last seemed to have more, unless it has been level since. */
  private long suspectedAtMicros = NEVER;

  /** From then on clients have found who was away, and bring it what they pay. */
  private long settledAtMicros;

  /** Not before that is it asked again for what this authority lacks. */
  private long askAtMicros;

  Peer(int authority) {
    this.authority = authority;
  }

  /**
   * Takes a heartbeat that is truly its own.
   *
   * @return false if it is an old one
   */
  boolean beats(Heartbeat beat, long nowMicros, long silenceMicros) {
    Heartbeat before = last;
    boolean wasAway = !isHeard(nowMicros, silenceMicros);
    if (before != null && !isNewer(beat, before, wasAway)) {
      return false;
    }
    if (wasAway) {
      mayLack = true;
      mayHaveGap = true;
      settledAtMicros = nowMicros + SETTLING_SILENCES * silenceMicros;
    }
    stoodStill = before != null && before.journalPosition() == beat.journalPosition();
    paceMicros = before != null && stoodStill ? paceMicros(before, beat) : 0;
    if (beat.journalPosition()
        < Math.max(progress.completePosition(), progress.scannedPosition())) {
      progress.reset();
    }
    remember(beat);
    isOut = false;
    last = beat;
    heardAtMicros = nowMicros;
    // A peer that merely lags has nothing to fetch, although its digest differs.
    mayLack &= hasMore() || nowMicros < settledAtMicros;
    return true;
  }

  /** Keeps a verified heartbeat as evidence if none has reported a longer journal. */
  void remember(Heartbeat beat) {
    if (furthest == null || beat.journalPosition() >= furthest.journalPosition()) {
      furthest = beat;
    }
    highestPosition = Math.max(highestPosition, beat.journalPosition());
  }

  /** Continues from a position that was complete before a restart. */
  void resume(long position) {
    progress.advance(position);
    highestPosition = Math.max(highestPosition, position);
  }

  /** Whether its journal is shorter than it once was. */
  boolean isRolledBack() {
    return last != null && last.journalPosition() < highestPosition;
  }

  /** Whether the last attempt to connect to it failed. Its heartbeats may arrive all the same. */
  boolean isUnreachable() {
    return isUnreachable;
  }

  void connected() {
    isUnreachable = false;
  }

  /**
   * Counters begin with the clock's time, and a clock may have lost some while its machine was off:
   * then it is enough that nothing of the journal is missing. So whoever repeats old heartbeats can
   * only have an authority look alive that stands still.
   */
  private static boolean isNewer(Heartbeat beat, Heartbeat before, boolean wasAway) {
    return beat.counter() > before.counter()
        || (wasAway && beat.journalPosition() >= before.journalPosition());
  }

  /** By its own clock and count, so that neither delay nor loss makes it longer. */
  private static long paceMicros(Heartbeat before, Heartbeat beat) {
    long beats = beat.counter() - before.counter();
    return beats > 0 ? (beat.timestampMicros() - before.timestampMicros()) / beats : 0;
  }

  /** One whose heartbeats have {@linkplain BeatPace slowed down} may miss as many of them. */
  boolean isHeard(long nowMicros, long silenceMicros) {
    long allowedMicros =
        Math.clamp(
            PeerSettings.BEATS_MISSED_MAX * paceMicros,
            silenceMicros,
            BeatPace.SLOWER_TIMES_MAX * silenceMicros);
    return last != null && nowMicros - heardAtMicros < allowedMicros;
  }

  @Nullable Heartbeat last() {
    return last;
  }

  @Nullable Heartbeat furthest() {
    return furthest;
  }

  /** Whether it is known not to say anything. */
  boolean isOut() {
    return isOut;
  }

  /** Nobody is there, or one who knows nothing of heartbeats. */
  void leaveOut() {
    isOut = true;
    isUnreachable = true;
  }

  boolean stoodStill() {
    return stoodStill;
  }

  boolean mayLack() {
    return mayLack;
  }

  long levelAtMicros() {
    return levelAtMicros;
  }

  long askAtMicros() {
    return askAtMicros;
  }

  /** Whether it has executed anything since this authority had all of it. */
  boolean hasMore() {
    return journalPosition() > progress.scannedPosition();
  }

  /** Its journal's, by its last heartbeat; 0 if there was none. */
  long journalPosition() {
    return last == null ? 0 : last.journalPosition();
  }

  /** It had nothing that this authority lacked at some moment. */
  void isLevel(long atMicros) {
    mayLack &= atMicros < settledAtMicros;
    levelAtMicros = atMicros;
    if (atMicros >= suspectedAtMicros) {
      suspectedAtMicros = NEVER;
    }
  }

  /** It has something that this authority lacks, or may have. */
  void suspect(long nowMicros) {
    suspectedAtMicros = nowMicros;
    mayHaveGap = true;
  }

  boolean mayHaveGap() {
    return mayHaveGap;
  }

  /** A search has brought nothing, and the next one would only keep its journal from being read. */
  void hasNoGap() {
    mayHaveGap = false;
  }

  boolean isSuspected() {
    return suspectedAtMicros != NEVER;
  }

  /** True once each time that it has been heard, and is no longer. */
  boolean hasFallenSilent(long nowMicros, long silenceMicros) {
    boolean wasHeard = isHeardAtLastLook;
    isHeardAtLastLook = isHeard(nowMicros, silenceMicros);
    return wasHeard && !isHeardAtLastLook;
  }

  /** Both have the same. */
  void isEqual(long nowMicros) {
    mayLack = false;
    levelAtMicros = nowMicros;
    suspectedAtMicros = NEVER;
  }

  void askAgainAt(long micros) {
    askAtMicros = micros;
  }
}

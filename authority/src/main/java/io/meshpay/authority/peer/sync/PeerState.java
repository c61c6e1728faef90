package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.message.Heartbeat;
import org.jspecify.annotations.Nullable;

/**
 * The anti-entropy state for one peer: its latest heartbeat, its liveness, and whether it may have
 * certificates that are missing locally.
 */
public final class PeerState {
  public static final long NEVER = Long.MAX_VALUE;

  /** Three seconds with the default heartbeat interval. Clients retry within two. */
  private static final int SETTLING_TIMEOUTS = 3;

  /** A session that has just started in a cold JVM may run out of time during the search. */
  private static final int SEARCHES_MAX = 3;

  final int authority;
  final CatchUpProgress progress = new CatchUpProgress();
  final BulkBackoff bulk = new BulkBackoff();

  /** The latest heartbeat, or null before the first. */
  private @Nullable Heartbeat last;

  /** The heartbeat that reported the longest journal. */
  private @Nullable Heartbeat furthest;

  private long lastHeartbeatAtMicros;
  private boolean isAbsent;
  private boolean isUnreachable;

  /** The first heartbeat since connecting failed or the peer returned. */
  private long oneWaySinceMicros = NEVER;

  private boolean isOneWay;
  private boolean wasAliveAtLastCheck;

  /** Whether the last two heartbeats reported the same journal position. */
  private boolean isIdle;

  /** The interval between the last two heartbeats if the peer is idle, otherwise 0. */
  private long intervalMicros;

  /** The highest position that the peer's journal is known to have reached. */
  private long highestPosition;

  /** When the peer was last known to have nothing that is missing locally. */
  private long inSyncAtMicros;

  /** Whether certificates may have been missed because either side was offline. */
  private boolean mayBeAhead = true;

  /** How many more sessions may search the peer's journal for a gap; see {@link JournalScan}. */
  private int searchesLeft = SEARCHES_MAX;

  /** When the peer last appeared to be ahead; cleared once in sync. */
  private long suspectedAtMicros = NEVER;

  /** By this time clients have noticed the returning authority and send it their payments again. */
  private long settledAtMicros;

  /** The earliest time of the next catch-up from this peer. */
  private long catchUpAtMicros;

  PeerState(int authority) {
    this.authority = authority;
  }

  /**
   * Processes an authenticated heartbeat.
   *
   * @return false if it is stale
   */
  boolean onHeartbeat(Heartbeat beat, long nowMicros, long timeoutMicros) {
    Heartbeat before = last;
    boolean wasAway = !isAlive(nowMicros, timeoutMicros);
    if (before != null && !isNewer(beat, before, wasAway)) {
      return false;
    }
    if (wasAway) {
      mayBeAhead = true;
      searchesLeft = SEARCHES_MAX;
      settledAtMicros = nowMicros + SETTLING_TIMEOUTS * timeoutMicros;
    }
    isIdle = before != null && before.journalPosition() == beat.journalPosition();
    intervalMicros = before != null && isIdle ? intervalMicros(before, beat) : 0;
    if (beat.journalPosition()
        < Math.max(progress.completePosition(), progress.scannedPosition())) {
      progress.reset();
    }
    if (isUnreachable) {
      if (wasAway || oneWaySinceMicros == NEVER) {
        oneWaySinceMicros = nowMicros;
      }
      isOneWay = nowMicros - oneWaySinceMicros >= timeoutMicros;
    }
    remember(beat);
    isAbsent = false;
    last = beat;
    lastHeartbeatAtMicros = nowMicros;
    // A peer that merely lags has nothing to fetch, although its digest differs.
    mayBeAhead &= hasMore() || nowMicros < settledAtMicros;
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

  /** Returns whether the peer's journal is shorter than it once was. */
  boolean isRolledBack() {
    return last != null && last.journalPosition() < highestPosition;
  }

  /** Returns whether the last connection attempt failed. Heartbeats may still arrive. */
  boolean isUnreachable() {
    return isUnreachable;
  }

  /**
   * Returns whether heartbeats have kept arriving for a whole timeout while connecting fails. A
   * peer that stops or starts is unreachable too, but only for a moment.
   */
  boolean isOneWay() {
    return isOneWay;
  }

  void connected() {
    oneWaySinceMicros = NEVER;
    isOneWay = false;
    isUnreachable = false;
  }

  /**
   * Returns whether a heartbeat is newer. Counters start from the wall clock, which may have gone
   * back while the peer was down, so after an absence it is enough that the journal has not shrunk.
   * Replaying old heartbeats can therefore only make an idle authority look alive.
   */
  private static boolean isNewer(Heartbeat beat, Heartbeat before, boolean wasAway) {
    return beat.counter() > before.counter()
        || (wasAway && beat.journalPosition() >= before.journalPosition());
  }

  /**
   * Computes the interval from the peer's own clock and counter, so that delay and loss do not
   * inflate it.
   */
  private static long intervalMicros(Heartbeat before, Heartbeat beat) {
    long onHeartbeat = beat.counter() - before.counter();
    return onHeartbeat > 0 ? (beat.timestampMicros() - before.timestampMicros()) / onHeartbeat : 0;
  }

  /**
   * Returns whether a heartbeat arrived within the timeout, which grows when heartbeats {@linkplain
   * HeartbeatBackoff slow down}.
   */
  boolean isAlive(long nowMicros, long timeoutMicros) {
    long allowedMicros =
        Math.clamp(
            PeerSettings.BEATS_MISSED_MAX * intervalMicros,
            timeoutMicros,
            HeartbeatBackoff.SLOWDOWN_MAX * timeoutMicros);
    return last != null && nowMicros - lastHeartbeatAtMicros < allowedMicros;
  }

  @Nullable Heartbeat last() {
    return last;
  }

  @Nullable Heartbeat furthest() {
    return furthest;
  }

  /** Returns whether the peer is known not to send heartbeats. */
  boolean isAbsent() {
    return isAbsent;
  }

  /** Records that the peer is unreachable or does not support heartbeats. */
  void markAbsent() {
    isAbsent = true;
    isUnreachable = true;
  }

  boolean isIdle() {
    return isIdle;
  }

  boolean mayBeAhead() {
    return mayBeAhead;
  }

  long inSyncAtMicros() {
    return inSyncAtMicros;
  }

  long catchUpAtMicros() {
    return catchUpAtMicros;
  }

  /** Returns whether the peer's journal extends beyond the scanned position. */
  boolean hasMore() {
    return journalPosition() > progress.scannedPosition();
  }

  /** Returns the journal position from the latest heartbeat, or 0 before the first. */
  long journalPosition() {
    return last == null ? 0 : last.journalPosition();
  }

  /** Records that this authority had everything that the peer had at the given time. */
  void markInSync(long atMicros) {
    mayBeAhead &= atMicros < settledAtMicros;
    inSyncAtMicros = atMicros;
    if (atMicros >= suspectedAtMicros) {
      suspectedAtMicros = NEVER;
    }
  }

  /** Records that the peer may have certificates that are missing locally. */
  void suspectAhead(long nowMicros) {
    suspectedAtMicros = nowMicros;
    searchesLeft = SEARCHES_MAX;
  }

  boolean mayHaveGap() {
    return searchesLeft > 0;
  }

  /**
   * Records that a gap search has led to nothing. Repeating a finished search would only delay the
   * sequential scan.
   */
  void onFruitlessSearch(boolean isFinished) {
    searchesLeft = isFinished ? 0 : searchesLeft - 1;
  }

  boolean isSuspected() {
    return suspectedAtMicros != NEVER;
  }

  /** Returns true once for each transition from alive to timed out. */
  boolean hasJustTimedOut(long nowMicros, long timeoutMicros) {
    boolean wasAlive = wasAliveAtLastCheck;
    wasAliveAtLastCheck = isAlive(nowMicros, timeoutMicros);
    return wasAlive && !wasAliveAtLastCheck;
  }

  /** Records that both state digests are equal. */
  void markEqual(long nowMicros) {
    mayBeAhead = false;
    inSyncAtMicros = nowMicros;
    suspectedAtMicros = NEVER;
  }

  void deferCatchUpUntil(long micros) {
    catchUpAtMicros = micros;
  }
}

package io.meshpay.authority.state;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** An authority's phase in a committee change, and the time spent in it. Thread-safe. */
public final class ChangeProgress {
  /** The phases of a change, as one authority sees them. */
  public enum Phase {
    /** No change is in progress at this authority. */
    NONE,
    /** It has stopped voting, and waits for the coordinator to propose the next epoch. */
    STOPPED,
    /** It has sealed the next committee, and waits for the link. */
    LOCKED,
    /** It has the link, and fetches or loads the opening. */
    FOLLOWING,
    /** It is a new member, and waits for the change to begin and end. */
    STANDBY
  }

  private final LongSupplier nanoClock;
  private Phase phase = Phase.NONE;
  private long sinceNanos;

  public ChangeProgress(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  public synchronized void set(Phase now) {
    if (now != phase) {
      phase = now;
      sinceNanos = nanoClock.getAsLong();
    }
  }

  public synchronized Phase phase() {
    return phase;
  }

  /** Returns the time that this process has spent in the phase, or 0 without a change. */
  public synchronized long ageSeconds() {
    return phase == Phase.NONE
        ? 0
        : TimeUnit.NANOSECONDS.toSeconds(nanoClock.getAsLong() - sinceNanos);
  }
}

package io.meshpay.gateway.ledger;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The two times of a ledger. Wall time dates entries for people. Steady time measures the windows
 * of limits: it never goes back, also across restarts, and advances with the monotonic clock
 * whatever the wall clock does. It follows a wall clock that is ahead of it, because nothing else
 * shows how long the machine was off. A wall clock that is behind it, as after a date in the future
 * was corrected, still measures that pause. Thread-safe.
 */
public final class LedgerClock {
  /** Limits last a day, and a longer pause on a clock that is behind may be another wrong date. */
  private static final long PAUSE_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

  private final TransactionRunner transactions;
  private final LongSupplier wallMillis;
  private final LongSupplier nanoClock;
  // Guarded by this.
  private long baseMillis;
  private long baseNanos;

  public LedgerClock(
      TransactionRunner transactions, LongSupplier wallMillis, LongSupplier nanoClock)
      throws LedgerException {
    this.transactions = transactions;
    this.wallMillis = wallMillis;
    this.nanoClock = nanoClock;
    long nowMillis = wallMillis.getAsLong();
    baseMillis =
        transactions
            .query(
                "SELECT millis, wall_millis FROM steady_clock",
                row -> resume(row.getLong(1), row.getLong(2), nowMillis))
            .getFirst();
    baseNanos = nanoClock.getAsLong();
  }

  private static long resume(long lastMillis, long lastWallMillis, long nowMillis) {
    return nowMillis >= lastMillis
        ? nowMillis
        : lastMillis + Math.clamp(nowMillis - lastWallMillis, 0, PAUSE_MILLIS_MAX);
  }

  /** Returns epoch milliseconds, which may jump both ways. */
  public long wallMillis() {
    return wallMillis.getAsLong();
  }

  /** Returns the monotonic clock of this process, for time-outs. */
  public long nanos() {
    return nanoClock.getAsLong();
  }

  /** Returns the steady time, which equals the wall time as long as that has never been ahead. */
  public synchronized long steadyMillis() {
    long nowNanos = nanos();
    long steadyMillis = baseMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - baseNanos);
    long nowMillis = wallMillis();
    if (nowMillis <= steadyMillis) {
      return steadyMillis;
    }
    baseMillis = nowMillis;
    baseNanos = nowNanos;
    return nowMillis;
  }

  /** Moves the steady time up to that of a row which a restored ledger has got back. */
  public void advanceTo(long millis) throws LedgerException {
    synchronized (this) {
      long lagMillis = millis - steadyMillis();
      baseMillis += Math.max(0, lagMillis);
    }
    var _ = stamp();
  }

  /**
   * Returns the steady time for a row of the current transaction. No later start goes behind it.
   */
  public long stamp() throws LedgerException {
    long steadyMillis = steadyMillis();
    transactions.update(
        "UPDATE steady_clock SET millis = ?, wall_millis = ? WHERE millis < ?",
        steadyMillis,
        wallMillis(),
        steadyMillis);
    return steadyMillis;
  }
}

package io.meshpay.cluster.machine;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a shard's preferred leader asks for the leadership. The leader grants it only to a
 * replica that has caught up.
 *
 * <p>At an epoch's first start, it asks at once. Later it must have followed without interruption
 * for a while. A handover briefly delays payments, so that time doubles with every claim, until the
 * machine has led for long enough to count as stable. Not thread-safe.
 */
final class LeadershipClaims {
  static final int URGENT_CLAIMS = 8;
  static final long WAIT_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);
  static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(16);

  /** What the machine's replica is doing. */
  enum Position {
    LEADING,
    FOLLOWING,
    UNFIT
  }

  private int urgentClaims;
  private long waitNanos = WAIT_NANOS_MIN;
  private Position position = Position.UNFIT;
  private long sinceNanos;

  LeadershipClaims(boolean isFirstStart) {
    urgentClaims = isFirstStart ? URGENT_CLAIMS : 0;
  }

  boolean isUrgent() {
    return urgentClaims > 0;
  }

  /** Returns whether to ask now. */
  boolean step(Position now, long nowNanos) {
    if (now != position) {
      position = now;
      sinceNanos = nowNanos;
    }
    if (now == Position.LEADING) {
      urgentClaims = 0;
      waitNanos = nowNanos - sinceNanos >= WAIT_NANOS_MAX ? WAIT_NANOS_MIN : waitNanos;
    }
    if (now != Position.FOLLOWING) {
      return false;
    }
    if (urgentClaims > 0) {
      urgentClaims--;
      return true;
    }
    if (nowNanos - sinceNanos < waitNanos) {
      return false;
    }
    sinceNanos = nowNanos;
    waitNanos = Math.min(2 * waitNanos, WAIT_NANOS_MAX);
    return true;
  }
}

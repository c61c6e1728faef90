package io.meshpay.load.hostile;

import static io.meshpay.load.Preconditions.require;

/**
 * The hostile connections that a load test opens in addition to the paying ones.
 *
 * @param slowReaders the number of connections that never read, 0 to {@value #SLOW_READERS_MAX}
 * @param churnPerSecond the connections opened and dropped per second, 0 to {@value #CHURN_MAX}
 * @param seed the random seed that determines how each is dropped
 */
public record HostileConnectionPlan(int slowReaders, int churnPerSecond, long seed) {
  public static final int SLOW_READERS_MAX = 1_000;
  public static final int CHURN_MAX = 5_000;

  /** No hostile connections. */
  public static final HostileConnectionPlan NONE = new HostileConnectionPlan(0, 0, 0);

  public HostileConnectionPlan {
    require(
        slowReaders >= 0 && slowReaders <= SLOW_READERS_MAX,
        "--slow-readers must be between 0 and " + SLOW_READERS_MAX);
    require(
        churnPerSecond >= 0 && churnPerSecond <= CHURN_MAX,
        "--churn must be between 0 and " + CHURN_MAX);
  }

  public boolean isNone() {
    return slowReaders == 0 && churnPerSecond == 0;
  }

  /** Returns the maximum number of these connections that are open at once. */
  public long connectionsMax() {
    return isNone() ? 0 : slowReaders + ConnectionChurn.CONNECTING_MAX + NewClientProbe.WAITING_MAX;
  }
}

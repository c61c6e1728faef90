package io.meshpay.node.run;

import io.vertx.core.Context;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Measures event loop lag with a repeating timer that records how late it fires. */
public final class EventLoopLagMonitor {
  /** Each probe wakes the loop. Five minutes still give 1,200 samples for a percentile. */
  private static final long PERIOD_MILLIS = 250;

  private final Context loop;
  private final LongConsumer lag;
  private final LongSupplier nanoClock;
  private long dueNanos;

  private EventLoopLagMonitor(Context loop, LongConsumer lag, LongSupplier nanoClock) {
    this.loop = loop;
    this.lag = lag;
    this.nanoClock = nanoClock;
  }

  /**
   * Monitors an event loop until its Vert.x instance is closed.
   *
   * @param lag receives the lag in nanoseconds, always on that loop's thread
   */
  public static void watch(Context loop, LongConsumer lag, LongSupplier nanoClock) {
    EventLoopLagMonitor watch = new EventLoopLagMonitor(loop, lag, nanoClock);
    loop.runOnContext(_ -> watch.scheduleProbe());
  }

  private void scheduleProbe() {
    dueNanos = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS);
    loop.owner()
        .setTimer(
            PERIOD_MILLIS,
            _ -> {
              lag.accept(Math.max(0, nanoClock.getAsLong() - dueNanos));
              scheduleProbe();
            });
  }
}

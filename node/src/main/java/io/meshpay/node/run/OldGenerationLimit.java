package io.meshpay.node.run;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Keeps a server's heap near its live size under the serial collector. In JDK 25, that collector
 * expands the old generation up to the maximum heap size before it collects it: with {@code
 * -Xlog:gc}, a program with 4 MB of live data passes 450 MB without a full collection.
 *
 * <p>A full collection stops a busy authority for up to half a second. Payers notice that only if
 * no quorum remains, so authorities avoid collecting together or while one of them is down.
 */
public final class OldGenerationLimit {
  /** The name of the serial collector's old generation. */
  private static final String POOL = "Tenured Gen";

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  /** The tolerated garbage is this much, plus a quarter of the live data. */
  static final long GARBAGE_BYTES_MIN = 4L << 20;

  /** The garbage that is tolerated instead while collections are deferred. */
  static final long DEFERRED_GARBAGE_BYTES_MIN = 64L << 20;

  /** Static, because all servers of a process share its heap. */
  private static volatile boolean isDeferred;

  private final LongSupplier usedBytes;
  private final Runnable collect;
  private long liveBytes;

  OldGenerationLimit(LongSupplier usedBytes, Runnable collect) {
    this.usedBytes = usedBytes;
    this.collect = collect;
  }

  /** Enforces the limit until the process exits. Does nothing with another collector. */
  public static void start() {
    var _ =
        Thread.ofPlatform().name("old-generation-limit").daemon().start(OldGenerationLimit::run);
  }

  /** Sets whether to tolerate more garbage, because a pause would now stall payments. */
  public static void setDeferred(boolean isOn) {
    isDeferred = isOn;
  }

  private static void run() {
    try {
      Thread.sleep(CHECK_INTERVAL); // Loading the management classes would delay the startup.
      for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
        if (pool.getName().equals(POOL)) {
          var limit = new OldGenerationLimit(() -> pool.getUsage().getUsed(), System::gc);
          RandomGenerator jitter = new SplittableRandom();
          while (true) {
            // Servers that were started together would otherwise always pause together.
            Thread.sleep(jitter.nextLong(2 * CHECK_INTERVAL.toMillis()));
            limit.check(isDeferred);
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void check(boolean isDeferring) {
    long garbageBytes = isDeferring ? DEFERRED_GARBAGE_BYTES_MIN : GARBAGE_BYTES_MIN;
    if (usedBytes.getAsLong() > liveBytes + liveBytes / 4 + garbageBytes) {
      collect.run();
      liveBytes = usedBytes.getAsLong();
    }
  }
}

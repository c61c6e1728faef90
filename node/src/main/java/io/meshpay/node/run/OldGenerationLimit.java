package io.meshpay.node.run;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Keeps a server's heap near its live size under the serial collector. In JDK 25, that collector
 * expands the old generation up to the maximum heap size before it collects it: with {@code
 * -Xlog:gc}, a program with 4 MB of live data passes 450 MB without a full collection.
 */
public final class OldGenerationLimit {
  /** The name of the serial collector's old generation. */
  private static final String POOL = "Tenured Gen";

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  /** The tolerated garbage is this much, plus a quarter of the live data. */
  static final long GARBAGE_BYTES_MIN = 4L << 20;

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

  private static void run() {
    try {
      Thread.sleep(CHECK_INTERVAL); // Loading the management classes would delay the startup.
      for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
        if (pool.getName().equals(POOL)) {
          var limit = new OldGenerationLimit(() -> pool.getUsage().getUsed(), System::gc);
          while (true) {
            limit.check();
            Thread.sleep(CHECK_INTERVAL);
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void check() {
    if (usedBytes.getAsLong() > liveBytes + liveBytes / 4 + GARBAGE_BYTES_MIN) {
      collect.run();
      liveBytes = usedBytes.getAsLong();
    }
  }
}

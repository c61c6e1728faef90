package io.meshpay.authority.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * Makes the JVM collect garbage rather than grow the heap, until it is closed. Parsing a million
 * opening balances leaves more than a gigabyte of garbage, which ZGC lets accumulate on a large
 * machine and then returns only slowly.
 *
 * <p>It lowers the manageable option {@code SoftMaxHeapSize} (see the java manual page), which the
 * heap may still exceed if it must. The option is not set at startup, because a heap that stays
 * above it is collected continuously. The replicas of a cluster may hold limits at the same time.
 */
final class HeapGrowthLimit implements AutoCloseable {
  static final String OPTION = "SoftMaxHeapSize";

  private static final long GARBAGE_BYTES_MAX = 64L << 20;

  /** Less data than this is not worth loading the management classes. */
  private static final long LIVE_BYTES_MIN = 4L << 20;

  // Guarded by the class.
  private static int holders;
  private static long originalBytes;
  private static long limitBytes;

  private final @Nullable HotSpotDiagnosticMXBean vm;

  private HeapGrowthLimit(@Nullable HotSpotDiagnosticMXBean vm) {
    this.vm = vm;
  }

  /**
   * Starts a limit. Does nothing on a JVM without the option.
   *
   * @param liveBytes the heap that the caller is about to keep
   */
  static synchronized HeapGrowthLimit open(long liveBytes) {
    if (liveBytes < LIVE_BYTES_MIN) {
      return new HeapGrowthLimit(null);
    }
    try {
      HotSpotDiagnosticMXBean vm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      if (holders == 0) {
        originalBytes = Long.parseLong(vm.getVMOption(OPTION).getValue());
        System.gc(); // Otherwise earlier garbage would count as live.
        Runtime runtime = Runtime.getRuntime();
        limitBytes = runtime.totalMemory() - runtime.freeMemory() + GARBAGE_BYTES_MAX;
      }
      limitBytes += liveBytes;
      vm.setVMOption(OPTION, Long.toString(Math.min(originalBytes, limitBytes)));
      holders++;
      return new HeapGrowthLimit(vm);
    } catch (IllegalArgumentException notHotSpot) {
      return new HeapGrowthLimit(null);
    }
  }

  @Override
  public void close() {
    if (vm != null) {
      release(vm);
    }
  }

  private static synchronized void release(HotSpotDiagnosticMXBean vm) {
    holders--;
    if (holders == 0) {
      vm.setVMOption(OPTION, Long.toString(originalBytes));
      System.gc(); // The rest of the startup then reuses this memory.
    }
  }
}

package io.meshpay.load.bench;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;

/**
 * Keeps the heap small while this process derives keys and sends a corpus. By default, ZGC lets
 * garbage fill a quarter of the machine's memory. The limit is soft, and is set here because the
 * launcher knows neither the target nor the number of accounts.
 */
final class GeneratorHeap {
  private static final String OPTION = "SoftMaxHeapSize";
  private static final long BASE_BYTES = 256L << 20;

  /** About twice the live size of an account's keys, opening balance and counters. */
  private static final long BYTES_PER_ACCOUNT = 256;

  private GeneratorHeap() {}

  /** Sets the limit, unless the user has chosen one. */
  static void limit(int accounts) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    long bytes = BASE_BYTES + BYTES_PER_ACCOUNT * accounts;
    VMOption current = jvm.getVMOption(OPTION);
    if (current.getOrigin() != VMOption.Origin.VM_CREATION
        && bytes < Long.parseLong(current.getValue())) {
      jvm.setVMOption(OPTION, Long.toString(bytes));
    }
  }
}

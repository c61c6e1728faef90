package io.meshpay.authority.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

final class HeapGrowthLimitTest {
  /** A limit that stayed would make the collector run continuously. */
  @Test
  void restoresTheOptionAfterOverlappingLimits() {
    long original = softMaxBytes();
    HeapGrowthLimit first = HeapGrowthLimit.open(8 << 20);
    try (HeapGrowthLimit _ = HeapGrowthLimit.open(8 << 20)) {
      first.close();
      assertTrue(softMaxBytes() < original);
    }
    assertEquals(original, softMaxBytes());
  }

  @Test
  void neverRaisesTheOption() {
    long original = softMaxBytes();
    try (HeapGrowthLimit _ = HeapGrowthLimit.open(1L << 50)) {
      assertEquals(original, softMaxBytes());
    }
  }

  private static long softMaxBytes() {
    HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    return Long.parseLong(vm.getVMOption(HeapGrowthLimit.OPTION).getValue());
  }
}

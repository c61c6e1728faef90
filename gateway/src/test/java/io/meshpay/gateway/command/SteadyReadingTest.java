package io.meshpay.gateway.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A reading is a difference, and 0 agrees. */
final class SteadyReadingTest {
  private static @Nullable Integer settle(IntStream differences) throws Exception {
    return SteadyReading.of(differences.iterator()::next, each -> each == 0, Duration.ZERO);
  }

  @Test
  void aDifferenceThatPassesIsNotReported() throws Exception {
    assertEquals(0, settle(IntStream.of(2, 2, 2, 2, -1, 0, 0, 0, 0, 0)));
  }

  @Test
  void aDifferenceThatLastsIsReported() throws Exception {
    assertEquals(5, settle(IntStream.of(6, 0, 5, 5, 5, 5, 5, 0)));
  }

  @Test
  void figuresThatKeepMovingGiveNoVerdict() throws Exception {
    assertNull(settle(IntStream.iterate(1, each -> each + 1)));
  }
}

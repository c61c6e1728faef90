package io.meshpay.node.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShutdownStepsTest {
  private final List<String> closed = new ArrayList<>();
  private long nowNanos;
  private final ShutdownSteps closing = new ShutdownSteps(() -> nowNanos);

  @Test
  void closesInReverseOrderExactlyOnce() {
    closing.add("first", millis -> closed.add("first"));
    closing.add("second", millis -> closed.add("second"));
    assertTrue(closing.close(1_000));
    assertTrue(closing.close(1_000));
    assertEquals(List.of("second", "first"), closed);
  }

  @Test
  void failingStepDoesNotPreventRemainingSteps() {
    closing.add("first", millis -> closed.add("first"));
    closing.add(
        "second",
        millis -> {
          throw new IOException("stuck");
        });
    assertFalse(closing.close(1_000));
    assertEquals(List.of("first"), closed);
  }

  @Test
  void untimedStepLeavesTheTimeoutToLaterSteps() {
    List<Long> millisLeft = new ArrayList<>();
    closing.add("last", millisLeft::add);
    closing.add("slow and timed", millis -> nowNanos += 400_000_000);
    closing.add("next", millisLeft::add);
    closing.addUntimed("slow", millis -> nowNanos += 5_000_000_000L);
    assertTrue(closing.close(1_000));
    assertEquals(List.of(1_000L, 600L), millisLeft);
  }

  @Test
  void resourceAddedAfterShutdownIsClosedImmediately() {
    assertTrue(closing.close(1_000));
    closing.add("late", millis -> closed.add("late"));
    assertEquals(List.of("late"), closed);
  }
}

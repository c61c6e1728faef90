package io.meshpay.cluster.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class CopyPauseTest {
  @Test
  void endsThirtySecondsAfterTheLastRequestEvenIfTheClockOverflows() {
    AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1);
    CopyPause pause = new CopyPause(nanos::get);
    assertTrue(pause.isOver());
    for (int request = 0; request < 2; request++) {
      pause.restart();
      assertFalse(pause.isOver());
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(30) - 1);
      assertFalse(pause.isOver());
    }
    nanos.incrementAndGet();
    assertTrue(pause.isOver());
  }
}

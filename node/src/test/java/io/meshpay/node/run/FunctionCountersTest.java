package io.meshpay.node.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class FunctionCountersTest {
  @Test
  void keepsCountingAfterAGarbageCollection() {
    AtomicLong count = new AtomicLong();
    FunctionCounter counter =
        FunctionCounters.builder("events", count::get).register(new SimpleMeterRegistry());

    System.gc();
    count.set(7);

    assertEquals(7, counter.count());
  }
}

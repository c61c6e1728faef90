package io.meshpay.simulator.cluster;

import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import java.util.SplittableRandom;

/** Delivers the messages of clients and credit relays, and loses, repeats or delays some. */
final class ClusterNetwork {
  private static final long HOP_MICROS_MAX = 1_000;
  private static final long DELAY_MICROS_MAX = 200_000;

  private final EventScheduler scheduler;
  private final SplittableRandom random;
  private int lossOneIn;
  private int repetitionOneIn;
  private int delayOneIn;

  ClusterNetwork(EventScheduler scheduler, SplittableRandom random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  void lose(int oneIn) {
    lossOneIn = oneIn;
  }

  void repeat(int oneIn) {
    repetitionOneIn = oneIn;
  }

  void delay(int oneIn) {
    delayOneIn = oneIn;
  }

  /** Stops the faults. Delayed messages still arrive. */
  void heal() {
    lossOneIn = 0;
    repetitionOneIn = 0;
    delayOneIn = 0;
  }

  /** Runs the arrival of a message later: usually once, but possibly twice or never. */
  void send(Runnable arrival) {
    if (SeededRandom.oneIn(repetitionOneIn, random)) {
      scheduler.after(SeededRandom.logUniform(1, DELAY_MICROS_MAX, random), arrival);
    }
    if (!SeededRandom.oneIn(lossOneIn, random)) {
      boolean isLate = SeededRandom.oneIn(delayOneIn, random);
      scheduler.after(random.nextLong(isLate ? DELAY_MICROS_MAX : HOP_MICROS_MAX), arrival);
    }
  }
}

package io.meshpay.simulator.event;

import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.world.Fault;
import java.util.SplittableRandom;

/**
 * The network paths from the desk to each witness and each authority. One of them fails at a time,
 * while the other machines still reach each other.
 */
final class DeskPaths {
  static final int WITNESSES = 4;

  /** Longer than a search for the leader, which therefore meets at most two failures. */
  private static final long FAILURE_MICROS_MIN = 6_000_000;

  private static final long FAILURE_MICROS_MAX = 60_000_000;

  private final EventWorld world;
  private final SplittableRandom random;

  /** The number of a witness, or that of an authority after those. */
  private int broken;

  private long repairMicros;
  private boolean isDropping;

  DeskPaths(EventWorld world) {
    this.world = world;
    random = world.random("paths");
  }

  boolean reachesWitness(int number) {
    return works(number);
  }

  /** A committee of one stands for a quorum, which only {@link EventMesh#partition} takes away. */
  boolean reachesAuthority(int number) {
    return world.mesh.committee().members().size() == 1 || works(WITNESSES + number);
  }

  /** Returns whether the broken path drops packets silently, instead of refusing them. */
  boolean isDropping() {
    return isDropping;
  }

  private boolean works(int path) {
    long nowMicros = world.scheduler.nowMicros();
    if (nowMicros >= repairMicros && world.strikes(Fault.PARTITION, 60, random)) {
      world.log(
          "gateway",
          "loses its path to %s",
          path < WITNESSES ? "witness " + (path + 1) : "authority " + (path - WITNESSES + 1));
      broken = path;
      isDropping = random.nextBoolean();
      repairMicros =
          nowMicros + SeededRandom.logUniform(FAILURE_MICROS_MIN, FAILURE_MICROS_MAX, random);
    }
    return path != broken || nowMicros >= repairMicros;
  }
}

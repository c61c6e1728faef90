package io.meshpay.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.SimulatedDisk;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LeadershipCounterTest {
  private final LeadershipCounter counter = new LeadershipCounter();

  /** A replica can start to lead after a later leader has changed a replicated file. */
  @Test
  void supersededLeaderNeedNotSeeLaterChanges() {
    counter.increment("later", new ForgetfulFiles(), 2);

    assertDoesNotThrow(() -> counter.increment("superseded", new ForgetfulFiles(), 1));
  }

  @Test
  void leaderMustSeeEarlierChanges() {
    counter.increment("earlier", new ForgetfulFiles(), 1);

    assertThrows(
        Invariant.ViolationException.class,
        () -> counter.increment("later", new ForgetfulFiles(), 2));
  }

  /** Reports every change as committed, and stays empty. */
  private static final class ForgetfulFiles implements ReplicatedFiles {
    @Override
    public ReadableDisk disk() {
      return new SimulatedDisk(new SplittableRandom(1));
    }

    @Override
    public boolean hasEnded() {
      return false;
    }

    @Override
    public CompletableFuture<Void> put(String name, byte[] bytes) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> write(String name, long offset, byte[] bytes) {
      throw new AssertionError(name);
    }

    @Override
    public CompletableFuture<Void> delete(String name) {
      throw new AssertionError(name);
    }
  }
}

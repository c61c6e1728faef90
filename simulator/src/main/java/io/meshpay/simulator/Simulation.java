package io.meshpay.simulator;

import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** One run: all that happens follows from its scenario and its seed. */
final class Simulation {
  /**
   * How a run ended in which every rule held.
   *
   * @param digest of all events: equal for the same scenario and seed
   * @param payments how many were made on the mesh
   * @param micros how long it took on its own clock
   * @param state the digest of the accounts that all honest authorities have at the end
   */
  record Outcome(long digest, long events, int payments, long micros, Digest state) {}

  /** How long after the troubles every wallet has finished, with the usual number of payments. */
  private static final long FINISH_MICROS_MAX = TimeUnit.MINUTES.toMicros(3);

  /** An owner pauses before he pays, and before he takes a receipt in. */
  private static final int PAUSES_PER_PAYMENT = 2;

  private final Scenario scenario;
  private final Founding founding;
  private final long seed;
  private final Story story;

  Simulation(Scenario scenario, long seed, Story story) {
    this(scenario, Founding.of(scenario.authorities(), scenario.wallets()), seed, story);
  }

  /**
   * One with accounts of somebody else's.
   *
   * @param founding with as many authorities and wallets as the scenario says
   */
  Simulation(Scenario scenario, Founding founding, long seed, Story story) {
    this.scenario = scenario;
    this.founding = founding;
    this.seed = seed;
    this.story = story;
  }

  private static int payments(World world) {
    return (int)
        world.witness().certificates().values().stream()
            .filter(each -> each.order() instanceof TransferOrder)
            .count();
  }

  private long finishMicrosMax(World world) {
    int more = Math.max(0, scenario.payments() - Scenario.ALL.payments());
    return FINISH_MICROS_MAX + PAUSES_PER_PAYMENT * world.pauseMicrosMax() * more;
  }

  /**
   * Runs it from the beginning to the end.
   *
   * @throws Rule.BrokenException if something happens that must not
   */
  Outcome run() {
    try {
      World world = new World(scenario, founding, seed, story);
      try {
        world.begin();
        long finishMicrosMax = finishMicrosMax(world);
        while (!world.isSettled()) {
          if (!world.timeline().next() || world.troubleFreeMicros() > finishMicrosMax) {
            throw Rule.LIVENESS.broken(world.unfinished());
          }
        }
        while (!SplitVotes.areFoundOut(world)) {
          if (!world.timeline().next() || world.troubleFreeMicros() > finishMicrosMax) {
            throw Rule.FOUND_OUT.broken(SplitVotes.unknown(world));
          }
        }
        Digest state = new Reckoning(world).check();
        return new Outcome(
            world.timeline().digest(),
            world.timeline().happened(),
            payments(world),
            world.timeline().nowMicros(),
            state);
      } finally {
        world.end();
      }
    } catch (Rule.BrokenException broken) {
      throw broken;
    } catch (IOException | WalletException | RuntimeException | Error e) {
      throw Rule.NO_EXCEPTION.broken(e.toString(), e);
    }
  }
}

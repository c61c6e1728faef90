package io.meshpay.simulator;

import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.EventTrace;
import io.meshpay.simulator.world.Fault;
import io.meshpay.simulator.world.Scenario;
import java.util.EnumSet;
import java.util.Set;

/**
 * Runs simulations until an invariant is violated. Must be public because {@link
 * BugInjectingClassLoader} loads it.
 */
public final class InjectedBugSearch {
  /** Stands for all faults of the cluster scenario. */
  static final String CLUSTER = "cluster";

  /** Stands for a cluster whose only fault is a corrupt last commit. */
  static final String CORRUPT_SHARD = CLUSTER + ":corrupt-commit";

  /** Stands for all faults of the offline scenario. */
  static final String OFFLINE = "offline";

  /** Stands for all faults of the batch scenario. */
  static final String BATCHES = "batches";

  /** Stands for all faults of the event scenario. */
  static final String EVENT = "event";

  private static final int NO_BUG = -1;

  /** The ordinal of the {@link InjectedBug} whose patches are in effect. */
  private static int activeBug = NO_BUG;

  private InjectedBugSearch() {}

  /** The patched code calls this method. */
  public static boolean isActive(int bug) {
    return bug == activeBug;
  }

  /**
   * Returns the number of runs needed, the seed and the violated invariant, or an empty string if
   * all invariants held.
   */
  public static String hunt(int bug, String faultNames, long firstSeed, int runsMax) {
    Scenario scenario =
        switch (faultNames) {
          case "" -> withoutChanges();
          case CLUSTER -> Scenario.CLUSTER;
          case CORRUPT_SHARD -> Scenario.CLUSTER.with(EnumSet.of(Fault.CORRUPT_COMMIT));
          case BATCHES -> Scenario.BATCHES;
          case EVENT -> Scenario.EVENT;
          case OFFLINE -> Scenario.OFFLINE;
          default -> Scenario.ALL.with(Scenario.troubles(faultNames));
        };
    boolean namesFaults = !faultNames.isEmpty() && scenario.kind() == Scenario.Kind.COMMITTEE;
    long seed = firstSeed;
    for (int run = 0; run < runsMax; run++, seed++) {
      // Skip seeds that do not inject all the named faults together.
      while (namesFaults
          && !scenario.faults(new SeededRandom(seed)).keySet().equals(scenario.troubles())) {
        seed++;
      }
      try {
        activeBug = bug;
        new Simulation(scenario, seed, EventTrace.DISABLED).run();
      } catch (Invariant.ViolationException broken) {
        if (!faultNames.startsWith(CLUSTER) || concernsSafety(broken.invariant())) {
          // The same run must pass without the bug, or something else has caused the violation.
          activeBug = NO_BUG;
          new Simulation(scenario, seed, EventTrace.DISABLED).run();
          return "found by run "
              + (run + 1)
              + ", with seed "
              + seed
              + ": "
              + broken.invariant()
              + ", "
              + broken.getMessage();
        }
      }
    }
    return "";
  }

  /** A broken cluster often just stops, which would not test the simulator's checks. */
  private static boolean concernsSafety(Invariant invariant) {
    return invariant != Invariant.LIVENESS && invariant != Invariant.NO_EXCEPTION;
  }

  /** Changes make runs longer, and only the bugs that name them need them. */
  private static Scenario withoutChanges() {
    Set<Fault> faults = EnumSet.copyOf(Scenario.ALL.troubles());
    faults.remove(Fault.COMMITTEE_CHANGE);
    return Scenario.ALL.with(faults);
  }
}

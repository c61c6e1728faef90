package io.meshpay.simulator;

/** Runs until a rule is broken. Loaded by {@link MistakenProduct}, so it must be public. */
public final class MistakeHunt {
  private MistakeHunt() {}

  /** Returns how many runs it took and which rule was broken; empty if all held. */
  public static String hunt(String troubles, long firstSeed, int runsMax) {
    Scenario scenario =
        troubles.isEmpty() ? Scenario.ALL : Scenario.ALL.with(Scenario.troubles(troubles));
    long seed = firstSeed;
    for (int run = 0; run < runsMax; run++, seed++) {
      // Named faults are to occur together.
      while (!troubles.isEmpty()
          && !scenario.faults(new Chance(seed)).keySet().equals(scenario.troubles())) {
        seed++;
      }
      try {
        new Simulation(scenario, seed, Story.UNTOLD).run();
      } catch (Rule.BrokenException broken) {
        return "found by run " + (run + 1) + ": " + broken.rule() + ", " + broken.getMessage();
      }
    }
    return "";
  }
}

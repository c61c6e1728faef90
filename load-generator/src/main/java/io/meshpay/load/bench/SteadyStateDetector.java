package io.meshpay.load.bench;

/**
 * Decides from the rounds of a warm-up whether the target has reached a steady state: its rate has
 * stopped rising, and the JIT compilers are nearly idle.
 *
 * <p>The rate alone is not enough. An open loop keeps its rate while it is cold, and a machine's
 * noise can hide a slow rise.
 */
final class SteadyStateDetector {
  /** A round counts as a rise if it exceeds the best earlier one by this factor. */
  private static final double RISE_FACTOR = 1.05;

  private static final int STEADY_ROUNDS = 2;

  private final double compilerCoresMax;
  private double bestPerSecond;
  private int steadyRounds;

  SteadyStateDetector(double compilerCoresMax) {
    this.compilerCoresMax = compilerCoresMax;
  }

  /** Adds a round, with the mean number of cores that were compiling during it. */
  void addRound(double perSecond, double compilerCores) {
    boolean isLevel = perSecond > 0 && perSecond <= RISE_FACTOR * bestPerSecond;
    steadyRounds = isLevel && compilerCores <= compilerCoresMax ? steadyRounds + 1 : 0;
    bestPerSecond = Math.max(bestPerSecond, perSecond);
  }

  boolean isSteady() {
    return steadyRounds >= STEADY_ROUNDS;
  }
}

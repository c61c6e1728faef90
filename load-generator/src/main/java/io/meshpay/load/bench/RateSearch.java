package io.meshpay.load.bench;

/**
 * Searches for the highest payment rate that meets a latency objective. Doubles the rate until a
 * step fails, then bisects between the highest passing and the lowest failing rate. A rate must
 * fail twice in a row to count as failed; otherwise one brief stall of the machine would end the
 * search at far too low a rate. This class only chooses the rates; the caller runs the load.
 */
final class RateSearch {
  /** The search ends when the interval is smaller than this fraction of the rate. */
  private static final double RELATIVE_PRECISION = 0.04;

  private static final int STEPS_MAX = 32;

  private double met;
  private double missed = Double.POSITIVE_INFINITY;
  private double next;
  private int steps;
  private boolean isSecondTry;

  /**
   * @param first the initial rate
   */
  RateSearch(double first) {
    next = first;
  }

  boolean isFinished() {
    return steps >= STEPS_MAX || (met > 0 && missed - met <= RELATIVE_PRECISION * met) || next < 1;
  }

  /** Returns the rate to try next. */
  double next() {
    return next;
  }

  /** Records whether the last rate met the objective. */
  void recordResult(boolean isMet) {
    steps++;
    isSecondTry = !isMet && !isSecondTry;
    if (isSecondTry) {
      return;
    }
    if (isMet) {
      met = Math.max(met, next);
    } else {
      missed = Math.min(missed, next);
    }
    if (missed == Double.POSITIVE_INFINITY) {
      next = 2 * met;
    } else if (met == 0) {
      next = missed / 2;
    } else {
      next = (met + missed) / 2;
    }
  }

  /** Returns the highest rate that met the objective; 0 if none did. */
  double met() {
    return met;
  }
}

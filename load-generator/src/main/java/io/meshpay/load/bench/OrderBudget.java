package io.meshpay.load.bench;

/**
 * The demand of one or more load phases.
 *
 * @param orders the orders to sign, including headroom
 * @param payments the payments that are expected
 */
record OrderBudget(long orders, long payments) {
  /**
   * A closed loop gets orders for this multiple of its expected rate, because the target may keep
   * speeding up and a shared machine's speed varies.
   */
  private static final double HEADROOM_FACTOR = 2;

  /**
   * The multiple after the first minute. The expected rate is that of the best second so far, which
   * the mean of a long run seldom reaches.
   */
  private static final double SUSTAINED_HEADROOM_FACTOR = 1.3;

  private static final double SHORT_RUN_SECONDS = 60;

  /**
   * Returns the demand of one phase.
   *
   * @param perSecond the expected rate, if the load is a closed loop
   */
  static OrderBudget of(LoadSpec load, double perSecond, double seconds) {
    long planned = load.paymentsMax(seconds);
    return planned >= 0
        ? new OrderBudget(planned, planned)
        : withHeadroom(Math.round(perSecond * seconds), seconds);
  }

  /** Returns the demand of a whole run, or of the warm-up of a ramp, whose rates are unknown. */
  static OrderBudget of(LoadPlan plan, double perSecond) {
    long warmUp = of(plan.load(), perSecond, plan.warmupSeconds()).payments();
    double seconds = plan.load() instanceof LoadSpec.Ramping ? 0 : plan.durationSeconds();
    return new OrderBudget(warmUp, warmUp).plus(of(plan.load(), perSecond, seconds));
  }

  /** Returns the demand of a closed loop that is expected to make these payments in this time. */
  static OrderBudget withHeadroom(long payments, double seconds) {
    double early = seconds <= SHORT_RUN_SECONDS ? 1 : SHORT_RUN_SECONDS / seconds;
    double factor = early * HEADROOM_FACTOR + (1 - early) * SUSTAINED_HEADROOM_FACTOR;
    return new OrderBudget(Math.round(factor * payments), payments);
  }

  OrderBudget plus(OrderBudget other) {
    return new OrderBudget(orders + other.orders, payments + other.payments);
  }
}

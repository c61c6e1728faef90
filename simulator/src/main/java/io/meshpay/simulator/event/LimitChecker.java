package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.sales.BusinessDays;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Checks the limits of cashiers and cards against true time.
 *
 * <p>The gateway's steady time is never behind its wall clock or an earlier entry, follows that
 * clock forwards, and may stand still across a restart. A limit may therefore end early by the
 * forward jumps, and late by the time before the last start if the clock has been set back.
 */
final class LimitChecker {
  private static final long WINDOW_MILLIS = TimeUnit.DAYS.toMillis(1);

  /** A request that a limit counts, with the bounds of the steady time at which it was decided. */
  final class Use {
    private final long startWallMillis = world.wallMillis();
    private final long startBackwardMillis = world.backwardMillis();
    private final long startFastMillis = fastMillis();
    private final long startTrueMillis = world.trueMillis();
    private final long grossUnits;
    private long netUnits;
    private long earliestMillis;
    private long endFastMillis = Long.MAX_VALUE;
    private long endTrueMillis = Long.MAX_VALUE;
    private boolean isRefused;
    private boolean isDone;

    private Use(long units) {
      grossUnits = units;
      netUnits = units;
    }

    void correct(long units) {
      netUnits -= units;
    }

    private void end(boolean isAccepted) {
      isDone = isAccepted;
      isRefused = !isAccepted;
      earliestMillis = startWallMillis - (world.backwardMillis() - startBackwardMillis);
      endFastMillis = fastMillis();
      endTrueMillis = world.trueMillis();
    }
  }

  private final EventWorld world;
  private final SitePlan plan;

  /** By the cashier's name or the card's serial. */
  private final Map<String, List<Use>> uses = new HashMap<>();

  LimitChecker(EventWorld world, SitePlan plan) {
    this.world = world;
    this.plan = plan;
  }

  /** Returns the time of a clock that makes only the forward jumps. */
  private long fastMillis() {
    return world.wallMillis() + world.backwardMillis();
  }

  Use begin(String subject, long units) {
    Use use = new Use(units);
    of(subject).add(use);
    return use;
  }

  private List<Use> of(String subject) {
    return uses.computeIfAbsent(subject, _ -> new ArrayList<>());
  }

  void endTopUp(String cashier, Use topUp, Reply reply, long limitUnits) {
    topUp.end(reply.isDone());
    long surelyUnits = 0;
    long possiblyUnits = topUp.grossUnits;
    for (Use each : of(cashier)) {
      surelyUnits +=
          each.isDone && each.startFastMillis > topUp.endFastMillis - WINDOW_MILLIS
              ? each.netUnits
              : 0;
      long countedFromMillis =
          world.backwardMillis() == 0
              ? each.endTrueMillis
              : Math.max(each.endTrueMillis, world.gateway.startedMillis());
      possiblyUnits +=
          !each.isRefused && countedFromMillis >= topUp.startTrueMillis - WINDOW_MILLIS
              ? each.grossUnits
              : 0;
    }
    if (surelyUnits > limitUnits) {
      throw Invariant.LIMITS.violation(
          "%s has topped up %d within a day, with a limit of %d"
              .formatted(cashier, surelyUnits, limitUnits));
    }
    if (reply.refusal().equals("LIMIT_EXCEEDED") && possiblyUnits <= limitUnits) {
      throw Invariant.LIMITS.violation(
          "%s may not top up %d within a day, with a limit of %d"
              .formatted(cashier, possiblyUnits, limitUnits));
    }
  }

  void endCardPayment(String serial, Use payment, Reply reply) {
    payment.end(reply.isDone());
    if (!payment.isDone) {
      return;
    }
    BusinessDays days = plan.businessDays();
    for (Use each : of(serial)) {
      if (each.isDone && each.endTrueMillis <= payment.startTrueMillis) {
        payment.earliestMillis = Math.max(payment.earliestMillis, each.earliestMillis);
      }
    }
    LocalDate today = days.dayOf(payment.endFastMillis);
    long units =
        of(serial).stream()
            .filter(each -> each.isDone && days.dayOf(each.earliestMillis).equals(today))
            .mapToLong(each -> each.grossUnits)
            .sum();
    if (payment.grossUnits > plan.cardLimits().saleUnits()
        || units > plan.cardLimits().dayUnits()) {
      throw Invariant.LIMITS.violation(
          "card %s has paid %d at once and %d on %s, despite %s"
              .formatted(serial, payment.grossUnits, units, today, plan.cardLimits()));
    }
  }
}

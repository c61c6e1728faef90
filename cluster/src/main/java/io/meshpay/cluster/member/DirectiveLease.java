package io.meshpay.cluster.member;

import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.protocol.order.TransferOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Applies the primary's latest {@link Directive} to the shards that this machine leads, including
 * those that it starts to lead later. A directive expires, so withdrawals are refused unless a
 * primary keeps allowing them. Thread-safe.
 */
final class DirectiveLease {
  /** The settings of one leader's pipeline. */
  interface Target {
    void setWithdrawing(boolean isWithdrawing);

    /** Replaces the preferred orders. It fails if the pipeline is full. */
    CompletableFuture<?> prefer(List<TransferOrder> orders);
  }

  private static final Directive EXPIRED =
      new Directive(CommitteeView.NONE, false, false, false, List.of(Shards.PRIMARY), List.of());

  private final LongSupplier nanoClock;
  private final long durationNanos;

  /** Each target's latest update of its preferred orders. */
  private final Map<Target, Update> targets = new HashMap<>();

  private volatile Directive current = EXPIRED;
  private long receivedNanos;

  private record Update(List<TransferOrder> orders, CompletableFuture<?> result) {}

  DirectiveLease(LongSupplier nanoClock, long durationNanos) {
    this.nanoClock = nanoClock;
    this.durationNanos = durationNanos;
  }

  Directive current() {
    return current;
  }

  synchronized void renew(Directive directive) {
    receivedNanos = nanoClock.getAsLong();
    current = directive;
    apply();
  }

  /** Ends the lease if it is due. Call this regularly. */
  synchronized void expireIfDue() {
    if (!current.equals(EXPIRED) && nanoClock.getAsLong() - receivedNanos >= durationNanos) {
      // The preferences stay: they only break ties, and the next primary replaces them.
      current =
          new Directive(
              EXPIRED.view(),
              false,
              false,
              false,
              EXPIRED.unavailableShards(),
              current.preferred());
      apply();
    }
  }

  synchronized void add(Target target) {
    expireIfDue();
    // Even an empty list is applied, because the ledger may have that of an earlier leadership.
    targets.put(target, prefer(target));
    target.setWithdrawing(current.isWithdrawing());
  }

  synchronized void remove(Target target) {
    targets.remove(target);
    target.setWithdrawing(false);
  }

  private void apply() {
    targets.keySet().forEach(target -> target.setWithdrawing(current.isWithdrawing()));
    targets.replaceAll((target, last) ->
        last.orders().equals(current.preferred()) && !last.result().isCompletedExceptionally()
            ? last
            : prefer(target));
  }

  private Update prefer(Target target) {
    return new Update(current.preferred(), target.prefer(current.preferred()));
  }
}

package io.meshpay.client.net;

import io.meshpay.client.flow.AccountQuery;
import io.meshpay.client.flow.ArrivalWatch;
import io.meshpay.client.flow.Effect;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.PaymentFlow;
import io.meshpay.client.flow.Progress;
import io.meshpay.client.flow.ReceiptInquiry;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A running flow together with its listener, which must be of the kind that its effects need. */
final class ActiveFlow {
  /** Replaced when the committee changes. */
  Flow flow;

  private final FlowListener listener;
  private Progress lastProgress;
  private boolean hasStopped;

  /** The same payer's in-flight payments with the previous and next sequence numbers, if any. */
  private @Nullable ActiveFlow before;

  private @Nullable ActiveFlow next;

  /** The flow's entry in the timer queue, or null. */
  FlowTimerQueue.@Nullable Entry wake;

  long startedMicros;

  ActiveFlow(Flow flow, FlowListener listener) {
    this.flow = flow;
    this.listener = listener;
    lastProgress = flow.progress();
  }

  /** Passes an effect to the listener. */
  void report(Effect effect) throws IOException {
    switch (effect) {
      case Effect.Persist(var made) -> ((PaymentListener) listener).onCertified(made);
      case Effect.ReportPayment(var outcome) -> ((PaymentListener) listener).onOutcome(outcome);
      case Effect.PersistReceipt(var receipt) -> ((SettlementListener) listener).onReceipt(receipt);
      case Effect.ReportSettlement(var outcome) ->
          ((SettlementListener) listener).onOutcome(outcome);
      case Effect.ReportQuery(var outcome) -> ((QueryListener) listener).onOutcome(outcome);
      case Effect.ReportHistory(var outcome) -> ((HistoryListener) listener).onOutcome(outcome);
      case Effect.ReportArrival(int authority) -> {
        if (!((ArrivalListener) listener).onArrival(authority)) {
          abandon();
        }
      }
      case Effect.Send _ -> throw new IllegalArgumentException("a request is not for the listener");
    }
  }

  /** Returns the next payment, which waits wherever an authority is missing this one, or null. */
  @Nullable ActiveFlow next() {
    return next;
  }

  void follow(@Nullable ActiveFlow predecessor) {
    before = predecessor;
    if (predecessor != null) {
      predecessor.next = this;
    }
  }

  void precede(@Nullable ActiveFlow successor) {
    next = successor;
    if (successor != null) {
      successor.before = this;
    }
  }

  /** Unlinks this payment from its predecessor and successor. */
  void unlink() {
    if (before != null && Objects.equals(before.next, this)) {
      before.next = null;
    }
    if (next != null && Objects.equals(next.before, this)) {
      next.before = null;
    }
    before = null;
    next = null;
  }

  /**
   * Returns whether the flow's response times indicate which authority is nearest: it queries only
   * authorities, and they respond immediately.
   */
  boolean measuresLatency() {
    return flow instanceof PaymentFlow || flow instanceof AccountQuery;
  }

  void reportProgress() {
    Progress progress = flow.progress();
    if (!progress.equals(lastProgress)) {
      lastProgress = progress;
      listener.onProgress(progress);
    }
  }

  /** Stops the flow without an outcome, and notifies the listener. */
  void fail(Exception cause) {
    if (!hasStopped) {
      hasStopped = true;
      listener.onFailed(cause);
    }
  }

  /** Stops the flow without notifying the listener. */
  void abandon() {
    hasStopped = true;
  }

  @SuppressWarnings("unchecked") // An inquiry restarts as an inquiry of the same class.
  void ended() {
    Object outcome = flow instanceof ReceiptInquiry<?> inquiry ? inquiry.outcome() : null;
    if (outcome != null) {
      ((ReceiptListener<Object>) listener).onOutcome(outcome);
    }
    hasStopped = true;
    listener.onEnded();
  }

  boolean isEnded() {
    return hasStopped || flow.isEnded();
  }

  long wakeAtMicros() {
    return flow.wakeAtMicros();
  }

  /** Returns whether the listener is still waiting for an outcome. */
  boolean isWaitedFor() {
    return !isEnded() && flow.progress().step() != Progress.Step.DELIVERY;
  }

  /**
   * Returns whether only background delivery remains, so that the flow may be evicted. An arrival
   * watch is never evicted, because a till would then miss payments.
   */
  boolean isDelivery() {
    return !isEnded() && !isWaitedFor() && !(flow instanceof ArrivalWatch);
  }
}

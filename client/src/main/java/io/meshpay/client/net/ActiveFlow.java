package io.meshpay.client.net;

import io.meshpay.client.flow.AccountQuery;
import io.meshpay.client.flow.ArrivalWatch;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.PaymentFlow;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.Progress;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptInquiry;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.Settlement;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A running flow together with its listener. */
abstract class ActiveFlow {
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

  private ActiveFlow(Flow flow, FlowListener listener) {
    this.flow = flow;
    this.listener = listener;
    lastProgress = flow.progress();
  }

  static ActiveFlow of(Flow flow, PaymentListener listener) {
    return new ActiveFlow(flow, listener) {
      @Override
      void persist(Certificate certificate) throws IOException {
        listener.onCertified(certificate);
      }

      @Override
      void report(PaymentOutcome outcome) {
        listener.onOutcome(outcome);
      }
    };
  }

  static ActiveFlow of(Flow flow, SettlementListener listener) {
    return new ActiveFlow(flow, listener) {
      @Override
      void persist(Settlement receipt) throws IOException {
        listener.onReceipt(receipt);
      }

      @Override
      void report(SettlementOutcome outcome) {
        listener.onOutcome(outcome);
      }
    };
  }

  static <T> ActiveFlow of(ReceiptInquiry<T> inquiry, ReceiptListener<T> listener) {
    return new ActiveFlow(inquiry, listener) {
      @Override
      void ended() {
        @SuppressWarnings("unchecked") // An inquiry restarts as an inquiry of the same class.
        T outcome = ((ReceiptInquiry<T>) flow).outcome();
        if (outcome != null) {
          listener.onOutcome(outcome);
        }
        super.ended();
      }
    };
  }

  static ActiveFlow of(Flow flow, QueryListener listener) {
    return new ActiveFlow(flow, listener) {
      @Override
      void report(QueryOutcome outcome) {
        listener.onOutcome(outcome);
      }
    };
  }

  static ActiveFlow of(Flow flow, HistoryListener listener) {
    return new ActiveFlow(flow, listener) {
      @Override
      void report(HistoryOutcome outcome) {
        listener.onOutcome(outcome);
      }
    };
  }

  static ActiveFlow of(Flow flow, ArrivalListener listener) {
    return new ActiveFlow(flow, listener) {
      @Override
      boolean reportArrival(int authority) {
        return listener.onArrival(authority);
      }
    };
  }

  void persist(Certificate certificate) throws IOException {
    throw new IllegalStateException("this flow does not produce a certificate");
  }

  void persist(Settlement receipt) throws IOException {
    throw new IllegalStateException("this flow is not a settlement");
  }

  void report(SettlementOutcome outcome) {
    throw new IllegalStateException("this flow is not a settlement");
  }

  void report(PaymentOutcome outcome) {
    throw new IllegalStateException("this flow is not a payment");
  }

  void report(QueryOutcome outcome) {
    throw new IllegalStateException("this flow is not an account query");
  }

  void report(HistoryOutcome outcome) {
    throw new IllegalStateException("this flow is not a history query");
  }

  /**
   * Reports a possible incoming payment, and returns whether the listener wants further
   * notifications.
   */
  boolean reportArrival(int authority) {
    throw new IllegalStateException("this flow is not an arrival watch");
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

  void ended() {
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

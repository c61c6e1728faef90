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

/** A flow that is under way, and who hears of it. */
abstract class ActiveFlow {
  final Flow flow;
  private final FlowListener listener;
  private Progress lastProgress;
  private boolean hasStopped;

  /** The same payer's payments with the number before and after this one, if they are under way. */
  private @Nullable ActiveFlow before;

  private @Nullable ActiveFlow next;

  /** Its place in the wake queue; null if it has none. */
  WakeQueue.@Nullable Entry wake;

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
        T outcome = inquiry.outcome();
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
    throw new IllegalStateException("this flow has no certificate");
  }

  void persist(Settlement receipt) throws IOException {
    throw new IllegalStateException("this flow ends no withdrawal");
  }

  void report(SettlementOutcome outcome) {
    throw new IllegalStateException("this flow ends no withdrawal");
  }

  void report(PaymentOutcome outcome) {
    throw new IllegalStateException("this flow is no payment");
  }

  void report(QueryOutcome outcome) {
    throw new IllegalStateException("this flow is no query");
  }

  void report(HistoryOutcome outcome) {
    throw new IllegalStateException("this flow is no question for a history");
  }

  /** Returns whether its user wants to know more. */
  boolean reportArrival(int authority) {
    throw new IllegalStateException("this flow waits for no payment");
  }

  /** The payment that waits for this one, where an authority lacks it; null if there is none. */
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

  /** Ends what binds this to the payments before and after it. */
  void leaveRow() {
    if (before != null && Objects.equals(before.next, this)) {
      before.next = null;
    }
    if (next != null && Objects.equals(next.before, this)) {
      next.before = null;
    }
    before = null;
    next = null;
  }

  /** Whether it asks authorities alone, which answer as soon as they can. */
  boolean tellsWhoIsNear() {
    return flow instanceof PaymentFlow || flow instanceof AccountQuery;
  }

  void reportProgress() {
    Progress progress = flow.progress();
    if (!progress.equals(lastProgress)) {
      lastProgress = progress;
      listener.onProgress(progress);
    }
  }

  /** Stops without an outcome. */
  void fail(Exception cause) {
    if (!hasStopped) {
      hasStopped = true;
      listener.onFailed(cause);
    }
  }

  /** Stops without a word. */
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

  /** Whether its user hasn't been told an outcome. */
  boolean isWaitedFor() {
    return !isEnded() && flow.progress().step() != Progress.Step.DELIVERY;
  }

  /**
   * Whether all that it still does is to deliver what its user doesn't wait for. Nobody waits for
   * the end of a watch either, but a till would go deaf without it.
   */
  boolean isDelivery() {
    return !isEnded() && !isWaitedFor() && !(flow instanceof ArrivalWatch);
  }
}

package io.meshpay.client.session;

import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.Progress;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.CommitteeForkException;
import io.meshpay.client.net.ConflictListener;
import io.meshpay.client.net.FlowListener;
import io.meshpay.client.net.HistoryListener;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.net.QueryListener;
import io.meshpay.client.net.SettlementListener;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the flows of one blocking operation under a single deadline, which starts when this object
 * is created.
 */
final class SharedDeadlineCalls {
  /**
   * Persists a payment's certificate and outcome in a wallet. Called on the client's event loop.
   */
  interface PaymentRecorder {
    /** Persists nothing. */
    PaymentRecorder NOTHING =
        new PaymentRecorder() {
          @Override
          public void certified(Certificate certificate) {}

          @Override
          public void ended(PaymentOutcome outcome) {}
        };

    void certified(Certificate certificate) throws IOException;

    void ended(PaymentOutcome outcome) throws IOException;
  }

  /** Persists a withdrawal's receipt and outcome in a wallet. Called on the client's event loop. */
  interface SettlementRecorder {
    /** Persists nothing. */
    SettlementRecorder NOTHING =
        new SettlementRecorder() {
          @Override
          public void receipted(Settlement receipt) {}

          @Override
          public void ended(SettlementOutcome outcome) {}
        };

    void receipted(Settlement receipt) throws IOException;

    void ended(SettlementOutcome outcome) throws IOException;
  }

  private static final long PROGRESS_INTERVAL_MILLIS = 100;

  /**
   * A flow ends at its deadline by itself, unless the client's event loop has died. On a busy
   * machine, a new JVM's event loop can be many seconds late, because it loads its classes.
   */
  static final long STUCK_MICROS = TimeUnit.SECONDS.toMicros(30);

  private final CommitteeFlows flows;
  private final FlowSettings settings;
  private final LongSupplier microClock;
  private final Waiting waiting;
  private final long deadlineMicros;
  private final ClientCalls.ProgressDisplay display;

  SharedDeadlineCalls(
      CommitteeFlows flows,
      FlowSettings settings,
      LongSupplier microClock,
      Waiting waiting,
      ClientCalls.ProgressDisplay display) {
    this.flows = flows;
    this.settings = settings;
    this.microClock = microClock;
    this.waiting = waiting;
    this.display = display;
    deadlineMicros = microClock.getAsLong() + settings.deadlineMicros();
  }

  Committee committee() {
    return flows.committee();
  }

  QueryOutcome query(PublicKey account) throws IOException {
    return query(account, 1);
  }

  /** Queries an account within a fraction of the remaining time. */
  QueryOutcome query(PublicKey account, int timeoutDivisor) throws IOException {
    QueryCall call = new QueryCall();
    flows.query(account, remaining(timeoutDivisor), call);
    return await(call);
  }

  HistoryOutcome history(HistoryQuestion request) throws IOException {
    return history(request, 1);
  }

  /** Fetches a history page within a fraction of the remaining time. */
  HistoryOutcome history(HistoryQuestion request, int timeoutDivisor) throws IOException {
    HistoryCall call = new HistoryCall();
    flows.history(request, remaining(timeoutDivisor), call);
    return await(call);
  }

  /** Has a payment, withdrawal or thaw certified and executed. */
  PaymentOutcome pay(Order order, Evidence evidence, PaymentRecorder recorder) throws IOException {
    PaymentCall call = new PaymentCall(recorder);
    switch (order) {
      case TransferOrder transfer -> flows.pay(transfer, evidence, remaining(1), call);
      case WithdrawalOrder withdrawal -> flows.withdraw(withdrawal, evidence, remaining(1), call);
      case ThawOrder thaw -> flows.thaw(thaw, evidence, remaining(1), call);
      case DepositOrder _ ->
          throw new IllegalArgumentException("a wallet cannot sign deposit orders");
    }
    return await(call);
  }

  /** Asks all authorities for the orders that they hold under an account's sequence number. */
  ConflictOutcome conflicts(PublicKey account, long sequenceNumber) throws IOException {
    ConflictCall call = new ConflictCall();
    flows.conflicts(account, sequenceNumber, remaining(1), call);
    return await(call);
  }

  /** Settles a certified withdrawal, or voids it if there is a signed void request. */
  SettlementOutcome settle(
      WithdrawalCertificate withdrawal,
      @Nullable PayoutDetails details,
      @Nullable Signature voiding,
      SettlementRecorder recorder)
      throws IOException {
    SettlementCall call = new SettlementCall(recorder);
    if (details == null || voiding != null) {
      flows.settle(withdrawal, voiding, remaining(1), call);
    } else {
      flows.payOut(withdrawal, details, remaining(1), call);
    }
    return await(call);
  }

  /** Delivers a valid gateway receipt to the committee. */
  SettlementOutcome deliver(Settlement receipt, SettlementRecorder recorder) throws IOException {
    SettlementCall call = new SettlementCall(recorder);
    flows.deliver(receipt, remaining(1), call);
    return await(call);
  }

  /** Delivers a valid certificate. */
  PaymentOutcome deliver(Certificate certificate, Evidence evidence, PaymentRecorder recorder)
      throws IOException {
    PaymentCall call = new PaymentCall(recorder);
    flows.deliver(certificate, evidence, remaining(1), call);
    return await(call);
  }

  /** Delivers a valid certificate within half of the remaining time. */
  PaymentOutcome deliverFirst(Certificate certificate, Evidence evidence) throws IOException {
    PaymentCall call = new PaymentCall(PaymentRecorder.NOTHING);
    flows.deliver(certificate, evidence, remaining(2), call);
    return await(call);
  }

  private FlowSettings remaining(int timeoutDivisor) {
    long micros = (deadlineMicros - microClock.getAsLong()) / timeoutDivisor;
    return settings.withDeadlineMicros(Math.max(1, micros));
  }

  private <T> T await(Call<T> call) throws IOException {
    try {
      return awaitOutcome(call);
    } finally {
      display.clear();
    }
  }

  private <T> T awaitOutcome(Call<T> call) throws IOException {
    // A call that starts after the deadline needs the same time to end.
    long stuckMicros = Math.max(deadlineMicros, microClock.getAsLong()) + STUCK_MICROS;
    awaitProgressInterval(call);
    while (!call.outcome.isDone()) {
      display.show(call.progress);
      if (microClock.getAsLong() > stuckMicros) {
        throw new IOException("the client's event loop does not respond; restart the program");
      }
      awaitProgressInterval(call);
    }
    if (!call.outcome.isCompletedExceptionally()) {
      return call.outcome.resultNow();
    }
    Throwable failure = call.outcome.exceptionNow();
    if (failure instanceof IOException || failure instanceof CommitteeForkException) {
      throw new IOException(failure.getMessage(), failure);
    }
    throw new IllegalStateException(failure);
  }

  private void awaitProgressInterval(Call<?> call) throws IOException {
    try {
      waiting.await(call.outcome, PROGRESS_INTERVAL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** A flow that a thread is waiting for. */
  private abstract static class Call<T> implements FlowListener {
    final CompletableFuture<T> outcome = new CompletableFuture<>();
    volatile Progress progress = new Progress(Progress.Step.NOTHING, 0, 0);

    @Override
    public void onProgress(Progress now) {
      progress = now;
    }

    @Override
    public void onFailed(Exception cause) {
      outcome.completeExceptionally(cause);
    }

    /** Persists the outcome in the wallet, and only then wakes the waiting thread. */
    final void end(T ended, OutcomeRecorder<T> outcomeRecorder) {
      try {
        outcomeRecorder.persist(ended);
        outcome.complete(ended);
      } catch (IOException e) {
        outcome.completeExceptionally(e);
      }
    }
  }

  /** Persists an outcome in a wallet. */
  @FunctionalInterface
  private interface OutcomeRecorder<T> {
    void persist(T ended) throws IOException;
  }

  private static final class QueryCall extends Call<QueryOutcome> implements QueryListener {
    @Override
    public void onOutcome(QueryOutcome ended) {
      outcome.complete(ended);
    }
  }

  private static final class ConflictCall extends Call<ConflictOutcome>
      implements ConflictListener {
    @Override
    public void onOutcome(ConflictOutcome ended) {
      outcome.complete(ended);
    }
  }

  private static final class HistoryCall extends Call<HistoryOutcome> implements HistoryListener {
    @Override
    public void onOutcome(HistoryOutcome ended) {
      outcome.complete(ended);
    }
  }

  private static final class SettlementCall extends Call<SettlementOutcome>
      implements SettlementListener {
    private final SettlementRecorder recorder;

    SettlementCall(SettlementRecorder recorder) {
      this.recorder = recorder;
    }

    @Override
    public void onReceipt(Settlement receipt) throws IOException {
      recorder.receipted(receipt);
    }

    @Override
    public void onOutcome(SettlementOutcome ended) {
      end(ended, recorder::ended);
    }
  }

  private static final class PaymentCall extends Call<PaymentOutcome> implements PaymentListener {
    private final PaymentRecorder recorder;

    PaymentCall(PaymentRecorder recorder) {
      this.recorder = recorder;
    }

    @Override
    public void onCertified(Certificate certificate) throws IOException {
      recorder.certified(certificate);
    }

    @Override
    public void onOutcome(PaymentOutcome ended) {
      end(ended, recorder::ended);
    }
  }
}

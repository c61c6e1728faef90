package io.meshpay.client.session;

import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.Progress;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A blocking facade for {@link CommitteeFlows}. The deadline in the settings applies to each call
 * separately.
 */
public final class ClientCalls {
  /** Displays the progress of a call. */
  public interface ProgressDisplay {
    /** Displays nothing. */
    ProgressDisplay NONE = progress -> {};

    /** Called several times a second while a call is waiting. */
    void show(Progress progress);

    /** Called when the wait has ended. */
    default void clear() {}
  }

  private final CommitteeFlows flows;
  private final FlowSettings settings;
  private final LongSupplier microClock;
  private final Waiting waiting;
  private final ProgressDisplay display;

  /**
   * Creates an instance that blocks the calling thread.
   *
   * @param settings its deadline applies to each call
   * @param microClock a monotonic clock in microseconds
   */
  public ClientCalls(
      CommitteeClient client,
      FlowSettings settings,
      LongSupplier microClock,
      ProgressDisplay display) {
    this(client, settings, microClock, Waiting.ASLEEP, display);
  }

  /**
   * Creates an instance with a custom wait strategy.
   *
   * @param settings its deadline applies to each call
   * @param microClock a monotonic clock in microseconds
   * @param waiting waits for each outcome on the calling thread
   */
  public ClientCalls(
      CommitteeFlows flows,
      FlowSettings settings,
      LongSupplier microClock,
      Waiting waiting,
      ProgressDisplay display) {
    this.flows = flows;
    this.settings = settings;
    this.microClock = microClock;
    this.waiting = waiting;
    this.display = display;
  }

  /** Returns the newest committee that the client knows. It may change during any call. */
  public Committee committee() {
    return flows.committee();
  }

  /**
   * Returns the client that this instance was created with.
   *
   * @throws IllegalStateException if it was not created with a {@link CommitteeClient}
   * @deprecated keep a reference to the client, or use {@link #committee}
   */
  @Deprecated
  public CommitteeClient client() {
    if (flows instanceof CommitteeClient client) {
      return client;
    }
    throw new IllegalStateException("this instance was not created with a CommitteeClient");
  }

  /** Queries the committee for an account's state. */
  public QueryOutcome query(PublicKey account) throws IOException {
    return begin().query(account);
  }

  /**
   * Fetches part of an account's history.
   *
   * @param request must name an authority of the committee, or any
   */
  public HistoryOutcome history(HistoryQuestion request) throws IOException {
    return begin().history(request);
  }

  /**
   * Asks which orders authorities have voted for under an account's next sequence number. Unlike
   * {@link #query}, this waits briefly for the authorities beyond a quorum.
   */
  public ConflictOutcome conflicts(PublicKey account, long sequenceNumber) throws IOException {
    return begin().conflicts(account, sequenceNumber);
  }

  /**
   * Returns the certificates that authorities supply for a range of an account's sequence numbers,
   * in ascending order. Some may be missing; of a range beyond one page, all but the newest are.
   *
   * @param end exclusive
   */
  public List<Certificate> findSent(PublicKey account, long first, long end) throws IOException {
    return new SentCertificateFetcher(begin(), account).fetch(first, end);
  }

  /**
   * Has a transfer, withdrawal or thaw certified and executed, without a wallet. The caller must
   * have made the order durable, because signing another with its sequence number can freeze the
   * account.
   */
  public PaymentOutcome submit(Order order, Evidence evidence) throws IOException {
    return begin().pay(order, evidence, SharedDeadlineCalls.PaymentRecorder.NOTHING);
  }

  /**
   * Asks a gateway to end an executed withdrawal, and delivers its receipt to the committee.
   *
   * @param details what the order's hash commits to; null if it names its recipient
   */
  public SettlementOutcome settle(WithdrawalCertificate withdrawal, @Nullable PayoutDetails details)
      throws IOException {
    return begin()
        .settle(withdrawal, details, null, SharedDeadlineCalls.SettlementRecorder.NOTHING);
  }

  /** Delivers a valid certificate to the committee. */
  public PaymentOutcome deliver(Certificate certificate) throws IOException {
    return deliver(certificate, Evidence.NONE);
  }

  /**
   * Like {@link #deliver(Certificate)}, with the certificates that lagging authorities may need.
   */
  public PaymentOutcome deliver(Certificate certificate, Evidence evidence) throws IOException {
    return begin().deliver(certificate, evidence, SharedDeadlineCalls.PaymentRecorder.NOTHING);
  }

  /**
   * Delivers a valid gateway receipt to the committee. The outcome may contain another receipt that
   * takes precedence. Use {@link #confirm} to decide on a payout.
   */
  public SettlementOutcome deliver(Settlement receipt) throws IOException {
    return begin().deliver(receipt, SharedDeadlineCalls.SettlementRecorder.NOTHING);
  }

  /** Queries a quorum for the receipt that ended a withdrawal. */
  public ReceiptLookup findReceipt(PublicKey account, long sequenceNumber) throws IOException {
    ReceiptCall<ReceiptLookup> call = new ReceiptCall<>();
    flows.findReceipt(account, sequenceNumber, settings, call);
    return call.await(waiting, settings);
  }

  /**
   * Delivers a valid gateway receipt, and reports whether a quorum has accepted exactly that
   * receipt. The withdrawal's certificate must have been delivered first.
   */
  public ReceiptConfirmation confirm(Settlement receipt) throws IOException {
    ReceiptCall<ReceiptConfirmation> call = new ReceiptCall<>();
    flows.confirm(receipt, settings, call);
    return call.await(waiting, settings);
  }

  /**
   * Returns a signal that fires, until it is closed, whenever a payment to the account may have
   * arrived.
   *
   * @param signals holds the signal while it is open
   */
  ArrivalSignal watch(PublicKey account, Set<ArrivalSignal> signals) {
    ArrivalSignal watch = new ArrivalSignal(waiting, signals);
    flows.watch(account, settings, watch);
    return watch;
  }

  long nowMicros() {
    return microClock.getAsLong();
  }

  /** Starts the shared deadline of an operation that consists of several flows. */
  SharedDeadlineCalls begin() {
    return new SharedDeadlineCalls(flows, settings, microClock, waiting, display);
  }
}

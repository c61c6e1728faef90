package io.meshpay.client.session;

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
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * {@link CommitteeFlows} for a thread that waits for them. Each call has the whole time of the
 * settings, however old this object is.
 */
public final class ClientCalls {
  /** Shows a person how far it is. */
  public interface ProgressDisplay {
    /** Shows nothing. */
    ProgressDisplay NONE = progress -> {};

    /** Called several times a second while something is waited for. */
    void show(Progress progress);

    /** Called when that is over. */
    default void clear() {}
  }

  private final CommitteeFlows flows;
  private final FlowSettings settings;
  private final LongSupplier microClock;
  private final Waiting waiting;
  private final ProgressDisplay display;

  /**
   * For a thread that sleeps meanwhile.
   *
   * @param settings whose deadline is that of each call
   * @param microClock microseconds that never go back
   */
  public ClientCalls(
      CommitteeClient client,
      FlowSettings settings,
      LongSupplier microClock,
      ProgressDisplay display) {
    this(client, settings, microClock, Waiting.ASLEEP, display);
  }

  /**
   * @param settings whose deadline is that of each call
   * @param microClock microseconds that never go back
   * @param waiting for each outcome, on the thread that calls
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

  /** Whose flows these are. */
  public Committee committee() {
    return flows.committee();
  }

  /**
   * The client that this was made with.
   *
   * @throws IllegalStateException if that was something else
   * @deprecated whoever made this has it; for the committee there is {@link #committee}
   */
  @Deprecated
  public CommitteeClient client() {
    if (flows instanceof CommitteeClient client) {
      return client;
    }
    throw new IllegalStateException("made without a client");
  }

  /** Asks what the committee knows of an account. */
  public QueryOutcome query(PublicKey account) throws IOException {
    return begin().query(account);
  }

  /**
   * Asks for a part of an account's history.
   *
   * @param question of an authority that there is, or of any
   */
  public HistoryOutcome history(HistoryQuestion question) throws IOException {
    return begin().history(question);
  }

  /** Brings a certificate, which verifies, to the committee. */
  public PaymentOutcome deliver(Certificate certificate) throws IOException {
    return begin().deliver(certificate, Evidence.NONE, TimedCalls.Keeper.NOTHING);
  }

  /**
   * Brings a gateway's receipt, which verifies, to the committee. The outcome may name another
   * receipt that takes precedence. Use {@link #confirm} to decide on a payout.
   */
  public SettlementOutcome deliver(Settlement receipt) throws IOException {
    return begin().deliver(receipt, TimedCalls.ReceiptKeeper.NOTHING);
  }

  /** Asks a quorum how a withdrawal ended. */
  public ReceiptLookup findReceipt(PublicKey account, long sequenceNumber) throws IOException {
    ReceiptCall<ReceiptLookup> call = new ReceiptCall<>();
    flows.findReceipt(account, sequenceNumber, settings, call);
    return call.await(waiting, settings);
  }

  /**
   * Delivers a receipt, which verifies, and reports whether a quorum has accepted that very
   * receipt. The withdrawal's certificate must have been delivered before.
   */
  public ReceiptConfirmation confirm(Settlement receipt) throws IOException {
    ReceiptCall<ReceiptConfirmation> call = new ReceiptCall<>();
    flows.confirm(receipt, settings, call);
    return call.await(waiting, settings);
  }

  /**
   * Rings when there may be a payment to the account, until it is closed.
   *
   * @param bells has it as long
   */
  PaymentBell bell(PublicKey account, Set<PaymentBell> bells) {
    PaymentBell bell = new PaymentBell(waiting, bells);
    flows.watch(account, settings, bell);
    return bell;
  }

  long nowMicros() {
    return microClock.getAsLong();
  }

  /** Starts the time of a call that takes several flows. */
  TimedCalls begin() {
    return new TimedCalls(flows, settings, microClock, waiting, display);
  }
}

package io.meshpay.client.session;

import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks whether a payment request has been paid, on behalf of the payee. */
public final class AwaitedPayment {
  private final PaymentRequest request;
  private final WalletAccess wallet;
  private final IncomingPayments incoming;
  private List<Certificate> arrived = List.of();
  private boolean hasResponse;
  private boolean isComplete;
  private @Nullable Certificate found;

  /**
   * Creates a tracker.
   *
   * @param wallet the payee's wallet
   * @param incoming fetches payments to the same wallet
   */
  public AwaitedPayment(PaymentRequest request, Wallet wallet, IncomingPayments incoming) {
    this(request, WalletAccess.of(wallet), incoming);
  }

  /** Creates a tracker for a wallet that other processes use concurrently. */
  public AwaitedPayment(PaymentRequest request, WalletAccess wallet, IncomingPayments incoming) {
    this.request = request;
    this.wallet = wallet;
    this.incoming = incoming;
  }

  /** Returns the request. */
  public PaymentRequest request() {
    return request;
  }

  /**
   * Fetches new incoming payments, and checks whether one of them pays the request.
   *
   * @param nowMicros microseconds since 1970
   * @return the payment, or null if it has not arrived
   */
  public @Nullable Certificate look(long nowMicros) throws IOException, WalletException {
    return look(HistoryQuestion.ANY, nowMicros);
  }

  /**
   * Like {@link #look(long)}, after an authority has reported an arrival.
   *
   * @param authority as for {@link IncomingPayments#takeIn(int, long)}
   */
  public @Nullable Certificate look(int authority, long nowMicros)
      throws IOException, WalletException {
    if (found != null) {
      return found;
    }
    IncomingPayments.Fetched fetched = incoming.takeInNew(authority, nowMicros);
    hasResponse = fetched != null;
    isComplete = fetched != null && fetched.isComplete();
    if (search() == null && hasResponse && authority == HistoryQuestion.ANY) {
      incoming.takeInThawed(nowMicros);
      return search();
    }
    return found;
  }

  /** Returns whether the last check reached an authority and a quorum is reachable now. */
  public boolean isCommitteeReachable() throws IOException {
    return hasResponse && incoming.isQuorumReachable();
  }

  /**
   * Returns whether the last check, if it found nothing, shows that the request is not paid yet.
   */
  public boolean isAbsenceKnown() throws IOException {
    return isComplete && isCommitteeReachable();
  }

  /** Returns the payment of the request if a thaw has made it without a receipt, or null. */
  public IncomingPayments.@Nullable Thawed thawed() {
    return incoming.withoutReceipt().stream()
        .filter(each -> request.isPaidBy(each.order()))
        .findFirst()
        .orElse(null);
  }

  /**
   * Queries a quorum at the end of a wait, because a single authority may lag or withhold the
   * payment.
   *
   * @return false if it is still unknown whether the request was paid; otherwise see {@link
   *     #payment}
   */
  public boolean conclude(long nowMicros) throws IOException, WalletException {
    return conclude(IncomingPayments.UNTIL_KNOWN, nowMicros);
  }

  /**
   * Like {@link #conclude(long)}, for a request created before the wait. Its payment may precede
   * any number of later ones, even ones that the wallet already has, so the whole history is
   * searched.
   */
  public boolean concludeEarlier(long nowMicros) throws IOException, WalletException {
    return conclude(IncomingPayments.ALL_SERVED, nowMicros);
  }

  private boolean conclude(long sinceMicros, long nowMicros) throws IOException, WalletException {
    boolean isQuorum = incoming.takeInFromQuorum(sinceMicros, nowMicros);
    return search() != null || thawed() != null || isQuorum;
  }

  /** Returns the payment of the request, or null if it has not been found. */
  public @Nullable Certificate payment() {
    return found;
  }

  /** Returns all payments found with the request's id, whatever their amount, oldest first. */
  public List<Certificate> arrived() {
    return arrived;
  }

  /** Searches the whole local history, because another command may have stored the payment. */
  private @Nullable Certificate search() throws IOException, WalletException {
    arrived = wallet.read(view -> view.history().received(request::isNamedBy));
    found =
        arrived.stream().filter(each -> request.isPaidBy(each.order())).findFirst().orElse(null);
    return found;
  }
}

package io.meshpay.client.session;

import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks for the payment of a request, for a payee who waits for it. */
public final class AwaitedPayment {
  private final PaymentRequest request;
  private final WalletAccess wallet;
  private final IncomingPayments incoming;
  private List<Certificate> arrived = List.of();
  private boolean isAnswered;
  private @Nullable Certificate found;

  /**
   * @param wallet the payee's
   * @param incoming of the same
   */
  public AwaitedPayment(PaymentRequest request, Wallet wallet, IncomingPayments incoming) {
    this(request, WalletAccess.of(wallet), incoming);
  }

  /** For a wallet that other processes use meanwhile. */
  public AwaitedPayment(PaymentRequest request, WalletAccess wallet, IncomingPayments incoming) {
    this.request = request;
    this.wallet = wallet;
    this.incoming = incoming;
  }

  /** What is waited for. */
  public PaymentRequest request() {
    return request;
  }

  /**
   * Takes in what has come, and looks whether that is it.
   *
   * @param nowMicros microseconds since 1970
   * @return the payment; null if it hasn't come
   */
  public @Nullable Certificate look(long nowMicros) throws IOException, WalletException {
    return look(HistoryQuestion.ANY, nowMicros);
  }

  /**
   * The same for who was told that something has come.
   *
   * @param authority as for {@link IncomingPayments#takeIn(int, long)}
   */
  public @Nullable Certificate look(int authority, long nowMicros)
      throws IOException, WalletException {
    if (found != null) {
      return found;
    }
    isAnswered = incoming.takeIn(authority, nowMicros) != null;
    return search();
  }

  /** Whether the last look reached an authority, and a quorum answers now. */
  public boolean isCommitteeReachable() throws IOException {
    return isAnswered && incoming.isQuorumReachable();
  }

  /**
   * Asks a quorum at the end of a wait, as one authority may lag or withhold the payment.
   *
   * @return false if it remains unknown whether the request was paid; else see {@link #payment}
   */
  public boolean conclude(long nowMicros) throws IOException, WalletException {
    return conclude(IncomingPayments.UNTIL_KNOWN, nowMicros);
  }

  /**
   * The same for a request that was made before the wait. Its payment may lie behind any number of
   * later ones, even if the wallet has some of those.
   */
  public boolean concludeEarlier(long nowMicros) throws IOException, WalletException {
    return conclude(IncomingPayments.ALL_SERVED, nowMicros);
  }

  private boolean conclude(long sinceMicros, long nowMicros) throws IOException, WalletException {
    boolean isQuorum = incoming.takeInFromQuorum(sinceMicros, nowMicros);
    return search() != null || isQuorum;
  }

  /** The payment of the request; null if it has not been found. */
  public @Nullable Certificate payment() {
    return found;
  }

  /** All payments found under the request's id, whatever their amount, the oldest first. */
  public List<Certificate> arrived() {
    return arrived;
  }

  /** Searches the whole history, as another command may have stored the payment. */
  private @Nullable Certificate search() throws IOException, WalletException {
    arrived = wallet.read(view -> view.history().received(request::isNamedBy));
    found =
        arrived.stream().filter(each -> request.isPaidBy(each.order())).findFirst().orElse(null);
    return found;
  }
}

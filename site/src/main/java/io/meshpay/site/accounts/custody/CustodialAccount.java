package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.Refunds;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.Withdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A custodial account that one thread has opened through {@link CustodialAccounts}.
 *
 * <p>Each payment is made exactly once, whatever is lost on this machine. Its order id is derived
 * from its request id. Before anything is signed, the wallet finishes its last order and obtains a
 * certificate for every sequence number that the account has used, which proves whether that id has
 * been paid.
 *
 * <p>A {@link SiteRefusal} means that the payment has not been made. After any other exception its
 * outcome is unknown, and the caller repeats it.
 */
public final class CustodialAccount {
  private static final long WITHDRAWAL_VALID_MICROS = TimeUnit.DAYS.toMicros(7);

  /** Results that say only that the wallet was behind the committee when it tried. */
  private static final Set<String> TRANSIENT =
      Set.of("NUMBER_SPENT", "OUTCOME_UNKNOWN", "PAYMENT_PENDING", "ACCOUNT_FROZEN");

  /** The account was in sync, but the authorities were not ready, so no order was signed. */
  public static final class NotSignedException extends IOException {
    private static final long serialVersionUID = 1;

    NotSignedException() {
      super("too few authorities responded or accept withdrawals; check the network and try again");
    }
  }

  /** Keeps the ledger informed about the account. */
  interface Bookkeeper {
    /** Is called before an order is signed, and may refuse it. */
    void intend(UUID orderId, String caller) throws SiteRefusal, LedgerException, IOException;

    /** Is called with all sent orders when none is unfinished. */
    void conclude(List<Order> sent) throws LedgerException;
  }

  @FunctionalInterface
  private interface Signing {
    PaymentResult run(WalletSession session) throws IOException, WalletException;
  }

  private final String name;
  private final CustodialKeys keys;
  private final Signer key;
  private final Wallet wallet;
  private final ClientCalls calls;
  private final int token;
  private final WalletSynchronizer synchronizer;
  private final Bookkeeper bookkeeper;

  private long balanceUnits;
  private List<Order> sent = List.of();
  private Map<Order, Certificate> certificates = Map.of();

  /** The last query's result, which saves the next transfer another. */
  private QueryOutcome.@Nullable Answered queried;

  /** False from the start of a payment until its outcome is known. */
  private boolean isInSync;

  CustodialAccount(
      String name,
      CustodialKeys keys,
      Signer key,
      Wallet wallet,
      ClientCalls calls,
      int token,
      WalletSynchronizer synchronizer,
      Bookkeeper bookkeeper) {
    this.name = name;
    this.keys = keys;
    this.key = key;
    this.wallet = wallet;
    this.calls = calls;
    this.token = token;
    this.synchronizer = synchronizer;
    this.bookkeeper = bookkeeper;
  }

  void synchronize() throws IOException, WalletException, LedgerException {
    QueryOutcome.Answered state = synchronizer.run();
    queried = state;
    conclude(state.balance(token).longValueExact());
  }

  private void conclude(long balance) throws IOException, WalletException, LedgerException {
    balanceUnits = balance;
    certificates = ThawedPayments.sent(wallet.view().history(), _ -> true);
    sent =
        certificates.keySet().stream()
            .sorted(Comparator.comparingLong(Order::sequenceNumber))
            .toList();
    bookkeeper.conclude(sent);
    isInSync = true;
  }

  public PublicKey address() {
    return wallet.account();
  }

  /** Returns the balance after exactly the {@link #sent} orders. More may have arrived since. */
  public long balanceUnits() {
    return balanceUnits;
  }

  /**
   * Returns every transfer and withdrawal that the account has made, by sequence number. All
   * withdrawals have ended. A transfer to the account itself takes the number of an order that the
   * authorities refused, and moves no money.
   */
  public List<Order> sent() {
    return sent;
  }

  /** Returns the certificate of a {@link #sent} order, or that of the thaw which paid it. */
  public Certificate certificate(Order order) {
    return Objects.requireNonNull(certificates.get(order));
  }

  public long nextSequenceNumber() {
    return wallet.nextSequenceNumber();
  }

  /** Returns the id of the order that pays a request. */
  public UUID orderId(String requestId) {
    return keys.orderId(name, requestId);
  }

  /** Returns the refunds that the account has made of a payment. */
  public List<Order> refundsOf(Order payment) throws LedgerException {
    return sent.stream().filter(each -> RefundId.isRefund(each, payment)).toList();
  }

  /** Returns the sent order with this id, or null. */
  public @Nullable Order find(UUID orderId) {
    return sent.stream().filter(each -> each.orderId().equals(orderId)).findFirst().orElse(null);
  }

  /**
   * Makes a transfer, unless an order with this request id has been made.
   *
   * @return the order; an earlier one keeps its amount and recipient
   */
  public Order transfer(String requestId, PublicKey recipient, long units)
      throws SiteRefusal, LedgerException, IOException {
    return transfer(orderId(requestId), SiteAction.GATEWAY, recipient, units);
  }

  /** Like {@link #transfer(String, PublicKey, long)}, with the order's id and who asked for it. */
  public Order transfer(UUID orderId, String caller, PublicKey recipient, long units)
      throws SiteRefusal, LedgerException, IOException {
    return payOnce(
        orderId,
        caller,
        units,
        session -> {
          long number = wallet.nextSequenceNumber();
          return queried != null && queried.nextSequenceNumber() == number
              ? session.pay(key, recipient, token, units, queried)
              : session.pay(key, recipient, token, units, number);
        });
  }

  /**
   * Makes a withdrawal and has it settled or voided, unless an order with this request id has been
   * made. See {@link #isSettled} for its outcome.
   *
   * @param recipient the payout details. Only their salted hash enters the replicated ledger
   * @return the order; an earlier one keeps its amount and recipient
   */
  public Order withdraw(String requestId, long units, String recipient)
      throws SiteRefusal, LedgerException, IOException {
    return payOnce(
        orderId(requestId),
        SiteAction.GATEWAY,
        units,
        session ->
            session.withdrawPrivately(key, recipient, token, units, WITHDRAWAL_VALID_MICROS));
  }

  /** Like {@link #withdraw}, for a recipient that may enter the replicated ledger as it is. */
  public Order withdrawInClear(String requestId, long units, String recipient)
      throws SiteRefusal, LedgerException, IOException {
    return payOnce(
        orderId(requestId),
        SiteAction.GATEWAY,
        units,
        session -> session.withdraw(key, recipient, token, units, WITHDRAWAL_VALID_MICROS));
  }

  /** Pays a refund, whose order id must be the one that {@link Refunds} derives. */
  Order refund(UUID orderId, String caller, Certificate payment, long units, int number)
      throws SiteRefusal, LedgerException, IOException {
    return payOnce(
        orderId,
        caller,
        units,
        session -> new Refunds(wallet, _ -> session).give(key, payment, units, number).payment());
  }

  /** Returns true if a sent withdrawal was settled, and false if it was voided. */
  public boolean isSettled(WithdrawalOrder order) throws IOException {
    try {
      for (Withdrawal each : wallet.view().withdrawals()) {
        if (each.order().equals(order) && each.receipt() != null) {
          return each.state() == Withdrawal.State.SETTLED;
        }
      }
    } catch (WalletException e) {
      throw CustodialAccounts.unusable(e);
    }
    if (calls.findReceipt(address(), order.sequenceNumber()) instanceof ReceiptLookup.Found found) {
      return found.receipt().outcome() == Outcome.SETTLED;
    }
    throw new IOException(
        "no quorum has the outcome of withdrawal %d of %s; try again later"
            .formatted(order.sequenceNumber(), name));
  }

  private Order payOnce(UUID orderId, String caller, long units, Signing signing)
      throws SiteRefusal, LedgerException, IOException {
    if (units < 1) {
      throw new IllegalArgumentException("the amount must be greater than zero");
    }
    try {
      if (!isInSync) {
        synchronize();
      }
      Order earlier = find(orderId);
      return earlier != null ? earlier : pay(orderId, caller, signing);
    } catch (WalletException e) {
      throw CustodialAccounts.unusable(e);
    }
  }

  private Order pay(UUID orderId, String caller, Signing signing)
      throws SiteRefusal, LedgerException, IOException, WalletException {
    bookkeeper.intend(orderId, caller);
    isInSync = false;
    long number = wallet.nextSequenceNumber();
    PaymentResult result = signing.run(synchronizer.session(() -> orderId));
    if (result instanceof PaymentResult.NoQuorum) {
      throw wallet.nextSequenceNumber() == number
          ? new NotSignedException()
          : WalletSynchronizer.noQuorum();
    }
    if (result instanceof PaymentResult.Confirmed(Certificate made, _)
        && made.order() instanceof TransferOrder transfer
        && transfer.amount() <= balanceUnits
        && wallet.nextSequenceNumber() == number + 1
        && synchronizer.hasNothingToFinish()) {
      // A quorum has executed exactly this transfer, so no query is needed.
      conclude(balanceUnits - transfer.amount());
    } else {
      synchronize();
    }
    Order paid = find(orderId);
    if (paid != null) {
      return paid;
    }
    if (result instanceof PaymentResult.Refused(String code, String message)
        && !TRANSIENT.contains(code)) {
      throw new SiteRefusal(code, message);
    }
    throw new IOException("another order of " + name + " came first; try again");
  }
}

package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.OutboxWallet.Intent;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A custodial account that one thread has opened through {@link CustodialAccounts}.
 *
 * <p>Each payment is made exactly once, whatever is lost on this machine. Its order id is derived
 * from its request id. Before anything is signed, the {@link Outbox} finishes its last order and
 * obtains a certificate for every sequence number that the account has used, which proves whether
 * that id has been paid.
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

  @FunctionalInterface
  private interface Signing {
    PaymentResult run(WalletSession session) throws IOException, WalletException;
  }

  /** What the accounts of a site share. */
  record Site(
      OutboxWallet.Site wallets,
      CustodialKeys keys,
      int token,
      StallPeriods periods,
      CustodialAccounts.SigningGuard guard) {}

  private final Site site;
  private final Outbox outbox;
  private final String name;
  private final Signer key;
  private final OutboxWallet stored;
  private final Wallet wallet;
  private final int token;
  private final WalletSynchronizer synchronizer;

  private long balanceUnits;

  /** The last query's result, which saves the next transfer another. */
  private QueryOutcome.@Nullable Answered queried;

  /** False from the start of a payment until its outcome is known. */
  private boolean isInSync;

  CustodialAccount(Site site, Signer key, OutboxWallet stored) {
    this.site = site;
    this.key = key;
    this.stored = stored;
    outbox = site.wallets().outbox();
    name = stored.name();
    wallet = stored.wallet();
    token = site.token();
    synchronizer =
        new WalletSynchronizer(
            stored,
            key,
            site.keys().verifier(),
            site.wallets().calls(),
            site.wallets().actions()::nowMillis);
  }

  /** Reads the balance again. */
  public void synchronize() throws IOException, LedgerException {
    try {
      QueryOutcome.Answered state = synchronizer.run();
      queried = state;
      conclude(state.balance(token).longValueExact());
    } catch (WalletException e) {
      throw CustodialAccounts.unusable(e);
    }
  }

  private void conclude(long balance) throws IOException, WalletException, LedgerException {
    stored.save(/* isInSync= */ true);
    balanceUnits = balance;
    isInSync = true;
  }

  String name() {
    return name;
  }

  public PublicKey address() {
    return wallet.account();
  }

  /** Returns the balance after exactly the {@link #sent} orders. More may have arrived since. */
  public long balanceUnits() {
    return balanceUnits;
  }

  /**
   * Returns what a stall can refund. A voided payout is not part of it, because its fee is paid.
   */
  public long refundableUnits() throws LedgerException {
    return Math.max(0, balanceUnits - site.periods().voidedUnits(name));
  }

  /**
   * Returns every transfer and withdrawal that the account has made, by sequence number. All
   * withdrawals have ended. A transfer to the account itself takes the number of an order that the
   * authorities refused, and moves no money. This reads the whole history, so no payment calls it.
   */
  public List<Order> sent() throws LedgerException {
    return outbox.all(name).stream()
        .filter(each -> each.isFinished() && !(each.order() instanceof ThawOrder))
        .map(Outbox.Entry::order)
        .toList();
  }

  /** Returns the refunds of a payment to this account, oldest first. */
  public List<Order> refundsOf(Order payment) throws LedgerException {
    return outbox.refundsOf(payment);
  }

  /** Returns what a card has paid to stalls since a steady time. */
  public long spentUnitsSince(long steadyMillis) throws LedgerException {
    return outbox.unitsSince(name, Outbox.Kind.SALE, steadyMillis);
  }

  /** Returns the certificate of a {@link #sent} order, or that of the thaw which paid it. */
  public Certificate certificate(Order order) throws LedgerException {
    return Objects.requireNonNull(Objects.requireNonNull(entry(order.orderId())).certificate());
  }

  private Outbox.@Nullable Entry entry(UUID orderId) throws LedgerException {
    Outbox.Entry recent = stored.recent(orderId);
    return recent != null ? recent : outbox.find(name, orderId);
  }

  public long nextSequenceNumber() {
    return wallet.nextSequenceNumber();
  }

  /** Returns the id of the order that pays a request. */
  public UUID orderId(String requestId) {
    return site.keys().orderId(name, requestId);
  }

  /** Returns the sent order with this id, or null. */
  public @Nullable Order find(UUID orderId) throws LedgerException {
    Outbox.Entry found = entry(orderId);
    return found != null && found.isFinished() ? found.order() : null;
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
        new Intent(orderId, caller),
        units,
        synchronizer.nowMicros(),
        session -> transfer(session, recipient, units));
  }

  private PaymentResult transfer(WalletSession session, PublicKey recipient, long units)
      throws IOException, WalletException {
    long number = wallet.nextSequenceNumber();
    return queried != null && queried.nextSequenceNumber() == number
        ? session.pay(key, recipient, token, units, queried)
        : session.pay(key, recipient, token, units, number);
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
        new Intent(orderId(requestId), SiteAction.GATEWAY),
        units,
        synchronizer.nowMicros(),
        session ->
            session.withdrawPrivately(key, recipient, token, units, WITHDRAWAL_VALID_MICROS));
  }

  /** Like {@link #withdraw}, for a recipient that may enter the replicated ledger as it is. */
  public Order withdrawInClear(String requestId, long units, String recipient)
      throws SiteRefusal, LedgerException, IOException {
    return payOnce(
        new Intent(orderId(requestId), SiteAction.GATEWAY),
        units,
        synchronizer.nowMicros(),
        session -> session.withdraw(key, recipient, token, units, WITHDRAWAL_VALID_MICROS));
  }

  /** Pays a till's refund, whose order id is the one that {@link RefundId} derives. */
  Order refund(Intent intent, Certificate payment, long units)
      throws SiteRefusal, LedgerException, IOException {
    Order paid = payment.order();
    // With the payment's timestamp, a restored ledger signs the same bytes again.
    return payOnce(
        intent,
        units,
        paid.timestampMicros(),
        session -> {
          // Retired keys can forge a certificate, so the current committee must acknowledge it.
          return switch (session.receive(payment, "refund")) {
            case PaymentResult.Confirmed _ -> transfer(session, paid.payer(), units);
            case PaymentResult.Refused refused -> refused;
            default -> throw new NotSignedException();
          };
        });
  }

  String amount(long units) {
    return Wording.amount(site.wallets().calls().committee(), token, units);
  }

  /** Returns true if a sent withdrawal was settled, and false if it was voided. */
  public boolean isSettled(WithdrawalOrder order) throws IOException, LedgerException {
    Outcome known = outbox.outcome(name, order.sequenceNumber());
    if (known != null) {
      return known == Outcome.SETTLED;
    }
    if (site.wallets().calls().findReceipt(address(), order.sequenceNumber())
        instanceof ReceiptLookup.Found found) {
      outbox.end(name, found.receipt());
      return found.receipt().outcome() == Outcome.SETTLED;
    }
    throw new IOException(
        "no quorum has the outcome of withdrawal %d of %s; try again later"
            .formatted(order.sequenceNumber(), name));
  }

  private Order payOnce(Intent intent, long units, long timestampMicros, Signing signing)
      throws SiteRefusal, LedgerException, IOException {
    if (units < 1) {
      throw new IllegalArgumentException("the amount must be greater than zero");
    }
    try {
      if (!isInSync) {
        synchronize();
      }
      Order earlier = find(intent.orderId());
      return earlier != null ? earlier : pay(intent, timestampMicros, signing);
    } catch (WalletException e) {
      throw CustodialAccounts.unusable(e);
    } catch (IOException e) {
      if (e.getCause() instanceof LedgerException uncommitted) {
        throw uncommitted;
      }
      throw e;
    }
  }

  private Order pay(Intent intent, long timestampMicros, Signing signing)
      throws SiteRefusal, LedgerException, IOException, WalletException {
    site.wallets().actions().refresh().requireRestoreConfirmed();
    site.guard().check();
    stored.intend(intent);
    isInSync = false;
    long number = wallet.nextSequenceNumber();
    PaymentResult result = signing.run(synchronizer.session(intent.orderId(), timestampMicros));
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
    Order paid = find(intent.orderId());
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

package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.flow.WithdrawalProbe;
import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.Wording;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A custodial account that one thread has opened through {@link CustodialAccounts}.
 *
 * <p>Each payment is made exactly once, whatever is lost on this machine. Its order id is derived
 * from its request id. Before anything is signed, the {@link OrderDriver} finishes the last order
 * and obtains a certificate for every sequence number that the account has used, which proves
 * whether that id has been paid.
 *
 * <p>A {@link SiteRefusal} means that the payment has not been made. After any other exception its
 * outcome is unknown, and the caller repeats it.
 */
public final class CustodialAccount {
  private static final long WITHDRAWAL_VALID_MICROS = TimeUnit.DAYS.toMicros(7);

  /** The account was in sync, but the authorities were not ready, so no order was signed. */
  public static final class NotSignedException extends IOException {
    private static final long serialVersionUID = 1;

    NotSignedException() {
      super("too few authorities responded or accept withdrawals; check the network and try again");
    }
  }

  /** Makes the last checks, and signs the order with the next sequence number. */
  @FunctionalInterface
  private interface Signing {
    Order run() throws SiteRefusal, IOException;
  }

  private final CustodyContext site;
  private final Outbox outbox;
  private final String name;
  private final Signer key;
  private final int token;
  private final AccountOrders orders;
  private final OrderDriver driver;
  private long balanceUnits;

  /**
   * Whether no payment has been tried since the balance was read, which saves a transfer a query.
   */
  private boolean isFresh;

  /** False from the start of a payment until its outcome is known. */
  private boolean isInSync;

  CustodialAccount(CustodyContext site, String name) throws LedgerException {
    this.site = site;
    this.name = name;
    key = site.keys().key(name);
    outbox = site.outbox();
    token = site.token().id();
    orders = new AccountOrders(site, name, null);
    driver = new OrderDriver(site, orders, key);
  }

  /** Reads the balance again. */
  public void synchronize() throws IOException, LedgerException {
    isInSync = false;
    balanceUnits = driver.synchronize().balance(token).longValueExact();
    isInSync = true;
    isFresh = true;
  }

  String name() {
    return name;
  }

  public PublicKey address() {
    return key.publicKey();
  }

  /** Returns the balance after exactly the {@link #sent} orders. More may have arrived since. */
  public long balanceUnits() {
    return balanceUnits;
  }

  /**
   * Returns what a stall can refund. A voided payout is not part of it, because its fee is paid.
   */
  public long refundableUnits() throws LedgerException {
    return Math.max(0, balanceUnits - new StallPeriods(site).voidedUnits(name));
  }

  /**
   * Returns every transfer and withdrawal that the account has made, by sequence number. All
   * withdrawals have ended. A transfer to the account itself takes the number of an order that the
   * authorities refused, and moves no money. This reads the whole history, so no payment calls it.
   */
  public List<Order> sent() throws LedgerException {
    return outbox.since(name, 0).stream()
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
    Outbox.Entry recent = orders.last(each -> each.order().orderId().equals(orderId));
    return recent != null ? recent : outbox.find(name, orderId);
  }

  public long nextSequenceNumber() {
    return orders.nextNumber();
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
        orderId, caller, units, null, () -> signTransfer(orderId, recipient, units, nowMicros()));
  }

  private Order signTransfer(UUID orderId, PublicKey recipient, long units, long atMicros)
      throws SiteRefusal {
    refuseIf("PAYEE_REVOKED", Wording.revokedPayee(site.calls().committee(), recipient));
    SigningContext context = site.calls().committee().signingContext();
    return TransferOrder.sign(
        key, context, orderId, recipient, token, units, orders.nextNumber(), atMicros);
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
    return withdrawOnce(orderId(requestId), units, recipient, PayoutDetails.conceal(recipient));
  }

  /** Like {@link #withdraw}, for a recipient that may enter the replicated ledger as it is. */
  public Order withdrawInClear(String requestId, long units, String recipient)
      throws SiteRefusal, LedgerException, IOException {
    return withdrawOnce(orderId(requestId), units, recipient, null);
  }

  private Order withdrawOnce(UUID id, long units, String recipient, @Nullable PayoutDetails details)
      throws SiteRefusal, LedgerException, IOException {
    isFresh = false;
    Signing signing =
        () -> {
          refuseIf("INVALID_IBAN", Wording.invalidIban(recipient));
          long now = nowMicros();
          // A signed withdrawal would block the account for as long as no quorum accepts any.
          Order probe = WithdrawalProbe.create(site.calls().committee(), address(), token, now);
          if (site.calls().submit(probe, Evidence.NONE) instanceof PaymentOutcome.NoQuorum) {
            throw new NotSignedException();
          }
          SigningContext context = site.calls().committee().signingContext();
          String named = details == null ? recipient : details.commitment();
          long expiry = now + WITHDRAWAL_VALID_MICROS;
          return WithdrawalOrder.sign(
              key, context, id, token, units, orders.nextNumber(), now, expiry, named);
        };
    return payOnce(id, SiteAction.GATEWAY, units, details, signing);
  }

  /** Pays a till's refund, whose order id is the one that {@link RefundId} derives. */
  public Order refund(UUID orderId, String caller, Certificate payment, long units)
      throws SiteRefusal, LedgerException, IOException {
    Order paid = payment.order();
    // Retired keys can forge a certificate, so the current committee must acknowledge it.
    // With the payment's timestamp, a restored ledger signs the same bytes again.
    Signing signing =
        () ->
            switch (driver.receive(payment)) {
              case PaymentOutcome.Confirmed _ ->
                  signTransfer(orderId, paid.payer(), units, paid.timestampMicros());
              case PaymentOutcome.Refused _ ->
                  throw new SiteRefusal(
                      "NOT_VALID",
                      "the committee rejects this payment, so it was probably forged with retired keys. Nothing was refunded; tell the organiser");
              default -> throw new NotSignedException();
            };
    return payOnce(orderId, caller, units, null, signing);
  }

  public String amount(long units) {
    return Wording.amount(site.calls().committee(), token, units);
  }

  /** Returns true if a sent withdrawal was settled, and false if it was voided. */
  public boolean isSettled(WithdrawalOrder order) throws IOException, LedgerException {
    Outcome known = outbox.outcome(name, order.sequenceNumber());
    if (known != null) {
      return known == Outcome.SETTLED;
    }
    if (site.calls().findReceipt(address(), order.sequenceNumber())
        instanceof ReceiptLookup.Found found) {
      outbox.end(name, found.receipt());
      return found.receipt().outcome() == Outcome.SETTLED;
    }
    throw new IOException(
        "no quorum has the outcome of withdrawal %d of %s; try again later"
            .formatted(order.sequenceNumber(), name));
  }

  private Order payOnce(
      UUID orderId, String caller, long units, @Nullable PayoutDetails details, Signing signing)
      throws SiteRefusal, LedgerException, IOException {
    if (units < 1) {
      throw new IllegalArgumentException("the amount must be greater than zero");
    }
    if (!isInSync) {
      synchronize();
    }
    Order earlier = find(orderId);
    if (earlier != null) {
      return earlier;
    }
    site.actions().refresh().requireRestoreConfirmed();
    site.guard().check();
    long availableUnits = isFresh ? balanceUnits : queryBeforeSigning();
    isFresh = false;
    if (units > availableUnits) {
      throw new SiteRefusal(
          "INSUFFICIENT_BALANCE", "the account has " + amount(availableUnits) + " available");
    }
    Order order = signing.run();
    isInSync = false;
    orders.sign(order, details, caller);
    return complete(order);
  }

  /** Returns the balance, unless the mesh has an order that the caller's decision did not know. */
  private long queryBeforeSigning() throws IOException, LedgerException {
    if (!(site.calls().query(address()) instanceof QueryOutcome.Answered state)) {
      throw new NotSignedException();
    }
    long next = orders.nextNumber();
    if (state.nextSequenceNumber() > next
        || state.isFrozen()
        || state.pendingOrders().stream().anyMatch(each -> each.sequenceNumber() >= next)) {
      synchronize();
      throw overtaken();
    }
    return state.balance(token).longValueExact();
  }

  private Order complete(Order order) throws SiteRefusal, LedgerException, IOException {
    PaymentOutcome.Refused refusal = driver.send(order);
    if (order.equals(find(order.orderId()))
        && orders.nextNumber() == order.sequenceNumber() + 1
        && order.amount() <= balanceUnits) {
      // A quorum has executed exactly this transfer, so no query is needed.
      orders.markChecked();
      balanceUnits -= order.amount();
      isInSync = true;
      return order;
    }
    synchronize();
    Order paid = find(order.orderId());
    if (paid != null) {
      return paid;
    }
    if (refusal != null && OrderDriver.isLasting(refusal)) {
      throw new SiteRefusal(
          refusal.code().name(), "no money has moved: " + OrderDriver.describe(refusal));
    }
    throw overtaken();
  }

  private IOException overtaken() {
    return new IOException("another order of " + name + " came first; try again");
  }

  private long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(site.actions().nowMillis());
  }

  private static void refuseIf(String code, @Nullable String reason) throws SiteRefusal {
    if (reason != null) {
      throw new SiteRefusal(code, reason);
    }
  }
}

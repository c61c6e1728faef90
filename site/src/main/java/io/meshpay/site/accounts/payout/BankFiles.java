package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.bank.CreditTransfer;
import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.bank.CreditTransfer.Payment;
import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.BankOrderRepository.BankOrder;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.StallSettings;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Puts the payable withdrawals of stalls and visitors into bank payment orders, each into one. An
 * order is stored with its document, so fetching it again cannot make a second one. Thread-safe.
 */
final class BankFiles {
  /** The rest waits for the next order. */
  private static final int ORDER_PAYMENTS_MAX = 5_000;

  /** Starts the recipient of a withdrawal that a visitor collects at the desk. */
  static final String DESK_PREFIX = "cash:";

  static final int UNPAID_MAX = 100_000;
  static final int LISTED_MAX = 100;

  private final Custody site;
  private final WithdrawalRepository withdrawals;
  private final BankOrderRepository orders;
  private final LongSupplier clockMillis;

  BankFiles(Custody site, PrimaryLedger ledger, LongSupplier clockMillis) {
    this.site = site;
    this.clockMillis = clockMillis;
    withdrawals = ledger.withdrawals();
    orders = new BankOrderRepository(ledger);
  }

  /** Returns a stall's payee as the recipient of a withdrawal; empty for cash. */
  static String payee(StallSettings stall) {
    return stall.paysCash() ? "" : stall.payeeName() + " " + stall.iban();
  }

  /**
   * Makes an order, unless this key has made one.
   *
   * @param rejected an order that the bank did not accept, whose payments can then be ordered again
   *     or paid in cash
   * @return null if there is nothing to pay
   */
  synchronized @Nullable BankOrder create(String key, String caller, @Nullable BankOrder rejected)
      throws SiteRefusal, LedgerException {
    BankOrder order = orders.findByKey(key);
    if (order == null) {
      if (rejected != null && !openIn(rejected, unpaid()).isEmpty()) {
        String id = rejected.id();
        site.actions().record("bank-rejected:" + id, caller, "bank-rejected", "", 0, id);
        orders.release(rejected);
      }
      List<Payment> payments = payments(unpaid());
      if (payments.isEmpty()) {
        return null;
      }
      order = store(key, caller, payments);
    }
    site.actions().record("bank-file:" + key, caller, "bank-file", "", order.units(), order.id());
    return order;
  }

  private BankOrder store(String key, String caller, List<Payment> payments)
      throws SiteRefusal, LedgerException {
    long nowMillis = clockMillis.getAsLong();
    LocalDateTime time =
        LocalDateTime.ofInstant(Instant.ofEpochMilli(nowMillis), site.plan().timeZone());
    // A repeat of a rejected order starts with the same payment, and may fall into the same second.
    while (orders.find(CreditTransfer.newId(time, payments)) != null) {
      time = time.plusSeconds(1);
    }
    String id = CreditTransfer.newId(time, payments);
    byte[] document = new CreditTransfer(id, debtor(), time, payments).write();
    BankOrder order = new BankOrder(id, nowMillis, caller, payments.size(), units(payments));
    orders.add(
        key,
        order,
        payments.stream().map(Payment::withdrawal).toList(),
        new String(document, StandardCharsets.UTF_8));
    return order;
  }

  private Debtor debtor() throws SiteRefusal {
    String reason = "it has no IBAN";
    if (!site.plan().organiserIban().isEmpty()) {
      try {
        return new Debtor(site.plan().organiserName(), site.plan().organiserIban(), null);
      } catch (IllegalArgumentException e) {
        reason = FailureText.describe(e);
      }
    }
    throw new SiteRefusal(
        "NO_BANK_ACCOUNT",
        ("cannot pay from the account under [organiser] in site.toml: %s. Correct it, and build and"
                + " install again")
            .formatted(reason));
  }

  private List<Payment> payments(List<BookedWithdrawal> unpaid) {
    return forBank(unpaid).stream()
        .filter(BookedWithdrawal::isPayable)
        .filter(each -> each.reference().isEmpty())
        .map(each -> Payment.of(each, site.token()))
        .filter(Objects::nonNull)
        .limit(ORDER_PAYMENTS_MAX)
        .toList();
  }

  /**
   * Drops what is paid in cash. A stall's payout gets the stall's current payee, so that correcting
   * an IBAN also repairs a payout that the bank has returned.
   */
  private List<BookedWithdrawal> forBank(List<BookedWithdrawal> unpaid) {
    Map<String, String> payees = new HashMap<>();
    site.stalls().forEach(each -> payees.put(each.address(), payee(each.settings())));
    List<BookedWithdrawal> result = new ArrayList<>();
    for (BookedWithdrawal each : unpaid) {
      String to = payees.getOrDefault(each.withdrawal().account(), each.withdrawal().recipient());
      if (!to.isEmpty() && !to.startsWith(DESK_PREFIX)) {
        result.add(each.withRecipient(to));
      }
    }
    return result;
  }

  private List<BookedWithdrawal> unpaid() throws LedgerException {
    return withdrawals.unpaid(UNPAID_MAX).stream()
        .filter(each -> each.withdrawal().token().equals(site.token().symbol()))
        .toList();
  }

  private static List<BookedWithdrawal> openIn(BankOrder order, List<BookedWithdrawal> unpaid) {
    return unpaid.stream().filter(each -> each.reference().equals(order.id())).toList();
  }

  private static long units(List<Payment> payments) {
    return payments.stream().mapToLong(each -> each.withdrawal().withdrawal().amount()).sum();
  }

  BankOrder order(String id) throws SiteRefusal, LedgerException {
    BankOrder order = orders.find(id);
    if (order == null) {
      throw new SiteRefusal("UNKNOWN_ORDER", "this site has no bank order with that id");
    }
    return order;
  }

  /** Returns an order's document, as long as sending it to the bank could pay nobody twice. */
  String document(BankOrder order) throws SiteRefusal, LedgerException {
    if (openIn(order, unpaid()).stream().filter(BookedWithdrawal::isPayable).count()
        < order.payments()) {
      throw new SiteRefusal(
          "ORDER_CLOSED",
          "do not send order %s to the bank: some of its payments are paid, on hold or in a later order"
              .formatted(order.id()));
    }
    return orders.document(order);
  }

  /** Records that the bank has executed an order. A later statement confirms the references. */
  synchronized void markPaid(BankOrder order, String caller) throws LedgerException {
    List<BookedWithdrawal> open = openIn(order, unpaid());
    if (!open.isEmpty()) {
      String key = "bank-paid:" + order.id();
      site.actions().record(key, caller, "bank-paid", "", order.units(), order.id());
    }
    for (BookedWithdrawal each : open) {
      var _ = withdrawals.paidByOrder(each.id(), order.id(), PayoutEndToEndId.of(each));
    }
  }

  ObjectNode toJson(BankOrder order) throws LedgerException {
    return toJson(order, unpaid());
  }

  private static ObjectNode toJson(BankOrder order, List<BookedWithdrawal> unpaid) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("order", order.id())
        .put("createdMillis", order.createdMillis())
        .put("createdBy", order.createdBy())
        .put("payments", order.payments())
        .put("units", Long.toString(order.units()))
        .put("openPayments", openIn(order, unpaid).size());
  }

  /** Describes the latest orders, what the next would contain, and what no order can pay. */
  ObjectNode overview() throws LedgerException {
    List<BookedWithdrawal> unpaid = unpaid();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode listed = json.putArray("bankOrders");
    orders.newest(LISTED_MAX).forEach(each -> listed.add(toJson(each, unpaid)));
    List<Payment> next = payments(unpaid);
    json.putObject("forBank").put("payments", next.size()).put("units", Long.toString(units(next)));
    ArrayNode manual = json.putArray("manual");
    // WithdrawalHolds lists the others.
    List<BookedWithdrawal> notHeld =
        unpaid.stream().filter(each -> each.state() != BookedWithdrawal.State.HELD).toList();
    for (BookedWithdrawal each : forBank(notHeld)) {
      String reason =
          each.isPayable() ? Payment.obstacle(each, site.token()) : "it is " + each.state().text();
      if (reason != null) {
        addManual(manual, each, reason);
      }
    }
    // The desk will soon be gone, and no other list has these.
    if (site.state().hasSalesEnded()) {
      for (BookedWithdrawal each : notHeld) {
        if (each.withdrawal().recipient().startsWith(DESK_PREFIX)) {
          addManual(
              manual,
              each,
              each.isPayable() ? "its cash was not collected" : "it is " + each.state().text());
        }
      }
    }
    return json;
  }

  private static void addManual(ArrayNode manual, BookedWithdrawal booked, String reason) {
    if (manual.size() < LISTED_MAX) {
      manual
          .addObject()
          .put("withdrawal", Long.toString(booked.id()))
          .put("to", booked.withdrawal().visibleRecipient())
          .put("units", Long.toString(booked.withdrawal().amount()))
          .put("status", booked.state().text())
          .put("reason", reason);
    }
  }
}

package io.meshpay.gateway.bank;

import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.bank.CreditTransfer.Payment;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.BankOrderRepository.BankOrder;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payees;
import io.meshpay.gateway.ledger.Payees.Payee;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.committee.Token;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * The one writer of bank files, for the console and the command line. An order is stored with its
 * document and its {@linkplain Payouts attempts} in one transaction, and is in the action log.
 *
 * @param tokens returns the token with a symbol, or null if no order may pay it
 */
public record BankOrders(
    PrimaryLedger ledger,
    Function<String, @Nullable Token> tokens,
    LongSupplier clockMillis,
    ZoneId zone) {
  /** Why nothing may be rejected while {@link WaitingList#mayHideDebits}. */
  public static final String IMPORT_UNFINISHED =
      "an unfinished import may show these transfers as paid; import that statement again first";

  /** The rest waits for the next order. */
  public static final int PAYMENTS_MAX = 10_000;

  /** So many transfers hold the ledger for a small part of a second. */
  private static final int STEP_TRANSFERS = 200;

  private static final int UNPAID_MAX = 100_000;

  private static final String RETURNED =
      "its transfer came back; it waits until the visitor enters another account, or you pay it by hand";

  /**
   * An unpaid or contradicted withdrawal.
   *
   * @param withdrawal with the recipient who would be paid now
   * @param payee null unless it is a stall's
   * @param obstacle why no bank order can pay it; null if one can once it is payable
   * @param hasFailed whether it has had attempts, and all have failed
   */
  public record Due(
      BookedWithdrawal withdrawal,
      @Nullable Payee payee,
      @Nullable String obstacle,
      boolean hasFailed) {
    /** Returns whether it is meant to be paid in cash. */
    public boolean isCash() {
      return payee == null
          ? withdrawal.withdrawal().isForDesk()
          : payee.channel() == Channel.SAFE && withdrawal.reference().isEmpty();
    }

    /** Returns whether it waits until a stall's payee is confirmed. */
    public boolean isSuspended() {
      return payee != null && payee.isSuspended() && isRedirected(withdrawal);
    }

    public boolean isOrderable() {
      return obstacle == null && withdrawal.isPayable() && withdrawal.reference().isEmpty();
    }
  }

  /** A new order and its document. */
  public record Written(BankOrder order, CreditTransfer transfer) {}

  /** Returns the withdrawals that are not paid, oldest first. */
  public List<Due> due() throws LedgerException {
    return due(ledger.withdrawals().unpaid(UNPAID_MAX));
  }

  private List<Due> due(List<BookedWithdrawal> withdrawals) throws LedgerException {
    Map<String, Payee> payees = new Payees(ledger.transactions()).all();
    Set<Long> failed = ledger.payouts().withOnlyFailedAttempts();
    Predicate<BookedWithdrawal> hasRedirect = new PayoutRedirects(ledger).redirected();
    List<Due> due = new ArrayList<>();
    for (BookedWithdrawal each : withdrawals) {
      Payee payee = payees.get(each.withdrawal().account());
      due.add(due(each, payee, failed.contains(each.id()), hasRedirect.test(each)));
    }
    return due;
  }

  /** Like {@link #due()}, for one withdrawal. */
  public Due due(BookedWithdrawal withdrawal) throws LedgerException {
    List<Payout> attempts = ledger.payouts().of(withdrawal.id());
    return due(
        withdrawal,
        new Payees(ledger.transactions()).of(withdrawal.withdrawal().account()),
        !attempts.isEmpty() && attempts.stream().noneMatch(Payout::isLive),
        /* mayHaveRedirect= */ true);
  }

  /** A payout follows its stall's payee, or its redirects, until it is paid or in a bank order. */
  private static boolean isRedirected(BookedWithdrawal booked) {
    return booked.isUnpaid() && booked.reference().isEmpty();
  }

  private Due due(
      BookedWithdrawal booked, @Nullable Payee payee, boolean hasFailed, boolean mayHaveRedirect)
      throws LedgerException {
    boolean isRedirected = isRedirected(booked);
    if (payee != null && isRedirected && payee.isSuspended()) {
      return new Due(
          booked,
          payee,
          "its payee awaits confirmation in the console, or the gateway's first start",
          hasFailed);
    }
    PayoutRedirects redirects = new PayoutRedirects(ledger);
    String redirect = payee == null && mayHaveRedirect ? redirects.recipient(booked) : null;
    String recipient = payee == null ? redirect : payee.recipient();
    BookedWithdrawal current =
        recipient != null && isRedirected ? booked.withRecipient(recipient) : booked;
    if (payee == null
        && hasFailed
        && redirects.failedAttempt(booked) != null
        && redirects.areOffered()) {
      return new Due(current, null, RETURNED, hasFailed);
    }
    return new Due(
        current,
        payee,
        Payment.obstacle(current, tokens.apply(current.withdrawal().token())),
        hasFailed);
  }

  /** Returns what the next order would pay. */
  public List<Payment> next(List<Due> due) {
    return due.stream()
        .filter(Due::isOrderable)
        .map(Due::withdrawal)
        .map(each -> Payment.of(each, tokens.apply(each.withdrawal().token())))
        .limit(PAYMENTS_MAX)
        .toList();
  }

  /** Like {@link #next(List)}, but reads little more than the first payments. */
  public List<Payment> next(int paymentsMax) throws LedgerException {
    List<Payment> payments = new ArrayList<>();
    for (long after = 0; payments.size() < paymentsMax; ) {
      List<BookedWithdrawal> page =
          ledger.withdrawals().unordered(after, paymentsMax + STEP_TRANSFERS);
      if (page.isEmpty()) {
        break;
      }
      payments.addAll(next(due(page)));
      after = page.getLast().id();
    }
    return payments.subList(0, Math.min(paymentsMax, payments.size()));
  }

  /** Returns the sum of the amounts, whatever their currencies, and at most the largest long. */
  public static long units(List<Payment> payments) {
    return payments.stream()
        .mapToLong(each -> each.withdrawal().withdrawal().amount())
        .reduce(0, (sum, each) -> sum + Math.min(each, Long.MAX_VALUE - sum));
  }

  /**
   * Orders everything that a bank can pay.
   *
   * @param key 32 hexadecimal digits that no other order has
   * @return null if there is nothing to pay
   */
  public @Nullable Written create(String key, String caller, Debtor debtor) throws LedgerException {
    return ledger
        .transactions()
        .atomically(() -> {
          List<Payment> payments = next(PAYMENTS_MAX);
          return Optional.ofNullable(
              payments.isEmpty() ? null : store(key, caller, debtor, payments));
        })
        .orElse(null);
  }

  /** Orders payments that {@link #next} has returned in the caller's transaction. */
  public Written store(String key, String caller, Debtor debtor, List<Payment> payments)
      throws LedgerException {
    BankOrderRepository orders = new BankOrderRepository(ledger);
    long nowMillis = clockMillis.getAsLong();
    LocalDateTime time = LocalDateTime.ofInstant(Instant.ofEpochMilli(nowMillis), zone);
    // A repeat of a rejected order starts with the same payment, and may fall into the same second.
    while (orders.find(CreditTransfer.newId(time, payments)) != null) {
      time = time.plusSeconds(1);
    }
    String id = CreditTransfer.newId(time, payments);
    List<Payment> numbered = new ArrayList<>();
    for (Payment each : payments) {
      numbered.add(each.withNumber(ledger.payouts().order(each.withdrawal(), id, caller)));
    }
    CreditTransfer transfer = new CreditTransfer(id, debtor, time, numbered);
    BankOrder order = new BankOrder(id, nowMillis, caller, payments.size(), units(payments));
    orders.add(key, order, new String(transfer.write(), StandardCharsets.UTF_8));
    log(ActionKind.BANK_FILE, caller, order.units(), id, key);
    return new Written(order, transfer);
  }

  /**
   * Fails transfers that the bank has not accepted, so that they can be ordered again or paid in
   * cash.
   *
   * @param isChosen selects withdrawals by their ledger id
   * @return how many have failed; those that are paid or on hold stay as they are
   */
  public int reject(String order, LongPredicate isChosen, String caller) throws LedgerException {
    return ledger.transactions().atomically(() -> failOpen(order, isChosen, caller));
  }

  private int failOpen(String order, LongPredicate isChosen, String caller) throws LedgerException {
    int failed = 0;
    for (Payout each : ledger.payouts().openIn(order)) {
      if (isChosen.test(each.withdrawalId()) && ledger.payouts().fail(each) && failed++ == 0) {
        log(ActionKind.BANK_REJECTED, caller, 0, order, order, each.withdrawalId());
      }
    }
    return failed;
  }

  /**
   * Records that the bank has executed the open transfers of an order. It works in steps, and a
   * repeat completes it after an interruption.
   */
  public void confirm(BankOrder order, String caller) throws LedgerException {
    for (List<Payout> step :
        ledger.payouts().openIn(order.id()).stream()
            .gather(Gatherers.windowFixed(STEP_TRANSFERS))
            .toList()) {
      ledger.transactions().run(() -> confirm(order, step, caller));
    }
  }

  private void confirm(BankOrder order, List<Payout> transfers, String caller)
      throws LedgerException {
    for (Payout each : transfers) {
      WithdrawalRecord withdrawal =
          Objects.requireNonNull(ledger.withdrawals().find(each.withdrawalId())).withdrawal();
      if (ledger.payouts().confirm(each, PayoutEndToEndId.of(withdrawal, each.number()))) {
        log(ActionKind.BANK_PAID, caller, order.units(), order.id(), order.id());
      }
    }
  }

  /** Returns whether sending an order to the bank now would pay nobody twice. */
  public boolean maySend(BankOrder order) throws LedgerException {
    List<Payout> open = ledger.payouts().openIn(order.id());
    for (Payout each : open) {
      if (!Objects.requireNonNull(ledger.withdrawals().find(each.withdrawalId())).isPayable()
          || ledger.payouts().of(each.withdrawalId()).stream()
              .anyMatch(other -> other.postedOverpayments() > 0)) {
        return false;
      }
    }
    return open.size() == order.payments();
  }

  private void log(ActionKind kind, String caller, long units, String order, Object... keyValues)
      throws LedgerException {
    var action = new ActionTable.Action(kind.key(keyValues), caller, kind, "", units, order);
    new ActionTable(ledger.transactions()).append(action, clockMillis.getAsLong());
  }
}

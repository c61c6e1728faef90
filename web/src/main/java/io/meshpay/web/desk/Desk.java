package io.meshpay.web.desk;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.web.desk.DeskRefusal.Code;
import io.meshpay.web.desk.GatewayClient.Decision;
import io.meshpay.web.desk.GatewayClient.Recorded;
import io.meshpay.web.desk.GatewayClient.Rejected;
import io.meshpay.web.desk.GatewayClient.Withdrawal;
import io.meshpay.web.desk.JournalEntry.State;
import io.meshpay.web.desk.Operation.Kind;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules of the cash desk. An operation is checked, journaled as started, sent to the gateway,
 * and journaled with its outcome. The gateway deduplicates by the operation's key, so repeating an
 * operation is safe at every step, even without the journal.
 *
 * <p>Operations run one at a time, so concurrent requests cannot exceed a limit together.
 */
final class Desk implements AutoCloseable {
  /** Bounds the journal and the memory that it takes. Shifts can still be closed at this limit. */
  static final int OPERATIONS_MAX = 100_000;

  /**
   * A completed operation.
   *
   * @param isRepeat whether an earlier request had already completed it
   */
  record Completed(JournalEntry entry, boolean isRepeat) {}

  /**
   * A cashier's standing.
   *
   * @param remaining what the limit still allows, in smallest units
   * @param unjournaled the cashier's recent top-ups that are in the ledger but not in this journal
   */
  record Standing(Shift shift, long remaining, List<LedgerFollower.TopUp> unjournaled) {}

  /**
   * A cash withdrawal with its amount in smallest units and its status at the desk.
   *
   * @param paidBy the cashier who paid it; empty if none did
   * @param paidMillis when it was paid; 0 if it was not
   */
  record CashWithdrawal(
      long sequenceNumber, long amount, String status, String paidBy, long paidMillis) {}

  private final DeskJournal journal;
  private final GatewayClient gateway;
  private final LedgerFollower ledger;
  private final LongSupplier clockMillis;

  /** Takes ownership of the journal. */
  Desk(
      DeskJournal journal,
      GatewayClient gateway,
      Supplier<Committee> committee,
      LongSupplier clockMillis) {
    this.journal = journal;
    this.gateway = gateway;
    this.clockMillis = clockMillis;
    ledger = new LedgerFollower(gateway, committee);
  }

  synchronized Standing standing(Cashier cashier) throws GatewayException {
    ledger.catchUp(clockMillis.getAsLong());
    Shift shift = Shift.open(cashier, journal.entries());
    List<LedgerFollower.TopUp> unjournaled =
        ledger.topUpsOf(cashier).stream()
            .filter(
                each ->
                    each.bookedMillis() > shift.afterMillis() && journal.find(each.key()) == null)
            .toList();
    return new Standing(shift, remaining(cashier), unjournaled);
  }

  /** Returns the oldest of the cashier's completed top-ups that have not reached their wallet. */
  synchronized List<JournalEntry> notArrived(Cashier cashier, int countMax)
      throws GatewayException {
    ledger.catchUp(clockMillis.getAsLong());
    return ledger.notArrived(cashier, countMax).stream()
        .flatMap(each -> Stream.ofNullable(journal.find(each.key())))
        .filter(each -> each.state() == State.DONE)
        .toList();
  }

  /** An unresolved top-up counts however old it is, because it can still be booked. */
  private long remaining(Cashier cashier) {
    long sinceMillis = clockMillis.getAsLong() - LedgerFollower.WINDOW_MILLIS;
    Map<String, Long> amounts = new HashMap<>();
    ledger.topUpsOf(cashier).forEach(each -> amounts.put(each.key(), each.amount()));
    for (JournalEntry entry : journal.entries()) {
      Operation operation = entry.operation();
      boolean counts =
          entry.is(Kind.TOP_UP, State.STARTED)
              || (entry.is(Kind.TOP_UP, State.DONE) && entry.atMillis() > sinceMillis);
      if (counts && operation.cashier().equals(cashier.name())) {
        amounts.put(operation.key(), operation.amount());
      }
    }
    long remaining = cashier.limit();
    for (long amount : amounts.values()) {
      remaining = Math.max(0, remaining - amount);
    }
    return remaining;
  }

  synchronized Completed topUp(Cashier cashier, Operation topUp)
      throws DeskRefusal, GatewayException, IOException {
    JournalEntry known = known(topUp);
    if (known == null) {
      ledger.catchUp(clockMillis.getAsLong());
      long remaining = remaining(cashier);
      // A retry that this journal has not seen must not be refused: its credit exists.
      if (topUp.amount() > remaining && gateway.findCredit(topUp.ledgerId()) == null) {
        throw new DeskRefusal(
            Code.LIMIT_EXCEEDED,
            "the top-up exceeds your limit for 24 hours: %s %s remain"
                .formatted(topUp.token().format(remaining), topUp.token().symbol()));
      }
      start(topUp);
    } else if (known.state() != State.STARTED) {
      return repeat(known, Code.CREDIT_REJECTED);
    }
    Decision decision =
        gateway.credit(
            topUp.ledgerId(), topUp.address(), topUp.token(), topUp.amount(), topUp.ledgerName());
    return finish(topUp, decision, Code.CREDIT_REJECTED);
  }

  /** Returns the visitor's withdrawals to a recipient in the cashier's currency, oldest first. */
  synchronized List<CashWithdrawal> cashWithdrawals(
      Cashier cashier, String address, String recipient) throws GatewayException {
    Map<Long, JournalEntry> handedOut = handedOut(address);
    return gateway.withdrawalsOf(address).stream()
        .filter(
            each -> each.to().equals(recipient) && each.token().equals(cashier.token().symbol()))
        .map(each -> describe(each, cashier.token(), handedOut.get(each.sequenceNumber())))
        .toList();
  }

  private static CashWithdrawal describe(
      Withdrawal booked, Token token, @Nullable JournalEntry cashOut) {
    long amount = token.parseAmount(booked.amount());
    return cashOut == null
        ? new CashWithdrawal(
            booked.sequenceNumber(),
            amount,
            booked.status(),
            Operation.cashierOf(booked.reference()),
            booked.paidMillis())
        : new CashWithdrawal(
            booked.sequenceNumber(),
            amount,
            "paid",
            cashOut.operation().cashier(),
            cashOut.atMillis());
  }

  /**
   * Returns an account's completed cash-outs by sequence number. A restored ledger forgets payouts,
   * so the journal has a veto.
   */
  private Map<Long, JournalEntry> handedOut(String address) {
    return journal.entries().stream()
        .filter(
            each ->
                each.is(Kind.CASH_OUT, State.DONE) && each.operation().address().equals(address))
        .collect(
            Collectors.toMap(
                each -> each.operation().sequenceNumber(), each -> each, (first, _) -> first));
  }

  /**
   * Records a payout. The cashier hands out the cash only after this has succeeded.
   *
   * @param recipient the {@link Secrets#cashRecipient} of the visitor's pickup secret. Only the
   *     first request is checked against it, so that a cashier can finish the operation on another
   *     phone.
   */
  synchronized Completed cashOut(Operation cashOut, String recipient)
      throws DeskRefusal, GatewayException, IOException {
    JournalEntry known = known(cashOut);
    if (known != null && known.state() != State.STARTED) {
      return repeat(known, Code.NOT_PAYABLE);
    }
    Withdrawal withdrawal = claimable(cashOut);
    if (withdrawal == null || (known == null && !withdrawal.to().equals(recipient))) {
      if (known != null) {
        var _ = append(cashOut, State.REFUSED);
      }
      throw new DeskRefusal(
          Code.NOT_PAYABLE,
          "do not hand out cash: no payable cash withdrawal matches this pickup code");
    }
    if (known == null) {
      start(cashOut);
    }
    return finish(cashOut, gateway.claim(withdrawal, cashOut.ledgerReference()), Code.NOT_PAYABLE);
  }

  /** Returns the withdrawal if it is payable or this same operation has claimed it. */
  private @Nullable Withdrawal claimable(Operation cashOut) throws GatewayException {
    if (handedOut(cashOut.address()).containsKey(cashOut.sequenceNumber())) {
      return null;
    }
    return gateway.withdrawalsOf(cashOut.address()).stream()
        .filter(
            each ->
                each.sequenceNumber() == cashOut.sequenceNumber()
                    && each.to().startsWith(Secrets.CASH_PREFIX))
        .filter(each -> each.token().equals(cashOut.token().symbol()))
        .filter(each -> cashOut.token().parseAmount(each.amount()) == cashOut.amount())
        .filter(
            each ->
                each.status().equals("payable")
                    || each.reference().equals(cashOut.ledgerReference()))
        .findFirst()
        .orElse(null);
  }

  /** Closes the cashier's shift. This does not need the gateway. */
  synchronized Completed closeShift(Cashier cashier, Operation closing)
      throws DeskRefusal, IOException {
    JournalEntry known = known(closing);
    if (known != null) {
      return new Completed(known, true);
    }
    Shift shift = Shift.open(cashier, journal.entries());
    if (!shift.unresolved().isEmpty()) {
      throw new DeskRefusal(
          Code.SHIFT_UNRESOLVED,
          "the shift has operations with an unknown outcome; repeat them before you close it");
    }
    if (shift.entries().isEmpty()) {
      requireRoom();
    }
    return new Completed(append(closing, State.DONE), false);
  }

  synchronized Shift shiftClosedBy(Cashier cashier, Operation closing) {
    return Shift.closedBy(closing.key(), cashier, journal.entries());
  }

  private @Nullable JournalEntry known(Operation operation) throws DeskRefusal {
    JournalEntry known = journal.find(operation.key());
    if (known != null && !known.operation().equals(operation)) {
      throw new DeskRefusal(
          Code.KEY_REUSED, "idempotency key reused with a different request; use a new key");
    }
    return known;
  }

  private static Completed repeat(JournalEntry known, Code ifRefused) throws DeskRefusal {
    if (known.state() == State.REFUSED) {
      throw new DeskRefusal(ifRefused, "the gateway has already refused this operation");
    }
    return new Completed(known, true);
  }

  private void start(Operation operation) throws DeskRefusal, IOException {
    requireRoom();
    var _ = append(operation, State.STARTED);
  }

  private void requireRoom() throws DeskRefusal {
    if (journal.entries().size() >= OPERATIONS_MAX) {
      throw new DeskRefusal(
          Code.JOURNAL_FULL,
          "the desk journal is full; close all shifts, stop the web node and move "
              + DeskJournal.FILE
              + " aside");
    }
  }

  private Completed finish(Operation operation, Decision decision, Code ifRejected)
      throws DeskRefusal, IOException {
    return switch (decision) {
      case Recorded recorded -> new Completed(append(operation, State.DONE), !recorded.isNew());
      case Rejected rejected -> {
        var _ = append(operation, State.REFUSED);
        throw new DeskRefusal(ifRejected, rejected.reason());
      }
    };
  }

  private JournalEntry append(Operation operation, State state) throws IOException {
    JournalEntry entry = new JournalEntry(operation, state, clockMillis.getAsLong());
    journal.append(entry);
    return entry;
  }

  @Override
  public synchronized void close() throws IOException {
    journal.close();
  }
}

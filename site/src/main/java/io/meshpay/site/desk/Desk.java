package io.meshpay.site.desk;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.desk.DeskRefusal.Code;
import io.meshpay.site.desk.GatewayClient.Decision;
import io.meshpay.site.desk.GatewayClient.Recorded;
import io.meshpay.site.desk.GatewayClient.Rejected;
import io.meshpay.site.desk.GatewayClient.Withdrawal;
import io.meshpay.site.desk.JournalEntry.State;
import io.meshpay.site.desk.Operation.Kind;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules of the cash desk. The journal has the state of each operation:
 *
 * <pre>
 * new -checks pass-> STARTED -the gateway records it-> DONE
 *                       +----it is refused--------> REFUSED
 * </pre>
 *
 * <p>An operation that needs no gateway, such as closing a shift, goes straight to DONE.
 * Invariants:
 *
 * <ul>
 *   <li>STARTED is durable before the gateway is asked to move money. It lasts until a request with
 *       the same key learns the outcome. DONE and REFUSED are final.
 *   <li>A key names one operation. The gateway deduplicates by it, so repeating an operation is
 *       safe at every step, even without the journal.
 *   <li>A STARTED top-up counts towards the cashier's limit and the balance cap. Operations run one
 *       at a time, so concurrent requests cannot exceed either together.
 *   <li>A withdrawal that the journal shows as paid is not paid again, whatever a restored ledger
 *       says.
 * </ul>
 */
final class Desk implements AutoCloseable {
  /** Bounds the journal and the memory that it takes. Shifts can still be closed at this limit. */
  static final int OPERATIONS_MAX = 100_000;

  /** Further operations that a full journal accepts from organisers, who must be able to revoke. */
  private static final int ORGANISER_RESERVE = 10_000;

  /** Checks an operation that does not involve the gateway, and carries it out. */
  @FunctionalInterface
  interface LocalStep {
    /** It runs again after a crash that came before the journal's entry. */
    void run(Collection<JournalEntry> journal) throws DeskRefusal, IOException;
  }

  /**
   * A top-up of a visitor.
   *
   * @param ageMillis by the node's clock
   * @param corrected what corrections have taken back, including those with an unknown outcome
   * @param confirmed the visitor's confirmation of a correction that is yet to be recorded
   */
  record PastTopUp(
      JournalEntry entry, long ageMillis, long corrected, @Nullable CashWithdrawal confirmed) {}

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
  private final CardClient cards;
  private final TopUpPolicy policy;
  private final LedgerFollower ledger;
  private final LongSupplier clockMillis;

  /** Takes ownership of the journal. */
  Desk(
      DeskJournal journal,
      GatewayClient gateway,
      TopUpPolicy policy,
      Supplier<Committee> committee,
      LongSupplier clockMillis) {
    this.journal = journal;
    this.gateway = gateway;
    this.policy = policy;
    this.clockMillis = clockMillis;
    cards = new CardClient(gateway);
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

  /**
   * Returns what the limit still allows, without asking the gateway. An unresolved top-up counts
   * however old it is, because it can still be booked. A correction reduces only its own top-up, so
   * that of an old one frees nothing.
   */
  synchronized long remaining(Cashier cashier) {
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
      } else if (entry.is(Kind.CORRECTION, State.DONE)) {
        amounts.computeIfPresent(operation.topUp(), (_, amount) -> amount - operation.amount());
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
      DeskRefusal refusal = refusalOf(cashier, topUp);
      // A retry that this journal has not seen must not be refused: its credit exists.
      if (refusal != null && gateway.findCredit(topUp.ledgerId()) == null) {
        throw refusal;
      }
      var _ = start(topUp);
    } else if (known.state() != State.STARTED) {
      return repeat(known, Code.CREDIT_REJECTED);
    }
    return finish(topUp, topUp.book(gateway), Code.CREDIT_REJECTED);
  }

  private @Nullable DeskRefusal refusalOf(Cashier cashier, Operation topUp)
      throws GatewayException {
    Token token = topUp.token();
    if (policy.hasSalesEnded()) {
      return new DeskRefusal(Code.SALES_ENDED, "sales have ended, so the desk only pays out");
    }
    if (!topUp.serial().isEmpty()) {
      try {
        cards.checkTopUp(topUp);
      } catch (DeskRefusal e) {
        return e;
      }
    }
    ledger.catchUp(clockMillis.getAsLong());
    long remaining = remaining(cashier);
    if (topUp.amount() > remaining) {
      return new DeskRefusal(
          Code.LIMIT_EXCEEDED,
          "the top-up exceeds your limit for 24 hours: %s %s remain"
              .formatted(token.format(remaining), token.symbol()));
    }
    Long room = room(topUp.address(), token);
    return room == null || topUp.amount() <= room
        ? null
        : new DeskRefusal(
            Code.CAP_EXCEEDED,
            "the top-up exceeds the balance cap: this account can take %s %s more"
                .formatted(token.format(room), token.symbol()));
  }

  /** Returns how much a wallet can take below the balance cap, or null if there is no cap. */
  synchronized @Nullable Long room(String address, Token token) throws GatewayException {
    Long cap = policy.capUnits(token);
    if (cap == null) {
      return null;
    }
    // Money moves from unresolved to booked to paid. Reading in that order may count a top-up
    // twice, but never misses one.
    BigInteger room = BigInteger.valueOf(cap);
    for (JournalEntry entry : journal.entries()) {
      Operation operation = entry.operation();
      if (entry.is(Kind.TOP_UP, State.STARTED)
          && operation.address().equals(address)
          && gateway.findCredit(operation.ledgerId()) == null) {
        room = room.subtract(BigInteger.valueOf(operation.amount()));
      }
    }
    return room.subtract(policy.holdings(address))
        .max(BigInteger.ZERO)
        .min(BigInteger.valueOf(cap))
        .longValueExact();
  }

  /** Returns a visitor's newest top-ups by any cashier of this currency, except refused ones. */
  synchronized List<PastTopUp> topUpsOf(String address, Token token, int countMax)
      throws GatewayException {
    List<JournalEntry> topUps =
        journal.entries().stream()
            .filter(each -> each.operation().kind() == Kind.TOP_UP && each.state() != State.REFUSED)
            .filter(each -> each.operation().address().equals(address))
            .filter(each -> each.operation().token().equals(token))
            .toList();
    if (topUps.isEmpty()) {
      return List.of();
    }
    List<Withdrawal> withdrawals = gateway.withdrawalsOf(address);
    List<PastTopUp> found = new ArrayList<>();
    for (JournalEntry entry : topUps.reversed().subList(0, Math.min(countMax, topUps.size()))) {
      Operation topUp = entry.operation();
      long corrected = corrected(topUp);
      CashWithdrawal confirmed =
          describe(withdrawals, address, Secrets.correctionRecipient(topUp.key()), token).stream()
              .filter(each -> each.status().equals("payable"))
              .filter(each -> each.amount() <= topUp.amount() - corrected)
              .findFirst()
              .orElse(null);
      found.add(
          new PastTopUp(entry, clockMillis.getAsLong() - entry.atMillis(), corrected, confirmed));
    }
    return found;
  }

  private long corrected(Operation topUp) {
    return journal.entries().stream()
        .filter(
            each -> each.operation().topUp().equals(topUp.key()) && each.state() != State.REFUSED)
        .mapToLong(each -> each.operation().amount())
        .sum();
  }

  /**
   * Takes back a part of a top-up, or all of it. The visitor has confirmed that by signing a
   * withdrawal that names the top-up, and the gateway has verified its certificate. The correction
   * is that withdrawal's payout, which the ledger records once.
   *
   * <p>Only the cashier of the top-up may correct it, because a mistyped amount moves no cash and
   * would otherwise leave two drawers wrong.
   *
   * @param holder confirms the correction of a card's top-up, as for {@link #cashOutCard}
   */
  synchronized Completed correct(Operation correction, CardHolder holder)
      throws DeskRefusal, GatewayException, IOException {
    if (known(correction) == null) {
      JournalEntry entry = journal.find(correction.topUp());
      if (entry == null
          || !entry.is(Kind.TOP_UP, State.DONE)
          || !entry.operation().cashier().equals(correction.cashier())
          || !entry.operation().address().equals(correction.address())
          || correction.amount() > entry.operation().amount() - corrected(entry.operation())) {
        throw new DeskRefusal(
            Code.NOT_CORRECTABLE,
            "you can correct only your own completed top-ups, by at most what is left of them");
      }
    }
    String recipient = Secrets.correctionRecipient(correction.topUp());
    return correction.serial().isEmpty()
        ? cashOut(correction, recipient)
        : cashOutCard(correction, holder, recipient);
  }

  /** Returns the visitor's withdrawals to a recipient in the cashier's currency, oldest first. */
  synchronized List<CashWithdrawal> cashWithdrawals(
      Cashier cashier, String address, String recipient) throws GatewayException {
    return describe(gateway.withdrawalsOf(address), address, recipient, cashier.token());
  }

  private List<CashWithdrawal> describe(
      List<Withdrawal> withdrawals, String address, String recipient, Token token) {
    return withdrawals.stream()
        .filter(each -> each.to().equals(recipient) && each.token().equals(token.symbol()))
        .map(each -> describe(each, token, handedOut(address).get(each.sequenceNumber())))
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
        .filter(each -> each.isPayout() && each.operation().address().equals(address))
        .collect(
            Collectors.toMap(
                each -> each.operation().sequenceNumber(), each -> each, (first, _) -> first));
  }

  /**
   * Records a payout. The cashier hands out the cash only after this has succeeded.
   *
   * @param recipient the {@link Secrets#cashRecipient} of the visitor's pickup secret. For a
   *     wallet, only the first request is checked against it, so that a cashier can finish the
   *     operation on another phone.
   */
  synchronized Completed cashOut(Operation cashOut, String recipient)
      throws DeskRefusal, GatewayException, IOException {
    JournalEntry known = known(cashOut);
    if (known != null && known.state() != State.STARTED) {
      return repeat(known, Code.NOT_PAYABLE);
    }
    Withdrawal withdrawal = claimable(cashOut);
    boolean isMatched = known != null && cashOut.serial().isEmpty();
    if (withdrawal == null || !(isMatched || withdrawal.to().equals(recipient))) {
      if (known != null) {
        var _ = append(cashOut, State.REFUSED);
      }
      throw new DeskRefusal(
          Code.NOT_PAYABLE,
          "do not hand out cash: no payable cash withdrawal matches this request");
    }
    if (known == null) {
      var _ = start(cashOut);
    }
    return finish(cashOut, gateway.claim(withdrawal, cashOut.ledgerReference()), Code.NOT_PAYABLE);
  }

  /**
   * Has the gateway withdraw from a card, and records the payout as for a wallet. Cashiers who have
   * scanned a card at the same time name the same sequence number, so there is one withdrawal, and
   * one of them claims it. One that nobody has claimed is paid by naming its number again.
   */
  synchronized Completed cashOutCard(Operation cashOut, CardHolder holder, String recipient)
      throws DeskRefusal, GatewayException, IOException {
    if (startOnCard(cashOut, holder).state() == State.STARTED) {
      try {
        cards.withdraw(cashOut, recipient);
      } catch (DeskRefusal e) {
        var _ = append(cashOut, State.REFUSED);
        throw e;
      }
    }
    return cashOut(cashOut, recipient);
  }

  /**
   * Carries out an operation on a card that moves no cash.
   *
   * @param secret the new PIN, or the code of the new card
   */
  synchronized Completed changeCard(Operation change, CardHolder holder, String secret)
      throws DeskRefusal, GatewayException, IOException {
    JournalEntry entry = startOnCard(change, holder);
    if (entry.state() != State.STARTED) {
      return repeat(entry, Code.CARD_REFUSED);
    }
    try {
      cards.change(change, secret);
    } catch (DeskRefusal e) {
      var _ = append(change, State.REFUSED);
      throw e;
    }
    return new Completed(append(change, State.DONE), false);
  }

  /**
   * Returns the operation's entry. Only the first request must prove the holder: the operation
   * itself may change the PIN, and a cashier may finish it on another phone.
   */
  private JournalEntry startOnCard(Operation operation, CardHolder holder)
      throws DeskRefusal, GatewayException, IOException {
    JournalEntry known = known(operation);
    if (known != null) {
      return known;
    }
    cards.authorize(operation, holder);
    return start(operation);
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
    shift.requireResolved();
    if (shift.entries().isEmpty()) {
      requireRoom(OPERATIONS_MAX);
    }
    return new Completed(append(closing, State.DONE), false);
  }

  synchronized Shift shiftClosedBy(Cashier cashier, Operation closing) {
    return Shift.all(cashier, journal.entries()).stream()
        .filter(each -> each.isClosedBy(closing))
        .findFirst()
        .orElseThrow();
  }

  /** Carries out an organiser's operation, once. This does not need the gateway. */
  synchronized void performLocally(Operation operation, LocalStep step)
      throws DeskRefusal, IOException {
    if (known(operation) == null) {
      requireRoom(OPERATIONS_MAX + ORGANISER_RESERVE);
      step.run(journal.entries());
      var _ = append(operation, State.DONE);
    }
  }

  /** Returns the latest entry of each operation, oldest first. */
  synchronized List<JournalEntry> entries() {
    return List.copyOf(journal.entries());
  }

  /** Returns the completed top-ups that the ledger does not have, because it was restored. */
  synchronized List<JournalEntry> missingInLedger() throws GatewayException {
    List<JournalEntry> missing = notSeenInLedger();
    // A replay renames recovered credits in place, behind the follower's position.
    if (!missing.isEmpty()
        && gateway.findCredit(missing.getFirst().operation().ledgerId()) != null) {
      ledger.forget();
      return notSeenInLedger();
    }
    return missing;
  }

  private List<JournalEntry> notSeenInLedger() throws GatewayException {
    ledger.catchUp(clockMillis.getAsLong());
    return journal.entries().stream()
        .filter(each -> each.is(Kind.TOP_UP, State.DONE) && ledger.lacks(each.operation().key()))
        .toList();
  }

  /** Gives a restored ledger what it lacks. Cashiers can work meanwhile. */
  LedgerReplay replay() throws GatewayException {
    List<JournalEntry> entries = new ArrayList<>(missingInLedger());
    entries().stream().filter(JournalEntry::isPayout).forEach(entries::add);
    return LedgerReplay.run(gateway, entries);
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

  private JournalEntry start(Operation operation) throws DeskRefusal, IOException {
    requireRoom(OPERATIONS_MAX);
    return append(operation, State.STARTED);
  }

  private void requireRoom(int operationsMax) throws DeskRefusal {
    if (journal.entries().size() >= operationsMax) {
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

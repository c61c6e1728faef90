package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankBooking.Decision;
import io.meshpay.gateway.ledger.BankEntry;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.CreditLimits;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.list.PayeeAddress;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The treasurer's decisions about waiting entries and failed transfers, for the console and the
 * command line. Make every change in a transaction, which a refusal must roll back.
 *
 * <ul>
 *   <li>Only a waiting entry can be booked, so the second of two treasurers is refused.
 *   <li>Undoing posts the opposite. What has been paid since stays paid, as an overpayment.
 *   <li>An entry credits an address at most once, however often it is booked and undone.
 *   <li>The parts of a split add up to their entry, which stays split while any of them is booked.
 * </ul>
 *
 * @param iban the organiser's account; empty if only the bank orders name it
 */
public record BankBookings(
    PrimaryLedger ledger, Committee committee, String iban, LongSupplier clockMillis) {
  /**
   * An attempt to pay a withdrawal by bank, and where it went, which may have been corrected since.
   */
  public record Transfer(Payout attempt, WithdrawalRecord withdrawal, String to) {
    /** Returns its EndToEndId. One that was made by hand has none, and gets a similar name. */
    public String id() {
      return PayoutEndToEndId.of(withdrawal, attempt.number())
          + (attempt.number() == 0 ? "-" + attempt.id() : "");
    }

    /** Returns what has become of its money, whether or not that was owed. */
    public Payout.State state() {
      return attempt.postedOverpayments() > 0 ? Payout.State.DONE : attempt.state();
    }
  }

  private static final Pattern TRANSFER_ID =
      Pattern.compile("MP-([0-9]{1,18})-\\w+(?:-([0-9]{1,18}))?");

  /** A transaction that acts on a list. */
  @FunctionalInterface
  public interface Change<T> {
    T run(WaitingList list) throws SiteRefusal, LedgerException, IOException;
  }

  /**
   * Derives the list and makes a change, and starts again if the list was no longer current. Call
   * it outside of a transaction.
   */
  public <T> T withList(Change<T> change) throws SiteRefusal, LedgerException, IOException {
    for (int attempts = 1; ; attempts++) {
      WaitingList list = list();
      list.entries().forEach(StatementEntry::id); // The transaction need not hash them.
      try {
        return change.run(list);
      } catch (WaitingList.StaleException e) {
        e.allowRetry(attempts);
      }
    }
  }

  public WaitingList list() throws LedgerException {
    return new WaitingList(ledger, committee, iban, List.of(), new Reconciliation());
  }

  /** Returns all transfers, newest first. */
  public List<Transfer> transfers() throws LedgerException {
    List<Transfer> transfers = new ArrayList<>();
    for (Payout each : ledger.payouts().transfers().reversed()) {
      transfers.add(describe(each));
    }
    return transfers;
  }

  private Transfer describe(Payout attempt) throws LedgerException {
    BookedWithdrawal booked = ledger.withdrawals().find(attempt.withdrawalId());
    WithdrawalRecord withdrawal = Objects.requireNonNull(booked).withdrawal();
    String to = withdrawal.withRecipient(ledger.payouts().payee(attempt)).visibleRecipient();
    return new Transfer(attempt, withdrawal, to);
  }

  private @Nullable Transfer find(String id) throws LedgerException {
    Matcher parts = TRANSFER_ID.matcher(id);
    if (parts.matches()) {
      long attemptId = Long.parseLong(Objects.toString(parts.group(2), "0"));
      for (Payout each : ledger.payouts().transfers(Long.parseLong(parts.group(1)), attemptId)) {
        Transfer transfer = describe(each);
        if (transfer.id().equals(id)) {
          return transfer;
        }
      }
    }
    return null;
  }

  private Transfer transfer(String id) throws SiteRefusal, LedgerException {
    Transfer transfer = find(id);
    if (transfer == null) {
      throw new SiteRefusal(
          "UNKNOWN_PAYOUT", "the ledger has no such transfer; choose one from its list");
    }
    return transfer;
  }

  /**
   * Marks a transfer as failed, or a failed one as paid after all. Only an overpayment that no
   * statement shows needs a finalized upgrade, because release 1.1.0 would count its debit again.
   */
  public void mark(String id, boolean hasFailed, String caller)
      throws SiteRefusal, LedgerException {
    Transfer transfer = transfer(id);
    Payout attempt = transfer.attempt();
    if (!hasFailed
        && !attempt.isLive()
        && attempt.debits() == 0
        && ledger.payouts().live(attempt.withdrawalId()) != null
        && !new BankLineRepository(ledger).allowsLevel2()) {
      throw new SiteRefusal(
          "NOT_FINALIZED",
          "another payout has replaced this transfer, and marking both as paid needs a finalized upgrade; import the statement with its debit, mark the other one as failed if it was not made, or run \"meshpay gateway finalize\", at a site \"meshpay site finalize\"");
    }
    if (!(hasFailed ? ledger.payouts().markFailed(attempt) : ledger.payouts().markPaid(attempt))) {
      throw new SiteRefusal(
          "TRANSFER_CHANGED",
          "this transfer is already marked so, or a statement contradicts the mark; list the transfers again");
    }
    ActionKind kind = hasFailed ? ActionKind.TRANSFER_FAILED : ActionKind.TRANSFER_PAID;
    log(caller, kind, transfer.withdrawal().amount(), id);
  }

  /**
   * Books waiting entries.
   *
   * @param isConfirmed whether the treasurer has checked that a risky booking counts nothing twice
   */
  public void book(WaitingList list, Set<String> ids, Decision decision, boolean isConfirmed)
      throws SiteRefusal, LedgerException {
    list.requireCurrent();
    Choice choice = decision.choice();
    if (!(choice == Choice.SPLIT ? list.canSplit() : list.canBook())) {
      throw new SiteRefusal(
          "NOT_FINALIZED",
          (list.canBook() ? "splitting" : "booking")
              + " an entry needs a finalized upgrade; run \"meshpay gateway finalize\", or at a site \"meshpay site finalize\"");
    }
    boolean hasSubject =
        choice == Choice.TOP_UP || choice == Choice.SPLIT || choice.namesTransfer();
    require(
        hasSubject != decision.subject().isEmpty(),
        "give an address for a top-up, a transfer for a payout, parts for a split, and otherwise none of them");
    require(
        ids.size() == 1 || (!hasSubject && choice.source() == null),
        "book such entries one by one");
    require(
        decision.chargeUnits() == 0 || choice.namesTransfer() || choice.source() != null,
        "only a payout or a deposit has a charge");
    List<StatementEntry> entries =
        list.waiting().stream().filter(each -> ids.contains(each.id())).toList();
    if (entries.size() != ids.size()) {
      throw changed();
    }
    if (choice == Choice.SPLIT) {
      split(list, entries.getFirst(), decision);
      return;
    }
    for (StatementEntry entry : entries) {
      if (entry.isIgnoredBy(choice)) {
        String risk = "entry %s names a payout or a wallet, or is a return".formatted(entry.id());
        require(ids.size() == 1, risk + ", so book it by itself");
        confirm(isConfirmed, risk + ", and this booking ignores that");
      }
    }
    for (StatementEntry entry : entries) {
      WaitReason reason = Objects.requireNonNull(entry.reason());
      if (choice == Choice.TOP_UP || choice == Choice.FAILED_PAYOUT) {
        require(entry.line().isCredit(), "it is a debit");
        confirm(isConfirmed || !reason.isRisky, reason.text);
      }
      String link =
          switch (choice) {
            case TOP_UP -> topUp(list, entry, decision.subject(), isConfirmed);
            case PAYOUT, FAILED_PAYOUT -> linkTransfer(list, entry, decision, isConfirmed);
            case SAFE_DEPOSIT, TERMINAL_DEPOSIT -> linkDeposit(list, entry, decision, isConfirmed);
            case CHARGE, OVERPAYMENT, RECORDED, NOT_OURS, SPLIT -> "";
          };
      post(entry, decision, link, 1);
      if (choice == Choice.OVERPAYMENT && entry.line().isCredit()) {
        require(
            ledger
                    .journal()
                    .movements(Posting.OVERPAYMENTS, entry.line().currency())
                    .values()
                    .stream()
                    .reduce(0L, Long::sum)
                >= 0,
            "it is more than was overpaid");
      }
      list.repository.addBooking(entry.line(), decision, link, clockMillis.getAsLong());
      log(decision.caller(), ActionKind.BOOK_ENTRIES, loggedUnits(entry, decision), choice.text());
    }
  }

  /** It posts nothing. The parts keep what the entry names, and so need the same confirmations. */
  private void split(WaitingList list, StatementEntry entry, Decision typed)
      throws SiteRefusal, LedgerException {
    require(entry.part() == 0, "it is a part; undo the split, and split the whole entry again");
    require(
        !entry.has(BankLine.Kind.TOP_UP) && entry.reason() != WaitReason.INTERRUPTED,
        "it names one address or transfer, so book it as a whole");
    long restUnits = Math.abs(units(entry));
    Token token = Objects.requireNonNull(committee.tokenBySymbol(entry.line().currency()));
    List<Long> parts = new ArrayList<>();
    try {
      typed.parts().forEach(each -> parts.add(token.parseAmount(each)));
    } catch (IllegalArgumentException e) {
      require(false, "a part is invalid: " + FailureText.describe(e));
    }
    require(
        parts.size() > 1 && parts.size() <= EntryParts.PARTS_MAX,
        "give 2 to " + EntryParts.PARTS_MAX + " parts");
    String sum = "the parts must add up to " + token.format(restUnits);
    for (long units : parts) {
      require(units <= restUnits, sum);
      restUnits -= units;
    }
    require(restUnits == 0, sum);
    String amounts = parts.stream().map(token::format).collect(Collectors.joining("+"));
    Decision decision = new Decision(Choice.SPLIT, amounts, 0, typed.caller());
    list.repository.addBooking(entry.line(), decision, "", clockMillis.getAsLong());
    log(decision.caller(), ActionKind.BOOK_ENTRIES, 0, Choice.SPLIT.text());
  }

  /**
   * Undoes an entry's booking.
   *
   * @param number the booking that the caller has seen; null for whichever is in force
   */
  public void undo(WaitingList list, String id, @Nullable Long number, String caller)
      throws SiteRefusal, LedgerException {
    list.requireCurrent();
    StatementEntry entry =
        list.entries().stream()
            .filter(each -> each.id().equals(id))
            .findAny()
            .orElseThrow(BankBookings::changed);
    BankBooking booking = entry.booking();
    if (booking == null || (number != null && number != booking.number())) {
      throw changed();
    }
    if (entry.parts.stream().anyMatch(each -> each.booking() != null)) {
      throw new SiteRefusal(
          "BOOKING_MISMATCH", "cannot undo the split while a part is booked; undo that first");
    }
    Decision decision = booking.decision();
    if (decision.choice().namesTransfer()) {
      ledger
          .payouts()
          .unlink(
              transfer(decision.subject()).attempt(),
              entry.line().isCredit(),
              Payout.State.valueOf(booking.link()));
    } else if (decision.choice() == Choice.TOP_UP) {
      postFromBank(entry, Posting.Kind.OVERPAYMENT, Posting.OVERPAYMENTS, units(entry));
    }
    post(entry, decision, booking.link(), -1);
    list.repository.markUndone(booking);
    log(caller, ActionKind.UNDO_BOOKING, loggedUnits(entry, decision), decision.choice().text());
  }

  /** Returns the key of the credit. It follows from the bank's data, and so outlives a restore. */
  private String topUp(WaitingList list, StatementEntry entry, String typed, boolean isConfirmed)
      throws SiteRefusal, LedgerException {
    String address = PayeeAddress.parse(typed);
    long units = units(entry);
    Function<String, Credit> credit =
        key -> new Credit(key, address, entry.line().currency(), units, entry.line().partyName());
    List<String> undone =
        entry.bookings.stream()
            .filter(each -> each.decision().choice() == Choice.TOP_UP)
            .map(BankBooking::link)
            .toList();
    List<Credit> earlier =
        ledger
            .preview(
                Stream.concat(undone.stream(), entry.creditKeys.stream())
                    .distinct()
                    .map(credit)
                    .toList())
            .stream()
            .filter(each -> !each.isNew())
            .map(CreditBooking::credit)
            .toList();
    String key =
        earlier.stream()
            .filter(each -> each.account().equals(address))
            .map(Credit::requestId)
            .findFirst()
            .orElse(null);
    if (key == null) {
      for (Credit each : earlier) {
        require(
            undone.contains(each.requestId()),
            "it was already credited to " + each.account() + "; book it with that address");
        confirm(isConfirmed, "it was already credited to " + each.account());
      }
      confirm(
          isConfirmed || !hasOtherTopUp(list, entry, credit),
          "the entry has had a top-up while it was split differently, or not at all");
      List<String> lost =
          list.history
              .twins(entry.whole())
              .filter(StatementEntry::awaitsLostTopUp)
              .map(StatementEntry::id)
              .distinct()
              .toList();
      require(
          lost.isEmpty(),
          "a restore has recovered what may be its top-up; first book that again for entry "
              + String.join(" or ", lost));
      confirm(
          isConfirmed
              || new RecoveryRepository(ledger)
                  .unmatched().stream()
                      .map(RecoveryRepository.Unmatched::credit)
                      .noneMatch(each -> each.account().equals(address) && each.amount() == units),
          "a restore has recovered an equal top-up of this address");
      key =
          earlier.isEmpty()
              ? entry.creditKeys.getFirst()
              : earlier.getFirst().requestId() + "/" + address;
    }
    String violation = CreditLimits.violation(committee, credit.apply(key));
    require(violation == null, String.valueOf(violation));
    ledger.book(List.of(credit.apply(key)), Channel.BANK);
    postFromBank(
        entry, Posting.Kind.OVERPAYMENT, Posting.OVERPAYMENTS, undone.contains(key) ? -units : 0);
    return key;
  }

  /**
   * Whether an undone or lost top-up has issued some of the same money under another key. Those of
   * the present parts cannot have, because these add up.
   */
  private boolean hasOtherTopUp(
      WaitingList list, StatementEntry entry, Function<String, Credit> credit)
      throws LedgerException {
    StatementEntry whole = entry.whole();
    return entry
            .family()
            .filter(each -> !whole.leaves().contains(each))
            .flatMap(each -> each.bookings.stream())
            .anyMatch(each -> each.decision().choice() == Choice.TOP_UP)
        || list.credits.hasLostPart(whole)
        || (entry.part() > 0
            && !ledger.preview(whole.creditKeys.stream().map(credit).toList()).stream()
                .allMatch(CreditBooking::isNew));
  }

  /** Returns the transfer's state before any booking, so that they can be undone in any order. */
  private String linkTransfer(
      WaitingList list, StatementEntry entry, Decision decision, boolean isConfirmed)
      throws SiteRefusal, LedgerException {
    Transfer transfer = transfer(decision.subject());
    BankLine line = entry.line();
    require(line.isCredit() == (decision.choice() == Choice.FAILED_PAYOUT), "it is a credit");
    long grossUnits = (units(entry) + decision.chargeUnits()) * (line.isCredit() ? 1 : -1);
    require(
        grossUnits == transfer.withdrawal().amount()
            && line.currency().equals(transfer.withdrawal().token()),
        "its amount must differ from the transfer's by exactly the charge");
    // Equal amounts hide a mix-up from the balance. A transfer by hand may quote an earlier one.
    String named = PayoutEndToEndId.find(entry.any(each -> each.references().endToEndId()));
    long withdrawalId = transfer.attempt().withdrawalId();
    if (!named.equals(transfer.id())) {
      Transfer other = find(named);
      if (other != null
          && (other.attempt().withdrawalId() != withdrawalId || transfer.attempt().number() != 0)) {
        // A debit for several payouts may name only one of them.
        require(entry.part() > 0, "the bank says that it belongs to transfer " + named);
        confirm(isConfirmed, "the whole entry names transfer " + named);
      }
      for (Payout sibling : ledger.payouts().of(withdrawalId).reversed()) {
        if (line.isCredit()
            && transfer.attempt().isLive()
            && ledger.payouts().isMarkedFailed(sibling)) {
          confirm(
              isConfirmed,
              "it may be the return of " + describe(sibling).id() + ", which was marked as failed");
        }
      }
    }
    String party = entry.any(BankLine::partyAccount);
    if (!party.isEmpty() && !named.equals(transfer.id())) {
      BankRecipient payee = BankRecipient.find(transfer.to());
      confirm(
          isConfirmed || (payee != null && payee.iban().equalsIgnoreCase(party)),
          "the entry names the account " + party + ", but this transfer went to " + transfer.to());
    }
    String reference =
        line.reference().substring(0, Math.min(line.reference().length(), Credit.TEXT_MAX));
    LocalDate day = Objects.requireNonNullElse(line.day(), LocalDate.EPOCH);
    require(
        ledger
            .payouts()
            .link(
                transfer.attempt(),
                new BankEntry(line.isCredit(), 0, entry.id(), List.of(reference), day)),
        "another entry already shows that for this transfer");
    return list.bookings.stream()
        .filter(each -> !each.isUndone() && each.decision().subject().equals(transfer.id()))
        .map(BankBooking::link)
        .findFirst()
        .orElse(transfer.attempt().state().name());
  }

  private String linkDeposit(
      WaitingList list, StatementEntry entry, Decision decision, boolean isConfirmed)
      throws SiteRefusal {
    long grossUnits = units(entry) + decision.chargeUnits();
    require(Long.signum(grossUnits) == Long.signum(units(entry)), "the charge is too large");
    List<Long> recorded =
        list.openDeposits().stream()
            .filter(each ->
                each.channel() == decision.choice().source()
                    && each.token().equals(entry.line().currency()))
            .map(Posting::units)
            .toList();
    if (recorded.contains(grossUnits)) {
      return BankBooking.LINKED;
    }
    confirm(
        isConfirmed || recorded.isEmpty(),
        "a deposit of another amount is recorded, and may be this one before a charge");
    return "";
  }

  /**
   * Posts what credits and {@link Payouts} do not post themselves.
   *
   * @param sign -1 to reverse it
   */
  private void post(StatementEntry entry, Decision decision, String link, int sign)
      throws SiteRefusal, LedgerException {
    Choice choice = decision.choice();
    Channel source = choice.source();
    long chargeUnits = choice == Choice.CHARGE ? -units(entry) : decision.chargeUnits();
    if (source != null && !link.equals(BankBooking.LINKED)) {
      ledger
          .journal()
          .post(
              new Posting(
                  Posting.Kind.TO_BANK,
                  source,
                  Channel.BANK.account(),
                  source.account(),
                  entry.line().currency(),
                  sign * (units(entry) + chargeUnits),
                  clockMillis.getAsLong()));
    } else if (choice == Choice.OVERPAYMENT) {
      postFromBank(entry, Posting.Kind.OVERPAYMENT, Posting.OVERPAYMENTS, -sign * units(entry));
    }
    String charges = source == Channel.TERMINAL ? Posting.TERMINAL_CHARGES : Posting.BANK_CHARGES;
    postFromBank(entry, Posting.Kind.CHARGE, charges, sign * chargeUnits);
  }

  private void postFromBank(StatementEntry entry, Posting.Kind kind, String to, long units)
      throws LedgerException {
    String token = entry.line().currency();
    long now = clockMillis.getAsLong();
    ledger
        .journal()
        .post(new Posting(kind, Channel.BANK, to, Channel.BANK.account(), token, units, now));
  }

  private long units(StatementEntry entry) throws SiteRefusal {
    Token token = committee.tokenBySymbol(entry.line().currency());
    Long units = token == null ? null : entry.units(token);
    require(units != null, "its amount is not one of the committee's tokens");
    return Objects.requireNonNull(units);
  }

  private long loggedUnits(StatementEntry entry, Decision decision) throws SiteRefusal {
    boolean isPosted =
        !Set.of(Choice.NOT_OURS, Choice.RECORDED, Choice.SPLIT).contains(decision.choice());
    return isPosted ? Math.abs(units(entry) + decision.chargeUnits()) : 0;
  }

  private void log(String caller, ActionKind kind, long units, String details)
      throws LedgerException {
    var action = new ActionTable.Action(kind.key(), caller, kind, "", units, details);
    new ActionTable(ledger.transactions()).append(action, clockMillis.getAsLong());
  }

  private static void require(boolean condition, String otherwise) throws SiteRefusal {
    if (!condition) {
      throw new SiteRefusal("BOOKING_MISMATCH", "cannot book the entry in this way: " + otherwise);
    }
  }

  private static void confirm(boolean condition, String risk) throws SiteRefusal {
    if (!condition) {
      throw new SiteRefusal(
          "NEEDS_CONFIRMATION",
          "this may count money twice, or leave someone unpaid: "
              + risk
              + ". Check that, and confirm the booking");
    }
  }

  private static SiteRefusal changed() {
    return new SiteRefusal(
        "ENTRY_CHANGED",
        "the entry is unknown, or has been booked, matched or undone meanwhile; list the entries again");
  }
}

package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.bank.BankBalance;
import io.meshpay.gateway.bank.BankBookings;
import io.meshpay.gateway.bank.StatementEntry;
import io.meshpay.gateway.bank.WaitReason;
import io.meshpay.gateway.bank.WaitingList;
import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankBooking.Decision;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.BankRequest;
import io.meshpay.site.contract.PayoutRequest;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the operations of {@link BankRequest}. */
record BankOperations(Custody site, PayoutOperations payouts, Runnable onCreditBooked) {

  @FunctionalInterface
  private interface Change {
    void run() throws SiteRefusal, LedgerException;
  }

  static BankBookings bookings(Custody site) {
    return new BankBookings(
        site.ledger().ledger(),
        site.committee(),
        site.bankAccount().iban(),
        site.ledger().clock()::wallMillis);
  }

  void register(SiteOperations operations) {
    operations
        .serve(BankRequest.BankEntries.class, (_, request) -> list(request.search()))
        .serve(BankRequest.ImportProgress.class, (_, _) -> progress())
        .serve(BankRequest.Transfers.class, (_, request) -> transfers(request))
        .serve(BankRequest.BookEntries.class, this::book)
        .serve(BankRequest.UndoBooking.class, this::undo)
        .serve(BankRequest.MarkTransfer.class, this::mark);
  }

  private Request.Done book(String caller, BankRequest.BookEntries request)
      throws SiteRefusal, LedgerException, IOException {
    String subject =
        Objects.toString(request.address(), "")
            + Objects.toString(request.transfer(), "")
            + String.join("+", Objects.requireNonNullElse(request.parts(), List.of()));
    long chargeUnits = Objects.requireNonNullElse(request.chargeUnits(), 0L);
    Decision decision = new Decision(Choice.parse(request.as()), subject, chargeUnits, caller);
    boolean isConfirmed = Objects.equals(request.confirmed(), true);
    Requests.Key key = Requests.Key.of(request.key(), caller, "book-entries", request);
    Set<String> ids = Set.copyOf(request.entries());
    BankBookings bookings = bookings(site);
    return bookings.withList(
        list -> change(key, () -> bookings.book(list, ids, decision, isConfirmed)));
  }

  private Request.Done undo(String caller, BankRequest.UndoBooking request)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Key key = Requests.Key.of(request.key(), caller, "undo-booking", request);
    BankBookings bookings = bookings(site);
    return bookings.withList(
        list -> change(key, () -> bookings.undo(list, request.entry(), request.number(), caller)));
  }

  private Request.Done mark(String caller, BankRequest.MarkTransfer request)
      throws SiteRefusal, LedgerException, IOException {
    return change(
        Requests.Key.of(request.key(), caller, "mark-transfer", request),
        () -> bookings(site).mark(request.transfer(), request.failed(), caller));
  }

  private Request.Done change(Requests.Key key, Change change)
      throws SiteRefusal, LedgerException, IOException {
    TransactionRunner.Decision<Request.Done, SiteRefusal> decision =
        () -> {
          change.run();
          return new Request.Done();
        };
    Request.Done done = payouts.decide(key, Request.Done.class, decision).reply();
    onCreditBooked.run();
    return done;
  }

  private BankRequest.StoredEntries progress() throws LedgerException {
    var unfinished = new BankLineRepository(site.ledger().ledger()).unfinished();
    return unfinished == null
        ? new BankRequest.StoredEntries(0, 0)
        : new BankRequest.StoredEntries(unfinished.stored(), unfinished.total());
  }

  private BankRequest.EntryList list(@Nullable String search) throws LedgerException {
    WaitingList list = bookings(site).list();
    Map<String, BankRequest.NamedOrder> orders = new HashMap<>();
    for (var each : new BankOrderRepository(site.ledger().ledger()).newest(Integer.MAX_VALUE)) {
      orders.put(
          each.id(),
          new BankRequest.NamedOrder(
              each.id(), each.createdMillis(), each.payments(), each.units()));
    }
    Stream<StatementEntry> booked =
        list.entries().stream()
            .filter(each -> each.booking() != null)
            .sorted(
                Comparator.comparingLong(each -> -Objects.requireNonNull(each.booking()).number()));
    Stream<StatementEntry> waiting =
        list.waiting().stream()
            .sorted(Comparator.comparing(each -> String.valueOf(each.line().day())));
    return new BankRequest.EntryList(
        list.canBook(),
        list.waiting().size(),
        found(waiting.map(each -> describe(each, list, orders)), search),
        found(booked.map(each -> describe(each, list, orders)), search),
        list.openDeposits().stream().map(BankOperations::describe).toList(),
        describe(
            BankBalance.of(list, site.ledger().ledger().journal(), site.token()), site.token()),
        list.canSplit());
  }

  private BankRequest.TransferList transfers(BankRequest.Transfers request) throws LedgerException {
    Long near = request.nearUnits();
    Stream<BankRequest.Transfer> all =
        bookings(site).transfers().stream()
            .filter(each -> each.withdrawal().token().equals(site.token().symbol()))
            .map(BankOperations::describe)
            .sorted(
                Comparator.comparingLong(each -> near == null ? 0 : Math.abs(each.units() - near)));
    return new BankRequest.TransferList(found(all, request.search()));
  }

  /** Searches all fields, ignoring case, spaces and punctuation, so that 38,00 finds 3800 units. */
  private static <T> List<T> found(Stream<T> all, @Nullable String search) {
    String wanted = plain(Objects.toString(search, ""));
    return all.filter(each ->
            SiteJson.toTree(each)
                .valueStream()
                .anyMatch(field -> field.isString() && plain(field.asString()).contains(wanted)))
        .limit(BankRequest.LISTED_MAX)
        .toList();
  }

  private static String plain(String text) {
    return text.replaceAll("[\\s.,]", "").toLowerCase(Locale.ROOT);
  }

  private BankRequest.Entry describe(
      StatementEntry entry, WaitingList list, Map<String, BankRequest.NamedOrder> orders) {
    BankLine line = entry.line();
    BankBooking booking = entry.booking();
    WaitReason reason = entry.reason();
    Long wholeUnits = entry.whole().units(site.token());
    return new BankRequest.Entry(
        entry.id(),
        Objects.toString(line.day(), null),
        entry.any(BankLine::account),
        list.isOtherAccount(line.account()),
        line.signedAmount().setScale(Math.max(2, line.amount().scale())).toPlainString(),
        entry.any(BankLine::currency),
        entry.units(site.token()),
        entry.any(BankLine::partyName),
        entry.any(BankLine::partyAccount),
        entry.text(),
        entry.any(BankLine::reference),
        entry.any(each -> each.references().endToEndId()),
        entry.any(each -> each.kind() == Kind.TOP_UP ? each.subject() : ""),
        Objects.toString(reason, null),
        reason != null && reason.isRisky,
        entry.needsOwnBooking(),
        booking == null ? null : describe(booking),
        entry.part() == 0 || wholeUnits == null
            ? null
            : new BankRequest.Part(entry.part(), wholeUnits),
        orders.get(entry.order()));
  }

  private static BankRequest.Booking describe(BankBooking booking) {
    Decision made = booking.decision();
    return new BankRequest.Booking(
        booking.number(),
        made.choice().text(),
        made.subject(),
        made.chargeUnits(),
        made.caller(),
        booking.atMillis());
  }

  private static BankRequest.RecordedDeposit describe(Posting deposit) {
    var source = PayoutRequest.BankSource.valueOf(String.valueOf(deposit.channel()));
    return new BankRequest.RecordedDeposit(source, deposit.units(), deposit.atMillis());
  }

  private static BankRequest.Transfer describe(BankBookings.Transfer transfer) {
    return new BankRequest.Transfer(
        transfer.id(),
        Long.toString(transfer.attempt().withdrawalId()),
        transfer.to(),
        transfer.withdrawal().amount(),
        transfer.state().name(),
        transfer.attempt().bankOrder());
  }

  static BankRequest.Balance describe(BankBalance balance, Token token) {
    BankBalance.Totals sum = balance.statements();
    return new BankRequest.Balance(
        balance.status().name(),
        balance.text(token),
        balance.waiting(),
        balance.ledgerUnits(),
        sum == null
            ? null
            : new BankRequest.StatementTotals(
                sum.lastDay().toString(),
                sum.openingUnits(),
                sum.closingUnits(),
                sum.otherUnits()));
  }
}

package io.meshpay.site.accounts.aid;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.list.RecipientIdentity;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.message.Balance;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.custody.CustodialAccounts;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.AidRequest.Aid;
import io.meshpay.site.contract.AidRequest.AidCredit;
import io.meshpay.site.contract.AidRequest.AidCreditList;
import io.meshpay.site.contract.AidRequest.AidCredits;
import io.meshpay.site.contract.AidRequest.AidCurrency;
import io.meshpay.site.contract.AidRequest.AidHistory;
import io.meshpay.site.contract.AidRequest.AidLine;
import io.meshpay.site.contract.AidRequest.AidOutcome;
import io.meshpay.site.contract.AidRequest.AidPeriod;
import io.meshpay.site.contract.AidRequest.AidPeriods;
import io.meshpay.site.contract.AidRequest.AidResults;
import io.meshpay.site.contract.AidRequest.AidStatus;
import io.meshpay.site.contract.AidRequest.RecoveredCredit;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * The operations behind {@code meshpay site cards --list}. Aid is an ordinary credit whose
 * idempotency key names the period and the recipient, so the ledger pays it once, also after a kill
 * or a restore. The table {@code aid_credit} has the period and the recipient of each.
 */
public final class AidOperations {
  /** The cap costs a query for each line, during which the desk's top-ups wait. */
  private static final int CAPPED_LINES_PER_LOCK = 10;

  private static final String CREDITS =
      "SELECT pseudonym, name, amount FROM aid_credit JOIN credit ON id = credit_id WHERE aid_period = ? ORDER BY id";

  private static final String BEGIN =
      "SELECT COALESCE(MIN(booked_millis), 0) FROM aid_credit JOIN credit ON id = credit_id WHERE aid_period = ?";

  private static final String PERIODS =
      """
      SELECT aid_period, COUNT(*), SUM(amount), COUNT(*) - COUNT(receipt)
      FROM aid_credit JOIN credit ON id = aid_credit.credit_id LEFT JOIN deposit ON deposit.credit_id = id
      GROUP BY aid_period ORDER BY aid_period\
      """;

  private final Custody site;
  private final PrimaryLedger ledger;
  private final ClientCalls calls;
  private final CustodialAccounts.SigningGuard guard;
  private final Runnable payCredits;

  /**
   * @param guard refuses a ledger that may lack credits
   * @param payCredits wakes the worker that pays booked credits
   */
  public AidOperations(
      Custody site,
      PrimaryLedger ledger,
      ClientCalls calls,
      CustodialAccounts.SigningGuard guard,
      Runnable payCredits) {
    this.site = site;
    this.ledger = ledger;
    this.calls = calls;
    this.guard = guard;
    this.payCredits = payCredits;
  }

  public void register(SiteOperations operations) {
    operations
        .serve(Aid.class, (_, request) -> aid(request))
        .serve(AidCredits.class, (_, request) -> credits(request.period()))
        .serve(AidPeriods.class, (_, _) -> periods());
  }

  private AidCreditList credits(String period) throws LedgerException {
    record Row(String pseudonym, String name, long units) {}
    List<AidCredit> credits = new ArrayList<>();
    for (Row each :
        ledger
            .transactions()
            .query(
                CREDITS,
                row -> new Row(row.getString(1), row.getString(2), row.getLong(3)),
                period)) {
      String serial = site.cards().current(AidCard.serialOf(each.pseudonym())).serial();
      credits.add(new AidCredit(period, serial, each.name(), each.units()));
    }
    return new AidCreditList(credits, recovered(period));
  }

  /** Top-ups stay unexplained for ever, but cannot belong to a period that began days later. */
  private List<RecoveredCredit> recovered(String period) throws LedgerException {
    long beginMillis = ledger.transactions().query(BEGIN, row -> row.getLong(1), period).getFirst();
    return new RecoveryRepository(ledger)
        .unmatched().stream()
            .filter(each -> each.paidMillis() > beginMillis - TimeUnit.DAYS.toMillis(1))
            .map(each -> new RecoveredCredit(each.credit().amount()))
            .toList();
  }

  private AidHistory periods() throws LedgerException {
    return new AidHistory(
        new AidCurrency(site.token().symbol(), site.token().decimals()),
        ledger
            .transactions()
            .query(
                PERIODS,
                row ->
                    new AidPeriod(
                        row.getString(1), row.getLong(2), row.getLong(3), row.getLong(4))),
        new RecoveryRepository(ledger).unmatched().size());
  }

  /** A requested credit, to the card that now stands for the recipient. */
  private record Line(AidCard first, CustodialCard card, Credit credit) {}

  private AidResults aid(Aid request) throws SiteRefusal, LedgerException, IOException {
    List<Line> lines = new ArrayList<>();
    for (AidLine each : request.lines()) {
      lines.add(line(request.period(), each));
    }
    guard.check();
    boolean isPaying = Boolean.TRUE.equals(request.pay());
    int size = site.plan().balanceCapUnits() == 0 ? Aid.LINES_MAX : CAPPED_LINES_PER_LOCK;
    List<AidOutcome> outcomes = new ArrayList<>();
    Set<String> serials = new HashSet<>();
    for (List<Line> part : lines.stream().gather(Gatherers.windowFixed(size)).toList()) {
      try (var _ = isPaying ? site.ledger().locks().acquire("balance cap") : null) {
        outcomes.addAll(decide(request.period(), part, isPaying, serials));
      }
    }
    return new AidResults(outcomes);
  }

  /**
   * @param serials the cards for which earlier lines of the request are due
   */
  private List<AidOutcome> decide(
      String period, List<Line> lines, boolean isPaying, Set<String> serials)
      throws SiteRefusal, LedgerException, IOException {
    List<CreditBooking> bookings = ledger.preview(lines.stream().map(Line::credit).toList());
    List<AidStatus> statuses = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      AidStatus status = status(lines.get(i), bookings.get(i));
      boolean isTaken = status == AidStatus.DUE && !serials.add(lines.get(i).card().serial());
      statuses.add(isTaken ? AidStatus.CARD_TAKEN : status);
    }
    if (statuses.contains(AidStatus.DUE)) {
      requireOpenSite();
    }
    if (isPaying) {
      statuses.replaceAll(each -> each == AidStatus.DUE ? AidStatus.CREDITED : each);
      // Booking a known credit again gives its key back to a credit that a restore has recovered.
      book(
          period,
          IntStream.range(0, lines.size())
              .filter(i -> statuses.get(i).isBooked())
              .mapToObj(lines::get)
              .toList());
      payCredits.run();
    }
    List<AidOutcome> outcomes = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      outcomes.add(describe(lines.get(i), bookings.get(i), statuses.get(i)));
    }
    return outcomes;
  }

  private void book(String period, List<Line> lines) throws LedgerException {
    TransactionRunner transactions = ledger.transactions();
    var _ =
        transactions.atomically(() -> {
          var _ = ledger.book(lines.stream().map(Line::credit).toList(), Channel.AID);
          for (Line each : lines) {
            transactions.update(
                "INSERT INTO aid_credit SELECT id, ?, ? FROM credit WHERE request_id = ? ON CONFLICT DO NOTHING",
                period,
                each.first().pseudonym(),
                each.credit().requestId());
          }
          return true;
        });
  }

  /**
   * A recipient keeps the card that was credited under their {@link RecipientIdentity#legacyId}.
   */
  private AidCard firstCard(AidLine line) throws LedgerException, SiteRefusal {
    AidCard card = AidCard.of(site.keys(), line.id(), line.name());
    String legacyId = RecipientIdentity.legacyId(line.id());
    AidCard legacy = legacyId == null ? card : AidCard.of(site.keys(), legacyId, line.name());
    if (legacy.equals(card) || !isCredited(legacy)) {
      return card;
    }
    if (isCredited(card)) {
      throw new SiteRefusal(
          "UNCONFIRMED",
          "the id %s has two cards, because version 1.0.0 read it differently in a workbook; format its cell as text, and write \"%s\" for card %s, or \"%s\" for card %s"
              .formatted(
                  line.id(),
                  legacyId,
                  current(legacy).serial(),
                  line.id().replaceFirst("[.,]", " "),
                  current(card).serial()));
    }
    return legacy;
  }

  private boolean isCredited(AidCard card) throws LedgerException {
    return !creditsTo(current(card)).isEmpty();
  }

  private CustodialCard current(AidCard first) throws LedgerException {
    return site.cards().current(first.code().serial());
  }

  private Line line(String period, AidLine line) throws LedgerException, SiteRefusal {
    AidCard first = firstCard(line);
    CustodialCard card = current(first);
    return new Line(
        first,
        card,
        new Credit(
            first.creditKey(period),
            address(card),
            site.token().symbol(),
            line.units(),
            line.name()));
  }

  private AidStatus status(Line line, CreditBooking booking) throws LedgerException, IOException {
    if (!booking.isNew()) {
      boolean isSame = booking.credit().amount() == line.credit().amount();
      return isSame ? AidStatus.ALREADY_CREDITED : AidStatus.OTHER_AMOUNT;
    }
    if (creditsTo(line.card()).stream()
        .anyMatch(each -> !each.pseudonym().isEmpty() && !each.isFor(line))) {
      return AidStatus.CARD_TAKEN;
    }
    if (line.card().blocked()) {
      return AidStatus.BLOCKED;
    }
    return exceedsCap(line) ? AidStatus.OVER_CAP : AidStatus.DUE;
  }

  private boolean exceedsCap(Line line) throws LedgerException, IOException {
    long capUnits = site.plan().balanceCapUnits();
    if (capUnits == 0) {
      return false;
    }
    Credit credit = line.credit();
    // The ledger comes first, so that a credit that is paid between the two reads is not missed.
    long unpaidUnits = CashFlow.unpaidCreditUnits(ledger, credit.account(), credit.token());
    if (!(calls.query(site.cards().account(line.card().serial()))
        instanceof QueryOutcome.Answered state)) {
      throw new IOException("no quorum has reported a card's balance; check the network");
    }
    BigInteger holdings =
        state.balances().stream()
            .filter(each -> each.token() == site.token().id())
            .map(Balance::locked)
            .reduce(state.balance(site.token().id()), BigInteger::add);
    return holdings.compareTo(BigInteger.valueOf(capUnits - credit.amount() - unpaidUnits)) > 0;
  }

  private void requireOpenSite() throws SiteRefusal {
    // A restore may have lost the block of a stolen card.
    site.state().requireRestoreConfirmed();
    if (site.state().hasSalesEnded()) {
      throw new SiteRefusal(
          "SALES_ENDED", "sales have ended, so aid could not be spent; resume them in the console");
    }
  }

  /** A card is new throughout the period of its first credit, so a repeat prints it again. */
  private AidOutcome describe(Line line, CreditBooking booking, AidStatus status)
      throws LedgerException {
    List<EarlierCredit> credits = creditsTo(line.card());
    boolean isNew =
        !line.card().blocked()
            && line.card().serial().equals(line.first().code().serial())
            && (credits.isEmpty() || credits.getFirst().key().equals(line.credit().requestId()));
    List<EarlierCredit> aid = credits.stream().filter(each -> each.isFor(line)).toList();
    boolean hasKey =
        credits.stream().anyMatch(each -> each.key().equals(line.credit().requestId()));
    String serial = line.card().serial();
    return new AidOutcome(
        status,
        serial,
        site.cards().nonce(serial),
        booking.credit().amount(),
        aid.isEmpty() ? null : aid.getLast().name(),
        aid.stream().map(EarlierCredit::period).toList(),
        isNew,
        line.card().blocked(),
        !booking.isNew() && !hasKey);
  }

  /** A credit, whose period and pseudonym are empty unless it is aid. */
  private record EarlierCredit(String key, String name, String period, String pseudonym) {
    boolean isFor(Line line) {
      return pseudonym.equals(line.first().pseudonym());
    }
  }

  /** Returns the credits to a card and to those that it has replaced, oldest first. */
  private List<EarlierCredit> creditsTo(CustodialCard card) throws LedgerException {
    List<CustodialCard> cards = new ArrayList<>(site.cards().predecessors(card).reversed());
    cards.add(card);
    List<EarlierCredit> credits = new ArrayList<>();
    for (CustodialCard each : cards) {
      credits.addAll(
          ledger
              .transactions()
              .query(
                  """
                  SELECT request_id, name, COALESCE(aid_period, ''), COALESCE(pseudonym, '')
                  FROM credit LEFT JOIN aid_credit ON credit_id = id WHERE account = ? ORDER BY id\
                  """,
                  row ->
                      new EarlierCredit(
                          row.getString(1), row.getString(2), row.getString(3), row.getString(4)),
                  address(each)));
    }
    return credits;
  }

  private String address(CustodialCard card) {
    return Address.format(site.cards().account(card.serial()));
  }
}

package io.meshpay.site.accounts.aid;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.message.Balance;
import io.meshpay.site.accounts.custody.CustodialAccounts;
import io.meshpay.site.accounts.custody.CustodialCard;
import io.meshpay.site.accounts.custody.Custody;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The operations behind {@code meshpay site cards --list}. Aid is an ordinary credit whose
 * idempotency key names the period and the recipient, so the ledger pays it once, also after a kill
 * or a restore. These operations store nothing else.
 */
public final class AidOperations {
  public static final int LINES_MAX = 100;

  /** One spelling for each month, because a second spelling would pay it again. */
  public static final Pattern PERIOD =
      Pattern.compile("20[0-9]{2}-(0[1-9]|1[0-2])(-[a-z][a-z0-9]{0,19})?");

  /** A key is the prefix of 4 characters, the period, a colon and a pseudonym of 32. */
  private static final String PERIODS =
      """
      SELECT SUBSTR(request_id, 5, LENGTH(request_id) - 37) AS aid_period, COUNT(*), SUM(amount),
        COUNT(*) - COUNT(receipt)
      FROM credit LEFT JOIN deposit ON credit_id = id
      WHERE request_id LIKE 'aid:20%' AND LENGTH(request_id) > 37
      GROUP BY aid_period ORDER BY aid_period""";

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
    operations.console("aid", this::aid).console("aid-periods", _ -> periods());
  }

  private ObjectNode periods() throws LedgerException {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.putObject("token")
        .put("symbol", site.token().symbol())
        .put("decimals", site.token().decimals());
    json.putArray("periods")
        .addAll(
            ledger
                .transactions()
                .query(
                    PERIODS,
                    row ->
                        json.objectNode()
                            .put("period", row.getString(1))
                            .put("recipients", row.getLong(2))
                            .put("units", Long.toString(row.getLong(3)))
                            .put("unpaid", row.getLong(4))));
    return json.put("recovered", new RecoveryRepository(ledger).unmatched().size());
  }

  /** A requested credit, to the card that now stands for the recipient. */
  private record Line(AidCard first, CustodialCard card, Credit credit) {}

  /** Previews some lines of a list, or books them. One at a time, so that the cap holds. */
  private synchronized ObjectNode aid(SiteRequest request)
      throws SiteRefusal, LedgerException, IOException {
    List<Line> lines = lines(request);
    boolean isPaying = request.body().path("pay").asBoolean(false);
    guard.check();
    List<CreditBooking> bookings = ledger.preview(lines.stream().map(Line::credit).toList());
    List<AidStatus> statuses = new ArrayList<>();
    Set<String> serials = new HashSet<>();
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
      var _ =
          ledger.book(
              IntStream.range(0, lines.size())
                  .filter(i -> statuses.get(i).isBooked())
                  .mapToObj(i -> lines.get(i).credit())
                  .toList());
      payCredits.run();
    }
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode results = json.putArray("lines");
    for (int i = 0; i < lines.size(); i++) {
      describe(lines.get(i), bookings.get(i), results.addObject())
          .put("status", statuses.get(i).name())
          .put("units", Long.toString(bookings.get(i).credit().amount()));
    }
    return json;
  }

  private List<Line> lines(SiteRequest request) throws LedgerException {
    String period = request.text("period");
    JsonNode entries = request.body().path("lines");
    if (!PERIOD.matcher(period).matches() || !entries.isArray() || entries.size() > LINES_MAX) {
      throw new IllegalArgumentException(
          "expected a period such as 2027-01, and at most " + LINES_MAX + " lines");
    }
    List<Line> lines = new ArrayList<>();
    for (JsonNode entry : entries) {
      if (!(entry instanceof ObjectNode object)) {
        throw new IllegalArgumentException("each line must be an object");
      }
      SiteRequest line = new SiteRequest(request.caller(), object);
      AidCard first = AidCard.of(site.keys(), line.text("id"), line.text("name"));
      CustodialCard card = site.cards().current(first.code().serial());
      Credit credit =
          new Credit(
              first.creditKey(period),
              address(card),
              site.token().symbol(),
              line.units("units"),
              line.text("name"));
      lines.add(new Line(first, card, credit));
    }
    return lines;
  }

  private AidStatus status(Line line, CreditBooking booking) throws LedgerException, IOException {
    if (!booking.isNew()) {
      boolean isSame = booking.credit().amount() == line.credit().amount();
      return isSame ? AidStatus.ALREADY_CREDITED : AidStatus.OTHER_AMOUNT;
    }
    if (creditsTo(line.card()).stream()
        .anyMatch(each -> each.isAid() && !each.key().endsWith(line.first().pseudonym()))) {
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
  private ObjectNode describe(Line line, CreditBooking booking, ObjectNode json)
      throws LedgerException {
    List<EarlierCredit> credits = creditsTo(line.card());
    boolean isNew =
        !line.card().blocked()
            && line.card().serial().equals(line.first().code().serial())
            && (credits.isEmpty() || credits.getFirst().key().equals(line.credit().requestId()));
    credits.stream()
        .filter(each -> each.key().endsWith(line.first().pseudonym()))
        .forEach(each -> json.put("earlierName", each.name()));
    boolean hasKey =
        credits.stream().anyMatch(each -> each.key().equals(line.credit().requestId()));
    return json.put("serial", line.card().serial())
        .put("nonce", site.cards().nonce(line.card().serial()))
        .put("isRecovered", !booking.isNew() && !hasKey)
        .put("isNewCard", isNew)
        .put("isBlocked", line.card().blocked());
  }

  private record EarlierCredit(String key, String name) {
    boolean isAid() {
      return key.startsWith(AidCard.KEY_PREFIX);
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
                  "SELECT request_id, name FROM credit WHERE account = ? ORDER BY id",
                  row -> new EarlierCredit(row.getString(1), row.getString(2)),
                  address(each)));
    }
    return credits;
  }

  private String address(CustodialCard card) {
    return Address.format(site.cards().account(card.serial()));
  }
}

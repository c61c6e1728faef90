package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.BOOK_UNCLAIMED;
import static io.meshpay.gateway.ledger.ActionKind.REVERSE_UNCLAIMED;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.value.Digest;
import io.meshpay.site.accounts.card.CrewCards;
import io.meshpay.site.accounts.card.CrewCards.CrewMoney;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.sales.MoneySummary;
import io.meshpay.site.accounts.sales.SalesSubsystem;
import io.meshpay.site.contract.LeftoverRequest.BookUnclaimed;
import io.meshpay.site.contract.LeftoverRequest.Unclaimed;
import io.meshpay.site.contract.LeftoverRequest.UnclaimedTotals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;

/**
 * Books as income what is still in wallets and on cards after the refund deadline.
 *
 * <ul>
 *   <li>No money moves on the mesh. A late claim is still paid, and a booking under a wrong clock
 *       harms nobody and can be undone.
 *   <li>A request names the total, and only the difference is posted, so two treasurers book it
 *       once.
 *   <li>Each posting follows from an entry of the action log, which outlives a restore.
 * </ul>
 */
public final class UnclaimedMoney {
  private final Custody site;
  private final SalesSubsystem sales;
  private final CrewCards crew;

  /** What the last booking found on cards that only its slow search visits. */
  private volatile long searchedStrandedUnits;

  public UnclaimedMoney(Custody site, SalesSubsystem sales, CrewCards crew) {
    this.site = site;
    this.sales = sales;
    this.crew = crew;
  }

  /** Serves the operations, after it has posted what a restored ledger has forgotten. */
  public void register(SiteOperations operations) throws LedgerException {
    for (ActionKind kind : List.of(BOOK_UNCLAIMED, REVERSE_UNCLAIMED)) {
      for (SiteAction each : site.actions().table().all("", kind)) {
        post(each);
      }
    }
    operations.serve(Unclaimed.class, (_, _) -> totals()).serve(BookUnclaimed.class, this::book);
  }

  private UnclaimedTotals totals() throws LedgerException, IOException {
    MoneySummary money = sales.countMoney();
    String obstacle = null;
    long units = money.visitorsUnits();
    try {
      requireBookable(money);
      CrewMoney known = crew.readKnownMoney();
      requireEmpty(known);
      units -= Math.max(known.strandedUnits(), searchedStrandedUnits);
    } catch (SiteRefusal refusal) {
      obstacle = refusal.code();
    }
    // The count is too low, and even negative, if a top-up that is still in flight has been spent.
    return new UnclaimedTotals(Math.max(0, units), bookedUnits(), obstacle);
  }

  private Request.Done book(String caller, BookUnclaimed request)
      throws SiteRefusal, LedgerException, IOException {
    String key = BOOK_UNCLAIMED.key(request.key());
    Requests.Preparation<Request.Done> preparation =
        _ -> {
          if (site.actions().find(key) != null) {
            return Request.Done::new; // It was booked before a restore.
          }
          if (request.units() != 0) {
            requireUnclaimed(request.units());
          }
          return () -> {
            long units = request.units() - bookedUnits();
            ActionKind kind = units < 0 ? REVERSE_UNCLAIMED : BOOK_UNCLAIMED;
            site.actions().record(key, caller, kind, "", Math.abs(units));
            post(Objects.requireNonNull(site.actions().find(key)));
            return new Request.Done();
          };
        };
    Requests.Key repeat = Requests.Key.of(request.key(), caller, BOOK_UNCLAIMED.text(), request);
    return site.requests().prepareAndDecide(repeat, Request.Done.class, preparation).reply();
  }

  private void requireUnclaimed(long units) throws SiteRefusal, LedgerException, IOException {
    // In this order, money that is taken back meanwhile is not counted.
    CrewMoney crewMoney = crew.readMoney();
    MoneySummary money = sales.countMoney();
    requireBookable(money);
    requireEmpty(crewMoney);
    searchedStrandedUnits = crewMoney.strandedUnits();
    // The organiser's own money is no income, even if it cannot be taken back.
    if (units != money.visitorsUnits() - crewMoney.strandedUnits()) {
      throw new SiteRefusal(
          "AMOUNT_CHANGED", "wallets and cards now hold another amount; look at it again");
    }
  }

  private static void requireEmpty(CrewMoney crewMoney) throws SiteRefusal {
    if (crewMoney.isAnyEmptiable()) {
      throw new SiteRefusal(
          "CREW_NOT_EMPTY",
          "crew cards still hold money of your own; take that back first, from the spares too");
    }
  }

  private void requireBookable(MoneySummary money) throws SiteRefusal, LedgerException {
    site.requireFinalized();
    site.state().requireRestoreConfirmed();
    if (!site.state().hasSalesEnded()) {
      throw new SiteRefusal("SALES_OPEN", "visitors can still spend their money; end sales first");
    }
    String deadline = site.plan().refunds().deadline();
    LocalDate today =
        LocalDate.ofInstant(
            Instant.ofEpochMilli(site.ledger().clock().wallMillis()), site.plan().timeZone());
    if (!deadline.isEmpty() && !today.isAfter(LocalDate.parse(deadline))) {
      throw new SiteRefusal(
          "BEFORE_DEADLINE",
          "visitors have until %s, and the gateway's date is %s; wait, or correct its clock"
              .formatted(deadline, today));
    }
    if (money.status() != MoneySummary.Status.BALANCED) {
      throw new SiteRefusal(
          "NOT_BALANCED", "no quorum has confirmed the ledger's figures; see Money in the console");
    }
  }

  private long bookedUnits() throws LedgerException {
    return journal()
        .movements(Posting.WRITTEN_OFF, site.token().symbol())
        .getOrDefault(Posting.Kind.DIFFERENCE, 0L);
  }

  private void post(SiteAction booking) throws LedgerException {
    Posting posting =
        new Posting(
            Posting.Kind.DIFFERENCE,
            null,
            Posting.WRITTEN_OFF,
            Posting.UNCLAIMED,
            site.token().symbol(),
            booking.kind() == BOOK_UNCLAIMED ? booking.units() : -booking.units(),
            booking.atMillis());
    journal().postOnce(posting, Digest.sha256(StandardCharsets.UTF_8.encode(booking.key())));
  }

  private Journal journal() {
    return site.ledger().ledger().journal();
  }
}

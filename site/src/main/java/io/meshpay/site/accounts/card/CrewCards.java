package io.meshpay.site.accounts.card;

import static io.meshpay.gateway.ledger.ActionKind.EMPTY_CREW;
import static io.meshpay.gateway.ledger.ActionKind.FUND_CREW;

import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.KeptWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialAccounts;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.MissingPaymentsException;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CrewRange;
import io.meshpay.site.contract.LeftoverRequest.Crew;
import io.meshpay.site.contract.LeftoverRequest.CrewChange;
import io.meshpay.site.contract.LeftoverRequest.CrewTotals;
import io.meshpay.site.contract.LeftoverRequest.EmptyCrew;
import io.meshpay.site.contract.LeftoverRequest.FundCrew;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the organiser's money on crew cards, and takes back what is left. Funding is an ordinary
 * credit, and taking back is a {@link KeptWithdrawal}.
 *
 * <ul>
 *   <li>A card's serial alone makes it a crew card, and all money on it is the organiser's,
 *       including refunds and returned deposits.
 *   <li>The ids of the orders follow from the request's key and the card, so a repeat moves nothing
 *       twice, even after a restore.
 * </ul>
 *
 * @param guard refuses a ledger that may lack credits
 */
public record CrewCards(
    Custody site, CustodialAccounts.SigningGuard guard, Runnable onCreditBooked) {
  private static final Logger LOG = LoggerFactory.getLogger(CrewCards.class);

  /** Serves the operations, after it has identified the credits that a restore has recovered. */
  public void register(SiteOperations operations) throws LedgerException {
    recover();
    operations
        .serve(Crew.class, (_, _) -> totals())
        .serve(FundCrew.class, this::fund)
        .serve(EmptyCrew.class, this::empty);
  }

  private CrewTotals totals() throws LedgerException {
    CashFlow flow = CashFlow.read(ledger(), site.token().symbol());
    return new CrewTotals(lastFunded(), flow.crewInUnits(), flow.crewOutUnits());
  }

  private CrewChange fund(String caller, FundCrew request)
      throws SiteRefusal, LedgerException, IOException {
    CrewRange range = new CrewRange(request.first(), request.last());
    String key = FUND_CREW.key(request.key());
    Requests.Preparation<CrewChange> preparation =
        _ -> {
          guard.check();
          // A funding that is in the log was confirmed before a restore, so no rule may refuse it
          // now.
          if (site.actions().find(key) == null) {
            requireFundable(range, request.units());
          }
          return () -> {
            site.actions().record(key, caller, FUND_CREW, "", request.units(), rangesToFund(range));
            SiteAction funding = Objects.requireNonNull(site.actions().find(key));
            int cards = ledger().book(credits(funding), Channel.AID, Posting.CREW).size();
            return new CrewChange(cards, cards * funding.units());
          };
        };
    CrewChange change =
        decide(Requests.Key.of(request.key(), caller, FUND_CREW.text(), request), preparation);
    onCreditBooked.run();
    return change;
  }

  private void requireFundable(CrewRange range, long units)
      throws SiteRefusal, LedgerException, IOException {
    site.requireFinalized();
    site.state().requireRestoreConfirmed();
    if (site.state().hasSalesEnded()) {
      throw new SiteRefusal(
          "SALES_ENDED", "sales have ended, so the crew could spend nothing; resume them first");
    }
    long capUnits = site.plan().balanceCapUnits();
    if (capUnits == 0) {
      return;
    }
    for (String serial : holders(range)) {
      if (heldUnits(serial) + units > capUnits) {
        throw new SiteRefusal(
            "CAP_EXCEEDED",
            "card "
                + serial
                + " would exceed the balance cap; give less, or take back what is left first");
      }
    }
  }

  /**
   * Names exactly the cards to fund, such as {@code 1-40, 43-50}. A replay must not work them out
   * again, because the restore may have lost a replacement.
   */
  private List<String> rangesToFund(CrewRange range) throws LedgerException {
    Set<String> holders = holders(range);
    return range
        .filter(number -> holders.contains(CardCode.crew(site.keys(), number).serial()))
        .stream()
        .map(CrewRange::text)
        .toList();
  }

  private static Stream<CrewRange> fundedRanges(SiteAction funding) {
    return funding.detailValues().stream().map(CrewRange::parse);
  }

  /** A credit to a replaced card reaches its successor when that is next used. */
  private List<Credit> credits(SiteAction funding) {
    return fundedRanges(funding)
        .flatMap(range -> range.cards(site.keys()))
        .map(CardCode::serial)
        .map(serial ->
            new Credit(
                funding.key() + ":" + serial,
                address(serial),
                site.token().symbol(),
                funding.units(),
                ""))
        .toList();
  }

  /** Booking a known credit again pays nothing, and moves it to the crew's account. */
  private void recover() throws LedgerException {
    if (new RecoveryRepository(ledger()).unmatched().isEmpty()) {
      return;
    }
    for (SiteAction each : fundings()) {
      List<Credit> known =
          ledger().preview(credits(each)).stream()
              .filter(booking -> !booking.isNew())
              .map(CreditBooking::credit)
              .toList();
      var _ = ledger().book(known, Channel.AID, Posting.CREW);
    }
  }

  /**
   * Books the confirmed fundings that a restore has lost before they reached their cards. Call it
   * only for a verified ledger, which has every credit that was paid.
   */
  public void replay() throws LedgerException {
    for (SiteAction each : fundings()) {
      var _ = ledger().book(credits(each), Channel.AID, Posting.CREW);
    }
  }

  private CrewChange empty(String caller, EmptyCrew request)
      throws SiteRefusal, LedgerException, IOException {
    CrewRange range = new CrewRange(request.first(), request.last());
    String key = EMPTY_CREW.key(request.key());
    Requests.Preparation<CrewChange> preparation =
        _ -> {
          site.requireFinalized();
          site.state().requireRestoreConfirmed();
          if (site.actions().find(key) == null) {
            requireEmptiable(range);
          }
          // The entry comes first, because the gateway finishes an interrupted order by itself.
          site.actions().record(key, caller, EMPTY_CREW, "", 0, range.text());
          List<Long> amounts = new ArrayList<>();
          for (String holder : holders(range)) {
            long units = 0;
            for (String serial : lineage(holder)) {
              units += takeBack(key, serial);
            }
            amounts.add(units);
          }
          amounts.removeIf(each -> each == 0);
          return () -> new CrewChange(amounts.size(), amounts.stream().reduce(0L, Long::sum));
        };
    return decide(Requests.Key.of(request.key(), caller, EMPTY_CREW.text(), request), preparation);
  }

  /** Refuses a range whose only money is on cards that cannot sign, and names those. */
  private void requireEmptiable(CrewRange range) throws SiteRefusal, LedgerException, IOException {
    List<String> blocked = new ArrayList<>();
    for (String holder : holders(range)) {
      for (String serial : lineage(holder)) {
        if (new CardFunds(site).query(serial).units() > 0) {
          if (canSign(serial)) {
            return;
          }
          blocked.add(serial);
        }
      }
    }
    if (!blocked.isEmpty()) {
      throw new SiteRefusal(
          "PAYMENTS_MISSING",
          "a restore has lost payments of these cards, so they cannot be emptied: %s. Start all authorities, and try again"
              .formatted(String.join(", ", blocked)));
    }
  }

  private boolean canSign(String serial) throws SiteRefusal, LedgerException, IOException {
    try {
      return site.accounts().withCard(serial, _ -> true);
    } catch (MissingPaymentsException _) {
      return false;
    }
  }

  private long takeBack(String key, String serial)
      throws SiteRefusal, LedgerException, IOException {
    if (unpaidUnits(serial) > 0) {
      throw new IOException("card " + serial + " is still being funded; try again");
    }
    try {
      return site.accounts().withCard(serial, account -> withdrawAll(key, account));
    } catch (MissingPaymentsException _) {
      return 0; // This may be permanent, and must not keep the money on the other cards.
    }
  }

  private static long withdrawAll(String key, CustodialAccount account)
      throws SiteRefusal, LedgerException, IOException {
    Order order = account.find(account.orderId(key));
    if (order == null && account.balanceUnits() > 0) {
      order =
          account.withdrawInClear(
              key, account.balanceUnits(), KeptWithdrawal.CREW_LEFTOVER.recipient());
    }
    return order instanceof WithdrawalOrder made && account.isSettled(made) ? made.amount() : 0;
  }

  /**
   * What a quorum shows on the crew cards.
   *
   * @param isAnyEmptiable whether the organiser can still take money back
   * @param strandedUnits otherwise, the money on cards whose payments a restore has lost
   */
  public record CrewMoney(boolean isAnyEmptiable, long strandedUnits) {
    private static CrewMoney stranded(Map<String, Long> bySerial) {
      return new CrewMoney(false, bySerial.values().stream().reduce(0L, Long::sum));
    }
  }

  /**
   * Like {@link #readMoney}, but quicker: it reads only the funded cards and their replacements.
   */
  public CrewMoney readKnownMoney() throws SiteRefusal, LedgerException, IOException {
    Map<String, Long> stranded = new HashMap<>();
    for (String holder :
        fundings().stream()
            .flatMap(CrewCards::fundedRanges)
            .flatMap(range -> range.cards(site.keys()))
            .map(CardCode::serial)
            .distinct()
            .toList()) {
      if (isEmptiable(holder, stranded)) {
        return new CrewMoney(true, 0);
      }
    }
    return CrewMoney.stranded(stranded);
  }

  /** Reads every crew card up to the last funded one or used spare. */
  public CrewMoney readMoney() throws SiteRefusal, LedgerException, IOException {
    Map<String, Long> stranded = new HashMap<>();
    int last = Math.max(lastFunded(), lastRecovered());
    for (int number = 1; number <= last; number++) {
      String holder = CardCode.crew(site.keys(), number).serial();
      if (isEmptiable(holder, stranded)) {
        return new CrewMoney(true, 0);
      }
      if (site.state().restores() > 0 && last < CrewRange.NUMBER_MAX) {
        last = Math.max(last, lastSpare(holder));
      }
    }
    return CrewMoney.stranded(stranded);
  }

  /** Returns whether a holder has money to take back, and otherwise notes what is stranded. */
  private boolean isEmptiable(String holder, Map<String, Long> stranded)
      throws SiteRefusal, LedgerException, IOException {
    for (String serial : lineage(holder)) {
      long units = heldUnitsOn(serial);
      if (units > 0 && canSign(serial)) {
        return true;
      }
      stranded.put(serial, units);
    }
    return false;
  }

  /**
   * Returns the last card that has got this one's balance, or 0. It asks the mesh, because a
   * restore may have lost the replacement. If the card's payments are not available, any crew card
   * may have it.
   */
  private int lastSpare(String serial) throws SiteRefusal, LedgerException, IOException {
    Set<PublicKey> spares;
    try {
      spares = new HashSet<>(new CardFunds(site).forwardedTo(serial));
    } catch (MissingPaymentsException _) {
      LOG.warn("checking all crew cards, because payments of card {} are missing", serial);
      return CrewRange.NUMBER_MAX;
    }
    int number = 0;
    while (!spares.isEmpty() && number < CrewRange.NUMBER_MAX) {
      spares.remove(CardCode.crew(site.keys(), ++number).account());
    }
    return number;
  }

  /** Requests take turns, so that two cannot exceed the balance cap together. */
  private CrewChange decide(Requests.Key key, Requests.Preparation<CrewChange> preparation)
      throws SiteRefusal, LedgerException, IOException {
    try (var _ = site.ledger().locks().acquire("crew cards")) {
      return site.requests().prepareAndDecide(key, CrewChange.class, preparation).reply();
    }
  }

  /** Returns one serial for each person, by leaving out the cards that replace one of the range. */
  private Set<String> holders(CrewRange range) throws LedgerException {
    Set<String> serials = new TreeSet<>(range.cards(site.keys()).map(CardCode::serial).toList());
    for (String serial : List.copyOf(serials)) {
      if (site.cards().predecessors(site.cards().card(serial)).stream()
          .anyMatch(each -> serials.contains(each.serial()))) {
        serials.remove(serial);
      }
    }
    return serials;
  }

  /**
   * Returns all cards of a card's holder, oldest first, which is the way that money is forwarded.
   */
  private List<String> lineage(String serial) throws LedgerException {
    CustodialCard current = site.cards().current(serial);
    return Stream.concat(site.cards().predecessors(current).reversed().stream(), Stream.of(current))
        .map(CustodialCard::serial)
        .toList();
  }

  private long heldUnits(String holder) throws LedgerException, IOException {
    long units = 0;
    for (String serial : lineage(holder)) {
      units += heldUnitsOn(serial);
    }
    return units;
  }

  /** The ledger comes first, so that a credit that is paid between the two reads is not missed. */
  private long heldUnitsOn(String serial) throws LedgerException, IOException {
    return unpaidUnits(serial) + new CardFunds(site).query(serial).units();
  }

  private long unpaidUnits(String serial) throws LedgerException {
    return CashFlow.unpaidCreditUnits(ledger(), address(serial), site.token().symbol());
  }

  private int lastFunded() throws LedgerException {
    return fundings().stream()
        .flatMap(CrewCards::fundedRanges)
        .mapToInt(CrewRange::last)
        .max()
        .orElse(0);
  }

  /**
   * Returns the last card with a funding that only the mesh remembers, or 0. An address does not
   * reveal its serial, so this may derive the key of every crew card.
   */
  private int lastRecovered() throws LedgerException {
    Set<String> credited =
        new RecoveryRepository(ledger())
            .unmatched().stream().map(each -> each.credit().account()).collect(Collectors.toSet());
    int number = credited.isEmpty() ? 0 : CrewRange.NUMBER_MAX;
    while (number > 0 && !credited.contains(address(CardCode.crew(site.keys(), number).serial()))) {
      number--;
    }
    return number;
  }

  private List<SiteAction> fundings() throws LedgerException {
    return site.actions().table().all("", FUND_CREW);
  }

  private String address(String serial) {
    return Address.format(site.cards().account(serial));
  }

  private PrimaryLedger ledger() {
    return site.ledger().ledger();
  }
}

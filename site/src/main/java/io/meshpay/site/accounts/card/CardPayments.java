package io.meshpay.site.accounts.card;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.site.contract.TillRequest.CardOutcome;
import java.io.IOException;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The card operations of tills. A sale is <i>unpaid</i> until a card's order is <i>signed</i>, and
 * <i>paid</i> once that order has a certificate. A till's attempt is <i>open</i> until it is
 * refused for anything but its PIN, or the till is told that the sale is unpaid, and <i>ended</i>
 * afterwards.
 *
 * <ul>
 *   <li>A sale's id is the id of the order that pays it, so a repeat is recognized on the mesh even
 *       after a restore.
 *   <li>Requests for one sale take turns, and a second card is refused once the first has paid.
 *   <li>An ended attempt signs nothing, so that answer stays true for it, also after a restart.
 *   <li>No limit, block or PIN refuses a payment before the card's account is in sync and is known
 *       not to have paid the sale.
 * </ul>
 */
record CardPayments(Custody site, CardFunds funds) {
  CardOutcome pay(String login, TillRequest.CardPay request)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Key attempt =
        site.till(login).attempt(request.attempt(), "card-pay", request.orderId());
    // A payment reads the ledger ten times, and each read would wait for the other tills' commits.
    TransactionRunner.Deferral barrier = site.ledger().transactions().deferBarrier();
    try {
      String serial = site.cards().verify(request.card()).serial();
      return site.accounts()
          .withSale(
              request.orderId(),
              signers ->
                  site.requests()
                      .unlessRefused(attempt, () -> pay(login, request, attempt, serial, signers)));
    } finally {
      barrier.await();
    }
  }

  private CardOutcome pay(
      String login,
      TillRequest.CardPay request,
      Requests.@Nullable Key attempt,
      String serial,
      List<String> signers)
      throws SiteRefusal, LedgerException, IOException {
    PublicKey stall = site.till(login).stall().account();
    UUID sale = request.orderId();
    Set<String> others = new LinkedHashSet<>(signers);
    others.remove(serial);
    boolean isPaidByOther = findPayment(others, sale, stall) != null;
    return funds.withCard(
        serial,
        account -> {
          Order earlier = account.find(sale);
          if (earlier != null) {
            requireSame(earlier, stall, request.units());
            return paid(serial, account, earlier, true);
          }
          if (isPaidByOther) {
            throw new SiteRefusal("SALE_PAID", "another card has paid this sale");
          }
          // The till may have been revoked while the request waited.
          Till till = site.till(login);
          if (CardCode.isCrew(serial) && hasTip(till, request)) {
            throw new SiteRefusal(
                "CREW_TIP",
                "a crew card pays no tip; cancel the sale, and enter it without the tip");
          }
          CustodialCard card = requireAllowed(serial, account, request.units());
          // Last, so that nobody types a PIN for a payment that is then refused.
          String pin = Objects.requireNonNullElse(request.pin(), "");
          site.requests()
              .checkProof(
                  attempt,
                  site.keys().proofHasher(serial, pin),
                  () -> site.cards().checkPin(card, till.caller(), pin));
          // A card that was funded by its address has had no top-up.
          var _ = site.cards().register(request.card());
          return paid(
              serial,
              account,
              account.transfer(sale, till.caller(), stall, request.units()),
              false);
        });
  }

  /** Released tills name a tip only in the basket. */
  private boolean hasTip(Till till, TillRequest.CardPay request) throws LedgerException {
    return Objects.requireNonNullElse(request.tipUnits(), 0L) > 0
        || new BasketIndex(site.ledger().transactions())
            .hasTip(till.stall().id(), request.orderId());
  }

  private static void requireSame(Order earlier, PublicKey stall, long units) throws SiteRefusal {
    if (!isTo(earlier, stall) || earlier.amount() != units) {
      throw new SiteRefusal(
          "SALE_REUSED", "this card has paid another sale with the same id; start a new sale");
    }
  }

  private CustodialCard requireAllowed(String serial, CustodialAccount account, long units)
      throws SiteRefusal, LedgerException {
    if (site.state().hasSalesEnded()) {
      throw new SiteRefusal("SALES_ENDED", "sales have ended; the desk pays out cards");
    }
    CustodialCard card = site.cards().usable(serial);
    CardLimits limits = site.plan().cardLimits();
    if (units > limits.saleUnits()) {
      throw new SiteRefusal(
          "SALE_LIMIT", "a card pays at most " + funds.amount(limits.saleUnits()) + " at once");
    }
    funds.requireBalance(account, units);
    long dayStartMillis =
        site.plan().businessDays().startMillis(site.ledger().clock().steadyMillis());
    long remaining = Math.max(0, limits.dayUnits() - account.spentUnitsSince(dayStartMillis));
    if (units > remaining) {
      throw new SiteRefusal(
          "DAY_LIMIT", "this card may pay only " + funds.amount(remaining) + " more today");
    }
    return card;
  }

  /** Reports whether a card has paid a sale. It finishes a signed order, but never signs one. */
  CardOutcome sale(String login, TillRequest.CardSale request)
      throws SiteRefusal, LedgerException, IOException {
    Till till = site.till(login);
    UUID sale = request.orderId();
    Requests.Key attempt = till.attempt(request.attempt(), "card-pay", sale);
    Set<String> serials = new LinkedHashSet<>();
    if (request.serial() != null) {
      // A till takes the serial from the card's code.
      serials.addAll(
          CardCode.candidateSerials(CardCode.of(site.keys(), request.serial()).serial()));
    }
    return site.accounts()
        .withSale(
            sale,
            signers -> {
              serials.addAll(signers);
              CardOutcome payment = findPayment(serials, sale, till.stall().account());
              if (payment != null) {
                return payment;
              }
              if (attempt != null) {
                SiteRefusal ended =
                    new SiteRefusal(
                        "ATTEMPT_ENDED",
                        "this request came too late and was not paid; show the card again");
                site.requests().refuse(attempt, ended);
              }
              return new CardOutcome(TillRequest.SaleStatus.NONE, null, null, null, null);
            });
  }

  private @Nullable CardOutcome findPayment(Set<String> serials, UUID sale, PublicKey stall)
      throws SiteRefusal, LedgerException, IOException {
    for (String serial : serials) {
      Optional<CardOutcome> payment =
          site.accounts()
              .withCard(
                  serial,
                  account -> {
                    Order order = account.find(sale);
                    return order != null && isTo(order, stall)
                        ? Optional.of(paid(serial, account, order, true))
                        : Optional.empty();
                  });
      if (payment.isPresent()) {
        return payment.get();
      }
    }
    return null;
  }

  private static boolean isTo(Order order, PublicKey stall) {
    return order instanceof TransferOrder transfer && transfer.recipient().equals(stall);
  }

  private static CardOutcome paid(
      String serial, CustodialAccount account, Order order, boolean isRepeat)
      throws LedgerException {
    String certificate = HexFormat.of().formatHex(account.certificate(order).toBytes());
    return new CardOutcome(
        TillRequest.SaleStatus.PAID, certificate, serial, account.balanceUnits(), isRepeat);
  }

  /** Describes a scanned card, with the addresses from which it may have paid. */
  TillRequest.CardDetails card(String login, TillRequest.Card request)
      throws SiteRefusal, LedgerException, IOException {
    var _ = site.till(login);
    CustodialCard card = site.cards().scanned(request.card());
    CardLimits limits = site.plan().cardLimits();
    return new TillRequest.CardDetails(
        card.serial(),
        card.state(),
        card.hasPin(),
        funds.read(card).units(),
        limits.saleUnits(),
        limits.dayUnits(),
        site.cards().accounts(card));
  }
}

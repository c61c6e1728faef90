package io.meshpay.site.accounts.card;

import io.meshpay.site.contract.TillRequest;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.site.accounts.custody.Custody;
import java.util.function.LongSupplier;

/** Registers the operations on cards, which {@code docs/reference/site-api.md} lists. */
public final class CardOperations {
  private CardOperations() {}

  public static void register(
      SiteOperations operations,
      Custody site,
      TransactionRunner ledger,
      ClientCalls calls,
      LongSupplier clockMillis) {
    CardFunds funds = new CardFunds(site);
    CardPayments payments = new CardPayments(site, funds);
 CardHistory history = new CardHistory(site, funds, calls);
    CardMoves moves = new CardMoves(site, funds, () -> calls.committee().issuers());
    CardDesk desk = new CardDesk(site, site.cards(), funds, ledger);
    operations
        .serve(TillRequest.Card.class, payments::card)
        .serve(TillRequest.CardPay.class, payments::pay)
        .serve(TillRequest.CardSale.class, payments::sale)
        .serve(TillRequest.CardHistory.class, (_, request) -> history.read(request))
        .till("card-move", moves::moveForHolder)
        .desk("card", desk::lookUp)
        .desk("card-address", desk::address)
        .desk("card-pin", desk::setPin)
        .desk("card-block", request -> desk.setBlocked(request, true))
        .desk("card-unblock", request -> desk.setBlocked(request, false))
        .desk("card-replace", desk::replace)
        .desk("card-move", moves::moveAtDesk)
        .desk("card-withdraw", moves::withdraw);
  }
}

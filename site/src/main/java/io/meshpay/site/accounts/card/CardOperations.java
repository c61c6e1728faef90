package io.meshpay.site.accounts.card;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.withdrawal.VisitorWithdrawals;
import io.meshpay.site.contract.TillRequest;

/** Registers the operations on cards, which {@code docs/reference/site-api.md} lists. */
public final class CardOperations {
  private CardOperations() {}

  /**
   * Registers all operations.
   *
   * @param briefCalls for requests to one authority, which may be down
   */
  public static void register(
      SiteOperations operations,
      Custody site,
      ClientCalls calls,
      ClientCalls briefCalls,
      VisitorWithdrawals withdrawals) {

    CardFunds funds = new CardFunds(site);
    CardPayments payments = new CardPayments(site, funds);
    RecentOrders orders = new RecentOrders(calls::history, briefCalls::history, site.token().id());
    CardHistory history = new CardHistory(site, funds, orders, withdrawals);
    DeskCards.of(site).register(operations, withdrawals);
    operations
        .serve(TillRequest.Card.class, payments::card)
        .serve(TillRequest.CardPay.class, payments::pay)
        .serve(TillRequest.CardSale.class, payments::sale)
        .serve(TillRequest.CardHistory.class, (_, request) -> history.read(request));
  }
}

package io.meshpay.site.accounts.card;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteOperation;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.CustodialCard;
import io.meshpay.site.accounts.custody.CustodialStall;
import io.meshpay.site.accounts.custody.Custody;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The operation {@code till/card-history}: a card's balance from a quorum, and its newest payments
 * from one authority, which could omit some.
 */
record CardHistory(Custody site, CardFunds funds, ClientCalls calls) implements SiteOperation {
  private static final int PAYMENTS_MAX = 50;

  @Override
  public ObjectNode call(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    CustodialCard card = site.cards().scanned(request.text("card"));
    ObjectNode json =
        CardFunds.describe(card)
            .put("balanceUnits", Long.toString(funds.read(card).units()))
            .put("token", site.token().symbol());
    PublicKey account = site.cards().account(card.serial());
    HistoryQuestion question =
        new HistoryQuestion(account, HistoryRoles.BOTH, HistoryQuestion.ANY, 0, PAYMENTS_MAX);
    if (!(calls.history(question) instanceof HistoryOutcome.Answered page)) {
      throw new IOException("no authority has supplied the card's history; try again");
    }
    ArrayNode payments = json.putArray("payments");
    for (ExecutedPayment each : page.payments()) {
      Order order = each.certificate().order();
      boolean isSent = question.isSent(order);
      boolean movesMoney = !(order instanceof ThawOrder) && isSent != question.isReceived(order);
      if (movesMoney && order.token() == site.token().id()) {
        describe(order, isSent, payments.addObject());
      }
    }
    return json;
  }

  private void describe(Order order, boolean isSent, ObjectNode json) {
    json.put("units", Long.toString(order.amount()))
        .put("atMillis", TimeUnit.MICROSECONDS.toMillis(order.timestampMicros()));
    if (!(order instanceof TransferOrder transfer)) {
      json.put("kind", isSent ? "cash-out" : "top-up");
      return;
    }
    CustodialStall stall = funds.stallOf(isSent ? transfer.recipient() : transfer.payer());
    if (stall != null) {
      json.put("kind", isSent ? "payment" : "refund").put("stall", stall.name());
    } else if (calls.committee().issuers().contains(transfer.payer())) {
      json.put("kind", "top-up");
    } else {
      json.put("kind", isSent ? "sent" : "received");
    }
  }
}

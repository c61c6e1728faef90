package io.meshpay.site.accounts.card;

import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.gateway.ledger.KeptWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.withdrawal.VisitorWithdrawals;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.site.contract.TillRequest.CardEntry;
import io.meshpay.site.contract.TillRequest.CardEntryKind;
import io.meshpay.site.contract.WithdrawalRequest.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The operation {@code till/card-history}: a card's balance from a quorum, and its newest payments.
 */
record CardHistory(
    Custody site, CardFunds funds, RecentOrders orders, VisitorWithdrawals withdrawals) {
  private static final int PAYMENTS_MAX = 50;

  TillRequest.CardStatement read(TillRequest.CardHistory request)
      throws SiteRefusal, LedgerException, IOException {
    CustodialCard card = site.cards().scanned(request.card());
    CardFunds.Reading balance = funds.read(card);
    PublicKey account = site.cards().account(card.serial());
    HistoryQuestion question =
        new HistoryQuestion(account, HistoryRoles.BOTH, HistoryQuestion.ANY, 0, PAYMENTS_MAX);
    List<CardEntry> payments = new ArrayList<>();
    for (Order order : orders.read(site.committee(), question, balance)) {
      boolean isSent = question.isSent(order);
      if (isSent != question.isReceived(order)) {
        payments.add(describe(order, isSent));
      }
    }
    return new TillRequest.CardStatement(
        card.serial(),
        card.state(),
        card.hasPin(),
        balance.units(),
        site.token().symbol(),
        payments);
  }

  private CardEntry describe(Order order, boolean isSent) throws LedgerException {
    CardEntryKind kind = isSent ? CardEntryKind.CASH_OUT : CardEntryKind.TOP_UP;
    CustodialStall stall = null;
    if (order instanceof TransferOrder transfer) {
      stall = site.state().stallOf(isSent ? transfer.recipient() : transfer.payer());
      if (stall != null) {
        kind = isSent ? CardEntryKind.PAYMENT : CardEntryKind.REFUND;
      } else if (!site.committee().issuers().contains(transfer.payer())) {
        kind = isSent ? CardEntryKind.SENT : CardEntryKind.RECEIVED;
      }
    }
    long atMillis = TimeUnit.MICROSECONDS.toMillis(order.timestampMicros());
    if (order instanceof WithdrawalOrder withdrawal) {
      boolean isByBank = PayoutDetails.isCommitment(withdrawal.externalRecipient());
      Progress progress = withdrawals.progress(order.payer(), order.sequenceNumber());
      Boolean isKept = KeptWithdrawal.of(withdrawal.externalRecipient()) == null ? null : true;
      return new CardEntry(order.amount(), atMillis, kind, null, isByBank, progress, isKept);
    }
    return new CardEntry(
        order.amount(), atMillis, kind, stall == null ? null : stall.name(), null, null, null);
  }
}

package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the verified certificate of a payment to a stall. */
public record PaymentLookup(Outbox outbox, ClientCalls calls, int token) {
  /** Most refunds concern one of the payer's last payments. */
  private static final int FIRST_PAGE_PAYMENTS = 16;

  /** The most pages of a payer's history that are searched at one authority. */
  private static final int PAGES_MAX = 9;

  /**
   * Returns the certificate, or refuses with {@code UNKNOWN_PAYMENT}. An authority can omit it, so
   * all are asked.
   *
   * @param orderId null for any. An unfreeze pays several orders with one sequence number
   */
  public Certificate find(
      PublicKey stall, PublicKey payer, long sequenceNumber, @Nullable UUID orderId)
      throws SiteRefusal, LedgerException, IOException {
    Predicate<Certificate> isWanted =
        each ->
            each.order() instanceof TransferOrder order
                && order.payer().equals(payer)
                && order.sequenceNumber() == sequenceNumber
                && (orderId == null || order.orderId().equals(orderId))
                && order.recipient().equals(stall)
                && order.token() == token;
    // A card's payment is in the ledger.
    for (Outbox.Entry each : orderId == null ? List.<Outbox.Entry>of() : outbox.find(orderId)) {
      Certificate own = each.certificate();
      if (own != null && isWanted.test(own)) {
        return own;
      }
    }
    long answeredPower = 0;
    // Any authority first, so that one that is down costs no time-out.
    for (int authority = HistoryQuestion.ANY;
        authority < calls.committee().members().size();
        authority++) {
      HistoryPager pager =
          new HistoryPager(
              calls::history,
              new HistoryQuestion(payer, HistoryRoles.SENT, authority, 0, FIRST_PAGE_PAYMENTS),
              HistoryQuestion.PAYMENTS_MAX);
      int pages = 0;
      for (; pages < PAGES_MAX && pager.next() instanceof HistoryOutcome.Answered page; pages++) {
        for (ExecutedPayment each : page.payments()) {
          if (isWanted.test(each.certificate())) {
            return each.certificate();
          }
        }
      }
      if (pages > 0 && authority != HistoryQuestion.ANY) {
        int answered = authority;
        answeredPower += calls.committee().power(each -> each == answered);
      }
    }
    if (answeredPower < calls.committee().quorum()) {
      throw OrderDriver.noQuorum();
    }
    throw new SiteRefusal(
        "UNKNOWN_PAYMENT",
        "the authorities have no such payment to this stall; nothing was refunded");
  }
}

package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.client.request.RefundId;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Wording;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteOperation;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.SiteState.Till;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The operation {@code till/refund}. Its idempotency key is the payment and the refund's number, of
 * which the order id consists, so a repeat is recognized on the mesh even after a restore.
 *
 * @param token the id of the site's currency
 */
record TillRefunds(
    TillLogins logins, RefundLimit limit, CustodialAccounts accounts, ClientCalls calls, int token)
    implements SiteOperation {
  /** The most pages of a payer's history that are searched at one authority. */
  private static final int PAGES_MAX = 8;

  /**
   * A request's fields.
   *
   * @param orderId without hyphens; empty for any. An unfreeze pays several orders with one number
   */
  private record Wanted(
      PublicKey payer, long sequenceNumber, String orderId, long units, int number, String pin) {
    static Wanted of(SiteRequest request) {
      if (request.units("units") == 0) {
        throw new IllegalArgumentException("units must be greater than zero");
      }
      try {
        return new Wanted(
            Address.parse(request.text("payer")),
            request.units("sequenceNumber"),
            request.has("orderId") ? request.text("orderId").replace("-", "") : "",
            request.units("units"),
            (int) request.number("number", 1, RefundId.NUMBER_MAX),
            request.text("pin"));
      } catch (InvalidAddressException e) {
        throw new IllegalArgumentException("payer must be an address: " + e.getMessage(), e);
      }
    }

    boolean names(Order order) {
      return order.payer().equals(payer)
          && order.sequenceNumber() == sequenceNumber
          && (orderId.isEmpty() || order.orderId().toString().replace("-", "").equals(orderId));
    }
  }

  @Override
  public ObjectNode call(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    CustodialStall stall = logins.authenticate(request.caller()).stall();
    Wanted wanted = Wanted.of(request);
    return accounts.withStall(stall.id(), account -> refund(account, request.caller(), wanted));
  }

  private ObjectNode refund(CustodialAccount account, String login, Wanted wanted)
      throws SiteRefusal, LedgerException, IOException {
    Certificate payment = findPayment(wanted, account.address());
    // The till may have been revoked, or the limit lowered, while the request waited.
    Till till = logins.authenticate(login);
    UUID orderId = RefundId.of(payment.order(), wanted.number());
    Order earlier = account.find(orderId);
    if (earlier == null) {
      logins.checkPin(till, wanted.pin());
      requireAffordable(account, till.stall(), payment.order(), wanted.units());
      var _ = account.refund(orderId, till.caller(), payment, wanted.units(), wanted.number());
    } else if (earlier.amount() != wanted.units()) {
      throw new SiteRefusal(
          "OTHER_REFUND",
          "refund %d of this payment was for %s; use the next number for another refund"
              .formatted(wanted.number(), amount(earlier.amount())));
    }
    return CustodyJson.object()
        .put("units", Long.toString(wanted.units()))
        .put("repeated", earlier != null)
        .put("refundRemainingUnits", Long.toString(limit.remainingUnits(till.stall())));
  }

  private void requireAffordable(
      CustodialAccount account, CustodialStall stall, Order payment, long units)
      throws SiteRefusal, LedgerException {
    long unrefunded = payment.amount();
    for (Order each : account.sent()) {
      unrefunded -= RefundId.isRefund(each, payment) ? each.amount() : 0;
    }
    if (units > unrefunded) {
      throw new SiteRefusal(
          "MORE_THAN_PAID",
          "only %s of this payment can still be refunded"
              .formatted(amount(Math.max(0, unrefunded))));
    }
    limit.requireAffordable(stall, account, units, this::amount);
  }

  /** Fetches the payment's verified certificate. An authority can omit it, so all are asked. */
  private Certificate findPayment(Wanted wanted, PublicKey stall) throws SiteRefusal, IOException {
    long answeredPower = 0;
    // Any authority first, so that one that is down costs no time-out.
    for (int authority = HistoryQuestion.ANY;
        authority < calls.committee().members().size();
        authority++) {
      HistoryPager pager =
          new HistoryPager(
              calls::history,
              new HistoryQuestion(
                  wanted.payer(), HistoryRoles.SENT, authority, 0, HistoryQuestion.PAYMENTS_MAX));
      int pages = 0;
      for (; pages < PAGES_MAX && pager.next() instanceof HistoryOutcome.Answered page; pages++) {
        Certificate found = select(page, wanted, stall);
        if (found != null) {
          return found;
        }
      }
      if (pages > 0 && authority != HistoryQuestion.ANY) {
        int answered = authority;
        answeredPower += calls.committee().power(each -> each == answered);
      }
    }
    if (answeredPower < calls.committee().quorum()) {
      throw WalletSynchronizer.noQuorum();
    }
    throw new SiteRefusal(
        "UNKNOWN_PAYMENT",
        "the authorities have no such payment to this stall; nothing was refunded");
  }

  private @Nullable Certificate select(
      HistoryOutcome.Answered page, Wanted wanted, PublicKey stall) {
    return page.payments().stream()
        .map(each -> each.certificate())
        .filter(
            each ->
                each.order() instanceof TransferOrder order
                    && wanted.names(order)
                    && order.recipient().equals(stall)
                    && order.token() == token)
        .findFirst()
        .orElse(null);
  }

  private String amount(long units) {
    return Wording.amount(calls.committee(), token, units);
  }
}

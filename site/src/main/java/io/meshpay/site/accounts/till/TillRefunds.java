package io.meshpay.site.accounts.till;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.RefundLimit;
import io.meshpay.site.contract.TillRequest.Refund;
import io.meshpay.site.contract.TillRequest.Refunded;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The operation {@code till/refund}. Its idempotency key is the payment and the refund's number, of
 * which the order id consists, so a repeat is recognized on the mesh even after a restore.
 */
record TillRefunds(Custody site, CupDeposits deposits) {
  Refunded refund(String login, Refund request) throws SiteRefusal, LedgerException, IOException {
    Till till = site.till(login);
    Requests.Key attempt =
        till.attempt(
            request.attempt(),
            "refund",
            request.payer(),
            request.sequenceNumber(),
            request.number(),
            request.units());
    return site.requests()
        .unlessRefused(
            attempt,
            () ->
                site.accounts()
                    .withStall(
                        till.stall().id(), account -> refund(account, login, request, attempt)));
  }

  private Refunded refund(
      CustodialAccount account, String login, Refund request, Requests.@Nullable Key attempt)
      throws SiteRefusal, LedgerException, IOException {
    Certificate payment =
        site.payments()
            .find(account.address(), request.payer(), request.sequenceNumber(), request.orderId());
    // The till may have been revoked, or the limit lowered, while the request waited.
    Till till = site.till(login);
    RefundLimit limit = site.refundLimit();
    long units = request.units();
    UUID orderId = RefundId.of(payment.order(), request.number());
    Order earlier = account.find(orderId);
    if (earlier == null) {
      site.requests()
          .checkProof(
              attempt,
              site.keys().proofHasher(request.pin()),
              () -> site.checkPin(till, request.pin()));
      long keptUnits = requireUnrefunded(account, payment.order(), units) - units;
      limit.requireWithin(till.stall(), account, units);
      requireFunds(
          account,
          units,
          deposits.reserveForRefund(till.stall(), account, payment.order(), units, keptUnits));
      var _ = account.refund(orderId, till.caller(), payment, units);
    } else if (earlier.amount() != units) {
      throw new SiteRefusal(
          "OTHER_REFUND",
          "refund %d of this payment was for %s; use the next number for another refund"
              .formatted(request.number(), account.amount(earlier.amount())));
    }
    return new Refunded(units, earlier != null, limit.remainingUnits(till.stall()));
  }

  private static void requireFunds(CustodialAccount account, long units, long reservedUnits)
      throws SiteRefusal, LedgerException {
    long refundable = Math.max(0, account.refundableUnits() - reservedUnits);
    if (units > refundable) {
      throw new SiteRefusal(
          "INSUFFICIENT_BALANCE",
          "the stall has only %s left in its account. Pay this after its next sales, or in cash"
              .formatted(account.amount(refundable)));
    }
  }

  /** Returns what is left of the payment. */
  private static long requireUnrefunded(CustodialAccount account, Order payment, long units)
      throws SiteRefusal, LedgerException {
    long unrefunded =
        payment.amount() - account.refundsOf(payment).stream().mapToLong(Order::amount).sum();
    if (units > unrefunded) {
      throw new SiteRefusal(
          "MORE_THAN_PAID",
          "only %s of this payment can still be refunded"
              .formatted(account.amount(Math.max(0, unrefunded))));
    }
    return unrefunded;
  }
}

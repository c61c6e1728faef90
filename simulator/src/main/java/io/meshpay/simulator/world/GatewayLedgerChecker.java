package io.meshpay.simulator.world;

import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PeriodClosing;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.invariant.WithdrawalChecker;
import java.math.BigInteger;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Compares a gateway's ledger with what the committee has signed, at the end of a run. */
record GatewayLedgerChecker(SimulatedWorld world, GatewayNode gateway) {
  void check() {
    SimulatedGatewayLedger ledger = gateway.ledger();
    List<TransferOrder> transfers =
        world.checker().certificates().stream()
            .map(Certificate::order)
            .filter(TransferOrder.class::isInstance)
            .map(TransferOrder.class::cast)
            .toList();
    // Otherwise the gateway's key also pays by hand, or the operator has waived the guarantee.
    boolean hasAllCredits = !ledger.requests.isEmpty() && !ledger.isGapAccepted;
    for (Credit request : hasAllCredits ? ledger.requests : List.<Credit>of()) {
      checkCredit(request, transfers);
    }
    try {
      for (PeriodClosing closing : ledger.view.closings(0, Long.MAX_VALUE)) {
        require("postings that no entry explains", closing.unexplained(), 0, 0);
      }
      List<Turnover> totals = ledger.view.turnoverOf(gateway.address());
      for (Token token :
          gateway.isMember() ? world.genesis().committee().tokens() : List.<Token>of()) {
        Turnover booked =
            totals.stream()
                .filter(each -> each.token().equals(token.symbol()))
                .findFirst()
                .orElse(Turnover.none(token.symbol()));
        long issued =
            sum(token, transfers.stream().filter(each -> each.payer().equals(gateway.key())));
        require("issued " + token.symbol(), booked.issued(), hasAllCredits ? issued : 0, issued);
        // Refunds are collected only before credits are paid.
        long returned =
            sum(token, transfers.stream().filter(each -> each.recipient().equals(gateway.key())));
        require("refunded " + token.symbol(), booked.returned(), 0, returned);
        WithdrawalChecker checker = world.checker().withdrawals();
        long withdrawn =
            sum(
                token,
                world.checker().certificates().stream()
                    .map(Certificate::order)
                    .filter(each -> checker.isSettledBy(gateway.index(), each)));
        require(
            "withdrawn " + token.symbol(),
            booked.withdrawn(),
            checker.areGatewaysReliable() ? withdrawn : 0,
            withdrawn);
      }
    } catch (LedgerException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A credit that is assigned to a revoked gateway may stay unpaid, or paid but not recorded. */
  private void checkCredit(Credit request, List<TransferOrder> transfers) {
    UUID id = CreditOrderId.of(request.requestId());
    long payments = transfers.stream().filter(each -> each.orderId().equals(id)).count();
    List<BookedCredit> rows =
        gateway.ledger().contents().credits().stream()
            .filter(each -> each.credit().equals(request))
            .toList();
    long recorded = rows.stream().filter(each -> each.receipt() != null).count();
    if (payments > 1 || payments < recorded || (gateway.isMember() && rows.size() != 1)) {
      throw Invariant.ONE_MINT.violation(
          "the credit %s has %d certificates; its ledger has booked it %d times, %d of them as paid"
              .formatted(request.requestId(), payments, rows.size(), recorded));
    }
  }

  private static long sum(Token token, Stream<? extends Order> orders) {
    return orders.filter(each -> each.token() == token.id()).mapToLong(Order::amount).sum();
  }

  private void require(String what, BigInteger booked, long min, long max) {
    if (booked.longValueExact() < min || booked.longValueExact() > max) {
      throw Invariant.LEDGER_ADDS_UP.violation(
          "the ledger of %s has %s of %d, expected %d..%d"
              .formatted(gateway.name(), what, booked, min, max));
    }
  }
}

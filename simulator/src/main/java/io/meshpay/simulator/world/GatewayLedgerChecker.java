package io.meshpay.simulator.world;

import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PeriodClosing;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.invariant.WithdrawalChecker;
import java.math.BigInteger;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares a gateway's ledger with what the committee has signed, at the end of a run. */
record GatewayLedgerChecker(SimulatedWorld world, GatewayNode gateway) {
  void check() {
    SimulatedGatewayLedger ledger = gateway.ledger();
    // Otherwise the gateway's key also pays by hand, or the operator has waived the guarantee.
    boolean hasAllCredits = !ledger.requests.isEmpty() && !ledger.isGapAccepted;
    if (hasAllCredits) {
      ledger.requests.forEach(this::checkCredit);
    }
    try {
      if (gateway == ledger.gateways().getFirst()) {
        for (PeriodClosing closing : ledger.view.closings(0, Long.MAX_VALUE)) {
          require("unexplained postings", closing.unexplained(), 0, true);
          checkCashFlow(closing.turnover());
        }
        if (ledger.hasStallAndConsole) {
          ledger.stall.check(ledger.view);
        }
      }
      if (gateway.isInNewestCommittee()) {
        List<Turnover> totals = ledger.view.turnoverOf(gateway.address());
        world.genesis().committee().tokens().forEach(each -> check(each, totals, hasAllCredits));
      }
    } catch (LedgerException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The console adds up the same rows with a query of its own. */
  private void checkCashFlow(Turnover turnover) throws LedgerException {
    CashFlow flow = CashFlow.read(gateway.ledger().view, turnover.token());
    BigInteger redeemed = turnover.returned().add(turnover.withdrawn());
    long unpaidUnits =
        gateway.ledger().contents().withdrawals().stream()
            .filter(each -> each.isUnpaid() && each.withdrawal().token().equals(turnover.token()))
            .mapToLong(each -> each.withdrawal().amount())
            .sum();
    String suffix = " " + turnover.token() + " (against its cash flow)";
    require("received" + suffix, turnover.received(), flow.inUnits(), true);
    require("issued" + suffix, turnover.issued(), flow.issuedUnits(), true);
    require("redeemed" + suffix, redeemed, flow.redeemedUnits(), true);
    require(
        "unpaid" + suffix, BigInteger.valueOf(unpaidUnits), flow.units(CashFlow.Item.UNPAID), true);
  }

  /** A credit that is assigned to a revoked gateway may stay unpaid, or paid but not recorded. */
  private void checkCredit(Credit request) {
    UUID id = CreditOrderId.of(request.requestId());
    long payments = certified().filter(each -> each.orderId().equals(id)).count();
    List<BookedCredit> rows =
        gateway.ledger().contents().credits().stream()
            .filter(each -> each.credit().equals(request))
            .toList();
    long recorded = rows.stream().filter(each -> each.receipt() != null).count();
    if (payments > 1
        || payments < recorded
        || (gateway.isInNewestCommittee() && rows.size() != 1)) {
      throw Invariant.ONE_MINT.violation(
          "the credit %s has %d certificates; its ledger has booked it %d times, %d of them as paid"
              .formatted(request.requestId(), payments, rows.size(), recorded));
    }
  }

  private void check(Token token, List<Turnover> totals, boolean hasAllCredits) {
    String symbol = token.symbol();
    Turnover booked =
        totals.stream()
            .filter(each -> each.token().equals(symbol))
            .findFirst()
            .orElse(Turnover.none(symbol));
    PublicKey key = gateway.key();
    WithdrawalChecker checker = world.checker().withdrawals();
    long issued = sum(token, each -> each.payer().equals(key));
    long returned =
        sum(token, each -> each instanceof TransferOrder to && to.recipient().equals(key));
    long withdrawn = sum(token, each -> checker.isSettledBy(gateway.index(), each));
    require("issued " + symbol, booked.issued(), issued, hasAllCredits);
    // Refunds are collected only before credits are paid.
    require("refunded " + symbol, booked.returned(), returned, false);
    require("withdrawn " + symbol, booked.withdrawn(), withdrawn, checker.areGatewaysReliable());
  }

  private Stream<Order> certified() {
    return world.checker().certificates().stream().map(Certificate::order);
  }

  private long sum(Token token, Predicate<Order> filter) {
    return certified()
        .filter(filter)
        .filter(each -> each.token() == token.id())
        .mapToLong(Order::amount)
        .sum();
  }

  /**
   * @param isExact false if the ledger may lack part of the signed amount
   */
  private void require(String what, BigInteger booked, long signed, boolean isExact) {
    if (isExact ? booked.longValueExact() != signed : booked.longValueExact() > signed) {
      throw Invariant.LEDGER_ADDS_UP.violation(
          "the ledger of %s has %s of %d instead of %d"
              .formatted(gateway.name(), what, booked, signed));
    }
  }
}

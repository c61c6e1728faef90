package io.meshpay.gateway.report;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.PeriodClosing;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.gateway.list.PayeeList.Payee;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.order.Order;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The end-of-day report of one token.
 *
 * @param closing the ledger's totals for the day
 * @param payees the totals of each payee, including payees without payments
 */
public record DailyTokenReport(Token token, PeriodClosing closing, List<PayeeTotals> payees) {
  /**
   * The day's totals of one payee. Payments from gateways are excluded, because they are top-ups
   * and appear in the ledger.
   *
   * @param all the payments from all payers
   * @param fromOthers the part paid by other listed payees, who had received that money before
   * @param refunded the refunds that the payee made, also for payments of other days
   * @param otherDays the payments from all payers that belong to other days
   */
  public record PayeeTotals(
      Payee payee,
      PaymentTotal all,
      PaymentTotal fromOthers,
      PaymentTotal refunded,
      PaymentTotal otherDays) {
    PayeeTotals plus(PayeeTotals other) {
      return new PayeeTotals(
          payee,
          all.plus(other.all),
          fromOthers.plus(other.fromOthers),
          refunded.plus(other.refunded),
          otherDays.plus(other.otherDays));
    }
  }

  public DailyTokenReport {
    payees = List.copyOf(payees);
  }

  /** Returns the sum over all payees. */
  public PayeeTotals total() {
    return payees.stream().reduce(zero(new Payee("together", "")), PayeeTotals::plus);
  }

  private static PayeeTotals zero(Payee payee) {
    return new PayeeTotals(
        payee, PaymentTotal.NONE, PaymentTotal.NONE, PaymentTotal.NONE, PaymentTotal.NONE);
  }

  /** Builds the day's report for each token with activity or an amount in circulation. */
  public static List<DailyTokenReport> of(
      Committee committee, List<PeriodClosing> closings, List<Takings> takings) {
    Set<String> payees = new HashSet<>();
    takings.forEach(each -> payees.add(each.payee().address()));
    Set<String> gateways = new HashSet<>();
    committee.issuers().forEach(each -> gateways.add(Address.format(each)));
    List<DailyTokenReport> days = new ArrayList<>();
    for (Token token : committee.tokens()) {
      PeriodClosing closing =
          closings.stream()
              .filter(each -> each.turnover().token().equals(token.symbol()))
              .findFirst()
              .orElse(
                  new PeriodClosing(
                      BigInteger.ZERO, Turnover.none(token.symbol()), BigInteger.ZERO));
      List<PayeeTotals> sums =
          takings.stream().map(each -> sum(each, token, payees, gateways)).toList();
      DailyTokenReport day = new DailyTokenReport(token, closing, sums);
      if (!closing.isEmpty() || !day.total().equals(zero(day.total().payee()))) {
        days.add(day);
      }
    }
    return days;
  }

  private static PayeeTotals sum(
      Takings takings, Token token, Set<String> payees, Set<String> gateways) {
    String payee = takings.payee().address();
    Predicate<Order> isOwn = order -> Address.format(order.payer()).equals(payee);
    Predicate<Order> isSale =
        isOwn.negate().and(order -> !gateways.contains(Address.format(order.payer())));
    Collection<Order> day = takings.payments().values();
    return new PayeeTotals(
        takings.payee(),
        sum(day, token, isSale),
        sum(day, token, isSale.and(order -> payees.contains(Address.format(order.payer())))),
        sum(day, token, isOwn.and(RefundId::isLikely)),
        sum(takings.otherDays(), token, isSale));
  }

  private static PaymentTotal sum(Collection<Order> orders, Token token, Predicate<Order> filter) {
    return orders.stream()
        .filter(order -> order.token() == token.id() && filter.test(order))
        .map(order -> new PaymentTotal(1, BigInteger.valueOf(order.amount())))
        .reduce(PaymentTotal.NONE, PaymentTotal::plus);
  }
}

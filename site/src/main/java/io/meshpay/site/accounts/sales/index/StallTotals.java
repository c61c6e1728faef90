package io.meshpay.site.accounts.sales.index;

/**
 * The sums of some {@link StallPayment}s.
 *
 * @param refunds including the payouts of returned deposits
 * @param payoutUnits the withdrawals, less those that were voided
 * @param ordersSent the number of the stall's own orders
 * @param depositUnits the deposits that it has handed over to the site, less the site's advances
 */
public record StallTotals(
    long sales,
    long saleUnits,
    long refunds,
    long refundUnits,
    long feeUnits,
    long payoutUnits,
    long ordersSent,
    long depositUnits) {
  public static final StallTotals NONE = new StallTotals(0, 0, 0, 0, 0, 0, 0, 0);

  static StallTotals of(StallPayment.Kind kind, long payments, long units) {
    return switch (kind) {
      case SALE -> new StallTotals(payments, units, 0, 0, 0, 0, 0, 0);
      case REFUND, DEPOSIT_RETURN -> new StallTotals(0, 0, payments, units, 0, 0, payments, 0);
      case FEE -> new StallTotals(0, 0, 0, 0, units, 0, payments, 0);
      case PAYOUT -> new StallTotals(0, 0, 0, 0, 0, units, payments, 0);
      case VOIDED_PAYOUT -> new StallTotals(0, 0, 0, 0, 0, -units, 0, 0);
      case PLACEHOLDER -> new StallTotals(0, 0, 0, 0, 0, 0, payments, 0);
      case DEPOSIT_HANDOVER -> new StallTotals(0, 0, 0, 0, 0, 0, payments, units);
      case DEPOSIT_ADVANCE -> new StallTotals(0, 0, 0, 0, 0, 0, 0, -units);
      case DUPLICATE, OFFSET -> NONE;
    };
  }

  public StallTotals plus(StallTotals other) {
    return new StallTotals(
        sales + other.sales,
        Math.addExact(saleUnits, other.saleUnits),
        refunds + other.refunds,
        Math.addExact(refundUnits, other.refundUnits),
        Math.addExact(feeUnits, other.feeUnits),
        Math.addExact(payoutUnits, other.payoutUnits),
        ordersSent + other.ordersSent,
        Math.addExact(depositUnits, other.depositUnits));
  }

  /** Returns the sales less the refunds. */
  public long netUnits() {
    return saleUnits - refundUnits;
  }

  /** Returns what these payments have added to the stall's balance. */
  public long balanceUnits() {
    return netUnits() - depositUnits - feeUnits - payoutUnits;
  }
}

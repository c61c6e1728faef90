package io.meshpay.gateway.ledger;

/**
 * The sums of some {@link StallPayment}s.
 *
 * @param refunds including the payouts of returned deposits
 * @param payoutUnits the withdrawals, less those that were voided
 * @param ordersSent the number of refunds, fees, withdrawals and placeholders
 */
public record StallTotals(
    long sales,
    long saleUnits,
    long refunds,
    long refundUnits,
    long feeUnits,
    long payoutUnits,
    long ordersSent) {
  public static final StallTotals NONE = new StallTotals(0, 0, 0, 0, 0, 0, 0);

  static StallTotals of(StallPayment.Kind kind, long payments, long units) {
    return switch (kind) {
      case SALE -> new StallTotals(payments, units, 0, 0, 0, 0, 0);
      case REFUND, DEPOSIT_RETURN -> new StallTotals(0, 0, payments, units, 0, 0, payments);
      case FEE -> new StallTotals(0, 0, 0, 0, units, 0, payments);
      case PAYOUT -> new StallTotals(0, 0, 0, 0, 0, units, payments);
      case VOIDED_PAYOUT -> new StallTotals(0, 0, 0, 0, 0, -units, 0);
      case PLACEHOLDER -> new StallTotals(0, 0, 0, 0, 0, 0, payments);
      case DUPLICATE -> NONE;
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
        ordersSent + other.ordersSent);
  }

  /** Returns the sales less the refunds. */
  public long netUnits() {
    return saleUnits - refundUnits;
  }

  /** Returns what these payments have added to the stall's balance. */
  public long balanceUnits() {
    return netUnits() - feeUnits - payoutUnits;
  }
}

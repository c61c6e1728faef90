package io.meshpay.site.accounts.sales;

import io.meshpay.gateway.ledger.CupDepositId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallPayment;
import io.meshpay.site.accounts.sales.index.StallPayment.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Classifies and dates the certified orders of one stall, and writes them to the index. */
record StallRecorder(
    SalesSite site,
    StallAccount stall,
    SalesIndex index,
    SiteLedger ledger,
    Supplier<List<PublicKey>> gateways) {
  /**
   * Records orders from the stall's history, and returns how many were new.
   *
   * @param orders in the order of execution
   * @param earliestMillis when the index was last complete
   */
  int record(List<Order> orders, long earliestMillis) throws LedgerException {
    long[] claims = orders.stream().mapToLong(this::claimedMillis).toArray();
    long[] times = ExecutionTimes.estimate(claims, earliestMillis, ledger.clock().wallMillis());
    List<StallPayment> payments = new ArrayList<>();
    for (int i = 0; i < times.length; i++) {
      Order order = orders.get(i);
      Kind kind = kind(order);
      if (kind != null) {
        payments.add(payment(order, kind, order.amount(), times[i]));
      }
    }
    return payments.isEmpty() ? 0 : index.record(payments);
  }

  /**
   * Records what a final thaw has paid to the stall. Of several duplicates it pays only the
   * largest, less any that was executed before (docs/spec/thaws.md).
   */
  void recordThaw(ThawOrder thaw, long earliestMillis) throws LedgerException {
    for (TransferOrder paid : thaw.payments()) {
      if (kind(paid) == Kind.SALE) {
        long atMillis = estimate(claimedMillis(paid), earliestMillis);
        // A reader may be recording one of the duplicates.
        var _ = ledger.transactions().atomically(() -> index.record(thawed(thaw, paid, atMillis)));
      }
    }
  }

  private List<StallPayment> thawed(ThawOrder thaw, TransferOrder paid, long atMillis)
      throws LedgerException {
    long remainingUnits = paid.amount();
    List<StallPayment> payments = new ArrayList<>();
    for (TransferOrder listed : thaw.orders()) {
      if (thaw.paymentFor(listed).equals(paid)) {
        StallPayment recorded = index.find(stall.id(), listed.digest());
        remainingUnits -= recorded == null ? 0 : recorded.units();
        payments.add(payment(listed, Kind.DUPLICATE, 0, atMillis));
      }
    }
    if (remainingUnits > 0) {
      // The index keeps the first row of an order, and so drops this order's DUPLICATE.
      payments.addFirst(payment(paid, Kind.SALE, remainingUnits, atMillis));
    }
    return payments;
  }

  /** Records that a payout has returned to the stall, at the time on the gateway's receipt. */
  void recordVoided(StallPayment payout, long voidedMillis, long earliestMillis)
      throws LedgerException {
    var _ =
        index.record(
            List.of(
                new StallPayment(
                    stall.id(),
                    "voided:" + payout.number(),
                    Kind.VOIDED_PAYOUT,
                    payout.units(),
                    payout.number(),
                    null,
                    site.days().date(estimate(voidedMillis, earliestMillis)))));
  }

  private long estimate(long claimedMillis, long earliestMillis) {
    long[] claims = {claimedMillis};
    return ExecutionTimes.estimate(claims, earliestMillis, ledger.clock().wallMillis())[0];
  }

  /** Returns null for an order of another token or account, and for a thaw. */
  private @Nullable Kind kind(Order order) {
    if (order.token() != site.token().id()) {
      return null;
    }
    boolean isSent = order.payer().equals(stall.key());
    return switch (order) {
      case TransferOrder transfer when transfer.recipient().equals(stall.key()) ->
          isSent ? Kind.PLACEHOLDER : isAdvance(transfer) ? Kind.DEPOSIT_ADVANCE : Kind.SALE;
      case TransferOrder transfer when isSent && transfer.recipient().equals(site.feeAccount()) ->
          CupDepositId.marks(order) ? Kind.DEPOSIT_HANDOVER : Kind.FEE;
      case TransferOrder _ when isSent ->
          CupDepositId.marks(order) ? Kind.DEPOSIT_RETURN : Kind.REFUND;
      case DepositOrder _ -> Kind.SALE;
      case WithdrawalOrder _ -> Kind.PAYOUT;
      case TransferOrder _, ThawOrder _ -> null;
    };
  }

  /** Any payer can choose a marked order id. */
  private boolean isAdvance(TransferOrder transfer) {
    return CupDepositId.marks(transfer) && gateways.get().contains(transfer.payer());
  }

  /** A refund has the timestamp of the sale that it refunds. */
  private long claimedMillis(Order order) {
    return kind(order) == Kind.REFUND
        ? ExecutionTimes.NO_CLAIM
        : TimeUnit.MICROSECONDS.toMillis(order.timestampMicros());
  }

  private StallPayment payment(Order order, Kind kind, long units, long atMillis) {
    return new StallPayment(
        stall.id(),
        order.digest().toHex(),
        kind,
        units,
        order.sequenceNumber(),
        order instanceof TransferOrder transfer ? transfer : null,
        site.days().date(atMillis));
  }
}

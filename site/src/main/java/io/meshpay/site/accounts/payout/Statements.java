package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.contract.PayoutRequest.PayoutMethod;
import io.meshpay.site.contract.PayoutRequest.PayoutStatus;
import io.meshpay.site.contract.PayoutRequest.Period;
import io.meshpay.site.contract.PayoutRequest.StallFigures;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes stalls and their periods, with the state of each payout. */
record Statements(Payouts payouts) {
  StallFigures describe(StallStatement statement) throws LedgerException {
    CustodialStall stall = statement.stall();
    List<Period> periods = new ArrayList<>();
    for (PayoutPeriod each : statement.settled()) {
      periods.add(describe(stall, each, each.withdrawal()));
    }
    return new StallFigures(
        stall.id(),
        stall.name(),
        stall.settings().feeBasisPoints(),
        statement.saleUnits(),
        statement.refundUnits(),
        statement.shares().settledUnits(),
        statement.feeUnits(),
        statement.payoutUnits(),
        statement.balanceUnits(),
        statement.unsettledUnits(),
        periods,
        describe(stall, statement.next(), null),
        statement.awaitedTills().isEmpty() ? null : statement.awaitedTills());
  }

  /** A payout goes to the stall's current payee until it is paid or in a bank order. */
  Period describe(CustodialStall stall, PayoutPeriod period, @Nullable BookedWithdrawal withdrawal)
      throws LedgerException {
    Payout live = withdrawal == null ? null : payouts.live(withdrawal.id());
    boolean isCash =
        live == null ? stall.settings().paysCash() : live.payer().channel() != Channel.BANK;
    boolean isOrdered = live != null && live.state() == Payout.State.OPEN;
    String payee =
        withdrawal == null || live == null
            ? stall.payee().recipient()
            : withdrawal.withdrawal().visibleRecipient();
    PayoutStatus status;
    if (withdrawal == null) {
      status = period.isOpen() ? PayoutStatus.OPEN : PayoutStatus.PENDING;
    } else {
      status =
          isOrdered && withdrawal.isPayable()
              ? PayoutStatus.ORDERED
              : PayoutStatus.valueOf(withdrawal.state().name());
    }
    return new Period(
        period.number(),
        period.saleUnits(),
        period.refundUnits(),
        period.depositUnits(),
        period.feeUnits(),
        period.payoutUnits(),
        status,
        isCash ? PayoutMethod.CASH : PayoutMethod.BANK,
        isCash ? "" : payee,
        withdrawal == null ? null : Long.toString(withdrawal.id()),
        withdrawal == null ? null : withdrawal.endedMillis(),
        withdrawal == null ? null : withdrawal.paidMillis(),
        live != null && isOrdered ? live.bankOrder() : null,
        live != null && isCash ? live.payer().caller() : null);
  }
}

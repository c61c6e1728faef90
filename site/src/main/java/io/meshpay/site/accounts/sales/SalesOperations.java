package io.meshpay.site.accounts.sales;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallTotals;
import io.meshpay.site.contract.SalesRequest;
import io.meshpay.site.contract.SalesRequest.AccountBalance;
import io.meshpay.site.contract.SalesRequest.DaySales;
import io.meshpay.site.contract.SalesRequest.Flow;
import io.meshpay.site.contract.SalesRequest.Funds;
import io.meshpay.site.contract.SalesRequest.HourSales;
import io.meshpay.site.contract.SalesRequest.MoneyReason;
import io.meshpay.site.contract.SalesRequest.MoneyReport;
import io.meshpay.site.contract.SalesRequest.MoneyStatus;
import io.meshpay.site.contract.SalesRequest.Owed;
import io.meshpay.site.contract.SalesRequest.SalesFigures;
import io.meshpay.site.contract.SalesRequest.SalesReport;
import io.meshpay.site.contract.SalesRequest.StallSales;
import java.io.IOException;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The console's {@code sales}, {@code money} and {@code balance}. */
record SalesOperations(
    SalesSubsystem subsystem,
    SalesSite site,
    PrimaryLedger ledger,
    ClientCalls calls,
    LongSupplier clockMillis) {

  private static final int HOURS_MAX = 168;

  SalesReport sales(SalesRequest.Sales request) throws LedgerException {
    LocalDate today = site.days().dayOf(clockMillis.getAsLong());
    LocalDate day = request.day() == null ? today : SalesRequest.selectedDay(request.day());
    SalesIndex.Breakdown sums = new SalesIndex(ledger).breakdown(day);
    NavigableMap<LocalDate, StallTotals> days = new TreeMap<>(sums.days());
    days.putIfAbsent(today, StallTotals.NONE);
    List<StallAccount> stalls = site.stalls().list();
    return new SalesReport(
        day == null ? SalesRequest.ALL_DAYS : day.toString(),
        today.toString(),
        site.days().zone().getId(),
        site.days().start().toString(),
        days.entrySet().stream()
            .map(each -> new DaySales(each.getKey().toString(), figures(each.getValue())))
            .toList(),
        figures(sums.stalls().values().stream().reduce(StallTotals.NONE, StallTotals::plus)),
        stalls.stream()
            .map(each ->
                new StallSales(
                    each.id(),
                    each.name(),
                    figures(sums.stalls().getOrDefault(each.id(), StallTotals.NONE))))
            .toList(),
        stalls.stream().filter(each -> !subsystem.isCurrent(each)).map(StallAccount::id).toList(),
        sums.hours().reversed().entrySet().stream()
            .filter(hour -> hour.getValue().sales() + hour.getValue().refunds() > 0)
            .limit(HOURS_MAX)
            .map(hour -> new HourSales(hour.getKey(), figures(hour.getValue())))
            .toList()
            .reversed());
  }

  private static SalesFigures figures(StallTotals totals) {
    return new SalesFigures(
        totals.sales(),
        totals.saleUnits(),
        totals.refunds(),
        totals.refundUnits(),
        totals.netUnits());
  }

  MoneyReport money() throws IOException {
    SalesSubsystem.Reading reading = subsystem.lastReading();
    MoneySummary money = reading.money();
    CashFlow flow = money.flow();
    Long quorumAtNanos = reading.quorumAtNanos();
    return new MoneyReport(
        MoneyStatus.valueOf(money.status().name()),
        ageMillis(reading.atNanos()),
        quorumAtNanos == null ? null : ageMillis(quorumAtNanos),
        money.signedUnits(),
        money.owedUnits() - flow.fundsUnits(),
        flow.units(Item.FROM_SAFE),
        reading.stallDepositsUnits(),
        flow.donatedUnits(),
        new Owed(
            money.visitorsUnits(),
            money.stallsUnits(),
            money.vouchersUnits(),
            money.incomeUnits(),
            money.withdrawalsUnits(),
            money.owedUnits()),
        new Funds(
            flow.fundsUnits(),
            Flow.of(
                    flow.units(Item.CASH_IN),
                    flow.units(Item.VISITORS_CASH_OUT, Item.STALLS_CASH_OUT))
                .plus(-flow.units(Item.SAFE_TO_BANK)),
            Flow.of(
                    flow.units(Item.BANK_IN),
                    flow.units(Item.VISITORS_BANK_OUT, Item.STALLS_BANK_OUT))
                .plus(flow.units(Item.SAFE_TO_BANK))
                .plus(flow.units(Item.TERMINAL_TO_BANK)),
            Flow.of(flow.units(Item.TERMINAL_IN), flow.terminalRefundUnits())
                .plus(-flow.units(Item.TERMINAL_TO_BANK)),
            Flow.of(flow.units(Item.VOUCHERS_IN), 0),
            Flow.of(flow.units(Item.AID_IN) + flow.crewInUnits(), flow.crewOutUnits()),
            Flow.of(flow.units(Item.OTHER_IN, Item.RECOVERED_IN), 0),
            Flow.of(0, flow.units(Item.RETURNED))),
        money.reasons().stream()
            .filter(
                each -> money.status() != MoneySummary.Status.CHECKING || each.code().isWarning())
            .map(SalesOperations::describe)
            .toList());
  }

  private static MoneyReason describe(MoneySummary.Reason reason) {
    StallAccount stall = reason.stall();
    return new MoneyReason(
        reason.code().name(),
        reason.units(),
        stall == null ? null : stall.id(),
        stall == null ? null : stall.name());
  }

  private static long ageMillis(long atNanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
  }

  AccountBalance balance(SalesRequest.Balance request) throws LedgerException, IOException {
    PublicKey account = request.address();
    // The ledger comes first, so that a credit that is paid between the two reads is not missed.
    long pendingUnits =
        CashFlow.unpaidCreditUnits(ledger, Address.format(account), site.token().symbol());
    if (!(calls.query(account) instanceof QueryOutcome.Answered state)) {
      throw new IOException("no quorum has reported the balance; check the network and try again");
    }
    BigInteger lockedUnits =
        state.balances().stream()
            .filter(each -> each.token() == site.token().id())
            .map(Balance::locked)
            .reduce(BigInteger.ZERO, BigInteger::add);
    return new AccountBalance(
        state.balance(site.token().id()).toString(), lockedUnits.toString(), pendingUnits);
  }
}

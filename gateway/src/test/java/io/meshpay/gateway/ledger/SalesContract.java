package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.StallPayment.Kind;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Contract tests for the sales index and the cash flow, which must be equal on every database. */
interface SalesContract {
  LocalDate SALES_DAY = LocalDate.of(2027, 7, 16);

  PrimaryLedger ledger();

  private static StallPayment payment(String id, Kind kind, long units) {
    return new StallPayment(
        "bar", id, kind, units, 0, null, new StallPayment.Dated(7, SALES_DAY, 5));
  }

  @Test
  default void aStallsPaymentIsRecordedAndSummedOnce() throws Exception {
    SalesIndex index = new SalesIndex(ledger());
    List<StallPayment> payments =
        List.of(
            payment("a", Kind.SALE, 300), payment("b", Kind.SALE, 40), payment("c", Kind.FEE, 5));
    assertEquals(1, index.record(payments.subList(0, 1)));
    assertEquals(2, index.record(payments));
    assertEquals(0, index.record(payments));

    StallTotals totals = new StallTotals(2, 340, 0, 0, 5, 0, 1);
    SalesIndex.Breakdown sums = index.breakdown(SALES_DAY);
    assertEquals(Map.of(SALES_DAY, totals), sums.days());
    assertEquals(Map.of("bar", totals), sums.stalls());
    assertEquals(Map.of(5L, totals), sums.hours());
    assertEquals(totals, index.totals("bar"));
    assertEquals(
        payments, index.after(0, SALES_DAY, 9).stream().map(SalesIndex.Entry::payment).toList());

    assertEquals(new SalesIndex.Checkpoint(9, Map.of()), index.checkpoint("bar", 9));
    index.save("bar", new SalesIndex.Checkpoint(3, Map.of("a", 1L, "b", 2L)));
    index.save("bar", new SalesIndex.Checkpoint(4, Map.of("a", 6L)));
    assertEquals(new SalesIndex.Checkpoint(4, Map.of("a", 6L)), index.checkpoint("bar", 9));
  }

  @Test
  default void theCashFlowNamesTheChannelOfEveryCreditAndPayout() throws Exception {
    List<String> ids = List.of("voucher:v", "desk:1", "bank: 1", "desk: manual", "recovered: g/1");
    for (int i = 0; i < ids.size(); i++) {
      ledger().book(List.of(new Credit(ids.get(i), "mp1a", "USD", 100L << i, "")));
    }
    ledger().book(List.of(new Credit("desk:2", "mp1a", "BEANS", 1, "")));
    ledger().assign(1, "g", 0);
    ledger().paid(1, "receipt");
    ledger().assign(2, "g", 1);
    WithdrawalRepository withdrawals = ledger().withdrawals();
    List<String> references = List.of("desk:1 cashier c", "safe:1 by o", "order-1", "");
    for (int i = 0; i < references.size(); i++) {
      long id =
          withdrawals
              .recordOutcome(
                  new WithdrawalRecord("mp1a", i, "USD", 1L << i, "to", false, "g", "", ""))
              .id();
      if (!references.get(i).isEmpty()) {
        withdrawals.markAcknowledged(id);
        withdrawals.paid(id, references.get(i));
      }
    }

    CashFlow flow = CashFlow.read(ledger(), "USD");
    assertEquals(
        List.of(100L, 200L, 400L, 800L, 1_600L, 1L, 2L, 4L, 8L, 8L, 200L, 2_800L),
        List.of(
                Item.VOUCHERS_IN,
                Item.CASH_IN,
                Item.BANK_IN,
                Item.OTHER_IN,
                Item.RECOVERED_IN,
                Item.DESK_OUT,
                Item.SAFE_OUT,
                Item.BANK_OUT,
                Item.UNPAID,
                Item.UNACKNOWLEDGED,
                Item.IN_FLIGHT,
                Item.WAITING)
            .stream()
            .map(flow::units)
            .toList());
    assertEquals(Map.of("mp1a", 100L), CashFlow.vouchers(ledger(), "USD"));
    assertEquals(3_000, CashFlow.unpaidCreditUnits(ledger(), "mp1a", "USD"));
  }
}

package io.meshpay.gateway.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.ledger.PeriodClosing;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.gateway.list.PayeeList.Payee;
import io.meshpay.gateway.report.DailyTokenReport.PayeeTotals;
import io.meshpay.protocol.committee.Token;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DailyReportTableTest {
  private static BigInteger units(long units) {
    return BigInteger.valueOf(units);
  }

  @Test
  void writesOneLinePerTotal() throws Exception {
    Turnover booked = new Turnover("EUR", units(900), 2, units(500), 1, units(70), 3, units(30), 1);
    PayeeTotals bar =
        new PayeeTotals(
            new Payee("Bar \"Zoé\", left", "mp1bar"),
            new PaymentTotal(2, units(1_250)),
            new PaymentTotal(1, units(50)),
            new PaymentTotal(3, units(200)),
            PaymentTotal.NONE);
    DailyTokenReport day =
        new DailyTokenReport(
            new Token(1, "EUR", 2),
            new PeriodClosing(units(100), booked, units(500)),
            List.of(bar));
    assertEquals(
        """
        \uFEFFday,token,entry,name,address,count,amount
        2026-08-14,EUR,opening balance,,,,1.00
        2026-08-14,EUR,top-ups,,,1,5.00
        2026-08-14,EUR,payments,"Bar ""Zoé"", left",mp1bar,2,12.50
        2026-08-14,EUR,of these from other payees,"Bar ""Zoé"", left",mp1bar,1,0.50
        2026-08-14,EUR,given back by payees,"Bar ""Zoé"", left",mp1bar,3,2.00
        2026-08-14,EUR,refunds,,,3,0.70
        2026-08-14,EUR,withdrawals,,,1,0.30
        2026-08-14,EUR,closing balance,,,,5.00
        """
            .replace("\n", "\r\n"),
        DailyReportTable.of(LocalDate.of(2026, 8, 14), List.of(day)).csv());
  }
}

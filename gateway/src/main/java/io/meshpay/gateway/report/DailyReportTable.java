package io.meshpay.gateway.report;

import io.meshpay.command.export.ExportTable;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.gateway.report.DailyTokenReport.PayeeTotals;
import io.meshpay.protocol.committee.Token;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The end-of-day report as a table, with a row for each total and each payee. */
public final class DailyReportTable {
  private final LocalDate day;

  private final ExportTable table =
      new ExportTable(ExportTable.Dialect.MINIMAL, "day,token,entry,name,address,count,amount");

  private DailyReportTable(LocalDate day) {
    this.day = day;
  }

  /** Returns the table of a day's report. */
  public static ExportTable of(LocalDate day, List<DailyTokenReport> tokens) {
    DailyReportTable report = new DailyReportTable(day);
    tokens.forEach(report::add);
    return report.table;
  }

  private void add(DailyTokenReport of) {
    Token token = of.token();
    Turnover booked = of.closing().turnover();
    sum(token, "opening balance", null, of.closing().opening());
    sum(token, "top-ups", booked.topUps(), booked.issued());
    for (PayeeTotals each : of.payees()) {
      payee(token, "payments", each, each.all());
    }
    for (PayeeTotals each : of.payees()) {
      if (each.fromOthers().payments() > 0) {
        payee(token, "of these from other payees", each, each.fromOthers());
      }
    }
    for (PayeeTotals each : of.payees()) {
      if (each.refunded().payments() > 0) {
        payee(token, "given back by payees", each, each.refunded());
      }
    }
    sum(token, "refunds", booked.redemptions(), booked.returned());
    sum(token, "withdrawals", booked.withdrawals(), booked.withdrawn());
    sum(token, "closing balance", null, of.closing().closing());
  }

  private void sum(Token token, String entry, @Nullable Long count, BigInteger units) {
    table.row(
        day,
        token.symbol(),
        entry,
        "",
        "",
        count == null ? "" : count,
        new BigDecimal(units, token.decimals()));
  }

  private void payee(Token token, String entry, PayeeTotals payee, PaymentTotal sum) {
    table.row(
        day,
        token.symbol(),
        entry,
        payee.payee().name(),
        payee.payee().address(),
        sum.payments(),
        new BigDecimal(sum.units(), token.decimals()));
  }
}

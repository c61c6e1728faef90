package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.document.CsvFormulaEscaper;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.sales.MoneySummary;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.QuoteMode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What came in, what went out, the fees, and what nobody has claimed. The first less the second
 * equals the other two, unless there are {@link #problems}.
 *
 * @param unreadable why some stalls have no statement
 */
record FinalReport(
    Token token, MoneySummary money, List<StallStatement> stalls, List<String> unreadable) {
  /** Spreadsheets of some locales would split an unquoted name at a semicolon. */
  private static final CSVFormat CSV =
      CSVFormat.RFC4180.builder().setQuoteMode(QuoteMode.NON_NUMERIC).get();

  private record Row(String id, String label, long units) {}

  private record Section(String id, String label, List<Row> rows) {
    Section(String id, String label, Row... rows) {
      this(id, label, List.of(rows));
    }

    long units() {
      return rows.stream().mapToLong(Row::units).sum();
    }
  }

  private List<Section> sections() {
    CashFlow flow = money.flow();
    long stallsBankUnits =
        stalls.stream()
            .flatMap(each -> each.settled().stream())
            .filter(each -> each.isPaid() && each.cashPaidBy() == null)
            .mapToLong(PayoutPeriod::payoutUnits)
            .sum();
    return List.of(
        new Section(
            "in",
            "Came in",
            new Row("cash", "Top-ups in cash", flow.units(Item.CASH_IN)),
            new Row("vouchers", "Vouchers, sold or not", flow.units(Item.VOUCHERS_IN)),
            new Row("bank", "Top-ups by bank", flow.units(Item.BANK_IN)),
            new Row("aid", "Aid, which you fund yourself", flow.units(Item.AID_IN)),
            new Row("other", "Other top-ups", flow.units(Item.OTHER_IN, Item.RECOVERED_IN))),
        new Section(
            "out",
            "Went out",
            new Row("visitorsCash", "To visitors in cash", flow.units(Item.DESK_OUT)),
            new Row(
                "visitorsBank", "To visitors by bank", flow.units(Item.BANK_OUT) - stallsBankUnits),
            new Row("stallsCash", "To stalls in cash", flow.units(Item.SAFE_OUT)),
            new Row("stallsBank", "To stalls by bank", stallsBankUnits),
            new Row("returned", "Returned to the gateway", flow.units(Item.RETURNED))),
        new Section("fees", "Fees", new Row("fees", "Fees from stalls", money.feesUnits())),
        new Section(
            "unclaimed",
            "Unclaimed",
            new Row("visitors", "In visitors' wallets and on cards", money.visitorsUnits()),
            new Row("unsoldVouchers", "On unused vouchers", money.vouchersUnits()),
            new Row("stalls", "In stalls' accounts", money.stallsUnits()),
            new Row("unpaidWithdrawals", "Withdrawn but not yet paid", money.withdrawalsUnits())));
  }

  /** Returns what deserves attention although the figures add up. */
  private List<String> notes() {
    return reasons(/* areWarnings= */ true);
  }

  private List<String> reasons(boolean areWarnings) {
    return money.reasons().stream()
        .filter(each -> each.code().isWarning() == areWarnings)
        .map(each -> each.text(token))
        .toList();
  }

  private List<String> problems() {
    List<String> problems = new ArrayList<>(unreadable);
    problems.addAll(reasons(/* areWarnings= */ false));
    boolean isMoving =
        money.status() == MoneySummary.Status.CHECKING
            || money.owedUnits() != money.flow().fundsUnits()
            || money.stallsUnits() != stalls.stream().mapToLong(StallStatement::balanceUnits).sum();
    if (problems.isEmpty() && isMoving) {
      problems.add("payments were in flight, so the figures may not add up; ask again in a minute");
    }
    return problems;
  }

  ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("moneyStatus", money.status().name().toLowerCase(Locale.ROOT));
    ArrayNode sections = json.putArray("sections");
    for (Section section : sections()) {
      ArrayNode rows =
          add(sections, new Row(section.id(), section.label(), section.units())).putArray("rows");
      section.rows().forEach(each -> add(rows, each));
    }
    json.putArray("stalls").addAll(stalls.stream().map(StallStatement::toJson).toList());
    problems().forEach(json.putArray("problems")::add);
    notes().forEach(json.putArray("notes")::add);
    return json;
  }

  private static ObjectNode add(ArrayNode list, Row row) {
    return list.addObject()
        .put("id", row.id())
        .put("label", row.label())
        .put("units", Long.toString(row.units()));
  }

  /** Returns one row for each figure. The byte order mark makes Excel read it as UTF-8. */
  String toCsv() throws IOException {
    StringBuilder csv = new StringBuilder().append(SavedText.MARK);
    csv.append("section,item,amount,currency\r\n");
    for (Section section : sections()) {
      for (Row row : section.rows()) {
        print(csv, section.label(), row.label(), row.units());
      }
      print(csv, section.label(), "Total", section.units());
    }
    for (StallStatement each : stalls) {
      String section = "Stall " + CsvFormulaEscaper.of(each.stall().name());
      print(csv, section, "Sales", each.saleUnits());
      print(csv, section, "Refunds and deposits paid out", each.refundUnits());
      print(csv, section, "Fees", each.feeUnits());
      print(csv, section, "Payouts", each.payoutUnits());
      print(csv, section, "Balance", each.balanceUnits());
    }
    for (String problem : problems()) {
      CSV.printRecord(csv, "Problem", CsvFormulaEscaper.of(problem), "", "");
    }
    for (String note : notes()) {
      CSV.printRecord(csv, "Note", CsvFormulaEscaper.of(note), "", "");
    }
    return csv.toString();
  }

  private void print(StringBuilder csv, String section, String item, long units)
      throws IOException {
    CSV.printRecord(csv, section, item, new BigDecimal(token.format(units)), token.symbol());
  }
}

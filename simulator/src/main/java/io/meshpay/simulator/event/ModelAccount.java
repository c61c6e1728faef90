package io.meshpay.simulator.event;

import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;

/** A bank account of the organiser, and the writer of its camt.053 statements. */
final class ModelAccount {
  /** A file, and the entries in it. */
  @SuppressWarnings("ArrayRecordComponent") // Statements are never compared.
  record Statement(List<ModelEntry> entries, byte[] file) {
    boolean isImported() {
      return entries.getFirst().isImported;
    }
  }

  final String iban;

  /** The entries since the last statement. */
  final List<ModelEntry> unreported = new ArrayList<>();

  private final List<Long> lastBalances = new ArrayList<>();
  private LocalDate lastDay = LocalDate.MIN;
  private long closingUnits;

  ModelAccount(String iban, long openingUnits) {
    this.iban = iban;
    closingUnits = openingUnits;
  }

  /** Returns the closing balances of the last day, whose statements no date puts in order. */
  List<Long> lastBalances() {
    return lastBalances;
  }

  Statement issueStatement(LocalDate day) {
    List<ModelEntry> entries = List.copyOf(unreported);
    unreported.clear();
    String date = tag("Dt", day.toString());
    StringBuilder xml = new StringBuilder();
    xml.append(tag("Acct/Id/IBAN", iban)).append(balance("OPBD", date));
    closingUnits += entries.stream().mapToLong(each -> each.units).sum();
    xml.append(balance("CLBD", date));
    if (day.isAfter(lastDay)) {
      lastDay = day;
      lastBalances.clear();
    }
    lastBalances.add(closingUnits);
    entries.forEach(each -> xml.append(entry(each, date)));
    return new Statement(
        entries,
        tag("Document/BkToCstmrStmt/Stmt", xml.toString()).getBytes(StandardCharsets.UTF_8));
  }

  private String balance(String type, String date) {
    return tag("Bal", tag("Tp/CdOrPrtry/Cd", type) + amount(closingUnits) + tag("Dt", date));
  }

  private static String entry(ModelEntry entry, String date) {
    // A return keeps the roles of the original payment.
    String role = (entry.units > 0) == entry.hasReturnReason ? "Cdtr" : "Dbtr";
    String details =
        tag("Refs/EndToEndId", entry.endToEndId.isEmpty() ? "NOTPROVIDED" : entry.endToEndId)
            + tag("RltdPties/" + role + "Acct/Id/IBAN", entry.partyIban)
            + tag("RmtInf/Ustrd", entry.text)
            + tag("RtrInf/Rsn/Cd", entry.hasReturnReason ? "AC04" : "");
    return tag(
        "Ntry",
        amount(entry.units)
            + tag("Sts", "BOOK")
            + tag("BookgDt", date)
            + tag("AcctSvcrRef", entry.reference)
            + tag("NtryDtls/TxDtls", details));
  }

  private static String amount(long units) {
    return "<Amt Ccy=\"EUR\">"
        + EventWorld.EURO.format(Math.abs(units))
        + "</Amt>"
        + tag("CdtDbtInd", units < 0 ? "DBIT" : "CRDT");
  }

  /** Returns the nested elements of a path, or nothing if they would be empty. */
  private static String tag(String path, String contents) {
    String xml = contents;
    for (String name : List.of(path.split("/", -1)).reversed()) {
      xml = "<" + name + ">" + xml + "</" + name + ">";
    }
    return contents.isEmpty() ? "" : xml;
  }
}

package io.meshpay.gateway.list;

import io.meshpay.gateway.document.XlsxWorkbook;
import io.meshpay.gateway.list.SpreadsheetTableReader.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A list of payees, such as the stalls of a festival, parsed from a spreadsheet with a header row
 * and one row per payee. A credit list is also accepted; its amounts are ignored.
 *
 * @param problems the rejected lines, each with its number and the reason
 */
public record PayeeList(List<Payee> payees, List<String> problems) {
  private static final SpreadsheetTableReader TABLE =
      new SpreadsheetTableReader(
          columns -> columns.contains(ListColumn.ADDRESS),
          Set.of(ListColumn.ADDRESS),
          "name,address");

  /**
   * A payee in the list.
   *
   * @param name the address if the list has no name for the payee
   */
  public record Payee(String name, String address) {}

  public PayeeList {
    payees = List.copyOf(payees);
    problems = List.copyOf(problems);
  }

  /**
   * Parses a list in CSV format.
   *
   * @throws IllegalArgumentException if the text is not a valid list; the message says why
   */
  public static PayeeList read(String text) throws IOException {
    return read(TABLE.read(text));
  }

  /** Parses a list from an XLSX workbook. */
  public static PayeeList read(XlsxWorkbook workbook) throws IOException {
    return read(TABLE.read(workbook));
  }

  private static PayeeList read(List<Row> rows) {
    List<Payee> payees = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    Set<String> addresses = new HashSet<>();
    for (Row row : rows) {
      try {
        row.requireRegular();
        String address = row.address();
        if (address.isEmpty()) {
          throw new IllegalArgumentException("it has no address");
        }
        if (!addresses.add(address)) {
          throw new IllegalArgumentException("duplicate address");
        }
        String name = row.cell(ListColumn.NAME);
        payees.add(new Payee(name.isEmpty() ? address : name, address));
      } catch (IllegalArgumentException e) {
        problems.add("line " + row.number() + ": " + e.getMessage());
      }
    }
    return new PayeeList(payees, problems);
  }
}

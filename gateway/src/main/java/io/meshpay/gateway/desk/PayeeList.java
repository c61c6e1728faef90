package io.meshpay.gateway.desk;

import io.meshpay.gateway.desk.DeskTable.Row;
import io.meshpay.gateway.office.Workbook;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Who is paid on the mesh, such as the stalls of a festival, from a spreadsheet: a line that names
 * the columns, and one for each of them. It may be a list of credits too, whose amounts don't
 * matter here.
 *
 * @param problems the lines that can't be taken, each with its number and why
 */
public record PayeeList(List<Payee> payees, List<String> problems) {
  private static final DeskTable TABLE =
      new DeskTable(
          columns -> columns.contains(Column.ADDRESS), Set.of(Column.ADDRESS), "name,address");

  /**
   * One of them.
   *
   * @param name his address if he has none
   */
  public record Payee(String name, String address) {}

  public PayeeList {
    payees = List.copyOf(payees);
    problems = List.copyOf(problems);
  }

  /**
   * Reads a list.
   *
   * @throws IllegalArgumentException if it is none, saying why
   */
  public static PayeeList read(String text) throws IOException {
    return read(TABLE.read(text));
  }

  /** The same of a spreadsheet program's own file. */
  public static PayeeList read(Workbook workbook) throws IOException {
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
          throw new IllegalArgumentException("its address stands there before");
        }
        String name = row.cell(Column.NAME);
        payees.add(new Payee(name.isEmpty() ? address : name, address));
      } catch (IllegalArgumentException e) {
        problems.add("line " + row.number() + ": " + e.getMessage());
      }
    }
    return new PayeeList(payees, problems);
  }
}

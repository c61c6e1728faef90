package io.meshpay.gateway.list;

import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.list.SpreadsheetTableReader.Header;
import io.meshpay.gateway.list.SpreadsheetTableReader.Row;
import io.meshpay.protocol.committee.Token;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A list of aid recipients from a CSV or XLSX file: a {@link CreditList} without addresses, in
 * which each line's identity does not depend on its position or on how a spreadsheet has saved it.
 *
 * @param problems the lines that are left out, each with its number and the reason
 * @param possibleTotals see {@link CreditList#possibleTotals}
 */
public record RecipientList(
    List<Recipient> recipients, List<String> problems, List<String> possibleTotals) {
  public static final int RECIPIENTS_MAX = 20_000;
  public static final int TEXT_CHARS_MAX = 100;

  private static final String PERSON = "(recipient|beneficiary|household|family|case|registration)";

  /** Titles beyond those of other lists, as {@link ListColumn#fold}ed. */
  private static final Map<ListColumn, Pattern> TITLES =
      Map.of(
          ListColumn.ID,
          Pattern.compile(
              PERSON
                  + " (id|number|no|code)|hh id|(fall|haushalts|registrier)(nummer| ?nr)"
                  + "|kennung|identifiant|identificador"),
          ListColumn.NAME,
          Pattern.compile(
              "recipient|beneficiary|(recipient|beneficiary|full|last|family) name|surname"
                  + "|head of household|empfanger|empfaenger|nachname|familienname|beneficiaire"
                  + "|beneficiario|nom complet|nombre completo"));

  private static final SpreadsheetTableReader TABLE =
      new SpreadsheetTableReader(
          RecipientList::titled,
          found ->
              found.contains(ListColumn.AMOUNT)
                  && (found.contains(ListColumn.NAME) || found.contains(ListColumn.ID)),
          EnumSet.allOf(ListColumn.class),
          "id,name,amount",
          SpreadsheetTableReader.LINES_MAX);

  /**
   * A line of the list.
   *
   * @param id empty if only the name identifies the recipient
   */
  public record Recipient(String location, String id, String name, long units) {
    /** Returns the name and the id, for people to read. */
    public String label() {
      return id.isEmpty() || id.equals(name) ? name : name + " (" + id + ")";
    }
  }

  /**
   * Reads a list.
   *
   * @param warnings receives what was assumed
   * @throws IllegalArgumentException if the file is not such a list; the message says why
   */
  public static RecipientList read(
      byte[] file,
      SheetChoice sheet,
      EncodingChoice encoding,
      Token token,
      Consumer<String> warnings)
      throws IOException {
    List<Row> rows = TABLE.read(file, sheet, encoding).stream().map(RecipientList::named).toList();
    if (rows.isEmpty() || rows.size() > RECIPIENTS_MAX) {
      throw new IllegalArgumentException(
          "it must have 1 to " + RECIPIENTS_MAX + " rows below its column titles");
    }
    Map<String, List<Row>> byIdentity =
        rows.stream().collect(Collectors.groupingBy(RecipientList::identity));
    Map<String, Row> accepted = new LinkedHashMap<>();
    List<String> problems = new ArrayList<>();
    for (Row row : rows) {
      String location = "line " + row.number();
      String problem = problem(row, Objects.requireNonNull(byIdentity.get(identity(row))));
      if (problem == null) {
        accepted.put(location, row);
      } else {
        problems.add(location + ": " + problem);
      }
    }
    CreditList credits = CreditList.read(List.copyOf(accepted.values()), token, "an id");
    problems.addAll(credits.problems());
    credits.warnings().forEach(warnings);
    List<Recipient> recipients = new ArrayList<>();
    for (CreditLine line : credits.lines()) {
      String id = Objects.requireNonNull(accepted.get(line.location())).cell(ListColumn.ID);
      recipients.add(new Recipient(line.location(), id, line.name(), line.amount()));
    }
    return new RecipientList(recipients, problems, credits.possibleTotals());
  }

  private static String identity(Row row) {
    return RecipientIdentity.of(row.cell(ListColumn.ID), row.cell(ListColumn.NAME));
  }

  private static @Nullable String problem(Row row, List<Row> sameRecipient) {
    String id = row.cell(ListColumn.ID);
    String name = row.cell(ListColumn.NAME);
    if (id.length() > TEXT_CHARS_MAX || name.length() > TEXT_CHARS_MAX) {
      return "its id or name is longer than " + TEXT_CHARS_MAX + " characters; shorten it";
    }
    if ((id.isEmpty() ? name : id).codePoints().noneMatch(Character::isLetterOrDigit)) {
      return "it has no readable id or name; add one, or delete the line if it is a total";
    }
    if (id.matches("(?i)\\d([.,]\\d+)?e\\+\\d+")) {
      return "the spreadsheet has rounded its id to " + id + "; format that column as text";
    }
    if (id.matches("#(N/A|NV|[\\p{Lu}/0]+[!?])")) {
      return "its id is the spreadsheet error " + id + "; correct that formula";
    }
    if ((id + " " + name).contains("??")) {
      return "saving the file has replaced its letters with \"?\"; save it as XLSX or as CSV UTF-8";
    }
    if (sameRecipient.size() > 1) {
      Row other = sameRecipient.get(sameRecipient.getFirst().equals(row) ? 1 : 0);
      return "line %d has the same %s; delete one of them, or give each person their own id"
          .formatted(other.number(), id.isEmpty() ? "name" : "id");
    }
    return null;
  }

  /** Puts a given name before the name, and lets the id stand in for a name that is missing. */
  private static Row named(Row row) {
    Header header = row.header();
    Map<ListColumn, Integer> columns = new EnumMap<>(header.columns());
    List<String> cells = new ArrayList<>(row.cells());
    String name = (row.cell(ListColumn.GIVEN_NAME) + " " + row.cell(ListColumn.NAME)).strip();
    int index = columns.getOrDefault(ListColumn.NAME, cells.size());
    if (index < cells.size() && !name.isEmpty()) {
      cells.set(index, name.replaceAll("[\\s\\p{Cc}]+", " ").strip());
    } else if (columns.containsKey(ListColumn.ID)) {
      columns.put(ListColumn.NAME, columns.get(ListColumn.ID));
    }
    Header adjusted = new Header(header.titles(), columns, header.isCommaSeparated());
    return new Row(row.number(), new SparseCells(cells), adjusted, row.isHidden());
  }

  /** An "address" in such a list is where somebody lives. */
  private static @Nullable ListColumn titled(String title) {
    for (Map.Entry<ListColumn, Pattern> each : TITLES.entrySet()) {
      if (each.getValue().matcher(ListColumn.fold(title)).matches()) {
        return each.getKey();
      }
    }
    ListColumn column =
        ListColumn.GIVEN_NAME.hasTitle(title) ? ListColumn.GIVEN_NAME : ListColumn.titled(title);
    return column == ListColumn.ADDRESS ? null : column;
  }
}

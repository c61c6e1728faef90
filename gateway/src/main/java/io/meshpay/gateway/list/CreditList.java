package io.meshpay.gateway.list;

import io.meshpay.gateway.document.XlsxWorkbook;
import io.meshpay.gateway.list.SpreadsheetTableReader.Header;
import io.meshpay.gateway.list.SpreadsheetTableReader.Row;
import io.meshpay.protocol.committee.Token;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A list of recipients and amounts to credit, parsed from a spreadsheet with a header row and one
 * row per credit.
 *
 * @param problems the rejected lines, each with its number and the reason
 * @param possibleTotals the locations of accepted lines that equal the sum of lines above them
 */
public record CreditList(
    List<CreditLine> lines, List<String> problems, List<String> possibleTotals) {
  /** The maximum number of lines, chosen so that a list fits in memory several times over. */
  public static final int LINES_MAX = SpreadsheetTableReader.LINES_MAX;

  private static final SpreadsheetTableReader TABLE =
      new SpreadsheetTableReader(
          columns ->
              columns.contains(ListColumn.AMOUNT)
                  && (columns.contains(ListColumn.ADDRESS) || columns.contains(ListColumn.NAME)),
          Set.of(ListColumn.AMOUNT, ListColumn.ADDRESS, ListColumn.CURRENCY),
          "name,address,amount");

  /**
   * Words with which people and spreadsheet programs label a total, as {@link ListColumn#fold}ed.
   */
  static final String TOTAL =
      "(grand |sous |sub ?)?total(s|e|es|i)?|totaux|sum|summe|(gesamt|zwischen|end)summe|gesamt"
          + "|gesamtbetrag|insgesamt|(gesamt|teil)?ergebnis|somme|suma|somma"
          + "|(tages|spalten|total)summe|(total|end)betrag|zusammen";

  private static final Pattern TOTAL_LABEL = Pattern.compile(TOTAL + "|tot|[σ∑]|total(e|es|i)? .*");
  private static final Pattern TOTAL_WORD = Pattern.compile("\\b(" + TOTAL + ")\\b");

  /** The words for a total that are also people's names. */
  private static final Pattern NAME_WORD = Pattern.compile("\\b(sum|suma|somma|somme)\\b");

  /** Words in the titles of columns for small numbers, as {@link ListColumn#fold}ed. */
  private static final Pattern NUMBER_TITLE =
      Pattern.compile(
          "\\b(no|nr|number|\\w*nummer|numero|count|anzahl|quantity|qty|size|age|alter|edad|eta"
              + "|table|tisch|mesa|tavolo|room|zimmer|chambre|tent|zelt|seat|platz|row|floor|zone|block"
              + "|team|group|gruppe|groupe|grupo|gruppo|class|klasse|classe|grade|shifts?|schicht"
              + "|hours|stunden|days?|tage?|nights|week|month|people|persons|personen|members|children|kinder)\\b");

  private static final Pattern DECIMAL_COMMA = Pattern.compile(".*\\d,(\\d{1,2}|\\d{4})\\D*");
  private static final Pattern THOUSANDS_POINT = Pattern.compile("\\D*[1-9]\\d{0,2}\\.\\d{3}\\D*");

  /** Titles of columns for free text, as {@link ListColumn#fold}ed. */
  private static final Pattern NOTE_TITLE =
      Pattern.compile(
          "(note|nota|notiz|memo|remar|comm?ent|komment|bemerk|anmerk|hinweis|descri|beschreib"
              + "|observa|osserva|info|text|reason|grund|purpose|zweck|verwendung|motiv|motif).*");

  /** What can follow a decimal or grouping comma. */
  private static final Pattern AMOUNT_TAIL = Pattern.compile("[0-9]{1,3}(\\.[0-9]+)?");

  /** An ISO 4217 code or a currency sign. */
  private static final Pattern CURRENCY =
      Pattern.compile(
          Currency.getAvailableCurrencies().stream()
              .map(Currency::getCurrencyCode)
              .collect(Collectors.joining("|", "\\p{Sc}|", "")));

  public CreditList {
    lines = List.copyOf(lines);
    problems = List.copyOf(problems);
    possibleTotals = List.copyOf(possibleTotals);
  }

  public CreditList(List<CreditLine> lines, List<String> problems) {
    this(lines, problems, List.of());
  }

  /** Describes the accepted lines that a person should check. */
  public List<String> warnings() {
    return possibleTotals.stream()
        .map(each ->
            each
                + ": it is the sum of the lines above it, but counts as a person because it has an id")
        .toList();
  }

  /**
   * Parses a list in CSV format.
   *
   * @throws IllegalArgumentException if the text is not a valid list; the message says why
   */
  public static CreditList read(String text, Token token) throws IOException {
    return read(TABLE.read(text), token, "an address");
  }

  /** Parses a list from an XLSX workbook. */
  public static CreditList read(XlsxWorkbook workbook, Token token) throws IOException {
    return read(TABLE.read(workbook), token, "an address");
  }

  /**
   * @param proof what tells a person from a total, for messages
   */
  static CreditList read(List<Row> rows, Token token, String proof) {
    if (!rows.isEmpty()) {
      Header header = rows.getFirst().header();
      int amount = Objects.requireNonNull(header.columns().get(ListColumn.AMOUNT));
      AmountParser.requireOwnUnit(
          ListColumn.unit(header.titles().get(amount)),
          "the column " + header.title(amount),
          token);
    }
    RowParser parser = new RowParser(rows, token, proof);
    rows.forEach(parser::add);
    return parser.finish();
  }

  /**
   * Whether a small number after the amount may be its second half, as in "Anna,12,50" under
   * "name,amount,note". It is taken at face value only in a column that has a number in every row,
   * such as a table number, whose title does not suggest free text, and that either is known to
   * hold numbers or has a row which cannot be read in two ways.
   */
  private static boolean canHideSplitAmounts(List<Row> rows, Token token) {
    Header header = rows.getFirst().header();
    int next = Objects.requireNonNull(header.columns().get(ListColumn.AMOUNT)) + 1;
    Predicate<Row> isAmbiguous =
        row -> mayBeSplit(row) && (token.decimals() > 0 || afterAmount(row).length() > 2);
    return header.isCommaSeparated()
        && next < header.width()
        && (NOTE_TITLE.matcher(ListColumn.fold(header.titles().get(next))).matches()
            || rows.stream().anyMatch(row -> !afterAmount(row).matches("[0-9][0-9.]*"))
            || (!header.columns().containsValue(next)
                && !NUMBER_TITLE.matcher(ListColumn.fold(header.titles().get(next))).find()
                && rows.stream().allMatch(isAmbiguous)));
  }

  private static boolean mayBeSplit(Row row) {
    String amount = row.cell(ListColumn.AMOUNT);
    return amount.matches(".*[0-9]")
        && !amount.matches(".*(,[0-9]+|\\.[0-9]{1,2})")
        && AMOUNT_TAIL.matcher(afterAmount(row)).matches();
  }

  private static String afterAmount(Row row) {
    int next = Objects.requireNonNull(row.header().columns().get(ListColumn.AMOUNT)) + 1;
    return next < row.cells().size() ? row.cells().get(next).strip() : "";
  }

  /** The running total of some lines. */
  private static final class RunningTotal {
    /** The totals before each line except the last. */
    private final Set<BigInteger> earlier = new HashSet<>();

    private BigInteger beforeLast = BigInteger.ZERO;
    private BigInteger units = BigInteger.ZERO;

    void add(CreditLine line) {
      if (units.signum() > 0) {
        earlier.add(beforeLast);
      }
      beforeLast = units;
      units = units.add(BigInteger.valueOf(line.amount()));
    }

    /** Returns whether a line is the sum of the last two or more lines. */
    boolean endsWithSum(CreditLine line) {
      return earlier.contains(units.subtract(BigInteger.valueOf(line.amount())));
    }

    boolean isTotaledBy(CreditLine line) {
      return endsWithSum(line) && units.equals(BigInteger.valueOf(line.amount()));
    }
  }

  private static final class RowParser {
    private final Token token;
    private final String proof;
    private final List<CreditLine> lines = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final Map<String, Integer> seen = new HashMap<>();

    private final boolean canHideSplitAmounts;
    private final boolean hasDecimalCommas;

    /** The lines that identify their recipient only by name. */
    private final Set<CreditLine> namedOnly = new HashSet<>();

    RowParser(List<Row> rows, Token token, String proof) {
      this.token = token;
      this.proof = proof;
      canHideSplitAmounts = !rows.isEmpty() && canHideSplitAmounts(rows, token);
      hasDecimalCommas =
          rows.stream()
              .anyMatch(row -> DECIMAL_COMMA.matcher(row.cell(ListColumn.AMOUNT)).matches());
    }

    void add(Row row) {
      try {
        lines.add(line(row));
      } catch (IllegalArgumentException e) {
        problems.add("line " + row.number() + ": " + e.getMessage());
      }
    }

    private CreditLine line(Row row) {
      row.requireRegular();
      String name = row.cell(ListColumn.NAME);
      String address = row.address();
      String given = row.cell(ListColumn.ID);
      if (name.isEmpty() && address.isEmpty()) {
        throw new IllegalArgumentException("it has neither a name nor an address");
      }
      if (address.isEmpty() && isTotal(name, given)) {
        throw new IllegalArgumentException(
            "\"%s\" looks like a total; if it is a person, give the line %s"
                .formatted(name, proof));
      }
      AmountParser.requireOwnUnit(row.cell(ListColumn.CURRENCY), "the line", token);
      requireNoUnreadCurrency(row);
      requireUnsplitAmount(row);
      long amount = AmountParser.parse(row.cell(ListColumn.AMOUNT), token);
      requireNoThousandsPoint(row.cell(ListColumn.AMOUNT));
      String id = given.isEmpty() ? (address.isEmpty() ? name : address) : given;
      int times = seen.merge(id, 1, Integer::sum);
      if (times > 1 && !given.isEmpty()) {
        throw new IllegalArgumentException("duplicate id " + given);
      }
      String once = times == 1 ? id : id + " #" + times;
      String person = given.isEmpty() ? once : name + " " + given;
      CreditLine line =
          new CreditLine(
              "line " + row.number(), once, name, person, address, token.symbol(), amount);
      if (given.isEmpty() && address.isEmpty()) {
        namedOnly.add(line);
      }
      return line;
    }

    /** With three decimals, 1.250 has a decimal point, unless other lines suggest otherwise. */
    private void requireNoThousandsPoint(String amount) {
      if (hasDecimalCommas && token.decimals() == 3 && THOUSANDS_POINT.matcher(amount).matches()) {
        throw new IllegalArgumentException(
            "the amount \"%s\" is ambiguous, because other lines have decimal commas; write it without a point"
                .formatted(amount));
      }
    }

    private void requireUnsplitAmount(Row row) {
      if (canHideSplitAmounts && mayBeSplit(row)) {
        throw new IllegalArgumentException(
            ("the amount may be %1$s or \"%1$s,%2$s\"; put quotes around an amount that contains"
                    + " a comma, or move the column after the amount")
                .formatted(row.cell(ListColumn.AMOUNT), afterAmount(row)));
      }
    }

    /** A currency beside the amount is its unit, whatever the title of its column is. */
    private void requireNoUnreadCurrency(Row row) {
      Map<ListColumn, Integer> columns = row.header().columns();
      int amount = Objects.requireNonNull(columns.get(ListColumn.AMOUNT));
      for (int i : List.of(amount - 1, amount + 1)) {
        String cell = i < 0 || i >= row.cells().size() ? "" : row.cells().get(i).strip();
        if (!columns.containsValue(i) && CURRENCY.matcher(cell).matches()) {
          AmountParser.requireOwnUnit(cell, "the line", token);
        }
      }
    }

    /** With an id, "Anna Sum" is a person; without one, it may be the subtotal of Anna's rows. */
    private static boolean isTotal(String name, String id) {
      String label = ListColumn.fold(name);
      return TOTAL_LABEL.matcher(label).matches()
          || TOTAL_WORD.matcher(id.isEmpty() ? label : ListColumn.fold(id)).find();
    }

    /**
     * Finds possible totals that {@link #isTotal} does not know. Such a line has no address, and
     * equals the sum of two or more lines directly above it. That also happens by chance in a list
     * of a few fixed amounts, so an amount that other people get too needs further evidence: a word
     * for a total, or no id and a sum of all lines or of a whole section.
     */
    private Set<CreditLine> findTotals() {
      Set<CreditLine> totals = new LinkedHashSet<>();
      Set<CreditLine> evident = new HashSet<>();
      Set<Long> usualAmounts = new HashSet<>();
      RunningTotal all = new RunningTotal();
      RunningTotal withoutTotals = new RunningTotal();
      RunningTotal section = new RunningTotal();
      for (CreditLine line : lines) {
        if (line.address().isEmpty()
            && (withoutTotals.endsWithSum(line) || all.endsWithSum(line))) {
          totals.add(line);
          boolean isWhole = withoutTotals.isTotaledBy(line) || section.isTotaledBy(line);
          if ((isWhole && namedOnly.contains(line)) || isTotal(line.name(), "")) {
            evident.add(line);
          }
        } else {
          usualAmounts.add(line.amount());
        }
        if (totals.contains(line) && !isPerson(line)) {
          section = new RunningTotal();
        } else {
          withoutTotals.add(line);
          section.add(line);
        }
        all.add(line);
      }
      totals.removeIf(line -> usualAmounts.contains(line.amount()) && !evident.contains(line));
      return totals;
    }

    /** A line with an id is a person whatever its amount, unless its name calls it a total too. */
    private boolean isPerson(CreditLine line) {
      return !namedOnly.contains(line)
          && !TOTAL_WORD
              .matcher(NAME_WORD.matcher(ListColumn.fold(line.name())).replaceAll(""))
              .find();
    }

    CreditList finish() {
      Set<CreditLine> totals = new HashSet<>();
      List<String> possibleTotals = new ArrayList<>();
      for (CreditLine line : findTotals()) {
        if (isPerson(line)) {
          possibleTotals.add(line.location());
        } else {
          totals.add(line);
          problems.add(
              line.location()
                  + ": it is the sum of the lines above it; delete it if it is a total, and otherwise move it to the top of the list");
        }
      }
      lines.removeAll(totals);
      return new CreditList(lines, problems, possibleTotals);
    }
  }
}

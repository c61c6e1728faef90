package io.meshpay.gateway.list;

import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.FileKind;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.document.XlsxWorkbook;
import io.meshpay.gateway.document.XlsxWorkbook.Content;
import io.meshpay.gateway.document.ZipExtractor;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVRecord;
import org.dhatim.fastexcel.reader.CellRangeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table with a header row from a CSV file or XLSX workbook. Columns may be in any order,
 * and CSV may be separated by commas, semicolons, tabs or pipes. Unknown columns, empty lines and
 * title lines above the header are ignored.
 */
final class SpreadsheetTableReader {
  /** The maximum number of lines, chosen so that a table fits in memory several times over. */
  static final int LINES_MAX = 100_000;

  /** The maximum number of lines above the header, such as a title or a date. */
  private static final int TITLE_LINES_MAX = 20;

  /** The filled cells up to the header's last. Recognizing a title is slow. */
  private static final int TITLE_CELLS_MAX = 2 * TableLimits.COLUMNS_MAX;

  private static final int TITLE_CHARS_MAX = 100;

  /** The limit in a column that is read. Notes in other columns may be longer. */
  static final int VALUE_CHARS_MAX = 300;

  private static final int UNKNOWN_TITLES_MAX = 5;

  private static final String SEPARATORS = ",;\t|";

  /** Matches text that looks like an address, even with a typing error. */
  private static final Pattern ADDRESS_LIKE = Pattern.compile("(?i)mp1[a-z0-9]{40}");

  /**
   * What a prepared form has in its unused rows: the zero of a formula, or an unticked box, which
   * is saved as "false" in the spreadsheet's language. Text from a chat may end with a Markdown
   * fence.
   */
  private static final Pattern UNUSED =
      Pattern.compile(
          "(?iu)[\\h\\p{Sc}]*+0([.,]0++)?[\\h\\p{Sc}]*+|[☐□]|```|false|falsch|faux|falso|onwaar|falskt?|usann"
              + "|epätosi|fałsz|nepravda|hamis|yanliş|ложь|хибність");

  /**
   * The header row.
   *
   * @param columns the index of each recognized column; empty if the line is not a header
   * @param isCommaSeparated whether an unquoted comma in a value splits its cell
   */
  record Header(SparseCells titles, Map<ListColumn, Integer> columns, boolean isCommaSeparated) {
    /** The number of columns up to the last one with a title. */
    int width() {
      return titles.width();
    }

    String title(int index) {
      return index < titles.size() && !titles.get(index).isBlank()
          ? '"' + titles.get(index).strip() + '"'
          : "column " + (index + 1);
    }
  }

  /**
   * A non-empty row.
   *
   * @param number the line number in the file, starting at 1
   * @param isHidden whether the spreadsheet hides the row, for example with a filter
   */
  record Row(long number, SparseCells cells, Header header, boolean isHidden) {
    /**
     * Checks that the row is visible, and that its cells line up with the header and are not too
     * long.
     *
     * @throws IllegalArgumentException naming the cause
     */
    void requireRegular() {
      if (isHidden) {
        throw new IllegalArgumentException(
            "the row is hidden in the spreadsheet; show it (clear the filter) or delete it");
      }
      Integer amount = header.columns().get(ListColumn.AMOUNT);
      // "Anna,12,50," under "name,amount,note" has only an empty cell too many.
      boolean isAmountSplit =
          amount != null
              && cells.size() > header.titles().size()
              && cells.get(amount + 1).matches("[0-9]{1,3}(\\.[0-9]+)?");
      if (isAmountSplit || cells.width() > header.width()) {
        throw new IllegalArgumentException(
            "it has more cells than the header has titles; put quotes around a value that"
                + " contains the separator, such as \"12,50\", or give the extra column a title");
      }
      header
          .columns()
          .forEach((column, index) -> {
            if (cell(column).length() > VALUE_CHARS_MAX) {
              throw new IllegalArgumentException(
                  "its cell under %s is longer than %d characters; shorten it"
                      .formatted(header.title(index), VALUE_CHARS_MAX));
            }
          });
    }

    /** Returns the text in a column; empty if there is none. */
    String cell(ListColumn column) {
      Integer index = header.columns().get(column);
      return index == null || index >= cells.size() ? "" : cells.get(index).strip();
    }

    /**
     * Returns the address in canonical form; empty if there is none.
     *
     * @throws IllegalArgumentException if the address is invalid
     */
    String address() {
      String text = SavedText.withoutGaps(cell(ListColumn.ADDRESS));
      return text.isEmpty() ? text : PayeeAddress.parse(text);
    }
  }

  /** Finds the header and collects the rows below it. */
  private final class RowCollector implements XlsxWorkbook.RowConsumer {
    private final List<Row> rows = new ArrayList<>();
    private final List<List<String>> titleLines = new ArrayList<>();
    private final TableLimits limits = new TableLimits();
    private Header header;

    RowCollector(boolean isCommaSeparated) {
      header = new Header(SparseCells.NONE, Map.of(), isCommaSeparated);
    }

    @Override
    public void accept(List<String> texts, long number, boolean isHidden) {
      SparseCells cells = new SparseCells(texts);
      limits.add(cells, number);
      if (header.columns().isEmpty()) {
        if (limits.cells() > TITLE_CELLS_MAX) {
          throw missingHeader(titleLines.stream(), "");
        }
        header = new Header(cells, columns(cells), header.isCommaSeparated());
        requireUnambiguous(header);
        if (titleLines.size() <= TITLE_LINES_MAX) {
          titleLines.add(cells);
        }
      } else if (cells
          .filled()
          .anyMatch(cell -> !cell.isBlank() && !UNUSED.matcher(cell.strip()).matches())) {
        Row row = new Row(number, cells, header, isHidden);
        requireNoUnreadAddress(row);
        rows.add(row);
      }
      if (rows.size() > linesMax) {
        throw new IllegalArgumentException("the list has more than " + linesMax + " lines");
      }
    }

    @Override
    public Content content(int index) {
      return header.columns().entrySet().stream()
          .filter(each -> each.getValue() == index)
          .map(each -> each.getKey().content())
          .findAny()
          .orElse(Content.OTHER);
    }

    /**
     * A merged value is only in its first row, and may be meant for each row or for all together. A
     * category or colour is meant for each.
     */
    @Override
    public void merged(CellRangeAddress range) {
      Row wanted = new Row(range.getFirstRow() + 1L, SparseCells.NONE, header, false);
      int at = Collections.binarySearch(rows, wanted, Comparator.comparingLong(Row::number));
      if (at < 0 || at + 1 == rows.size() || rows.get(at + 1).number() > range.getLastRow() + 1L) {
        return;
      }
      Row first = rows.get(at);
      header
          .columns()
          .forEach((column, index) -> {
            if (index == range.getFirstColumn() && column.isAppearance()) {
              fillDown(at, range.getLastRow() + 1L, index, first.cell(column));
            } else if (index == range.getFirstColumn() && !first.cell(column).isEmpty()) {
              throw new IllegalArgumentException(
                  "the cells of lines %d to %d under %s are merged; unmerge them, and write each line's own value"
                      .formatted(first.number(), range.getLastRow() + 1, header.title(index)));
            }
          });
    }

    private void fillDown(int from, long lastNumber, int index, String text) {
      for (int i = from; i < rows.size() && rows.get(i).number() <= lastNumber; i++) {
        Row row = rows.get(i);
        List<String> cells = new ArrayList<>(row.cells());
        cells.addAll(Collections.nCopies(Math.max(0, index + 1 - cells.size()), ""));
        cells.set(index, text);
        rows.set(i, new Row(row.number(), new SparseCells(cells), header, row.isHidden()));
      }
    }

    List<Row> finish(String where) {
      if (header.columns().isEmpty()) {
        throw missingHeader(titleLines.stream(), where);
      }
      return rows;
    }
  }

  private final Function<String, @Nullable ListColumn> titled;
  private final Predicate<Set<ListColumn>> hasRequiredColumns;
  private final Set<ListColumn> unique;
  private final String example;
  private final int linesMax;

  /** Creates a reader of credits or payees. */
  SpreadsheetTableReader(
      Predicate<Set<ListColumn>> hasRequiredColumns, Set<ListColumn> unique, String example) {
    this(ListColumn::titled, hasRequiredColumns, unique, example, LINES_MAX);
  }

  /**
   * @param titled recognizes a column by its title
   * @param hasRequiredColumns tests whether a header has all required columns
   * @param unique columns that make the table ambiguous if they occur twice
   * @param example a sample header row, for error messages
   */
  SpreadsheetTableReader(
      Function<String, @Nullable ListColumn> titled,
      Predicate<Set<ListColumn>> hasRequiredColumns,
      Set<ListColumn> unique,
      String example,
      int linesMax) {
    this.linesMax = linesMax;
    this.titled =
        title -> title.isBlank() || title.length() > TITLE_CHARS_MAX ? null : titled.apply(title);
    this.unique = unique;
    this.hasRequiredColumns = hasRequiredColumns;
    this.example = example;
  }

  /**
   * Reads a table in CSV format.
   *
   * @throws IllegalArgumentException if the text is not a valid table; the message says why
   */
  List<Row> read(String text) throws IOException {
    char separator = separator(text);
    CSVFormat format =
        CSVFormat.DEFAULT.builder().setDelimiter(separator).setIgnoreEmptyLines(true).get();
    RowCollector collector = new RowCollector(separator == ',');
    try (var parsed = format.parse(collector.limits.reader(text))) {
      for (CSVRecord row : parsed) {
        collector.accept(Arrays.asList(row.values()), parsed.getCurrentLineNumber(), false);
      }
      return collector.finish("");
    } catch (UncheckedIOException e) {
      throw new IllegalArgumentException("unclosed quote: " + FailureText.describe(e), e);
    }
  }

  /** Reads a table from an XLSX workbook. */
  List<Row> read(XlsxWorkbook workbook) throws IOException {
    RowCollector collector = new RowCollector(false);
    String sheet = workbook.forEachRow(collector);
    return collector.finish(" of the sheet \"" + sheet + "\"");
  }

  /** Reads a table from a CSV or XLSX file. */
  List<Row> read(byte[] file, SheetChoice sheet, EncodingChoice encoding) throws IOException {
    FileKind kind = FileKind.of(file);
    if (kind == FileKind.TEXT) {
      sheet.requireNone();
      return read(encoding.decode(file));
    }
    Map<String, byte[]> parts = kind == FileKind.ARCHIVE ? ZipExtractor.unpack(file) : Map.of();
    if (!XlsxWorkbook.isWorkbook(parts)) {
      throw new IllegalArgumentException(
          "its format is not supported; save it as an Excel workbook (.xlsx) without a password,"
              + " or as CSV");
    }
    return read(new XlsxWorkbook(parts, sheet));
  }

  /** Detects the field separator from the header row. */
  private char separator(String text) {
    int headChars = Math.min(text.length(), TITLE_LINES_MAX * TableLimits.LINE_CHARS_MAX);
    List<String> head = text.substring(0, headChars).lines().limit(TITLE_LINES_MAX + 1L).toList();
    return head.stream()
        .flatMapToInt(
            line -> SEPARATORS.chars().filter(each -> !columns(split(line, each)).isEmpty()))
        .mapToObj(each -> (char) each)
        .findFirst()
        .orElseThrow(() ->
            missingHeader(
                head.stream()
                    .flatMap(line -> SEPARATORS.chars().mapToObj(each -> split(line, each))),
                ""));
  }

  /** Names the missing column if a line of several titles lacks only one. */
  private MissingHeaderException missingHeader(Stream<List<String>> lines, String where) {
    for (List<String> titles : lines.filter(each -> each.size() > 1).toList()) {
      List<String> unknown = new ArrayList<>();
      Set<ListColumn> found = EnumSet.noneOf(ListColumn.class);
      for (String title : titles) {
        ListColumn column = titled.apply(title);
        if (column != null) {
          found.add(column);
        } else if (!title.isBlank() && unknown.size() < UNKNOWN_TITLES_MAX) {
          unknown.add('"' + SavedText.visible(title.strip()) + '"');
        }
      }
      List<ListColumn> alternatives = new ArrayList<>();
      for (ListColumn each : ListColumn.values()) {
        Set<ListColumn> more = EnumSet.of(each);
        more.addAll(found);
        if (!found.isEmpty() && hasRequiredColumns.test(more)) {
          alternatives.add(each);
        }
      }
      if (!alternatives.isEmpty()) {
        return new MissingHeaderException(unknown, alternatives, example);
      }
    }
    return new MissingHeaderException(where, example);
  }

  private static List<String> split(String line, int separator) {
    return Pattern.compile(Character.toString(separator), Pattern.LITERAL)
        .splitAsStream(line.replace("\"", ""))
        .filter(each -> !each.isEmpty())
        .limit(TableLimits.COLUMNS_MAX)
        .toList();
  }

  /** Returns the index of each column, or an empty map if required columns are missing. */
  private Map<ListColumn, Integer> columns(List<String> titles) {
    Map<ListColumn, Integer> found = new EnumMap<>(ListColumn.class);
    for (int i = 0; i < titles.size(); i++) {
      ListColumn column = titled.apply(titles.get(i));
      if (column != null) {
        found.merge(
            column, i, (first, next) -> ListColumn.isSecondTitle(titles.get(first)) ? next : first);
      }
    }
    return hasRequiredColumns.test(found.keySet()) ? found : Map.of();
  }

  private void requireUnambiguous(Header header) {
    for (int i = 0; i < header.titles().size(); i++) {
      ListColumn column = titled.apply(header.titles().get(i));
      if (column != null && unique.contains(column) && !column.isAppearance()) {
        int first = header.columns().getOrDefault(column, i);
        if (first != i
            && (ListColumn.isSecondTitle(header.titles().get(first))
                || !ListColumn.isSecondTitle(header.titles().get(i)))) {
          throw new IllegalArgumentException(
              "both %s and %s could be the %s; rename or delete the wrong column"
                  .formatted(header.title(first), header.title(i), ListColumn.fold(column.name())));
        }
      }
    }
  }

  /** An ignored address would send the money to a new wallet instead. */
  private static void requireNoUnreadAddress(Row row) {
    String address = SavedText.withoutGaps(row.cell(ListColumn.ADDRESS));
    boolean hasAddressColumn = row.header().columns().containsKey(ListColumn.ADDRESS);
    if (hasAddressColumn && row.cells().size() > row.header().titles().size()) {
      return; // Its cells may have shifted, which is a problem of this row alone.
    }
    for (int i : row.cells().filledColumns()) {
      String cell = SavedText.withoutGaps(row.cells().get(i));
      if (!cell.equals(address) && ADDRESS_LIKE.matcher(cell).find()) {
        throw new IllegalArgumentException(
            ("line %d has an address under %s, but that column is ignored; give the"
                    + " column of recipients the title \"address\", and delete other addresses")
                .formatted(row.number(), row.header().title(i)));
      }
    }
  }
}

package io.meshpay.command.export;

import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.SavedText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The rows of an export or a report, with typed cells, to be saved as CSV (RFC 4180) or XLSX. */
public final class ExportTable {
  /** How a table is written as CSV. Programs read these files, so each keeps its dialect. */
  public enum Dialect {
    /** Commas, and quotes only where they are needed. */
    MINIMAL(',', '.'),

    /**
     * Like {@link #MINIMAL}, but a row with a semicolon or a tab, at which spreadsheets of some
     * locales split cells, has quotes around everything except integers.
     */
    GUARDED(',', '.'),
    /** Commas, and quotes around all text. */
    QUOTED(',', '.'),
    /** Spreadsheets in Germany and Austria expect semicolons, and read 3.05 as a date. */
    GERMAN(';', ','),
    /** Those in Switzerland and Liechtenstein expect semicolons too, but read 3,05 as text. */
    SWISS(';', '.');

    private final char separator;
    private final char decimalMark;

    Dialect(char separator, char decimalMark) {
      this.separator = separator;
      this.decimalMark = decimalMark;
    }
  }

  /** Text that MeshPay has made itself, and that no dialect quotes. */
  public record Code(String text) {}

  /**
   * The start of a formula (OWASP, CSV Injection), including the full-width forms of East Asia. In
   * a locale that separates cells by semicolons, a cell also starts after each of those.
   */
  private static final Pattern FORMULA =
      Pattern.compile("(?:^|(?<=[;\t]))(?=[ \"]*[=+\\-@\t\r\n\uFF1D\uFF0B\uFF0D\uFF20])");

  /** Most cells are ids, and escaping them would dominate the time of an export. */
  private static final Pattern PLAIN = Pattern.compile("[0-9a-z][0-9a-z :-]*");

  private static final Pattern NEEDS_QUOTES = Pattern.compile("[\",\r\n]|^[\\x00-#]|[\\x00- ]\\z");

  private static final Pattern OTHER_SEPARATOR = Pattern.compile("[;\t]");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private final Dialect dialect;
  private final List<String> titles;
  private final List<List<Object>> rows = new ArrayList<>();

  /** Creates an empty table. Commas separate its {@code titles}. */
  public ExportTable(Dialect dialect, String titles) {
    this.dialect = dialect;
    this.titles = List.of(titles.split(","));
  }

  /** Returns the cell for an amount in a token's smallest unit. */
  public static BigDecimal amount(Token token, long units) {
    return BigDecimal.valueOf(units, token.decimals());
  }

  /** Adds a row of numbers, local dates, local times and text. An empty string is an empty cell. */
  public void row(Object... cells) {
    rows.add(List.of(cells));
  }

  public List<String> titles() {
    return titles;
  }

  public List<List<Object>> rows() {
    return Collections.unmodifiableList(rows);
  }

  /**
   * Returns the CSV file. Without a byte order mark, Excel assumes the locale's legacy encoding.
   */
  public String csv() {
    return SavedText.MARK
        + String.join(String.valueOf(dialect.separator), titles)
        + "\r\n"
        + csvRows();
  }

  /** Returns the lines below the titles, to continue a CSV file. */
  public String csvRows() {
    StringBuilder csv = new StringBuilder();
    for (List<Object> row : rows) {
      boolean isGuarded =
          dialect == Dialect.GUARDED && OTHER_SEPARATOR.matcher(row.toString()).find();
      row.forEach(cell -> csv.append(csvCell(cell, isGuarded)).append(dialect.separator));
      csv.replace(csv.length() - 1, csv.length(), "\r\n");
    }
    return csv.toString();
  }

  /** Returns the XLSX file. */
  public byte[] xlsx() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    XlsxWriter writer = new XlsxWriter(file, titles);
    for (List<Object> row : rows) {
      writer.row(row);
    }
    writer.finish();
    return file.toByteArray();
  }

  /** Returns a cell's value without escapes, and with a decimal point. */
  public static String text(Object cell) {
    return switch (cell) {
      case BigDecimal number -> number.toPlainString();
      case LocalDateTime time -> TIME.format(time);
      case Code(String text) -> text;
      default -> cell.toString();
    };
  }

  private String csvCell(Object cell, boolean isGuarded) {
    String text = text(cell);
    if (!(cell instanceof String || cell instanceof LocalDateTime)) {
      if (isGuarded && !(cell instanceof Long)) {
        return '"' + text + '"';
      }
      return cell instanceof Number ? text.replace('.', dialect.decimalMark) : text;
    }
    String safe = PLAIN.matcher(text).matches() ? text : FORMULA.matcher(text).replaceAll("'");
    boolean quotesAllText = dialect == Dialect.GUARDED ? isGuarded : dialect != Dialect.MINIMAL;
    return quotesAllText || NEEDS_QUOTES.matcher(safe).find()
        ? '"' + safe.replace("\"", "\"\"") + '"'
        : safe;
  }
}

package io.meshpay.gateway.list;

import io.meshpay.client.request.StallName;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.document.XlsxWorkbook.Content;
import io.meshpay.gateway.list.SpreadsheetTableReader.Header;
import io.meshpay.gateway.list.SpreadsheetTableReader.Row;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.iban4j.IbanUtil;
import org.jspecify.annotations.Nullable;

/** Reads a site's stalls or products from a CSV or XLSX file, as settings of {@code site.toml}. */
public final class StallList {
  public static final StallList STALLS =
      new StallList(
          Map.of(
              ListColumn.STALL,
              "name",
              ListColumn.STALL_ID,
              "id",
              ListColumn.FEE,
              "feePercent",
              ListColumn.PAYEE,
              "payee",
              ListColumn.IBAN,
              "iban",
              ListColumn.TILLS,
              "tills",
              ListColumn.REFUND_LIMIT,
              "refundLimit",
              ListColumn.RETURN_LIMIT,
              "returnLimit",
              ListColumn.TOWN,
              "town"),
          ListColumn.STALL,
          Set.of(ListColumn.STALL, ListColumn.FEE),
          "stall,fee,iban,payee,tills");

  public static final StallList PRODUCTS =
      new StallList(
          Map.of(
              ListColumn.STALL,
              "stall",
              ListColumn.PRODUCT,
              "name",
              ListColumn.PRICE,
              "price",
              ListColumn.DEPOSIT,
              "deposit",
              ListColumn.CATEGORY,
              "category",
              ListColumn.COLOUR,
              "colour"),
          ListColumn.PRODUCT,
          Set.of(ListColumn.STALL, ListColumn.PRODUCT, ListColumn.PRICE),
          "stall,product,price");

  /** A list of products that may lack the stall's column, as the menu of a single stall does. */
  public static final StallList MENU =
      new StallList(
          PRODUCTS.settingNames,
          ListColumn.PRODUCT,
          Set.of(ListColumn.PRODUCT, ListColumn.PRICE),
          "product,price");

  /** The unit at the end of a title: "Fee (%)", "Preis in €", "Price EUR". */
  private static final Pattern UNIT =
      Pattern.compile(
          "(?:\\h+in)?\\h*(?:[(\\[](?:in )?([^)\\]]*+)[)\\]]|([%\\p{Sc}]|(?<= )([A-Z]{3}|Euro)))\\h*$");

  /** A remark that prices include tax, as all prices here do: "Preis (inkl. MwSt.)". */
  private static final Pattern GROSS =
      Pattern.compile(
          "(?i)brutto|gross|TTC|IVA incl\\p{L}*\\.?|in[ck]l\\p{L}*\\.? ?(\\d+ ?% ?)?(MwSt|USt|VAT|tax|TVA|IVA)\\.?");

  /** The products of the largest site: 200 for each of its stalls. */
  private static final int LINES_MAX = 200 * StallName.STALLS_MAX;

  private static final List<ListColumn> NUMBERS =
      List.of(
          ListColumn.PRICE,
          ListColumn.DEPOSIT,
          ListColumn.FEE,
          ListColumn.REFUND_LIMIT,
          ListColumn.RETURN_LIMIT);

  /**
   * A row of the list.
   *
   * @param settings its non-empty cells, by the names of their settings
   * @param titles the quoted titles of the list's columns, by the names of their settings
   * @param problem why the row cannot be read, or null
   */
  public record Line(
      long number,
      Map<String, String> settings,
      Map<String, String> titles,
      @Nullable String problem) {}

  private final Map<ListColumn, String> settingNames;
  private final ListColumn nameColumn;
  private final SpreadsheetTableReader table;

  /**
   * @param nameColumn the column that the title "name" stands for
   */
  private StallList(
      Map<ListColumn, String> settingNames,
      ListColumn nameColumn,
      Set<ListColumn> required,
      String example) {
    this.settingNames = settingNames;
    this.nameColumn = nameColumn;
    table =
        new SpreadsheetTableReader(
            this::titled,
            found -> found.containsAll(required),
            settingNames.keySet(),
            example,
            LINES_MAX);
  }

  /**
   * Reads a list.
   *
   * @param warnings receives what was ignored
   * @throws IllegalArgumentException if the file is not such a list; the message says why
   */
  public List<Line> read(byte[] file, SheetChoice sheet, Token token, Consumer<String> warnings)
      throws IOException {
    List<Row> rows = table.read(file, sheet, EncodingChoice.NONE);
    if (rows.isEmpty()) {
      throw new IllegalArgumentException("it has no rows below its column titles; fill it in");
    }
    Header header = rows.getFirst().header();
    if (header.columns().containsKey(ListColumn.STALL)) {
      requireNoMergedStalls(rows);
    }
    List<String> ignored = new ArrayList<>();
    for (int i = 0; i < header.width(); i++) {
      String title = header.titles().get(i);
      ListColumn column = header.columns().containsValue(i) ? titled(title) : null;
      if (column == null && !title.isBlank()) {
        ignored.add(header.title(i));
      } else if (column != null
          && column.content() == Content.AMOUNT
          && !GROSS.matcher(unit(title)).matches()) {
        AmountParser.requireOwnUnit(unit(title), "the column " + header.title(i), token);
      } else if (column == ListColumn.FEE && !unit(title).matches("%?|(?i)percent|prozent")) {
        throw new IllegalArgumentException(
            "the column %s must be a percentage of the sales".formatted(header.title(i)));
      }
    }
    if (!ignored.isEmpty()) {
      warnings.accept("these columns are ignored: " + String.join(", ", ignored));
    }
    Map<String, String> titles = new HashMap<>();
    header.columns().forEach((column, i) -> titles.put(settingNames.get(column), header.title(i)));
    return rows.stream().map(row -> line(row, titles, token)).toList();
  }

  /** A merged cell has its text only in its first row, in a workbook as in its CSV export. */
  private static void requireNoMergedStalls(List<Row> rows) {
    List<Row> bare =
        rows.stream()
            .filter(row ->
                row.cell(ListColumn.STALL).isEmpty() && !row.cell(ListColumn.PRODUCT).isEmpty())
            .toList();
    if (bare.size() > 1) {
      throw new IllegalArgumentException(
          "%d lines have no stall, beginning with line %d; if cells are merged, unmerge them and write the stall in every line"
              .formatted(bare.size(), bare.getFirst().number()));
    }
  }

  private Line line(Row row, Map<String, String> titles, Token token) {
    Map<String, String> settings = new HashMap<>();
    settingNames.forEach((column, name) -> settings.put(name, row.cell(column)));
    // A long name is often wrapped inside its cell.
    for (String name : List.of("name", "stall", "category")) {
      settings.computeIfPresent(name, (_, text) -> text.replaceAll("\\h*+\\R\\s*+", " "));
    }
    settings.values().removeIf(String::isEmpty);
    try {
      row.requireRegular();
      requireNoUnreadIban(row);
      ListColumn label = row.cell(ListColumn.STALL).isEmpty() ? nameColumn : ListColumn.STALL;
      if (ListColumn.fold(row.cell(label)).matches(CreditList.TOTAL)) {
        throw new IllegalArgumentException("it looks like a total; delete it, or change its name");
      }
      for (ListColumn column : NUMBERS) {
        requireUnsplit(row, column, token);
        if (column.content() == Content.AMOUNT) {
          AmountParser.requireUnambiguous(row.cell(column), token);
        }
      }
      return new Line(row.number(), settings, titles, null);
    } catch (IllegalArgumentException e) {
      return new Line(row.number(), settings, titles, e.getMessage());
    }
  }

  /** A stall without an IBAN is paid in cash, so an ignored one must not go unnoticed. */
  private void requireNoUnreadIban(Row row) {
    if (!settingNames.containsKey(ListColumn.IBAN) || !row.cell(ListColumn.IBAN).isEmpty()) {
      return;
    }
    for (int i : row.cells().filledColumns()) {
      if (IbanUtil.isValid(SavedText.withoutGaps(row.cells().get(i)).toUpperCase(Locale.ROOT))) {
        throw new IllegalArgumentException(
            "it has an IBAN under %s; move it to a column with the title \"iban\""
                .formatted(row.header().title(i)));
      }
    }
  }

  /** In "Coffee,Espresso,2,50" under "stall,product,price,note", the price is not 2. */
  private static void requireUnsplit(Row row, ListColumn column, Token token) {
    Header header = row.header();
    int next = header.columns().getOrDefault(column, Integer.MAX_VALUE - 1) + 1;
    // Nor is the 50 a deposit, if that column follows.
    boolean mayBeCents =
        token.decimals() > 0
            && header.columns().getOrDefault(ListColumn.DEPOSIT, -1) == next
            && row.cell(ListColumn.DEPOSIT).matches("\\d\\d");
    boolean isNextChecked =
        header.columns().entrySet().stream()
            .anyMatch(each -> each.getValue() == next && !each.getKey().isAppearance());
    if (header.isCommaSeparated()
        && next < row.cells().size()
        && row.cell(column).matches("\\D*\\d+")
        && row.cells().get(next).matches("\\d{1,3}\\h?[%\\p{Sc}]?")
        && (mayBeCents || row.cells().size() != header.titles().size() || !isNextChecked)) {
      throw new IllegalArgumentException(
          "%s,%s may be one number or two cells; write the first number with a point, such as 2.50"
              .formatted(row.cell(column), row.cells().get(next)));
    }
  }

  private @Nullable ListColumn titled(String title) {
    String bare = withUnit(title).replaceFirst("");
    return ListColumn.fold(bare).equals("name")
        ? nameColumn
        : settingNames.keySet().stream()
            .filter(column -> column.hasTitle(bare))
            .findAny()
            .orElse(null);
  }

  private static Matcher withUnit(String title) {
    return UNIT.matcher(Normalizer.normalize(title, Normalizer.Form.NFKC));
  }

  private static String unit(String title) {
    Matcher unit = withUnit(title);
    return !unit.find() ? "" : unit.group(1) != null ? unit.group(1).strip() : unit.group(2);
  }
}

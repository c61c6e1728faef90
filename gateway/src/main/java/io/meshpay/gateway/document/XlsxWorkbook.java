package io.meshpay.gateway.document;

import io.meshpay.protocol.file.FailureText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.CellAddress;
import org.dhatim.fastexcel.reader.CellRangeAddress;
import org.dhatim.fastexcel.reader.CellType;
import org.dhatim.fastexcel.reader.ExcelReaderException;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Row;
import org.dhatim.fastexcel.reader.Sheet;
import org.dhatim.fastexcel.reader.SheetVisibility;
import org.jspecify.annotations.Nullable;

/**
 * Reads one sheet of an XLSX workbook (ISO/IEC 29500, Transitional or Strict): the chosen one, or
 * else the only visible one with data. Each cell is converted to the text that it would have in a
 * CSV file, regardless of how it is displayed.
 */
public final class XlsxWorkbook {
  /** Receives the rows of a sheet. */
  @FunctionalInterface
  public interface RowConsumer {
    /**
     * Receives one row.
     *
     * @param number the row number, starting at 1
     * @param isHidden whether a filter or the user has hidden the row
     */
    void accept(List<String> cells, long number, boolean isHidden);

    /** Returns what a column holds in the next row. */
    default Content content(int column) {
      return Content.OTHER;
    }

    /** Receives each range of merged cells, after the last row. Its indexes start at 0. */
    default void merged(CellRangeAddress range) {}
  }

  /** What a column holds, which decides how its numbers become text. */
  public enum Content {
    AMOUNT,
    ID,
    OTHER
  }

  /** The name of the part that every Microsoft Office file contains. */
  private static final String CONTENTS = "[Content_Types].xml";

  private static final String MAIN_PART = "xl/workbook.xml";
  private static final String RELATIONS = "xl/_rels/workbook.xml.rels";
  private static final String STYLES = "xl/styles.xml";

  /** The last column is XFD. */
  private static final Pattern CELL = Pattern.compile("[A-Za-z]{1,3}[0-9]{1,7}");

  private static final Pattern RANGE = Pattern.compile(CELL + ":" + CELL);

  /**
   * The start of a cell to the right of column ZZ, or all of an empty one: up to its column, and
   * from its row on.
   */
  private static final Pattern FAR_CELL =
      Pattern.compile(
          "(<(?:\\w{1,20}:)?c\\s[^<>]{0,200}?\\br=[\"'])([A-Z]{3})(\\d[^<>]{0,200}>(</[\\w:]{0,21}c>)?)");

  /** The index of column AAA. */
  private static final int FIRST_FAR_COLUMN = 26 + 26 * 26;

  private static final int COLUMNS_MAX = 1_000;

  /** Parsing a number takes quadratic time. Spreadsheets store 17 digits and an exponent. */
  private static final int NUMBER_CHARS_MAX = 100;

  /** Reading a part makes several copies of it. */
  private static final int HEAP_BYTES_PER_BYTE = 8;

  /** Allows more shared strings than fit in a file of the maximum size. */
  private static final int STRING_INDEX_DIGITS_MAX = 7;

  /** The literal text in a number format, as opposed to its placeholders. */
  private static final Pattern LITERALS = Pattern.compile("\"[^\"]*\"|\\[[^\\]]*]|[\\\\_*].");

  /** The literal text that a number format displays, in quotes or after a backslash. */
  private static final Pattern DISPLAYED =
      Pattern.compile("\"([^\"]*)\"|\\\\(.)|[_*].|\\[[^\\]]*]");

  /** Text that is as short as a currency sign: "zł", "R$", "Fr.", "S/". */
  private static final Pattern SIGN =
      Pattern.compile("[\\p{L}\\p{Sc}][\\p{L}\\p{M}\\p{Sc}\\p{Cf}.]{0,4}|\\p{L}/\\.?");

  private static final Pattern PARTS_OF_TIME = Pattern.compile("[dmyhs]", Pattern.CASE_INSENSITIVE);

  /** The precision of spreadsheet programs; further digits are rounding errors. */
  private static final MathContext DIGITS = new MathContext(15);

  /**
   * A number with more digits is neither money nor a date, and could exhaust memory as plain text.
   */
  private static final int PLACES_MAX = 18;

  /** In a number format: {@code [$€-407]}, {@code "EUR"} or a bare sign (ECMA-376, 18.8.31). */
  private static final Pattern UNIT =
      Pattern.compile("\\[\\$([^\\]-]+)|\" ?([A-Z]{3}) ?\"|[\\p{Sc}%]");

  private static final int NOISELESS_PLACES = 6;
  private static final BigDecimal NOISE_MAX = new BigDecimal("1e-9");

  private static final int SECONDS_PER_DAY = 86_400;

  /** The end of the year 9999. */
  private static final BigDecimal DAYS_MAX = BigDecimal.valueOf(2_958_465);

  /** A cell that is a list's line by itself: an address, or a line of CSV that was pasted. */
  private static final Pattern WHOLE_LINE =
      Pattern.compile("(?i)mp1[a-z0-9]{40}|[,;\t|]\"?\\d|\\d\"?[;\t|]");

  /**
   * The type of a cell that has an ISO 8601 date instead of a serial number, as in Strict files.
   */
  private static final Pattern DATE_TYPE =
      Pattern.compile("(<(?:\\w{1,20}:)?c\\s[^<>]{0,200}?\\bt=[\"'])d(?=[\"'])");

  private static final Pattern ISO_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z?");

  private final Map<String, byte[]> parts;
  private final SheetChoice choice;

  /** Cells whose formula has a text result. The library reads an empty one as no result at all. */
  private final Set<String> textFormulas = new HashSet<>();

  /** The merged ranges by the file name of their sheet. The library does not read them. */
  private final Map<String, List<CellRangeAddress>> merged = new HashMap<>();

  /** Reads the extracted {@code parts} of a file. */
  public XlsxWorkbook(Map<String, byte[]> parts, SheetChoice choice) {
    this.parts = new LinkedHashMap<>(parts);
    this.choice = choice;
  }

  /** Whether these are the parts of any OpenDocument or Microsoft Office file. */
  public static boolean isOfficeFile(Map<String, byte[]> parts) {
    return parts.containsKey("mimetype") || parts.containsKey(CONTENTS);
  }

  /** Whether these are the parts of a workbook. */
  public static boolean isWorkbook(Map<String, byte[]> parts) {
    return parts.containsKey(CONTENTS) && parts.containsKey(MAIN_PART);
  }

  /**
   * Passes each row to the consumer, and returns the name of the sheet.
   *
   * @throws IllegalArgumentException if the file is corrupt or too large, if the sheet is not
   *     certain, or if the consumer throws it
   */
  public String forEachRow(RowConsumer consumer) throws IOException {
    requireMemory();
    parts.replaceAll(XlsxWorkbook::adapted);
    requireBoundedReferences();
    ReadingOptions options = new ReadingOptions(parts.containsKey(STYLES), true);
    try (ReadableWorkbook book =
        new ReadableWorkbook(new ByteArrayInputStream(repack()), options)) {
      Sheet sheet = choose(book);
      String part = fileName(sheet);
      try (Stream<Row> rows = sheet.openStream()) {
        rows.forEach(row ->
            consumer.accept(
                texts(part, row, consumer, book.isDate1904()), row.getRowNum(), row.isHidden()));
      }
      merged.getOrDefault(part, List.of()).forEach(consumer::merged);
      return sheet.getName();
    } catch (XMLStreamException
        | ExcelReaderException
        | IllegalStateException
        | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("the file is corrupt: " + FailureText.describe(e), e);
    }
  }

  private void requireMemory() {
    long bytes = parts.values().stream().mapToLong(each -> each.length).sum();
    if (bytes > Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_BYTE) {
      throw new IllegalArgumentException(
          "the workbook unpacks to %d MiB, which is too much for this machine's memory; save the list as \"CSV UTF-8\""
              .formatted(bytes >> 20));
    }
  }

  private Sheet choose(ReadableWorkbook book) throws IOException {
    List<Sheet> visible =
        book.getSheets().filter(each -> each.getVisibility() == SheetVisibility.VISIBLE).toList();
    if (visible.isEmpty()) {
      throw new IllegalArgumentException("the workbook has no visible sheet");
    }
    List<Sheet> found = new ArrayList<>();
    for (Sheet each : visible) {
      if (choice.name() == null ? hasData(each) : choice.matches(each.getName())) {
        found.add(each);
      }
    }
    List<Sheet> candidates = found.isEmpty() ? visible : found;
    if (found.size() > 1 || (found.isEmpty() && choice.name() != null)) {
      throw choice.refusal(candidates.stream().map(Sheet::getName).toList());
    }
    return candidates.getFirst();
  }

  /**
   * Titles do not matter, because a list may go on without them. Notes in one column are no data.
   */
  private static boolean hasData(Sheet sheet) throws IOException {
    try (Stream<Row> rows = sheet.openStream()) {
      return rows.map(row ->
              row.stream()
                  .filter(Objects::nonNull)
                  .map(Cell::getText)
                  .filter(text -> !text.isBlank())
                  .toList())
          .anyMatch(cells -> cells.size() > 1 || cells.stream().anyMatch(WHOLE_LINE.asPredicate()));
    }
  }

  private String fileName(Sheet sheet) throws XMLStreamException {
    XMLStreamReader in =
        SafeXml.reader(parts.getOrDefault(RELATIONS, new byte[0]), EncodingChoice.NONE);
    while (in.hasNext()) {
      if (SafeXml.next(in) == XMLStreamReader.START_ELEMENT
          && sheet.getId().equals(in.getAttributeValue(null, "Id"))) {
        return fileName(String.valueOf(in.getAttributeValue(null, "Target")));
      }
    }
    throw new XMLStreamException("the sheet has no part");
  }

  private static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /**
   * Repacks the size-checked parts, because the library would extract the original without limits.
   */
  private byte[] repack() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      out.setLevel(Deflater.NO_COMPRESSION);
      for (Map.Entry<String, byte[]> each : parts.entrySet()) {
        out.putNextEntry(new ZipEntry(each.getKey()));
        out.write(each.getValue());
      }
    }
    return bytes.toByteArray();
  }

  /**
   * Rewrites what the library cannot read in a Strict file: the namespace of a sheet's id
   * (ReadableWorkbook.createSheet in fastexcel), and date cells (RowSpliterator.parseType). Also
   * closes the gaps between far columns.
   */
  private static byte[] adapted(String name, byte[] part) {
    if (!name.equals(MAIN_PART) && !name.startsWith("xl/worksheets/")) {
      return part;
    }
    String xml =
        new String(part, StandardCharsets.ISO_8859_1)
            .replace(
                "purl.oclc.org/ooxml/officeDocument/",
                "schemas.openxmlformats.org/officeDocument/2006/");
    return withoutFarGaps(DATE_TYPE.matcher(xml).replaceAll("$1str"))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * Moves the filled columns after ZZ next to each other, and drops their empty cells. The library
   * pads a row up to its last cell, and allocates as much for every later row
   * (RowSpliterator.next), so a note in column XFD would cost 16,384 cells in each.
   */
  private static String withoutFarGaps(String sheet) {
    Map<String, String> moved = new HashMap<>();
    return FAR_CELL
        .matcher(sheet)
        .replaceAll(cell -> {
          if (cell.group(3).endsWith("/>") || cell.group(4) != null) {
            return "";
          }
          int next = FIRST_FAR_COLUMN + moved.size();
          if (next > COLUMNS_MAX) {
            throw tooWide();
          }
          return "$1"
              + moved.computeIfAbsent(cell.group(2), _ -> CellAddress.convertNumToColString(next))
              + "$3";
        });
  }

  private static IllegalArgumentException tooWide() {
    return new IllegalArgumentException(
        "a sheet has more than %,d columns; delete those that are not needed"
            .formatted(COLUMNS_MAX));
  }

  /**
   * Rejects huge numbers, cell references and string indexes, because the library allocates memory
   * for all columns and strings up to them.
   */
  private void requireBoundedReferences() {
    for (Map.Entry<String, byte[]> part : parts.entrySet()) {
      if (part.getKey().matches("xl/worksheets/[^/]*\\.xml")) {
        try {
          List<CellRangeAddress> ranges = new ArrayList<>();
          merged.put(fileName(part.getKey()), ranges);
          scan(
              SafeXml.reader(part.getValue(), EncodingChoice.NONE),
              fileName(part.getKey()),
              ranges);
        } catch (XMLStreamException e) {
          throw new IllegalArgumentException("the file is corrupt: " + SafeXml.describe(e), e);
        }
      }
    }
  }

  private void scan(XMLStreamReader in, String part, List<CellRangeAddress> ranges)
      throws XMLStreamException {
    String type = "n";
    int cellsOfRow = 0;
    while (in.hasNext()) {
      if (SafeXml.next(in) != XMLStreamReader.START_ELEMENT) {
        continue;
      }
      String reference = in.getAttributeValue(null, "r");
      boolean isValid = true;
      if (in.getLocalName().equals("row")) {
        cellsOfRow = 0;
      } else if (in.getLocalName().equals("c")) {
        if (++cellsOfRow > COLUMNS_MAX) {
          throw tooWide();
        }
        type = Objects.requireNonNullElse(in.getAttributeValue(null, "t"), "n");
        if (reference != null && type.equals("str")) {
          textFormulas.add(part + reference);
        }
        isValid = reference == null || CELL.matcher(reference).matches();
      } else if (in.getLocalName().equals("v") && !type.equals("str")) {
        int charsMax = type.equals("s") ? STRING_INDEX_DIGITS_MAX : NUMBER_CHARS_MAX;
        isValid = in.getElementText().strip().length() <= charsMax;
      } else if (in.getLocalName().equals("mergeCell")) {
        String range = String.valueOf(in.getAttributeValue(null, "ref"));
        if (RANGE.matcher(range).matches()) {
          ranges.add(CellRangeAddress.valueOf(range));
        }
      }
      if (!isValid) {
        throw new IllegalArgumentException(
            "the file is corrupt: a cell reference, string index or number is out of range");
      }
    }
  }

  private List<String> texts(String part, Row row, RowConsumer consumer, boolean isFrom1904) {
    List<String> texts = new ArrayList<>();
    for (Cell cell : row) {
      texts.add(cell == null ? "" : text(part, cell, consumer.content(texts.size()), isFrom1904));
    }
    return texts;
  }

  private String text(String part, Cell cell, Content content, boolean isFrom1904) {
    Object value = cell.getValue();
    if (value == null
        && cell.getType() == CellType.FORMULA
        && cell.getFormula() != null
        && !textFormulas.contains(part + cell.getAddress())) {
      throw new IllegalArgumentException(
          "%s has a formula without its result; open the file in a spreadsheet program, and save it"
                  .formatted(cell.getAddress())
              + " there");
    }
    String format = cell.getDataFormatString();
    String placeholders = format == null ? "" : LITERALS.matcher(format).replaceAll("");
    if (value instanceof String time
        && PARTS_OF_TIME.matcher(placeholders).find()
        && ISO_TIME.matcher(time).matches()) {
      // The spelling of a serial date, so that an id does not depend on the kind of workbook.
      return time.replaceFirst("(T00:00:00|(?<=:\\d\\d):00)?(\\.\\d+)?Z?$", "");
    }
    if (!(value instanceof BigDecimal number)) {
      return value == null ? "" : value.toString();
    }
    if (Math.abs((long) number.precision() - number.scale()) > PLACES_MAX) {
      return number.toString();
    }

    if (PARTS_OF_TIME.matcher(placeholders).find()) {
      return date(number, isFrom1904);
    }
    // A percent format displays the stored number times 100 (ECMA-376, 18.8.31).
    BigDecimal shown = withoutNoise(number.movePointRight(placeholders.contains("%") ? 2 : 0));
    String sign = content == Content.AMOUNT && format != null ? literalSign(format) : "";
    String digits = plain(shown, content);
    return sign.isEmpty() ? digits + unit(format) : sign + " " + digits;
  }

  /** Returns the currency sign that a format spells out, as in {@code "R$" 0.00}, or nothing. */
  private static String literalSign(String format) {
    String text =
        DISPLAYED
            .matcher(format.replaceFirst("(?s);.*", ""))
            .results()
            .flatMap(each -> Stream.of(each.group(1), each.group(2)))
            .filter(Objects::nonNull)
            .collect(Collectors.joining())
            .strip();
    return SIGN.matcher(text).matches() ? text : "";
  }

  /** The currency or percent sign that a number format displays, as a CSV export would have it. */
  private static String unit(@Nullable String format) {
    Matcher unit =
        UNIT.matcher(format == null ? "" : format.replaceAll("\\[\\$-[^\\]]*]|[_*].", ""));
    if (!unit.find()) {
      return "";
    }
    return " "
        + Stream.of(unit.group(1), unit.group(2), unit.group())
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow();
  }

  /**
   * Binary subtraction leaves an error that 15 digits still show: 100-99.9 is 0.0999999999999943.
   */
  private static BigDecimal withoutNoise(BigDecimal number) {
    BigDecimal rounded = number.setScale(NOISELESS_PLACES, RoundingMode.HALF_EVEN);
    boolean isNoise =
        number.stripTrailingZeros().scale() > NOISE_MAX.scale()
            && number.precision() > NOISE_MAX.scale()
            && number.subtract(rounded).abs().compareTo(NOISE_MAX) < 0;
    return isNoise ? rounded : number;
  }

  private static String plain(BigDecimal number, Content content) {
    BigDecimal rounded = number.round(DIGITS).stripTrailingZeros();
    // Leading zeros keep a number such as 1.234 from being read with a thousands separator.
    // Stored names have them too, so only ids go without.
    String zeros =
        content != Content.ID && rounded.scale() == 3 && rounded.signum() > 0 ? "000" : "";
    return zeros + rounded.toPlainString();
  }

  /** Removes the zeros that mark a number with three decimals, so that a message can quote it. */
  public static String withoutDecimalMarker(String cell) {
    return cell.replaceFirst("^(\\D*+)000(?=\\d++\\.\\d{3}\\D*+$)", "$1");
  }

  /**
   * Converts a serial date: days since 1900, counting a 29 February in that year, or since 1904 in
   * Apple's programs.
   */
  private static String date(BigDecimal days, boolean isFrom1904) {
    LocalDate first = isFrom1904 ? LocalDate.of(1904, 1, 1) : LocalDate.of(1899, 12, 30);
    if (days.abs().compareTo(DAYS_MAX) > 0) {
      return plain(days, Content.OTHER);
    }
    LocalDateTime time =
        first.atStartOfDay().plusSeconds(Math.round(days.doubleValue() * SECONDS_PER_DAY));
    return time.toLocalTime().equals(LocalTime.MIDNIGHT)
        ? time.toLocalDate().toString()
        : time.toString();
  }
}

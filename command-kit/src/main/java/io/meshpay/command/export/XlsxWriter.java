package io.meshpay.command.export;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.commons.compress.utils.SeekableInMemoryByteChannel;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;

/**
 * Writes a table as an XLSX workbook, which it keeps in memory in compressed form. Its cells have
 * types, so every spreadsheet program reads them alike in every region, and runs no text as a
 * formula. A full sheet continues on the next.
 */
public final class XlsxWriter {
  /** Spreadsheet programs would round a longer number, so it becomes text. */
  private static final int DIGITS_MAX = 15;

  /**
   * The rows that are kept uncompressed. The first of these batches decides the columns' widths.
   */
  private static final int BATCH_ROWS = 1_000;

  /** Text such as _x0041_ stands for a character unless it is escaped (ST_Xstring in ECMA-376). */
  private static final Pattern ESCAPE = Pattern.compile("_(?=x\\p{XDigit}{4}_)");

  /**
   * Apple's viewers show only shared strings (box/spout#85). Those stay in memory, so the rest of a
   * very long table has inline ones.
   */
  private static final int SHARED_CELLS_MAX = 200_000;

  private static final int WIDTH_MAX = 70;

  private final OutputStream out;
  private final ByteArrayOutputStream packed = new ByteArrayOutputStream();
  private final Workbook book;
  private final List<String> titles;
  private final int rowsMax;
  private final int[] widths;
  private Worksheet sheet;
  private int sheets = 1;
  private int row;
  private long textCells;

  public XlsxWriter(OutputStream out, List<String> titles) {
    this(out, titles, Worksheet.MAX_ROWS);
  }

  XlsxWriter(OutputStream out, List<String> titles, int rowsMax) {
    this.out = out;
    this.titles = titles;
    this.rowsMax = rowsMax;
    widths = new int[titles.size()];
    book = new Workbook(packed, "MeshPay", null);
    sheet = book.newWorksheet("Sheet1");
    writeTitles();
  }

  /** Adds a row with cells of the types that {@link ExportTable#row} takes. */
  public void row(List<?> cells) throws IOException {
    if (row == rowsMax) {
      sheet.finish();
      sheets++;
      sheet = book.newWorksheet("Sheet" + sheets);
      writeTitles();
    } else if (row % BATCH_ROWS == 0) {
      sheet.flush();
    }
    write(cells);
  }

  /**
   * Writes the file, and leaves the stream open. It is repacked as a plain archive, because
   * LibreOffice 24.8 asks to repair the library's output (fastexcel issue 486), a Zip64 stream.
   */
  public void finish() throws IOException {
    book.finish();
    ZipOutputStream plain = new ZipOutputStream(out);
    try (ZipFile archive =
        ZipFile.builder()
            .setSeekableByteChannel(new SeekableInMemoryByteChannel(packed.toByteArray()))
            .get()) {
      for (ZipArchiveEntry each : Collections.list(archive.getEntries())) {
        plain.putNextEntry(new ZipEntry(each.getName()));
        try (InputStream part = archive.getInputStream(each)) {
          part.transferTo(plain);
        }
      }
    }
    plain.finish();
  }

  private void writeTitles() {
    row = 0;
    write(titles);
    sheet.range(0, 0, 0, titles.size() - 1).style().bold().set();
    sheet.freezePane(0, 1);
  }

  private void write(List<?> cells) {
    for (int column = 0; column < cells.size(); column++) {
      Object cell = cells.get(column);
      String text = ExportTable.text(cell);
      if (!text.isEmpty()) {
        String format = put(column, cell instanceof Number ? new BigDecimal(text) : cell, text);
        sheet.style(row, column).format(format).set();
        // A number that does not fit its column is shown as ###.
        widths[column] = Math.clamp(text.length() + 4L, widths[column], WIDTH_MAX);
        sheet.width(column, widths[column]);
      }
    }
    row++;
  }

  /** Sets a cell, and returns its number format. */
  private String put(int column, Object cell, String text) {
    return switch (cell) {
      case BigDecimal number when number.stripTrailingZeros().precision() <= DIGITS_MAX -> {
        sheet.value(row, column, number);
        yield number.scale() > 0 ? "0." + "0".repeat(number.scale()) : "0";
      }
      case LocalDate day -> {
        sheet.value(row, column, day);
        yield "yyyy-mm-dd";
      }
      case LocalDateTime time -> {
        sheet.value(row, column, time);
        yield "yyyy-mm-dd hh:mm:ss";
      }
      default -> {
        String escaped = ESCAPE.matcher(text).replaceAll("_x005F_");
        if (textCells++ < SHARED_CELLS_MAX) {
          sheet.value(row, column, escaped);
        } else {
          sheet.inlineString(row, column, escaped);
        }
        yield "@";
      }
    };
  }
}

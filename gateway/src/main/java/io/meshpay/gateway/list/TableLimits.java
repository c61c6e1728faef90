package io.meshpay.gateway.list;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;

/** Refuses a table as soon as it exceeds a limit, before it can exhaust time or memory. */
final class TableLimits {
  /** Allows for the 16,383 separators of a spreadsheet's widest row. */
  static final int LINE_CHARS_MAX = 100_000;

  /** The filled cells of a row. */
  static final int COLUMNS_MAX = 1_000;

  /** The filled cells of a table: 30 in each line of the longest list. */
  static final int CELLS_MAX = 3_000_000;

  /** That of the largest CSV file. A workbook can repeat a text without storing it again. */
  static final int TEXT_CHARS_MAX = 64 << 20;

  private long rows;
  private long cells;
  private long chars;
  private long lastLine;

  /** Counts the next row. */
  void add(SparseCells row, long line) {
    long filled = row.filled().count();
    long length = row.filled().mapToLong(String::length).sum();
    rows++;
    cells += filled;
    chars += length;
    lastLine = line;
    if (filled > COLUMNS_MAX || length > LINE_CHARS_MAX) {
      throw new IllegalArgumentException(
          "line %d has more than %,d filled cells or %,d characters; delete the columns that are not needed"
              .formatted(line, COLUMNS_MAX, LINE_CHARS_MAX));
    }
    if (cells > CELLS_MAX || chars > TEXT_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the list has more than %,d filled cells or %,d characters; delete the columns that are not needed, or split it"
              .formatted(CELLS_MAX, TEXT_CHARS_MAX));
    }
  }

  /** Returns the filled cells so far. */
  long cells() {
    return cells;
  }

  /**
   * Returns a reader that fails if the next row does not end. The CSV parser has no such limit, and
   * builds a whole row before anyone can count it.
   */
  Reader reader(String csv) {
    return new FilterReader(new StringReader(csv)) {
      private long rowsSeen;
      private long charsOfRow;

      @Override
      public int read(char[] buffer, int offset, int length) throws IOException {
        if (rowsSeen != rows) {
          rowsSeen = rows;
          charsOfRow = 0;
        }
        if (charsOfRow > LINE_CHARS_MAX) {
          throw new IllegalArgumentException(
              "the row after line %d is longer than %,d characters; shorten it, or close its quote"
                  .formatted(lastLine, LINE_CHARS_MAX));
        }
        int count = super.read(buffer, offset, length);
        // The parser skips empty lines, of which a spreadsheet may save a million.
        for (int i = offset; i < offset + count; i++) {
          charsOfRow += buffer[i] == '\r' || buffer[i] == '\n' ? 0 : 1;
        }
        return count;
      }
    };
  }
}

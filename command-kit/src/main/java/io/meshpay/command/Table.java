package io.meshpay.command;

import java.util.ArrayList;
import java.util.List;

/** The lines of a text table, whose heading and rows share one layout. */
public final class Table {
  private final String layout;
  private final List<String> lines = new ArrayList<>();

  /**
   * Creates a table.
   *
   * @param layout a format string with one {@code %s} conversion for each column
   * @param headings the column headings; none for a table without a heading
   */
  public Table(String layout, Object... headings) {
    this.layout = layout;
    if (headings.length > 0) {
      row(headings);
    }
  }

  /** Adds a row. */
  public void row(Object... cells) {
    lines.add(layout.formatted(cells));
  }

  /** Returns the lines so far, in a list to which the caller may append. */
  public List<String> lines() {
    return new ArrayList<>(lines);
  }
}

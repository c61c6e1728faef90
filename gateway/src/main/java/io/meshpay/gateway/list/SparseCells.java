package io.meshpay.gateway.list;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cells of a row, of which only the filled ones take memory. One stray cell far to the right
 * makes a spreadsheet save thousands of empty ones in every line.
 */
final class SparseCells extends AbstractList<String> {
  static final SparseCells NONE = new SparseCells(List.of());

  private final int size;
  private final int[] columns;
  private final String[] texts;

  SparseCells(List<String> cells) {
    size = cells.size();
    columns = IntStream.range(0, size).filter(i -> !cells.get(i).isEmpty()).toArray();
    texts = Arrays.stream(columns).mapToObj(cells::get).toArray(String[]::new);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public String get(int column) {
    int at = Arrays.binarySearch(columns, Objects.checkIndex(column, size));
    return at < 0 ? "" : texts[at];
  }

  /** Returns the number of cells up to the last one that is not blank. */
  int width() {
    int count = texts.length;
    while (count > 0 && texts[count - 1].isBlank()) {
      count--;
    }
    return count == 0 ? 0 : columns[count - 1] + 1;
  }

  int[] filledColumns() {
    return columns.clone();
  }

  Stream<String> filled() {
    return Arrays.stream(texts);
  }
}

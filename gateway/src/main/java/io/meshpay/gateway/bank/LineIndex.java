package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the lines that may match another, without comparing all pairs. A search uses the hash table
 * of its most selective {@link Field}, which is built when it is first needed.
 */
final class LineIndex {
  /** So few lines, or searches, cost less than a table. */
  private static final int SCAN_MAX = 4;

  private static final int NO_VALUE = 0;

  /**
   * A field in which two matching lines of one scope share a value, ignoring case.
   *
   * @param isOptional whether a line without a value matches all others
   */
  record Field(
      boolean isOptional, ToIntFunction<BankLine> scope, Function<BankLine, List<String>> values) {
    /** A collision only adds a candidate. */
    List<Integer> hashes(BankLine line) {
      return values.apply(line).stream()
          .filter(each -> !each.isEmpty())
          .map(each ->
              each.codePoints()
                  .map(letter -> Character.toLowerCase(Character.toUpperCase(letter)))
                  .reduce(1, (hash, letter) -> 1_000_003 * hash + letter))
          .distinct()
          .toList();
    }
  }

  /** Each bucket has positions in ascending order. */
  private final class Table {
    private final Map<Integer, Collection<Integer>> byScope = new HashMap<>();
    private final Map<Integer, Collection<Integer>> byValue = new HashMap<>();
    private int size;

    List<Collection<Integer>> buckets(Field field, BankLine line) {
      for (; size < lines.size(); size++) {
        List<Integer> hashes = field.hashes(lines.get(size));
        int scope = field.scope.applyAsInt(lines.get(size));
        add(byScope, scope);
        (hashes.isEmpty() ? List.of(NO_VALUE) : hashes).forEach(each -> add(byValue, each + scope));
      }
      List<Integer> hashes = field.hashes(line);
      int own = field.scope.applyAsInt(line);
      List<Collection<Integer>> found = new ArrayList<>();
      hashes.forEach(each -> found.add(byValue.getOrDefault(each + own, List.of())));
      byScope.forEach((scope, all) -> {
        if (scope != own || (field.isOptional && hashes.isEmpty())) {
          found.add(all);
        } else if (field.isOptional) {
          found.add(byValue.getOrDefault(NO_VALUE + own, List.of()));
        }
      });
      return found;
    }

    @SuppressWarnings("JdkObsolete") // first() removes positions from the middle.
    private void add(Map<Integer, Collection<Integer>> buckets, int key) {
      buckets.computeIfAbsent(key, _ -> new LinkedList<>()).add(size);
    }
  }

  private final List<BankLine> lines;
  private final Map<Field, Table> tables = new HashMap<>();
  private int searches;

  LineIndex(List<BankLine> lines) {
    this.lines = lines;
  }

  /** Appends a line to the list that the constructor was given. */
  void add(BankLine line) {
    lines.add(line);
  }

  /** Returns at least the lines that match in all fields, in any order and perhaps repeatedly. */
  Stream<BankLine> candidates(BankLine line, List<Field> fields) {
    return isScanned()
        ? lines.stream()
        : buckets(line, fields).stream().flatMap(Collection::stream).map(lines::get);
  }

  /**
   * Returns the first line that passes a test, or null.
   *
   * @param isGone selects the lines that no later search wants either
   * @param test must imply a match in all fields
   */
  @Nullable BankLine first(
      BankLine line, List<Field> fields, Predicate<BankLine> isGone, Predicate<BankLine> test) {
    if (isScanned()) {
      return lines.stream().filter(isGone.negate().and(test)).findFirst().orElse(null);
    }
    int first = lines.size();
    for (Collection<Integer> bucket : buckets(line, fields)) {
      for (Iterator<Integer> positions = bucket.iterator(); positions.hasNext(); ) {
        int position = positions.next();
        if (position >= first) {
          break;
        } else if (isGone.test(lines.get(position))) {
          positions.remove();
        } else if (test.test(lines.get(position))) {
          first = position;
        }
      }
    }
    return first < lines.size() ? lines.get(first) : null;
  }

  private boolean isScanned() {
    return lines.size() <= SCAN_MAX || searches++ < SCAN_MAX;
  }

  private List<Collection<Integer>> buckets(BankLine line, List<Field> fields) {
    List<Collection<Integer>> best = List.of();
    int fewest = Integer.MAX_VALUE;
    for (int i = 0; i < fields.size() && fewest > SCAN_MAX; i++) {
      List<Collection<Integer>> found =
          tables.computeIfAbsent(fields.get(i), _ -> new Table()).buckets(fields.get(i), line);
      int count = found.stream().mapToInt(Collection::size).sum();
      if (count < fewest) {
        best = found;
        fewest = count;
      }
    }
    return best;
  }
}

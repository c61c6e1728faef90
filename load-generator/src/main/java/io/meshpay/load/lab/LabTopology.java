package io.meshpay.load.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The radio topology of a lab mesh: which simulated radios are in range of each other.
 *
 * @param nodes the number of radios, numbered from 1
 * @param groups sets of two or more radios that are all in range of each other
 */
record LabTopology(int nodes, List<List<Integer>> groups) {
  /** The maximum number of simulated radios (mac80211_hwsim, HWSIM_MAX_RADIOS). */
  static final int NODES_MAX = 100;

  /** Each group uses one bit of the simulator's 64-bit group mask. */
  static final int GROUPS_MAX = 64;

  private static final Pattern SHAPE = Pattern.compile("(line|ring|random):(\\d{1,3})");
  private static final Pattern GRID = Pattern.compile("grid:(\\d{1,3})x(\\d{1,3})");
  private static final Pattern GROUPS =
      Pattern.compile("\\d{1,3}(-\\d{1,3})+( \\d{1,3}(-\\d{1,3})+)*");

  LabTopology {
    if (nodes < 2 || nodes > NODES_MAX) {
      throw new IllegalArgumentException(
          "a mesh must have 2 to " + NODES_MAX + " radios, not " + nodes);
    }
    if (groups.size() > GROUPS_MAX) {
      throw new IllegalArgumentException(
          ("the radio simulator supports %d groups of radios in range of each other, but"
                  + " this topology has %d; use fewer nodes")
              .formatted(GROUPS_MAX, groups.size()));
    }
  }

  /**
   * Parses {@code line:5}, {@code ring:6}, {@code grid:3x4}, {@code random:12}, or explicit groups
   * such as {@code 1-2-3 3-4}.
   *
   * @param seed the seed for a random topology
   */
  static LabTopology parse(String text, long seed) {
    Matcher grid = GRID.matcher(text);
    if (grid.matches()) {
      return grid(Integer.parseInt(grid.group(1)), Integer.parseInt(grid.group(2)));
    }
    Matcher shape = SHAPE.matcher(text);
    if (shape.matches()) {
      int nodes = Integer.parseInt(shape.group(2));
      return switch (shape.group(1)) {
        case "line" -> new LabTopology(nodes, pairs(nodes - 1, nodes));
        case "ring" -> new LabTopology(nodes, pairs(nodes, nodes));
        default -> RandomWaypointModel.scatter(nodes, 0, new SplittableRandom(seed)).step();
      };
    }
    if (GROUPS.matcher(text).matches()) {
      return ofGroups(text);
    }
    throw new IllegalArgumentException(
        "invalid topology \""
            + text
            + "\": expected line:N, ring:N, grid:NxM, random:N or groups such as 1-2-3 3-4");
  }

  /**
   * Links each node to the next; also links the last to the first if {@code count} equals {@code
   * nodes}.
   */
  private static List<List<Integer>> pairs(int count, int nodes) {
    return IntStream.range(0, count).mapToObj(i -> List.of(i + 1, (i + 1) % nodes + 1)).toList();
  }

  private static LabTopology grid(int columns, int rows) {
    List<List<Integer>> groups = new ArrayList<>();
    for (int row = 0; row < rows; row++) {
      for (int column = 0; column < columns; column++) {
        int node = row * columns + column + 1;
        if (column + 1 < columns) {
          groups.add(List.of(node, node + 1));
        }
        if (row + 1 < rows) {
          groups.add(List.of(node, node + columns));
        }
      }
    }
    return new LabTopology(columns * rows, groups);
  }

  /** Returns a chain of groups of five that overlap by one node, so that 100 nodes span 25 hops. */
  static LabTopology street(int nodes) {
    return new LabTopology(
        nodes,
        IntStream.iterate(1, first -> first < nodes, first -> first + 4)
            .mapToObj(
                first -> IntStream.rangeClosed(first, Math.min(nodes, first + 4)).boxed().toList())
            .toList());
  }

  private static LabTopology ofGroups(String text) {
    List<List<Integer>> groups = new ArrayList<>();
    TreeSet<Integer> nodes = new TreeSet<>();
    for (String group : text.split(" ", -1)) {
      List<Integer> members =
          Pattern.compile("-").splitAsStream(group).map(Integer::valueOf).toList();
      groups.add(members);
      nodes.addAll(members);
    }
    if (nodes.first() < 1 || nodes.last() != nodes.size()) {
      throw new IllegalArgumentException(
          "nodes must be numbered 1, 2, 3 and so on, without a gap: " + text);
    }
    return new LabTopology(nodes.size(), groups);
  }

  /** Returns the text form that the lab's scenarios and {@link #parse} accept. */
  String text() {
    return groups.stream()
        .map(group -> group.stream().map(String::valueOf).collect(Collectors.joining("-")))
        .collect(Collectors.joining(" "));
  }
}

package io.meshpay.load.lab;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Simulates moving radios in the lab with the random waypoint mobility model. Radios are placed in
 * a rectangular area, and the highest-numbered ones move from one random position to the next.
 */
final class RandomWaypointModel {
  private static final int WIDTH_METRES = 150;
  private static final int HEIGHT_METRES = 120;
  private static final int RANGE_METRES = 50;
  private static final double STEP_METRES = 1.4;
  private static final int ATTEMPTS_MAX = 10_000;

  private record Position(double x, double y) {
    double metresTo(Position other) {
      return Math.hypot(x - other.x, y - other.y);
    }

    Position stepTo(Position goal) {
      double part = STEP_METRES / metresTo(goal);
      return new Position(x + part * (goal.x - x), y + part * (goal.y - y));
    }
  }

  private final SplittableRandom random;
  private final int stationary;
  private final Position[] positions;
  private final Position[] waypoints;

  private RandomWaypointModel(int nodes, int walkers, SplittableRandom random) {
    this.random = random;
    stationary = nodes - walkers;
    positions = Stream.generate(this::randomPosition).limit(nodes).toArray(Position[]::new);
    waypoints = positions.clone();
  }

  /**
   * Places the radios at random, retrying until the topology is connected both with and without the
   * moving nodes.
   */
  static RandomWaypointModel scatter(int nodes, int walkers, SplittableRandom random) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX && nodes <= LabTopology.NODES_MAX; attempt++) {
      RandomWaypointModel field = new RandomWaypointModel(nodes, walkers, random);
      if (field.linksInRange(nodes).size() <= LabTopology.GROUPS_MAX
          && field.isConnected(nodes)
          && field.isConnected(field.stationary)) {
        return field;
      }
    }
    throw new IllegalArgumentException(
        "cannot place "
            + nodes
            + " radios at random in a connected topology; try another number of radios");
  }

  /** Returns the current topology, then advances the moving nodes by one second. */
  LabTopology step() {
    LabTopology now = new LabTopology(positions.length, linksInRange(positions.length));
    for (int walker = stationary; walker < positions.length; walker++) {
      while (positions[walker].metresTo(waypoints[walker]) < STEP_METRES) {
        waypoints[walker] = randomPosition();
      }
      positions[walker] = positions[walker].stepTo(waypoints[walker]);
    }
    return now;
  }

  private Position randomPosition() {
    return new Position(random.nextDouble(WIDTH_METRES), random.nextDouble(HEIGHT_METRES));
  }

  /** Returns the pairs within radio range among the first {@code nodes} nodes. */
  private List<List<Integer>> linksInRange(int nodes) {
    List<List<Integer>> pairs = new ArrayList<>();
    for (int one = 0; one < nodes; one++) {
      for (int other = one + 1; other < nodes; other++) {
        if (positions[one].metresTo(positions[other]) <= RANGE_METRES) {
          pairs.add(List.of(one + 1, other + 1));
        }
      }
    }
    return pairs;
  }

  private boolean isConnected(int nodes) {
    List<List<Integer>> pairs = linksInRange(nodes);
    Set<Integer> reached = new HashSet<>(List.of(1));
    boolean isGrowing = true;
    while (isGrowing) {
      isGrowing = false;
      for (List<Integer> pair : pairs) {
        if (pair.stream().anyMatch(reached::contains)) {
          isGrowing |= reached.addAll(pair);
        }
      }
    }
    return reached.size() >= nodes;
  }
}

package io.meshpay.load.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LabTopologyTest {
  private static String groups(String text) {
    return LabTopology.parse(text, 1).text();
  }

  @Test
  void parsesShapesIntoRadioGroups() {
    assertEquals("1-2 2-3 3-4", groups("line:4"));
    assertEquals("1-2 2-3 3-1", groups("ring:3"));
    assertEquals("1-2 1-4 2-3 2-5 3-6 4-5 5-6", groups("grid:3x2"));
    assertEquals("1-2-3 3-4", groups("1-2-3 3-4"));
    assertEquals(4, LabTopology.parse("1-2-3 3-4", 1).nodes());
  }

  @Test
  void randomTopologyIsSeededAndConnected() {
    for (int seed = 0; seed < 50; seed++) {
      LabTopology field = LabTopology.parse("random:12", seed);
      assertEquals(field, LabTopology.parse("random:12", seed));
      assertEquals(12, LabTopology.parse(field.text(), 0).nodes(), field::text);
    }
  }

  @Test
  void rejectsUnsupportedTopologies() {
    for (String wrong :
        new String[] {
          "line:1", "line:101", "ring:100", "grid:8x8", "random:60", "1-3", "0-1", "star:4", ""
        }) {
      assertThrows(IllegalArgumentException.class, () -> groups(wrong), wrong);
    }
  }

  @Test
  void onlyMovingNodesChangeNeighbours() {
    RandomWaypointModel field = RandomWaypointModel.scatter(8, 3, Seed.splittable());
    List<LabTopology> seconds = Stream.generate(field::step).limit(600).distinct().toList();
    assertTrue(seconds.size() > 3);
    assertEquals(
        1,
        seconds.stream()
            .map(second -> second.groups().stream().filter(pair -> pair.getLast() <= 5).toList())
            .distinct()
            .count());
  }
}

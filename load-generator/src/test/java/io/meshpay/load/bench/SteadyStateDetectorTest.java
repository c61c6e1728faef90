package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SteadyStateDetectorTest {
  /** Each round is its rate and the compiling cores. Only the last one reaches the steady state. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "100:0 100:0 100:0",
        "100:0 200:0 150:0 300:0 310:0 290:0",
        "500:0.9 500:0.5 500:0.2 500:0.05 500:0",
        "0:0 0:0 0:0 9:0 9:0 9:0"
      })
  void needsTwoLevelRoundsWithoutCompilation(String rounds) {
    SteadyStateDetector detector = new SteadyStateDetector(0.1);
    for (String round : rounds.split(" ")) {
      assertFalse(detector.isSteady());
      String[] values = round.split(":");
      detector.addRound(Double.parseDouble(values[0]), Double.parseDouble(values[1]));
    }
    assertTrue(detector.isSteady());
  }
}

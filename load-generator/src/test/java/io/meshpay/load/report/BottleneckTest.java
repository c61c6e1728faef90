package io.meshpay.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.load.machine.HiccupMeter.Hiccups;
import io.meshpay.load.machine.MachineLoad;
import io.meshpay.load.machine.ProcessUsage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BottleneckTest {
  private static ProcessCost cores(double cores) {
    return new ProcessCost(new ProcessUsage((long) (cores * 1e6), 0, 0, 0, 1), -1, -1, -1);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # cores, target, generator, all busy, idle, steal %, busiest step, its share, result
          2,  1.7, 0.2, 1.9, 0.1,  0,  verify,  0.9, CPU
          2,  1.7, 0.2, 9,   55,   0,  verify,  0.9, CPU
          2,  0.9, 0.1, 2,   0,    0,  journal, 0.9, OTHER_PROCESSES
          2,  0.9, 0.1, 1,   0,    50, verify,  0.9, STEAL
          2,  0.3, 0.1, 0.4, 1.6,  0,  journal, 0.9, DISK
          16, 5,   1,   6,   10,   0,  apply,   0.5, GENERATOR
          16, 5,   0.5, 5.5, 10.5, 0,  apply,   0.9, PIPELINE_STEP
          2,  0.3, 0.1, 0.4, 1.6,  0,  journal, 0.2, UNKNOWN
          2,  0.3, 0.1, 0,   0,    0,  journal, 0.2, UNKNOWN
          """)
  void namesTheSaturatedResource(
      int cores,
      double target,
      double generator,
      double busy,
      double idle,
      double stealPercent,
      String step,
      double share,
      Bottleneck.Resource expected) {
    LoadCost cost =
        new LoadCost(
            cores(generator),
            new LinkedHashMap<>(Map.of("authority-1", cores(target))),
            new LinkedHashMap<>(),
            List.of(new PipelineStepTiming(step, 1_000, share * 1e3, 0, 0)),
            new MachineLoad(1_000_000_000, busy, idle, stealPercent),
            new Hiccups(0, 0),
            null,
            null);
    assertEquals(expected, Bottleneck.of(cost, cores, 1).resource());
  }
}

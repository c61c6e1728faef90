package io.meshpay.load.report;

import io.meshpay.load.engine.UnbatchedCause;
import io.meshpay.load.machine.HiccupMeter.Hiccups;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.machine.MachineLoad;
import io.meshpay.load.machine.OpenSslSpeed;
import io.meshpay.load.machine.ProcessUsage;
import io.meshpay.load.machine.VerificationSpeed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import org.HdrHistogram.Histogram;

/** A deterministic sample load test result that uses every report feature. */
public final class SampleRun {
  private static final int SECONDS = 40;
  private static final int PER_SECOND = 9_000;

  private static final Map<String, Long> FAILURES = Map.of("TIMEOUT", 60L, "CONNECTION_LOST", 40L);

  /** Shared by the documents, because drawing its 860,000 latencies takes up to half a second. */
  private static final LoadResult RESULT = result();

  private SampleRun() {}

  /** Returns the sample's JSON document, produced by the same writer as real runs. */
  public static synchronized String json(String label) {
    // HdrHistogram's queries reuse iterators, so even reading needs the lock.
    return LoadJson.write(
        RESULT, new RunMetadata(label, Instant.parse("2026-11-21T18:00:00Z"), "0.1.0-test"));
  }

  static LoadResult result() {
    Random random = new Random(7);
    Histogram order = latencies(random, 16_000);
    Histogram confirmation = latencies(random, 9_000);
    Histogram payment = latencies(random, 31_000);
    SequencedMap<String, Object> settings = new LinkedHashMap<>();
    settings.put("load", "ramp of open loops, steps of 10 s");
    settings.put("slo", "p99=50ms");
    settings.put("accounts", 10_000);
    settings.put("seed", 1L);
    SequencedMap<String, Double> metrics = new LinkedHashMap<>();
    metrics.put("meshpay_executions_total", 360_000.0);
    metrics.put("meshpay_journal_bytes_total", 137e6);
    metrics.put("meshpay_votes_total", 360_100.0);
    SequencedMap<String, AttackTotals> hostile = new LinkedHashMap<>();
    hostile.put("bad-signature", new AttackTotals(4_000, 3_990, 10, 0));
    hostile.put("replay", new AttackTotals(2_000, 2_000, 0, 0));
    SequencedMap<String, HostileConnectionTotals> connections = new LinkedHashMap<>();
    connections.put("slow-reader", new HostileConnectionTotals(10, 1, 9, 0, 0));
    connections.put("churn", new HostileConnectionTotals(800, 0, 0, 0, 0));
    SequencedMap<String, ProcessCost> authorities = new LinkedHashMap<>();
    authorities.put(
        "authority-1",
        new ProcessCost(
            new ProcessUsage(61_000_000, 61_000_000 / 50, 900_000, 40_000, 700L << 20),
            61.2,
            30,
            8L << 30));
    return new LoadResult(
        "authority 1 of 4, committee b74f24d20964fec5",
        "ramp",
        settings,
        SECONDS * 1_000_000_000L,
        (long) PER_SECOND * SECONDS,
        (long) PER_SECOND * SECONDS,
        (long) PER_SECOND * SECONDS + 120,
        80,
        120,
        340,
        0,
        FAILURES,
        0,
        null,
        new LoadResult.Latencies(order, confirmation, payment),
        series(random),
        List.of(
            new LoadResult.RampStep(3_000, 2_999, 4_100, 9_800, 14_000, 0, true),
            new LoadResult.RampStep(6_000, 5_998, 7_200, 16_500, 28_000, 0, true),
            new LoadResult.RampStep(12_000, 9_600, 240_000, 910_000, 990_000, 0, false),
            new LoadResult.RampStep(9_000, 8_998, 17_000, 44_000, 71_000, 0, true),
            new LoadResult.RampStep(10_500, 10_450, 39_000, 83_000, 120_000, 71.5, false)),
        new LoadCost(
            new ProcessCost(
                new ProcessUsage(2_900_000, 2_900_000 / 50, 250_000, 3_000, 61L << 20),
                42.5,
                12,
                90L << 20),
            authorities,
            metrics,
            List.of(
                new PipelineStepTiming("verify", 21_000, 13_200, 12_800, 19_000),
                new PipelineStepTiming("apply", 21_000, 310, 280, 700),
                new PipelineStepTiming("journal", 21_000, 930, 470, 7_900),
                new PipelineStepTiming("reply", 21_000, 1_400, 1_200, 2_600)),
            new MachineLoad(SECONDS * 1_000_000_000L, 1.7, 0.3, 0.4),
            new Hiccups(1, 38.4),
            null,
            null),
        hostile,
        connections,
        new LoadResult.StateCheck(400_000, 400_000, 10_000, 720, List.of()),
        new VerificationSpeed("accp", 24_965),
        new OpenSslSpeed(6_647, ""),
        new MachineInfo("AMD EPYC", 2, 25_276_502_016L, "Linux 6.18 amd64", "25.0.3+9-LTS"),
        List.of(Threshold.ofSlo("p99=50ms"), Threshold.parse("completed>=98%")),
        null,
        new LoadResult.Conditions(
            false,
            new LoadResult.WarmUp(35, true, 0, 0),
            UnbatchedCause.DISABLED,
            0,
            0,
            List.of()));
  }

  private static List<PerSecondSample> series(Random random) {
    List<PerSecondSample> series = new ArrayList<>();
    for (int second = 1; second <= SECONDS; second++) {
      boolean isStall = second == 23;
      Histogram latency = latencies(random, isStall ? 400_000 : 31_000);
      long payments = Math.round(PER_SECOND * (isStall ? 0.3 : 0.97 + 0.06 * random.nextDouble()));
      series.add(
          PerSecondSample.of(
              second,
              new LoadCounts(
                  payments,
                  PER_SECOND,
                  isStall ? 340 : 0,
                  isStall ? 80 : 0,
                  second == 24 ? 120 : 0,
                  isStall ? FAILURES : Map.of(),
                  Map.of(
                      "bad-signature", new AttackTotals(100, 100, 0, 0),
                      "replay", new AttackTotals(50, 50, 0, 0)),
                  Map.of("churn", new HostileConnectionTotals(20, 0, 0, 0, 0))),
              latency,
              isStall ? 6_900 : 280 + random.nextInt(60),
              isStall ? 60 : 150 + 6 * random.nextDouble(),
              7 + random.nextDouble()));
    }
    return series;
  }

  /** Log-normal around a median in microseconds. */
  private static Histogram latencies(Random random, double median) {
    Histogram latencies = new Histogram(1, 3_600_000_000L, 3);
    for (int i = 0; i < 20_000; i++) {
      latencies.recordValue(Math.round(median * Math.exp(0.3 * random.nextGaussian())));
    }
    return latencies;
  }
}

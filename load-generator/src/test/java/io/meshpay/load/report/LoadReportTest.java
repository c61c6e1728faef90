package io.meshpay.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.SequencedMap;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests the text and JSON reports of a load test on a committee, with and without authority
 * statistics.
 */
final class LoadReportTest {
  private static final String MONEY = "The wallets' money ran out after 2.0 s of 2.0 s";
  private static final LoadResult.StateCheck RIGHT =
      new LoadResult.StateCheck(5_000, 5_000, 200, LoadResult.StateCheck.UNKNOWN, true, List.of());

  private static Histogram latencies(long step) {
    Histogram latencies = new Histogram(1, 3_600_000_000L, 3);
    for (int i = 1; i <= 1000; i++) {
      latencies.recordValue(i * step);
    }
    return latencies;
  }

  private static SequencedMap<String, ProcessCost> authorities(long... cpuMicros) {
    SequencedMap<String, ProcessCost> authorities = new LinkedHashMap<>();
    for (long micros : cpuMicros) {
      authorities.put(
          "authority-" + (authorities.size() + 1),
          new ProcessCost(new ProcessUsage(micros, micros / 50, 10, 0, 100 << 20), -1, -1, -1));
    }
    return authorities;
  }

  private static LoadResult result(
      long payments,
      Map<String, Long> failures,
      String shortage,
      SequencedMap<String, ProcessCost> authorities,
      LoadResult.StateCheck check) {
    return result(payments, failures, shortage, List.of(), authorities, check);
  }

  private static LoadResult result(
      long payments,
      Map<String, Long> failures,
      String shortage,
      List<PerSecondSample> series,
      SequencedMap<String, ProcessCost> authorities,
      LoadResult.StateCheck check,
      LoadTotals... discarded) {
    return result(payments, failures, shortage, series, authorities, check, 0, discarded);
  }

  private static LoadResult result(
      long payments,
      Map<String, Long> failures,
      String shortage,
      List<PerSecondSample> series,
      SequencedMap<String, ProcessCost> authorities,
      LoadResult.StateCheck check,
      long deferred,
      LoadTotals... discarded) {
    SequencedMap<String, Object> settings = new LinkedHashMap<>();
    settings.put("inFlight", 64);
    settings.put("wallets", 200);
    return new LoadResult(
        "committee of 4",
        "closed",
        settings,
        2_000_000_000L,
        payments,
        payments,
        payments,
        0,
        0,
        0,
        payments * 3 / 4,
        failures,
        0.001,
        shortage.isEmpty() ? null : shortage,
        new LoadResult.Latencies(latencies(1), latencies(2), latencies(3)),
        series,
        List.of(),
        new LoadCost(
            new ProcessCost(new ProcessUsage(49_360, 49_360 / 50, 10, 0, 100 << 20), 0, 0, 0),
            authorities,
            new LinkedHashMap<>(),
            List.of(),
            new MachineLoad(2_000_000_000L, 0.2, 1.55, 12.5),
            new Hiccups(3, 101.2),
            null,
            null),
        new LinkedHashMap<>(),
        new LinkedHashMap<>(),
        check,
        new VerificationSpeed("accp", 30_000),
        new OpenSslSpeed(0, "cannot run openssl"),
        MachineInfo.current(),
        discarded.length == 0 ? List.of() : List.of(Threshold.parse("max<1s")),
        null,
        new LoadResult.Conditions(false, null, null, 0, deferred, List.of(discarded)));
  }

  private static LoadResult result(long payments, Map<String, Long> failures) {
    return result(payments, failures, "", authorities(40_000, 120_000), RIGHT);
  }

  private static JsonNode json(LoadResult result) {
    String text = LoadJson.write(result, new RunMetadata("first", Instant.EPOCH, "1"));
    return JsonMapper.builder().build().readTree(text);
  }

  @Test
  void jsonHasTheShapeThatScriptsRelyOn() {
    JsonNode json = json(result(4000, Map.of("OVERLOADED", 2L)));
    assertEquals("committee of 4", json.get("target").asString());
    assertEquals("closed", json.get("model").asString());
    assertEquals(4000, json.get("payments").asLong());
    assertEquals(3000, json.get("batched").asLong());
    assertEquals(75.0, json.get("batchedPercent").asDouble());
    assertEquals(2000.0, json.get("paymentsPerSecond").asDouble());
    for (String phase : List.of("order", "confirmation", "payment")) {
      for (String percentile : List.of("p50", "p90", "p99", "p999", "max")) {
        assertTrue(json.at("/latencyMicros/" + phase + "/" + percentile).isIntegralNumber());
      }
    }
    assertEquals(500.0, json.at("/latencyMicros/order/p50").asDouble(), 1.0);
    assertEquals(3000.0, json.at("/latencyMicros/payment/max").asDouble(), 3.0);
    assertEquals(2, json.at("/errors/OVERLOADED").asLong());
    assertEquals(20.0, json.at("/cpuMicrosPerPayment/authority").asDouble(), "the mean");
    assertEquals(30.0, json.at("/cpuMicrosPerPayment/authorities/authority-2").asDouble());
    assertEquals(12.34, json.at("/cpuMicrosPerPayment/generator").asDouble());
    assertEquals(0.12, json.at("/authorityProcesses/authority-2/cpuSeconds").asDouble());
    assertEquals(30_000, json.get("singleVerificationsPerSecond").asLong());
    for (String field : List.of("cpu", "cores", "memoryBytes", "kernel", "java")) {
      assertFalse(json.get("machine").get(field).asString().isEmpty(), field);
    }
    assertEquals(12.5, json.get("stealPercent").asDouble());
    assertEquals(64, json.at("/settings/inFlight").asLong());
    assertEquals(5_000, json.at("/check/executions").asLong());
    assertTrue(json.at("/check/delivered").asBoolean());
    assertTrue(json.at("/check/signaturesVerified").isMissingNode(), "clients verify all");
  }

  @Test
  void theTextNamesTheFailures() {
    String text = TerminalSummary.write(result(4000, Map.of("OVERLOADED", 2L)));
    assertTrue(text.startsWith("2,000 payments/s"), text);
    assertTrue(text.contains("failed       2 with OVERLOADED"), text);
    assertTrue(text.contains("the mean of 2; µs of CPU per payment for each: 10, 30"), text);
    assertTrue(text.contains("JIT compilers: 2.0 % of that CPU time"), text);
    assertTrue(text.contains("CPU steal time: 13 % went to other guests of the host"), text);
    assertTrue(text.contains("machine stalls: 3, the longest 101 ms"), text);
    assertTrue(text.contains("settings     inFlight 64, wallets 200"), text);
    assertFalse(text.contains("results are invalid"), text);
  }

  @Test
  void aDiscardedMeasurementIsReportedAndCanMissAThreshold() {
    LoadTotals stalled = new LoadTotals(4_000_000_000L, 1_000, 1_000, 0, 0, 0, latencies(2_000));
    LoadResult result = result(4000, Map.of(), "", List.of(), authorities(1), RIGHT, stalled);
    String text = TerminalSummary.write(result);
    assertTrue(text.contains("4.0 s whose orders ran out: 250 payments/s, max 2,00"), text);
    assertTrue(text.contains("NOT MET"), text);
    assertEquals(2e6, json(result).at("/discarded/0/maxMicros").asDouble(), 2e3);
    assertFalse(json(result).at("/thresholds/0/met").asBoolean());
  }

  private static String textOf(long... paymentsOfSeconds) {
    List<PerSecondSample> series = new ArrayList<>();
    for (long payments : paymentsOfSeconds) {
      LoadCounts counts = new LoadCounts(payments, payments, 0, 0, 0, Map.of(), Map.of(), Map.of());
      series.add(PerSecondSample.of(series.size() + 1, counts, latencies(1), 64, -1, 10));
    }
    return TerminalSummary.write(result(4000, Map.of(), "", series, authorities(1), RIGHT));
  }

  @Test
  void reportsTargetStillWarmingUp() {
    String rising = textOf(100, 100, 100, 120, 120, 120, 150, 150, 150);
    assertTrue(rising.contains("the last third of the run was 50 % faster"), rising);
    String level = textOf(100, 110, 90, 100, 100, 100, 100, 110, 95);
    assertFalse(level.contains("warming up"), level);
  }

  @Test
  void tooManyFailuresMakeItInvalid() {
    assertTrue(result(4000, Map.of("OVERLOADED", 4L)).isValid());
    assertFalse(result(4000, Map.of("OVERLOADED", 5L)).isValid());
    assertFalse(result(0, Map.of()).isValid());
    assertTrue(TerminalSummary.write(result(0, Map.of())).contains("results are invalid"));
  }

  @Test
  void exhaustedResourceIsNotReportedAsFailure() {
    for (long payments : List.of(92L, 0L)) {
      LoadResult early = result(payments, Map.of(), MONEY, authorities(1), RIGHT);
      assertFalse(early.isValid());
      String text = TerminalSummary.write(early);
      assertTrue(text.contains(MONEY), text);
      assertFalse(text.contains("results are invalid"), text);
      assertTrue(json(early).get("ordersRanOut").asBoolean());
      assertFalse(json(early).get("valid").asBoolean());
    }
  }

  @Test
  void inconsistentStateInvalidatesResult() {
    LoadResult.StateCheck wrong =
        new LoadResult.StateCheck(
            1, 2, 0, LoadResult.StateCheck.UNKNOWN, false, List.of("the states differ"));
    LoadResult result = result(92, Map.of(), "", authorities(1), wrong);
    assertFalse(result.isValid());
    String text = TerminalSummary.write(result);
    assertTrue(text.contains("NOT all certificates delivered: WRONG"), text);
    assertTrue(text.contains("the states differ"), text);
  }

  @Test
  void reportsUndeliveredCertificates() {
    LoadResult.StateCheck lagging =
        new LoadResult.StateCheck(
            LoadResult.StateCheck.UNKNOWN, 92, 8, LoadResult.StateCheck.UNKNOWN, false, List.of());
    LoadResult result = result(92, Map.of(), "", authorities(1), lagging);
    assertTrue(result.isValid(), "a quorum has all of them");
    String text = TerminalSummary.write(result);
    assertTrue(text.contains("NOT all certificates delivered: consistent so far"), text);
  }

  @Test
  void claimsNoConsistencyWithoutReadingAnAccount() {
    LoadResult.StateCheck skipped = LoadResult.StateCheck.skipped(92, List.of());
    String text = TerminalSummary.write(result(92, Map.of(), "", authorities(1), skipped));
    assertTrue(text.contains(": accounts not compared"), text);
  }

  @Test
  void namesProtectionsThatAreOffOrUnknown() {
    LoadResult result = result(92, Map.of());
    result.settings().putAll(Map.of("meshKey", true, "accountQuotas", false));
    String text = TerminalSummary.write(result);
    assertTrue(text.contains("mesh key on, fsync unknown, account quotas OFF"), text);
    assertEquals("off", json(result).at("/protections/accountQuotas").asString());
  }

  @Test
  void blamesQuotasBeforeAnyOtherResource() {
    LoadResult result = result(92, Map.of(), "", List.of(), authorities(1), RIGHT, 50);
    assertEquals("QUOTAS", json(result).at("/bottleneck/resource").asString());
  }

  @Test
  void omitsUnknownAuthorityStatistics() {
    LoadResult.StateCheck unknown =
        new LoadResult.StateCheck(
            LoadResult.StateCheck.UNKNOWN, 92, 0, LoadResult.StateCheck.UNKNOWN, true, List.of());
    LoadResult result = result(92, Map.of(), "", authorities(), unknown);
    JsonNode json = json(result);
    assertTrue(json.at("/cpuMicrosPerPayment/authority").isMissingNode());
    assertTrue(json.at("/authorityProcess").isMissingNode());
    assertTrue(json.at("/journal").isMissingNode());
    assertTrue(json.at("/check/executions").isMissingNode());
    assertTrue(json.at("/cpuMicrosPerPayment/generator").asDouble() > 0);
    String text = TerminalSummary.write(result);
    assertFalse(text.contains("\nauthority"), text);
    assertTrue(text.contains("check        92 acknowledged, every response verified"), text);
  }

  @Test
  void reportsReferenceSpeedAndWorstWindow() {
    String text = TerminalSummary.write(SampleRun.result());
    assertTrue(text.contains("reference speed V: 6,647 verifications/s"), text);
    assertTrue(text.contains("the payment rate is 1.35 V"), text);
    JsonNode json = json(SampleRun.result());
    assertEquals(6_647, json.path("opensslVerificationsPerSecond").asLong());
    assertFalse(json.has("opensslFailure"));
    JsonNode worst = json.path("worstWindow");
    int start = worst.path("startSecond").asInt();
    assertTrue(start >= 13 && start <= 22, "the stall is in second 23: " + worst);
    assertEquals(8_370, worst.path("paymentsPerSecond").asDouble(), 150);
    assertEquals(7, worst.path("percentBelowMean").asDouble(), 2);
    assertTrue(text.contains("payments/s, starting at " + start + " s, "), text);
  }

  @Test
  void explainsMissingReferenceSpeedAndOmitsWindowOfShortRun() {
    LoadResult result = result(4000, Map.of());
    String text = TerminalSummary.write(result);
    assertTrue(text.contains("reference speed V is unknown: cannot run openssl"), text);
    assertFalse(text.contains("worst"), text);
    JsonNode json = json(result);
    assertEquals("cannot run openssl", json.path("opensslFailure").asString());
    assertFalse(json.has("opensslVerificationsPerSecond") || json.has("worstWindow"));
  }
}

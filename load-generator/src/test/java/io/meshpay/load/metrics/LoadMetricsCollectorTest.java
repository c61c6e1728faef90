package io.meshpay.load.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.client.net.ClientMetrics;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadRecorder;
import io.meshpay.load.machine.PrometheusScrape;
import io.meshpay.load.report.AttackTotals;
import io.meshpay.load.report.HostileConnectionTotals;
import io.meshpay.load.report.LoadCounts;
import io.meshpay.testing.MetricTable;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LoadMetricsCollectorTest {
  private final LoadStatistics statistics = new LoadStatistics();
  private final LoadMetricsCollector collector = new LoadMetricsCollector(statistics, () -> 1.5);
  private final LoadRecorder recorder = new LoadRecorder(3);
  private final LoadAggregator reading = new LoadAggregator(List.of(recorder), 3);

  private String text() throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(text, collector.collect());
    return text.toString(StandardCharsets.UTF_8);
  }

  private void add(LoadPhase phase, LoadCounts more) {
    reading.sample();
    statistics.add(phase, more, reading, new LoadStatistics.Gauges(7, 100, 2));
  }

  private double value(String name, String... labels) throws IOException {
    return ScrapeAssertions.value(PrometheusScrape.parse(text()), name, labels);
  }

  @Test
  void accumulatesCountsByPhase() throws IOException {
    Map<String, AttackTotals> hostile = Map.of("replay", new AttackTotals(5, 3, 1, 1));
    Map<String, HostileConnectionTotals> connections =
        Map.of("churn", new HostileConnectionTotals(6, 1, 2, 3, 4));
    LoadCounts measured =
        new LoadCounts(10, 14, 3, 2, 6, Map.of("TIMEOUT", 4L), hostile, connections);
    add(LoadPhase.WARM_UP, new LoadCounts(9, 9, 0, 0, 0, Map.of(), Map.of(), Map.of()));
    add(LoadPhase.MEASUREMENT, measured);
    add(LoadPhase.MEASUREMENT, measured);
    String measurement = "phase=\"measurement\"";
    assertEquals(40, value("meshpay_load_payments_offered_total", measurement));
    assertEquals(28, value("meshpay_load_payments_started_total", measurement));
    assertEquals(9, value("meshpay_load_payments_started_total", "phase=\"warm_up\""));
    String finished = "meshpay_load_payments_finished_total";
    assertEquals(20, value(finished, measurement, "outcome=\"DONE\""));
    assertEquals(8, value(finished, measurement, "outcome=\"TIMEOUT\""));
    assertEquals(0, value(finished, measurement, "outcome=\"OVERLOADED\""));
    assertEquals(4, value("meshpay_load_payments_late_total", measurement));
    assertEquals(12, value("meshpay_load_payments_dropped_total", measurement));
    assertEquals(6, value("meshpay_load_repeats_total", measurement));
    assertEquals(10, value("meshpay_load_hostile_messages_total", "kind=\"replay\""));
    String answers = "meshpay_load_hostile_answers_total";
    assertEquals(6, value(answers, "kind=\"replay\"", "verdict=\"right\""));
    assertEquals(2, value(answers, "kind=\"replay\"", "verdict=\"busy\""));
    assertEquals(2, value(answers, "kind=\"replay\"", "verdict=\"wrong\""));
    assertEquals(0, value(answers, "kind=\"garbage\"", "verdict=\"wrong\""));
    String made = "meshpay_load_hostile_connections_total";
    assertEquals(12, value(made, "kind=\"churn\"", "result=\"opened\""));
    assertEquals(2, value(made, "kind=\"churn\"", "result=\"closed_by_target\""));
    assertEquals(4, value(made, "kind=\"churn\"", "result=\"held_back\""));
    assertEquals(6, value(made, "kind=\"churn\"", "result=\"answered\""));
    assertEquals(8, value(made, "kind=\"churn\"", "result=\"wrong\""));
    assertEquals(0, value(made, "kind=\"newcomer\"", "result=\"wrong\""));
    assertEquals(7, value("meshpay_load_payments_under_way"));
    assertEquals(100, value("meshpay_load_target_rate"));
    assertEquals(2, value("meshpay_load_ramp_step"));
    assertEquals(1.5, value("meshpay_load_generator_cpu_seconds_total"));
  }

  @Test
  void bucketBoundsAreInclusive() throws IOException {
    recorder.record(0, 100_000);
    recorder.record(0, 101_000);
    recorder.record(0, 10_000_000_000L);
    recorder.record(0, 20_000_000_000L);
    recorder.record(1, 50_000);
    add(LoadPhase.MEASUREMENT, LoadCounts.NONE);
    add(LoadPhase.MEASUREMENT, LoadCounts.NONE);
    String bucket = "meshpay_load_latency_seconds_bucket";
    String[] payment = {"phase=\"measurement\"", "round=\"payment\""};
    assertEquals(1, value(bucket, payment[0], payment[1], "le=\"1.0E-4\""));
    assertEquals(2, value(bucket, payment[0], payment[1], "le=\"2.0E-4\""));
    assertEquals(2, value(bucket, payment[0], payment[1], "le=\"7.0\""));
    assertEquals(3, value(bucket, payment[0], payment[1], "le=\"10.0\""));
    assertEquals(4, value(bucket, payment[0], payment[1], "le=\"+Inf\""));
    assertEquals(4, value("meshpay_load_latency_seconds_count", payment));
    assertEquals(30.0, value("meshpay_load_latency_seconds_sum", payment), 0.03);
    assertEquals(1, value("meshpay_load_latency_seconds_count", payment[0], "round=\"order\""));
    assertEquals(
        0, value("meshpay_load_latency_seconds_count", "phase=\"warm_up\"", "round=\"order\""));
  }

  @Test
  @Tag("docs")
  void everyMetricIsDocumented() throws Exception {
    MetricTable.check("load generator", "meshpay_", this::text);
    PrometheusMeterRegistry clients = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    var _ = new ClientMetrics(clients);
    MetricTable.check("client", "meshpay_", clients::scrape);
  }
}

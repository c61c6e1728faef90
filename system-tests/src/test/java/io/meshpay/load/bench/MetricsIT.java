package io.meshpay.load.bench;

import static io.meshpay.node.http.StatusClient.UNDER_LOAD_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.corpus.AccountDistribution;
import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.hostile.HostileConnectionPlan;
import io.meshpay.load.hostile.HostileTrafficMix;
import io.meshpay.load.machine.PrometheusScrape;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.metrics.MetricsServer;
import io.meshpay.load.metrics.ScrapeAssertions;
import io.meshpay.load.report.LoadJson;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.report.RunMetadata;
import io.meshpay.node.http.StatusClient;
import io.meshpay.system.harness.Commands;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Scrapes the load generator's metrics during a run against a real authority, and compares them
 * with the report.
 */
final class MetricsIT {
  private static final String[] DONE = {"phase=\"measurement\"", "outcome=\"DONE\""};
  private static final String[] PAYMENT = {"phase=\"measurement\"", "round=\"payment\""};

  @TempDir private Path folder;

  private static AuthorityBenchPlan plan(EmbeddedTarget target) {
    AccountDistribution uniform = new AccountDistribution.Uniform();
    return new AuthorityBenchPlan(
        target.settings(),
        target.address(),
        new CorpusPlan(uniform, uniform, 0, 1),
        new LoadPlan(
            new LoadSpec.Rate(200, 1_000),
            3,
            1,
            null,
            1,
            HostileConnectionPlan.NONE,
            null,
            null,
            List.of()),
        8,
        false,
        null,
        100,
        HostileTrafficMix.parse("replay=20,bad-signature=10"),
        0,
        new LinkedHashMap<>());
  }

  @Test
  void metricsMatchReport() throws Exception {
    LoadStatistics statistics = new LoadStatistics();
    try (EmbeddedTarget target = new EmbeddedTarget(folder, 300);
        MetricsServer server = MetricsServer.open(InetAddress.getLoopbackAddress(), 0, statistics);
        StatusClient http = new StatusClient("127.0.0.1", server.address().getPort())) {
      PrometheusScrape before = PrometheusScrape.parse(http.metrics(UNDER_LOAD_TIMEOUT));
      assertEquals(0, ScrapeAssertions.value(before, "meshpay_load_payments_finished_total", DONE));
      AuthorityBenchPlan plan = plan(target);
      CompletableFuture<LoadResult> run =
          CompletableFuture.supplyAsync(() -> {
            try {
              return new AuthorityBench(plan, statistics, new Interruption(), Commands.SILENT)
                  .run();
            } catch (Exception e) {
              throw new IllegalStateException(e);
            }
          });
      PrometheusScrape during = awaitPayments(http, run);
      assertEquals(200, ScrapeAssertions.value(during, "meshpay_load_target_rate"));
      assertTrue(ScrapeAssertions.value(during, "meshpay_load_generator_cpu_seconds_total") > 0);
      assertTrue(during.has("jvm_memory_used_bytes"));
      assertTrue(during.has("jvm_gc_memory_allocated_bytes_total"));

      LoadResult result = run.get(60, TimeUnit.SECONDS);
      PrometheusScrape after = PrometheusScrape.parse(http.metrics(UNDER_LOAD_TIMEOUT));
      JsonNode json =
          JsonMapper.builder()
              .build()
              .readTree(LoadJson.write(result, new RunMetadata("", Instant.EPOCH, "0")));
      assertEquals(List.of(), result.check().differences());
      double offered = json.path("offered").asDouble();
      assertEquals(600, offered);
      assertEquals(
          offered,
          ScrapeAssertions.value(
              after, "meshpay_load_payments_offered_total", "phase=\"measurement\""));
      assertEquals(
          json.path("late").asDouble(),
          ScrapeAssertions.value(
              after, "meshpay_load_payments_late_total", "phase=\"measurement\""));
      double done = json.at("/latencyMicros/payment/count").asDouble();
      assertEquals(
          done, ScrapeAssertions.value(after, "meshpay_load_payments_finished_total", DONE));
      assertEquals(
          done, ScrapeAssertions.value(after, "meshpay_load_latency_seconds_count", PAYMENT));
      double seconds = done * json.at("/latencyMicros/payment/mean").asDouble() / 1e6;
      assertEquals(
          seconds,
          ScrapeAssertions.value(after, "meshpay_load_latency_seconds_sum", PAYMENT),
          seconds / 50);
      double warmUp =
          ScrapeAssertions.value(
              after,
              "meshpay_load_payments_finished_total",
              "phase=\"warm_up\"",
              "outcome=\"DONE\"");
      assertEquals(json.at("/check/acknowledged").asDouble(), warmUp + done);
      for (String kind : List.of("replay", "bad-signature")) {
        JsonNode attacks = json.path("hostile").path(kind);
        String label = "kind=\"" + kind + "\"";
        assertEquals(
            attacks.path("sent").asDouble(),
            ScrapeAssertions.value(after, "meshpay_load_hostile_messages_total", label));
        assertEquals(
            attacks.path("right").asDouble(),
            ScrapeAssertions.value(
                after, "meshpay_load_hostile_answers_total", label, "verdict=\"right\""));
      }
      assertEquals(0, ScrapeAssertions.value(after, "meshpay_load_payments_under_way"));
    }
  }

  /** Returns the first scrape that shows payments of the measurement phase. */
  private static PrometheusScrape awaitPayments(
      StatusClient http, CompletableFuture<LoadResult> run) throws Exception {
    while (!run.isDone()) {
      PrometheusScrape scraped = PrometheusScrape.parse(http.metrics(UNDER_LOAD_TIMEOUT));
      if (ScrapeAssertions.value(scraped, "meshpay_load_payments_finished_total", DONE) > 0) {
        return scraped;
      }
      try {
        run.get(50, TimeUnit.MILLISECONDS);
      } catch (TimeoutException goOn) {
        // Still running; scrape again.
      }
    }
    throw new AssertionError("it is over, and no payment was seen: " + run.get());
  }
}

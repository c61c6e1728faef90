package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.load.report.HeadlessChromium;
import io.meshpay.load.report.RenderedPage;
import io.meshpay.mesh.FreePorts;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.CommitteeBuilder;
import io.meshpay.system.harness.Launcher;
import io.meshpay.testing.LongRun;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.EncodableHistogram;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs short load tests against real authorities. */
@Order(2) // One of the longest tests: start it early, so that no core idles at the end.
final class AuthorityBenchIT {
  @TempDir private Path folder;

  @BeforeAll
  static void launch() {
    Launcher.emulate();
  }

  private static CommandRun bench(String options, Object... more) {
    return Commands.run("bench --target=authority --accounts=300 --connections=8 " + options, more);
  }

  private CommandRun benchEmbedded(int accounts, String... options) throws Exception {
    try (EmbeddedTarget target = new EmbeddedTarget(folder, accounts)) {
      return Commands.run(
          "bench --target=authority " + String.join(" ", options),
          "--accounts=" + accounts,
          "--remote=" + target.address());
    }
  }

  private static JsonNode json(CommandRun run) {
    assertEquals(0, run.exitCode(), run.out() + run.err());
    return JsonMapper.builder().build().readTree(run.out());
  }

  @Test
  void closedLoopPaysAndPassesStateCheck() throws Exception {
    Path file = folder.resolve("result.json");
    Path page = folder.resolve("result.html");
    CommandRun run =
        bench(
            "--in-flight=32 --duration=2 --warmup=1 --verify-one-in=10 --label=short",
            "--hlog=" + folder.resolve("result.hlog"),
            "--hgrm=" + folder.resolve("result.hgrm"),
            "--html=" + page,
            "--json=" + file);
    assertEquals(0, run.exitCode(), run.out() + run.err());
    JsonNode json = JsonMapper.builder().build().readTree(Files.readString(file));
    assertEquals("closed", json.path("model").asString());
    assertTrue(json.path("payments").asLong() > 0, json.toString());
    assertTrue(json.path("errors").isEmpty(), json.toString());
    assertEquals(300, json.at("/check/accountsRead").asInt());
    assertTrue(json.at("/check/signaturesVerified").asInt() > 0);
    assertEquals(json.at("/check/executions").asLong(), json.at("/check/acknowledged").asLong());
    assertTrue(json.at("/cpuMicrosPerPayment/authority").asDouble() > 0);
    assertTrue(json.at("/cpuMicrosPerPayment/generator").asDouble() > 0);
    assertEquals(2, json.path("seconds").size(), json.path("seconds").toString());
    long order = json.at("/latencyMicros/order/p50").asLong();
    assertTrue(order > 0 && order <= json.at("/latencyMicros/payment/p50").asLong());
    assertTrue(run.out().contains("all consistent"), run.out());
    String percentiles = Files.readString(folder.resolve("result.hgrm"));
    assertTrue(percentiles.contains("1/(1-Percentile)"), percentiles);
    long logged = 0;
    try (HistogramLogReader reader =
        new HistogramLogReader(folder.resolve("result.hlog").toFile())) {
      for (EncodableHistogram next = reader.nextIntervalHistogram();
          next != null;
          next = reader.nextIntervalHistogram()) {
        logged += ((Histogram) next).getTotalCount();
      }
    }
    assertEquals(json.path("offered").asLong(), logged);
    assertPageOf(file, page);
  }

  /** Asserts that the HTML report matches the JSON and renders in a browser. */
  private void assertPageOf(Path json, Path page) throws Exception {
    Path later = folder.resolve("later.html");
    CommandRun report = CommandRun.of("bench", "report", json.toString(), "--html", "" + later);
    assertEquals(0, report.exitCode(), report.err());
    assertEquals(Files.readString(page), Files.readString(later));

    RenderedPage view = HeadlessChromium.find(folder).render(page, 1280, 6_000, false);
    assertEquals(List.of(), view.console());
    assertEquals("", view.root("data-error"));
    assertTrue(view.dom().contains("<h1>Load test: short</h1>"));
    Map<String, Map<String, Integer>> pixels = view.pixels();
    assertEquals(
        Set.of("throughput", "latency", "percentiles", "steps", "cpu", "underway"),
        pixels.keySet());
    // In such a short run one line may hide another.
    pixels.forEach((chart, series) ->
        assertTrue(
            series.values().stream().mapToInt(Integer::intValue).max().orElse(0) > 100,
            chart + series));
  }

  @Test
  void openLoopKeepsRateWithReusedCorpus() {
    String corpus = folder.resolve("orders.corpus").toString();
    Commands.expect(0, "bench corpus --accounts=300 --orders=2000 --zipf=1 --out", corpus);
    for (String sync : LongRun.pick(List.of("none"), List.of("commit", "none"))) {
      JsonNode json =
          json(
              bench(
                  "--rate=100 --no-thresholds --duration=2 --warmup=1 --threads=2 --json=-",
                  "--corpus=" + corpus,
                  "--journal-sync=" + sync,
                  CommitteeBuilder.BENCH_TUNING));
      assertEquals("open", json.path("model").asString());
      assertEquals(200, json.path("offered").asLong());
      assertEquals(0, json.path("dropped").asLong());
      assertEquals(200, json.at("/latencyMicros/payment/count").asLong());
      assertEquals(sync, json.at("/settings/journalSync").asString());
    }
    CommandRun other = bench("--seed", "2", "--corpus", corpus, "--duration", "1");
    assertEquals(1, other.exitCode());
    assertTrue(other.err().contains("another committee"), other.err());
  }

  @Test
  void remoteAuthorityServesOneRun() throws Exception {
    String address = "127.0.0.1:" + FreePorts.consecutiveOnLoopback(2);
    Process server =
        Commands.process(
                "bench serve --accounts=300 --listen=" + address,
                CommitteeBuilder.BENCH_TUNING,
                "--authority-jvm=-XX:TieredStopAtLevel=1",
                "--data",
                folder.resolve("served"))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader said = server.inputReader(StandardCharsets.UTF_8)) {
      assertTrue(said.lines().anyMatch(line -> line.contains("--remote " + address)));
      String options = "--in-flight=8 --duration=2 --warmup=1 --json=- --remote=" + address;

      CommandRun otherSeed = bench(options, "--seed=2");
      assertEquals(1, otherSeed.exitCode(), otherSeed.err());
      assertTrue(otherSeed.err().contains("no load was sent"), otherSeed.err());

      JsonNode json = json(bench(options));
      assertEquals(300, json.at("/check/accountsRead").asInt());
      assertEquals(json.at("/check/executions").asLong(), json.at("/check/acknowledged").asLong());
      assertTrue(json.at("/cpuMicrosPerPayment/authority").asDouble() > 0, json.toString());
      assertTrue(json.at("/journal/recordsPerSecond").asDouble() > 0, json.toString());
      assertFalse(json.path("authorityProcess").has("residentBytes"));

      CommandRun again = bench(options);
      assertEquals(1, again.exitCode(), again.err());
      assertTrue(again.err().contains("restart bench serve"), again.err());
    } finally {
      server.destroy();
      server.waitFor();
    }
  }

  @Test
  void hostileMessagesGetCorrectResponses() throws Exception {
    JsonNode json =
        json(
            benchEmbedded(
                300,
                "--connections=8 --in-flight=32 --duration=2 --warmup=0.5 --chains=20 --json=-",
                "--hostile=bad-signature=20,double-spend=20,replay=20,stale=20,garbage=20"));
    for (String kind : List.of("bad-signature", "double-spend", "replay", "stale", "garbage")) {
      JsonNode attacks = json.path("hostile").path(kind);
      assertTrue(attacks.path("right").asLong() > 0, json.path("hostile").toString());
      assertEquals(0, attacks.path("wrong").asLong(), json.path("hostile").toString());
    }
  }

  @Test
  void batchesPassStateCheckBesideHostileMessages() throws Exception {
    JsonNode json =
        json(
            benchEmbedded(
                10_000,
                "--in-flight=256 --duration=2 --warmup=1 --json=-",
                "--hostile=double-spend=5,replay=20,stale=5"));
    assertTrue(json.path("batched").asLong() > 0, json.toString());
    assertEquals(10_000, json.at("/check/accountsRead").asInt());
    // Replays keep their share, except for rounding. Any wrong response fails the command.
    long replays = json.at("/hostile/replay/sent").asLong();
    assertTrue(replays >= json.path("offered").asLong() / 5 - 2, json.toString());
  }

  /** Runs both at once; payments must be unaffected. */
  @Test
  void slowReadersAndChurnDoNotAffectPayments() throws Exception {
    JsonNode json =
        json(
            benchEmbedded(
                300,
                "--connections=8 --rate=100 --no-thresholds --duration=8 --warmup=0.5",
                "--slow-readers=1",
                "--churn=50",
                "--json=-"));
    JsonNode connections = json.path("hostileConnections");
    JsonNode slow = connections.path("slow-reader");
    assertEquals(1, slow.path("opened").asInt(), connections.toString());
    assertTrue(
        slow.path("heldBack").asInt() + slow.path("closedByTarget").asInt() >= 1,
        connections.toString());
    assertTrue(connections.at("/churn/opened").asInt() > 100, connections.toString());
    assertTrue(connections.at("/newcomer/answered").asInt() >= 2, connections.toString());
    for (JsonNode kind : connections) {
      assertEquals(0, kind.path("wrong").asInt(), connections.toString());
    }
    assertEquals(50, json.at("/settings/churn").asInt());
    assertTrue(
        json.at("/seconds/2/hostileConnections/churn/opened").asInt() > 0,
        json.path("seconds").toString());
  }

  @Test
  void reportsUsageErrorsBeforeStarting() {
    for (List<String> wrong :
        List.of(
            List.of("--connections", "0"),
            List.of("--connections", "5001"),
            List.of("--accounts", "1"),
            List.of("--rate", "-1"),
            List.of("--rate", "10", "--slo", "p99"),
            List.of("--slo", "fast"),
            List.of("--burst", "1:1"),
            List.of("--hot", "ten"),
            List.of("--journal-sync", "sometimes"),
            List.of("--threads", "2", "--chains", "5"),
            List.of("--hostile", "shouting=3"),
            List.of("--slow-readers", "1001"),
            List.of("--churn", "-1"),
            List.of("--weights", "/nowhere"))) {
      CommandRun run = bench(String.join(" ", wrong));
      assertEquals(2, run.exitCode(), wrong + run.err());
      assertFalse(run.err().contains("Exception"), run.err());
    }
  }

  @Test
  void refusesRunThatExceedsTheDiskBeforeCreatingAnything() {
    Path data = folder.resolve("data");
    Path corpus = folder.resolve("orders.corpus");
    CommandRun run =
        bench("--rate=100000 --duration=60000000 --warmup=0", "--data", data, "--corpus", corpus);
    assertEquals(1, run.exitCode(), run.err());
    assertTrue(run.err().contains("needs about 4,545,750.0 GB"), run.err());
    assertFalse(Files.exists(data) || Files.exists(corpus));
  }
}

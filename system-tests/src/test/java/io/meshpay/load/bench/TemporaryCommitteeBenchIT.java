package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.report.LoadResult;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.CommitteeBuilder;
import io.meshpay.system.harness.Launcher;
import io.meshpay.system.harness.Poll;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs load tests against temporary committees. */
@Order(1) // Starts first, because it takes longest.
final class TemporaryCommitteeBenchIT {
  /** Cold JVMs that share two cores with other tests can need more than the default. */
  private static final List<String> OPTIONS =
      List.of("--payment-timeout=60", CommitteeBuilder.BENCH_TUNING, "--json=-");

  @TempDir private Path folder;

  @BeforeAll
  static void launch() {
    Launcher.emulate();
  }

  /** More phones watch their accounts than an authority allows long polls from one address. */
  @Test
  void phonesPayThroughAWebNode() {
    CommandRun run =
        Commands.expect(
            0,
            "bench --web --clients=300 --rate=30 --warmup=1 --duration=2",
            "--no-thresholds",
            OPTIONS);
    JsonNode json = JsonMapper.builder().build().readTree(run.out());
    assertEquals("websocket", json.at("/settings/transport").asString());
    assertEquals(300, json.at("/settings/connections").asInt());
    assertTrue(json.at("/check/executions").asLong() > 0, json.toString());
    assertTrue(json.at("/check/differences").isEmpty(), json.toString());
    assertTrue(json.at("/webNodeProcess/residentBytes").asLong() > 0, json.toString());
  }

  @Test
  void rampFindsRateAndAllAuthoritiesPassAudit() {
    Path data = folder.resolve("kept");
    CommandRun run =
        Commands.expect(
            0,
            "bench --accounts=30 --slo=p50=5s --step-seconds=1 --warmup=3 --journal-sync=none",
            "--data=" + data,
            OPTIONS);
    JsonNode json = JsonMapper.builder().build().readTree(run.out());
    assertEquals("ramp", json.path("model").asString());
    assertTrue(json.path("steps").size() > 1, json.path("steps").toString());
    // A rate that failed once, for example in a machine pause, is retried.
    boolean isRetried = json.at("/steps/0/perSecond").equals(json.at("/steps/1/perSecond"));
    assertEquals(!json.at("/steps/0/met").asBoolean(), isRetried, json.path("steps").toString());
    assertTrue(
        json.path("steps").valueStream().anyMatch(each -> each.path("met").asBoolean()),
        json.path("steps").toString());
    assertEquals(json.at("/check/executions").asLong(), json.at("/check/acknowledged").asLong());
    assertEquals(30, json.at("/check/accountsRead").asInt());
    assertTrue(json.at("/check/differences").isEmpty(), json.toString());
    assertTrue(json.at("/journal/recordsPerSecond").asDouble() > 0);
    assertEquals("none", json.at("/settings/journalSync").asString());
    assertEquals(
        "{\"meshKey\":\"on\",\"fsync\":\"off\",\"accountQuotas\":\"off\"}",
        json.path("protections").toString());
    assertTrue(Files.exists(data.resolve("wallets/0001.wallet")));
    assertTrue(Files.exists(data.resolve("logs/authority-4.log")));

    CommandRun again = CommandRun.of("bench", "--data", data.toString());
    assertEquals(2, again.exitCode(), again.err());
    assertTrue(again.err().contains("exists"), again.err());
  }

  @Test
  void paymentsContinueAfterAuthorityDiesAndReportNamesIt() throws Exception {
    LocalCommittee.Size size =
        new LocalCommittee.Size(
            4, 8, 1_000_000, CommitteeBuilder.TUNING, JavaCommand.SMALL_PROCESS);
    try (LocalCommittee committee =
        LocalCommittee.start(folder.resolve("four"), size, Commands.SILENT)) {
      committee.cluster().authority("authority-4").kill();
      LoadResult result =
          CommitteeBench.closedLoop(4, 2, 1, new LoadStatistics(), Commands.SILENT).run(committee);
      assertTrue(result.payments() > 0);
      assertEquals(0, result.failed());
      assertEquals(1, result.check().differences().size(), result.check().toString());
      String difference = result.check().differences().getFirst();
      assertTrue(difference.startsWith("authority-4 ended"), difference);
      assertEquals(false, result.check().isDelivered());

      steadyLoadKeepsItsRate(committee);
    }
  }

  /** Shares a committee with another test, because starting one costs four JVMs. */
  private static void steadyLoadKeepsItsRate(LocalCommittee committee) throws Exception {
    int perSecond = 20;
    MeterRegistry registry = new SimpleMeterRegistry();
    LoadStatistics statistics = new LoadStatistics();
    statistics.meters().add(registry);
    long startNanos = System.nanoTime();
    try (SteadyLoad load = SteadyLoad.start(committee, perSecond, statistics)) {
      double confirmed =
          Poll.until(
              () -> {
                load.check();
                Counter payments =
                    registry.find("meshpay.client.payments").tag("outcome", "confirmed").counter();
                return payments == null ? 0.0 : payments.count();
              },
              count -> count >= 2 * perSecond);
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      assertTrue(confirmed <= perSecond * seconds + 1, confirmed + " in " + seconds + " s");
    }
  }
}

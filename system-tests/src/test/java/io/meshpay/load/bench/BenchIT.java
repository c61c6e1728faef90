package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.console.Progress;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs load tests against a running committee of four; the last test kills its quorum. */
@TestMethodOrder(OrderAnnotation.class)
final class BenchIT {
  @TempDir private static Path folder;
  @AutoClose private static TestSite site;

  @BeforeAll
  static void start() throws Exception {
    site = TestSite.committee(folder).wallets(20).withoutQuotas().asProcesses(true).start();
  }

  private static List<String> arguments(String... more) {
    return Commands.words(
        "--warmup=0.5",
        "--committee",
        site.files().committee(),
        "--wallets",
        site.files().wallets(),
        more);
  }

  /**
   * Runs with a long timeout and without a limit on the rate, because other tests share the cores.
   */
  private static CommandRun bench(String... more) {
    return Commands.run(
        "bench", arguments(more), "--payment-timeout=120", "--threshold=completed>0%");
  }

  private static List<String> digests() {
    return site.authorities().stream()
        .map(each -> each.status().required("stateDigest").asString())
        .distinct()
        .toList();
  }

  @Test
  @Order(1)
  void measuresOverTcpAndLeavesNothingPending() throws Exception {
    Path file = folder.resolve("tcp.json");
    Path page = folder.resolve("tcp.html");
    CommandRun run =
        bench(
            "--in-flight",
            "8",
            "--duration",
            "2",
            "--json",
            file.toString(),
            "--html",
            page.toString());
    assertEquals(0, run.exitCode(), run.out() + run.err());
    JsonNode json = JsonMapper.builder().build().readTree(Files.readString(file));
    assertTrue(json.path("payments").asLong() > 0);
    assertTrue(json.path("paymentsPerSecond").asDouble() > 0);
    assertTrue(json.path("errors").isEmpty(), json.toString());
    assertTrue(json.path("singleVerificationsPerSecond").asLong() > 0);
    assertTrue(json.at("/cpuMicrosPerPayment/authority").asDouble() > 0, json.toString());
    assertTrue(json.at("/cpuMicrosPerPayment/generator").asDouble() > 0);
    assertEquals(4, json.at("/cpuMicrosPerPayment/authorities").size());
    assertEquals(4, json.path("authorityProcesses").size());
    assertTrue(json.at("/check/delivered").asBoolean(), json.toString());
    assertEquals(2, json.path("seconds").size(), json.path("seconds").toString());
    long order = json.at("/latencyMicros/order/p50").asLong();
    assertTrue(order > 0 && order <= json.at("/latencyMicros/payment/p50").asLong());
    assertEquals(8, json.at("/settings/inFlight").asInt());
    assertEquals(20, json.at("/settings/wallets").asInt());
    assertTrue(run.out().contains("payments/s"), run.out());
    assertEquals(1, digests().size(), "every certificate is at every authority");
    assertTrue(!json.path("seconds").isEmpty(), json.toString());
    assertTrue(json.at("/seconds/0/authorityCpuPercent").asDouble() > 0, json.toString());
    assertTrue(Files.readString(page).contains("</html>"));
  }

  @Test
  @Order(2)
  void measuresOverUdpAndPrintsOnlyJson() throws Exception {
    CommandRun run = bench("--duration", "1", "--udp", "--json", "-");
    assertEquals(0, run.exitCode(), run.out() + run.err());
    JsonNode json = JsonMapper.builder().build().readTree(run.out());
    assertEquals("udp", json.at("/settings/transport").asString());
    assertTrue(json.path("errors").isEmpty(), json.toString());
    assertEquals(1, digests().size());
  }

  @Test
  @Order(3)
  void anOpenLoopOfManyClientsKeepsItsRate() throws Exception {
    Path log = folder.resolve("open.hlog");
    CommandRun run =
        bench(
            "--duration",
            "2",
            "--rate",
            "50",
            "--slo=p99=1000s",
            "--clients",
            "12",
            "--hlog",
            log.toString(),
            "--json",
            "-");
    assertEquals(0, run.exitCode(), run.out() + run.err());
    JsonNode json = JsonMapper.builder().build().readTree(run.out());
    assertEquals("open", json.path("model").asString());
    assertEquals("p99<=1000s", json.at("/thresholds/0/threshold").asString());
    assertEquals(100, json.path("offered").asLong());
    assertEquals(0, json.path("dropped").asLong());
    assertEquals(100, json.at("/latencyMicros/payment/count").asLong());
    assertEquals(48, json.at("/settings/connections").asInt());
    assertTrue(Files.size(log) > 0);
    assertEquals(1, digests().size());
  }

  @Test
  @Order(3)
  void killedRunLeavesWalletsUsable() throws Exception {
    endDuringMeasurement(ProcessHandle::destroyForcibly);
    assertWalletsAreUsable();
  }

  @Test
  @Order(3)
  void terminatedRunReportsThePartThatRan() throws Exception {
    Path file = folder.resolve("part.json");
    Path page = folder.resolve("part.html");
    CommandRun run =
        endDuringMeasurement(
            ProcessHandle::destroy, "--threshold=failed==0", "--json=" + file, "--html=" + page);
    assertEquals(143, run.exitCode(), run.out());
    assertTrue(run.out().contains("payments/s (INTERRUPTED)"), run.out());
    JsonNode json = JsonMapper.shared().readTree(file);
    assertTrue(
        json.path("interrupted").asBoolean() && !json.path("valid").asBoolean(), json.toString());
    assertTrue(json.path("errors").isEmpty(), json.toString());
    assertEquals(json.path("offered").asLong(), json.at("/latencyMicros/payment/count").asLong());
    assertTrue(json.path("thresholds").isEmpty(), json.toString());
    assertTrue(json.path("durationSeconds").asDouble() < 9, json.toString());
    assertTrue(Files.readString(page).contains("</html>"));
    assertWalletsAreUsable();
  }

  private static CommandRun endDuringMeasurement(Consumer<ProcessHandle> signal, String... options)
      throws Exception {
    Process process =
        Commands.process("bench", arguments("--duration=9", "--payment-timeout=120"), options)
            .redirectErrorStream(true)
            .start();
    try (BufferedReader said = process.inputReader(StandardCharsets.UTF_8)) {
      assertTrue(
          said.lines().anyMatch(line -> line.startsWith("paying: 1 s")),
          "it ended before the signal");
      signal.accept(process.toHandle());
      String rest = said.readAllAsString();
      return new CommandRun(process.waitFor(), rest, "");
    } finally {
      process.destroyForcibly();
    }
  }

  private static void assertWalletsAreUsable() {
    CommandRun run = bench("--rate", "100", "--duration", "1", "--json", "-");
    assertEquals(0, run.exitCode(), run.out() + run.err());
    JsonNode json = JsonMapper.builder().build().readTree(run.out());
    assertTrue(json.path("errors").isEmpty(), json.toString());
    assertEquals(20, json.at("/settings/wallets").asInt(), "none was skipped: " + run.err());
    assertEquals("0", site.authority(1).status().path("equivocations").asString());
  }

  @Test
  @Order(3)
  void paymentTimeoutAlsoAppliesToAccountQueries() throws Exception {
    signalHalfOfCommittee("STOP");
    CompletableFuture<CommandRun> pending =
        CompletableFuture.supplyAsync(
            () -> bench("--rate", "20", "--duration", "1"), Thread.ofPlatform()::start);
    try {
      // With the default timeout of 5 s, the run would have ended by then.
      assertThrows(TimeoutException.class, () -> pending.get(10, TimeUnit.SECONDS));
    } finally {
      signalHalfOfCommittee("CONT");
    }
    CommandRun run = pending.get();
    assertEquals(0, run.exitCode(), run.out() + run.err());
  }

  /** The last 20 ms of the run have 2,000 payments due, which twenty wallets cannot make. */
  @Test
  @Order(3)
  void missedRateFailsAValidRun() {
    CommandRun run =
        Commands.expect(
            1,
            "bench --burst=1:3.98,100000:0.02 --duration=4 --waiting-max=1 --slo=p99=1000s",
            "--payment-timeout=120",
            "--json=-",
            arguments());
    JsonNode json = JsonMapper.shared().readTree(run.out());
    assertTrue(json.path("valid").asBoolean(), run.out());
    assertEquals(
        List.of("p99<=1000s", "completed>=95%"),
        json.path("thresholds").findValuesAsString("threshold"));
    assertEquals(List.of("true", "false"), json.path("thresholds").findValuesAsString("met"));
    assertTrue(run.err().contains("threshold not met: completed>=95% (measured "), run.err());
  }

  @Test
  @Order(3)
  void generatorsUseDisjointWalletsAndMerge() throws Exception {
    long before = executions();
    String rendezvous = "--rendezvous=127.0.0.1:" + FreePorts.onLoopback(1).getFirst();
    List<Path> files = List.of(folder.resolve("1.json"), folder.resolve("2.json"));
    List<CompletableFuture<CommandRun>> runs = new ArrayList<>();
    for (Path file : files) {
      String generator = "--generator=" + (runs.size() + 1) + "/2";
      runs.add(
          CompletableFuture.supplyAsync(
              () -> bench("--rate=10", "--duration=4", generator, rendezvous, "--json=" + file),
              Thread.ofPlatform()::start));
    }
    for (CompletableFuture<CommandRun> run : runs) {
      assertEquals(0, run.get().exitCode(), run.get().out() + run.get().err());
    }

    JsonNode json =
        JsonMapper.shared().readTree(Commands.expect(0, "bench merge --json=-", files).out());
    assertEquals(80, json.at("/latencyMicros/payment/count").asLong());
    assertEquals(10, json.at("/settings/wallets").asInt());
    // A wallet that both used would have its payments acknowledged twice, but executed once.
    assertEquals(json.at("/check/acknowledged").asLong(), executions() - before);
    assertEquals("0", site.authority(1).status().path("equivocations").asString());

    assertTrue(
        Commands.expect(1, "bench merge --threshold=p99<1us", files).out().contains("NOT MET"));
    String kept = Files.readString(files.getFirst());
    Commands.expect(2, "bench merge", files, "--json=" + files.getFirst());
    assertEquals(kept, Files.readString(files.getFirst()));
  }

  @Test
  @Order(3)
  void refusesTwoWalletsOfOneAccount() throws Exception {
    Path twins = Files.createDirectory(folder.resolve("twins"));
    for (String name : List.of("a.wallet", "b.wallet")) {
      Files.copy(
          site.files().wallets().resolve("0001.wallet"),
          twins.resolve(name),
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    List<String> before = digests();
    CommandRun run =
        Commands.expect(1, "bench --committee", site.files().committee(), "--wallets", twins);
    assertTrue(run.err().contains("a.wallet and b.wallet hold the same account"), run.err());
    assertEquals(before, digests());
  }

  @Test
  @Order(3)
  void remoteTargetRefusesAnAuthorityOfAnotherCommittee() throws Exception {
    JsonNode before = site.authority(1).status();
    Endpoint address = CommitteeFile.read(site.files().committee()).members().getFirst().endpoint();
    CommandRun run =
        Commands.expect(
            1, "bench --target=authority --accounts=2 --duration=1 --remote=" + address);
    assertTrue(run.err().contains("is not the test authority of this run"), run.err());
    JsonNode after = site.authority(1).status();
    for (String field : List.of("stateDigest", "journalPosition")) {
      assertEquals(before.required(field), after.required(field));
    }
  }

  private static long executions() {
    return Long.parseLong(site.authority(1).status().required("executions").asString());
  }

  private static void signalHalfOfCommittee(String signal) throws Exception {
    for (Server authority : site.machines(1, 2)) {
      authority.signal(signal);
    }
  }

  @Test
  @Order(4)
  void reportsUsageErrorsBeforeStarting() {
    assertEquals(2, bench("--token", "EUR").exitCode());
    assertEquals(2, bench("--in-flight", "0").exitCode());
    assertEquals(2, bench("--json", "/nowhere/result.json").exitCode());
    String wallets = folder.resolve("logs").toString();
    CommandRun noWallets = bench("--wallets", wallets);
    assertEquals(2, noWallets.exitCode(), noWallets.err());
    CommandRun founded = bench("--accounts", "10");
    assertEquals(2, founded.exitCode());
    assertTrue(
        founded.err().contains("--accounts applies only to a temporary committee"), founded.err());
  }

  /** Runs two commands concurrently, because both only wait for a timeout. */
  @Test
  @Order(5)
  void exitsWithThreeWithoutQuorum() throws Exception {
    site.machines(1, 2).forEach(Server::kill);
    CompletableFuture<CommandRun> other =
        CompletableFuture.supplyAsync(
            () -> Commands.run("bench", arguments("--duration=1")), Thread.ofPlatform()::start);
    assertErrorStandsOnALineOfItsOwn();
    CommandRun run = other.get();
    assertEquals(3, run.exitCode(), run.out() + run.err());
    assertTrue(run.err().contains("no quorum"), run.err());
  }

  private static void assertErrorStandsOnALineOfItsOwn() {
    ByteArrayOutputStream terminal = new ByteArrayOutputStream();
    PrintWriter err = new PrintWriter(terminal, true, StandardCharsets.UTF_8);
    CommandLine bench =
        new CommandLine(new BenchCommand(new Progress(err, true, System::nanoTime)));
    bench.setErr(err);
    assertEquals(3, bench.execute(arguments().toArray(String[]::new)));
    String said = terminal.toString(StandardCharsets.UTF_8);
    assertTrue(said.contains("\rquerying accounts"), said);
    assertTrue(said.matches("(?s).* \rmeshpay: no quorum[^\r]*"), said);
  }
}

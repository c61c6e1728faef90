package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.load.bench.FaultInjectingProxy.Fault;
import io.meshpay.load.bench.FaultInjectingProxy.Payment;
import io.meshpay.load.target.ThrowawayCommittee;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.console.Progress;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.CommitteeBuilder;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import io.meshpay.testing.LongRun;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the reports and exit codes of {@code bench} with the record of a proxy that injects
 * known faults in front of a real authority. A long run has every fault at every time in every
 * mode, except in ramps, each of which takes most of a minute.
 */
final class BenchTruthIT {
  private static final int ACCOUNTS = 4_000;
  private static final double DURATION_SECONDS = 2;

  /** The proxy does not see a payment's wait for its batch, or the threads' wait for a core. */
  private static final double OVERHEAD_MILLIS_MAX = LongRun.pick(700, 250);

  /** Several threads do not start their payments exactly in the order of the schedule. */
  private static final double REORDERING_MILLIS_MAX = 100;

  enum Mode {
    AUTHORITY_CLOSED("--in-flight=128", 0),
    AUTHORITY_SINGLY("--in-flight=16 --no-batches", 0),
    AUTHORITY_THREADS("--in-flight=128 --threads=2", 0),
    AUTHORITY_OPEN("--rate=4000", 4_000),
    AUTHORITY_BURST("--burst=100:0.5,1000:0.5", 0),
    AUTHORITY_RAMP("--slo=p99.9=1s --in-flight=16", 0),
    COMMITTEE_CLOSED("--in-flight=64", 0),
    /** The wallets do not last through a fault, so a generator with coordinated omission fails. */
    COMMITTEE_OPEN("--rate=200", 200),
    COMMITTEE_THREADS("--rate=200 --clients=2 --threads=2", 200),
    COMMITTEE_BURST("--burst=20:0.5,60:0.5", 0),
    COMMITTEE_RAMP("--slo=p99.9=1s --in-flight=16", 0),
    COMMITTEE_GENERATORS("--in-flight=8", 0);

    private final String options;

    /** The constant rate of an open loop; otherwise 0. */
    private final int perSecond;

    Mode(String options, int perSecond) {
      this.options = options;
      this.perSecond = perSecond;
    }

    boolean isAuthority() {
      return name().startsWith("AUTHORITY");
    }

    boolean isRamp() {
      return name().endsWith("RAMP");
    }
  }

  /** A fault at the end outlasts the measurement. */
  enum Time {
    START(0),
    MIDDLE(0.4),
    END(1.3);

    private final double offsetSeconds;

    Time(double offsetSeconds) {
      this.offsetSeconds = offsetSeconds;
    }
  }

  private record Report(int exitCode, JsonNode json) {}

  @TempDir private static Path folder;
  @AutoClose private static TestSite site;
  private static ThrowawayCommittee throwaway;
  private static int committeePort;

  @TempDir private Path own;

  @BeforeAll
  static void startCommitteeOfOne() throws Exception {
    committeePort = FreePorts.consecutiveOnLoopback(AuthorityPorts.STRIDE);
    Commands.expect(
        0,
        "committee create --authorities=1 --accounts=80 --balance=100000",
        "--dir",
        folder,
        "--base-port",
        committeePort);
    Files.deleteIfExists(new CommitteeLayout(folder).meshKey()); // The proxy reads the messages.
    site = TestSite.in(folder);
    start("authority-1", site.files().authorityConfig(1));
    throwaway =
        TargetAuthority.createCommittee(
            new TargetSettings(4, ACCOUNTS, 1, CommitteeBuilder.TUNING, List.of(), null, null),
            Commands.SILENT);
  }

  private static Server start(String name, Path config) throws Exception {
    Server server = site.add(name, config);
    server.set("accountsMax", 5 * ACCOUNTS);
    server.set("accountQuotas", false);
    site.start(List.of(server));
    return server;
  }

  static List<Arguments> cases() {
    List<Arguments> all = new ArrayList<>();
    for (Mode mode : Mode.values()) {
      for (Fault fault : Fault.values()) {
        for (Time time : Time.values()) {
          boolean isAtEveryTime = mode.isRamp() ? fault == Fault.STALL : fault != Fault.NONE;
          if (isAtEveryTime || time == Time.END) {
            all.add(arguments(mode, fault, time));
          }
        }
      }
    }
    return LongRun.pick(
        List.of(
            arguments(Mode.AUTHORITY_THREADS, Fault.STALL, Time.END),
            arguments(Mode.COMMITTEE_CLOSED, Fault.DROP, Time.END),
            arguments(Mode.COMMITTEE_OPEN, Fault.DELAY, Time.START),
            arguments(Mode.COMMITTEE_BURST, Fault.RESET, Time.MIDDLE)),
        all);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void reportAgreesWithTheProxy(Mode mode, Fault fault, Time time) throws Exception {
    int port = FreePorts.consecutiveOnLoopback(3);
    List<Server> temporary = mode.isAuthority() ? List.of(startTarget(port)) : List.of();
    try (var proxy = mode.isAuthority() ? targetProxy(port, fault) : committeeProxy(port, fault)) {
      // A client repeats a lost request after 2 s, and reconnects at once.
      boolean isSlow = fault != Fault.NONE && fault != Fault.RESET;
      boolean hasFailures = mode.isAuthority() && (fault == Fault.DROP || fault == Fault.RESET);
      List<String> options =
          Commands.words(
              mode.options,
              target(mode, port),
              "--warmup=1",
              "--duration=" + DURATION_SECONDS,
              "--step-seconds=" + DURATION_SECONDS,
              "--threshold=completed>=0%,max<" + (isSlow ? "1s" : "60s"));
      Report report =
          mode == Mode.COMMITTEE_GENERATORS
              ? twoGenerators(options, proxy, time)
              : bench(options, own.resolve("run.json"), proxy, time);
      assertTrue(proxy.paymentsHit() > 0, "the fault was injected");
      if (mode.isRamp()) {
        assertFirstStep(report, proxy.measured(), isSlow || hasFailures, hasFailures);
        return;
      }
      assertEquals(isSlow || hasFailures ? 1 : 0, report.exitCode(), report.json().toString());
      assertEquals(!isSlow, report.json().at("/thresholds/1/met").asBoolean());
      assertCounts(report.json(), mode, proxy.measured());
      if (hasFailures) {
        assertFailures(report.json(), fault, proxy);
      } else {
        assertEquals(proxy.measured().size(), report.json().path("offered").asInt());
        assertEquals(
            proxy.measured().stream().filter(each -> each.isBatched).count(),
            report.json().path("batched").asLong());
        assertPercentiles(
            report.json().at("/latencyMicros/payment"),
            Map.of("p50", 50.0, "p90", 90.0, "p99", 99.0, "max", 100.0),
            latenciesMillis(inScheduleOrder(mode, proxy.measured()), mode.perSecond),
            report.json().at("/standstills/longestMillis").asDouble(0));
      }
    } finally {
      site.stop(temporary);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void runThatLosesWalletsInItsWarmUpFails() throws Exception {
    int port = TestSite.freePort();
    try (var proxy = committeeProxy(port, Fault.DROP)) {
      proxy.beginMeasurement(0);
      CommandRun run =
          Commands.run(
              "bench --in-flight=80 --payment-timeout=1 --warmup=1 --duration=1",
              committeeAt(port));

      assertEquals(1, run.exitCode(), run.out());
      assertTrue(
          run.out().contains("Only " + (80 - proxy.paymentsHit()) + " payments were in flight"),
          run.out());
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void targetThatNeverReturnsLeavesAFailedReport() throws Exception {
    int port = FreePorts.consecutiveOnLoopback(3);
    Server target = startTarget(port);
    try (var proxy = targetProxy(port, Fault.NONE)) {
      List<String> options =
          Commands.words(
              "--in-flight=128 --warmup=1 --duration=10", target(Mode.AUTHORITY_CLOSED, port));
      var running =
          CompletableFuture.supplyAsync(
              () -> bench(options, own.resolve("run.json"), proxy, Time.START),
              Thread.ofPlatform()::start);
      Await.until(() -> proxy.measured().size() > 500);
      site.stop(List.of(target));

      Report report = running.get();
      assertEquals(1, report.exitCode());
      assertFalse(report.json().path("valid").asBoolean());
      assertTrue(report.json().path("payments").asLong() > 0);
      assertTrue(
          report.json().toString().contains("cannot check the state"), report.json().toString());
    }
  }

  /** Starts an authority as {@code bench serve} would, but leaves its first port to the proxy. */
  private Server startTarget(int port) throws Exception {
    AuthorityPorts ports = new AuthorityPorts(port + 2, port + 1);
    Path config =
        TargetAuthorityFiles.write(
                throwaway, own, ThrowawayCommittee.HOST, ports, CommitteeBuilder.TUNING)
            .config();
    Files.delete(new CommitteeLayout(own).meshKey()); // The proxy holds it instead.
    return start("target", config);
  }

  private static FaultInjectingProxy targetProxy(int port, Fault fault) throws IOException {
    return new FaultInjectingProxy(
        port,
        port + 2,
        fault,
        plain -> throwaway.security().serve(0, throwaway.targetKey(), plain));
  }

  private static FaultInjectingProxy committeeProxy(int port, Fault fault) throws IOException {
    return new FaultInjectingProxy(port, committeePort, fault, plain -> plain);
  }

  private List<String> target(Mode mode, int port) throws IOException {
    if (mode.isAuthority()) {
      return Commands.words(
          "--target=authority --connections=4",
          "--accounts=" + ACCOUNTS,
          "--remote=127.0.0.1:" + port);
    }
    return Commands.words("--payment-timeout=60", committeeAt(port));
  }

  private List<String> committeeAt(int port) throws IOException {
    String direct = Files.readString(site.files().committee());
    Path proxied =
        Files.writeString(
            own.resolve("committee.json"),
            direct.replaceAll("\\b" + committeePort + "\\b", Integer.toString(port)));
    return Commands.words("--committee", proxied, "--wallets", site.files().wallets());
  }

  /**
   * Runs the command, whose progress lines tell the proxy when the first measurement begins and
   * ends.
   */
  private static Report bench(
      List<String> options, Path json, FaultInjectingProxy proxy, Time time) {
    PrintWriter lines =
        new PrintWriter(Writer.nullWriter()) {
          @Override
          public void println(String line) {
            if (line.matches("(paying|.*/s): starting")) {
              proxy.beginMeasurement((long) (time.offsetSeconds * 1e9));
            } else if (line.endsWith(": starting")) {
              proxy.endMeasurement();
            }
          }
        };
    StringWriter said = new StringWriter();
    int exitCode =
        new CommandLine(new BenchCommand(new Progress(lines, false, System::nanoTime)))
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setOut(new PrintWriter(said))
            .setErr(new PrintWriter(said))
            .execute(Commands.words("--json", json, options).toArray(String[]::new));
    assertTrue(Files.exists(json), said.toString());
    return new Report(exitCode, JsonMapper.shared().readTree(json));
  }

  private Report twoGenerators(List<String> options, FaultInjectingProxy proxy, Time time)
      throws Exception {
    String rendezvous = "--rendezvous=127.0.0.1:" + TestSite.freePort();
    List<Path> files = List.of(own.resolve("1.json"), own.resolve("2.json"));
    var first =
        CompletableFuture.runAsync(
            () ->
                bench(
                    Commands.words("--generator=1/2", rendezvous, options),
                    files.getFirst(),
                    proxy,
                    time),
            Thread.ofPlatform()::start);
    bench(Commands.words("--generator=2/2", rendezvous, options), files.getLast(), proxy, time);
    first.get();
    CommandRun merged = Commands.run("bench merge --json=-", files);
    return new Report(merged.exitCode(), JsonMapper.shared().readTree(merged.out()));
  }

  private static void assertCounts(JsonNode json, Mode mode, List<Payment> seen) {
    long acknowledged = seen.stream().filter(each -> each.acknowledgedNanos != null).count();
    long failed = json.path("errors").valueStream().mapToLong(JsonNode::asLong).sum();
    assertEquals(
        acknowledged + failed, json.path("offered").asLong(), json.path("errors").toString());
    if (mode.perSecond > 0) {
      assertEquals(mode.perSecond * DURATION_SECONDS, json.path("offered").asDouble());
    }
    long endNanos =
        seen.getFirst().requestedNanos
            + (long) (DURATION_SECONDS * 1e9 + REORDERING_MILLIS_MAX * 1e6);
    long inTime =
        seen.stream()
            .filter(each -> each.acknowledgedNanos != null && each.acknowledgedNanos < endNanos)
            .count();
    assertTrue(
        json.path("payments").asLong() <= inTime,
        "the rate counts no payment that completed after the end");
  }

  private static void assertFailures(JsonNode json, Fault fault, FaultInjectingProxy proxy) {
    assertFalse(json.path("valid").asBoolean());
    if (fault == Fault.DROP) {
      assertEquals(proxy.paymentsHit(), json.at("/errors/TIMEOUT").asInt());
      assertTrue(json.at("/latencyMicros/payment/max").asLong() >= 10_000_000);
    } else {
      long unanswered =
          proxy.measured().stream().filter(each -> each.acknowledgedNanos == null).count();
      assertTrue(json.at("/errors/CONNECTION_LOST").asLong() >= unanswered);
    }
  }

  private static void assertFirstStep(
      Report report, List<Payment> seen, boolean mustMiss, boolean hasFailures) {
    JsonNode step = report.json().at("/steps/0");
    assertFalse(mustMiss && step.path("met").asBoolean(), step.toString());
    if (!hasFailures) {
      double perSecond = step.path("perSecond").asDouble();
      assertEquals(perSecond * DURATION_SECONDS, seen.size(), 1.1);
      assertPercentiles(
          step,
          Map.of("p50", 50.0, "p999", 99.9),
          latenciesMillis(seen, perSecond),
          step.path("standstillMillis").asDouble());
    }
    assertEquals(
        report.json().path("steps").findValuesAsString("met").contains("true") ? 0 : 1,
        report.exitCode());
  }

  /**
   * A block that waits for a payer is overtaken, but the id of a corpus's order ends in its index.
   */
  private static List<Payment> inScheduleOrder(Mode mode, List<Payment> seen) {
    return mode.isAuthority()
        ? seen.stream().sorted(Comparator.comparing(each -> each.order.orderId())).toList()
        : seen;
  }

  /** In an open loop, they count from the latest schedule that no request precedes. */
  private static double[] latenciesMillis(List<Payment> seen, double perSecond) {
    double beginNanos =
        IntStream.range(0, seen.size())
            .mapToDouble(k -> seen.get(k).requestedNanos - k * 1e9 / perSecond)
            .min()
            .orElseThrow();
    return IntStream.range(0, seen.size())
        .mapToDouble(k -> {
          double startNanos =
              perSecond == 0
                  ? (double) seen.get(k).requestedNanos
                  : beginNanos + k * 1e9 / perSecond;
          return (Objects.requireNonNull(seen.get(k).acknowledgedNanos) - startNanos) / 1e6;
        })
        .sorted()
        .toArray();
  }

  private static void assertPercentiles(
      JsonNode reported,
      Map<String, Double> fields,
      double[] sortedMillis,
      double machineStallMillis) {
    fields.forEach((field, percentile) -> {
      double actual = sortedMillis[(int) Math.ceil(percentile * sortedMillis.length / 100) - 1];
      double told = reported.required(field).asDouble() / 1e3;
      String text =
          "%s is %.0f ms in the report, and %.0f ms at the proxy".formatted(field, told, actual);

      assertTrue(
          told
              >= Math.max(
                  2 * FaultInjectingProxy.BASE_DELAY_NANOS / 1e6,
                  actual - REORDERING_MILLIS_MAX - machineStallMillis),
          text);
      assertTrue(told <= actual + OVERHEAD_MILLIS_MAX + 2 * machineStallMillis, text);
    });
  }
}

package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.load.bench.CommitteeBench;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FaultyDisk;
import io.meshpay.system.harness.NamespaceNetwork;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds monitoring to the truth. Each row of {@link #faults} breaks a real committee of four, makes
 * a payment, and compares its outcome with {@code /ready}, {@code committee status} and the
 * critical alerts of a real Prometheus. It then repairs the committee as the runbook says, and
 * every signal must recover.
 *
 * <p>Prometheus has three views, as three values of the label {@code committee}: all members, only
 * member 1, which stays healthy unless all fail, and only member 4, which every fault hits. It
 * scrapes over a network that is never cut. The rules are the shipped ones with shorter durations.
 */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(NamespaceNetwork.LOCK)
final class MonitoringTruthIT {
  private static final int CLIENTS = 0;
  private static final int HEALTHY = 0;
  private static final int DEGRADED = 1;
  private static final List<Integer> MEMBERS = List.of(1, 2, 3, 4);
  private static final List<String> VIEWS = List.of("all", "bystander", "victim");
  private static final String AT_RISK = "QuorumAtRisk";
  private static final String LOST = "QuorumLost";
  private static final String UNKNOWN = "QuorumUnknown";

  /** The latency alerts depend on this machine's speed, so they may be true at any time. */
  private static final String CRITICAL =
      "ALERTS{alertstate='firing', severity='critical', alertname!~'MeshPayLatency.*'}";

  interface Step {
    void run() throws Exception;
  }

  /**
   * A row of the table.
   *
   * @param notReady the members whose own vote would fail
   * @param quorumAlerts the one alert about the quorum in each of the {@link #VIEWS}
   * @param causes the other critical alerts, which must fire where an affected member is scraped
   */
  record Fault(
      String name,
      Step inject,
      boolean canPay,
      Set<Integer> notReady,
      List<String> quorumAlerts,
      Set<String> causes) {
    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * What an operator sees.
   *
   * @param status the exit code of {@code committee status} in each of the {@link #VIEWS}
   * @param alerts the critical alerts in each
   */
  private record Signals(Set<Integer> notReady, List<Integer> status, List<Set<String>> alerts) {}

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<Integer, FaultyDisk> disks = new HashMap<>();
  private final Deque<Step> repairs = new ArrayDeque<>();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private Path folder;
  private NamespaceNetwork network;
  private TestSite site;
  private TestPrometheus prometheus;

  private List<Fault> faults() {
    List<String> risk = List.of(AT_RISK, AT_RISK, AT_RISK);
    List<String> blind = List.of(AT_RISK, AT_RISK, UNKNOWN);
    List<String> lost = List.of(LOST, LOST, LOST);
    List<String> lostAndBlind = List.of(LOST, LOST, UNKNOWN);
    Set<Integer> none = Set.of();
    Set<Integer> one = Set.of(4);
    Set<Integer> two = Set.of(3, 4);
    Set<String> stalled = Set.of("AuthorityStalled");
    Set<String> stuck = Set.of("AuthorityStalled", "PipelineStuck");
    Set<String> readOnly = Set.of("AuthorityReadOnly");
    Set<String> full = Set.of("AuthorityDiskFull", "DiskNearlyFull");
    Set<String> silent = Set.of();
    return List.of(
        new Fault("killed", () -> kill(one), true, one, blind, silent),
        new Fault("paused", this::pause, true, one, blind, silent),
        new Fault("wrong key", this::startWithWrongKey, true, one, blind, silent),
        new Fault("read-only", () -> failDisks(one), true, one, risk, readOnly),
        new Fault("hung disk", () -> hangDisks(one), true, one, risk, stalled),
        new Fault("hung disk with waiting orders", this::hangDiskAndPay, true, one, risk, stuck),
        new Fault("no descriptors", () -> takeDescriptors(one), true, one, risk, stalled),
        // After the row above: a snapshot that the full disk has delayed needs descriptors.
        new Fault("full disk", this::fillDisk, true, one, risk, full),
        new Fault(
            "cannot send", () -> cut(one, Set.of(CLIENTS, 1, 2, 3)), true, none, blind, silent),
        new Fault(
            "cannot receive", () -> cut(Set.of(CLIENTS, 1, 2, 3), one), true, none, blind, silent),
        new Fault("cut off", () -> split(Set.of(CLIENTS, 1, 2, 3), one), true, none, blind, silent),
        new Fault("lagging", this::lag, true, none, blind, silent),
        new Fault("two killed", () -> kill(two), false, two, lostAndBlind, silent),
        new Fault("two read-only", () -> failDisks(two), false, two, lost, readOnly),
        new Fault("two hung disks", () -> hangDisks(two), false, two, lost, stalled),
        new Fault("two without descriptors", () -> takeDescriptors(two), false, two, lost, stalled),
        new Fault(
            "split in halves",
            () -> split(Set.of(CLIENTS, 1, 2), two),
            false,
            none,
            List.of(UNKNOWN, LOST, LOST),
            silent),
        new Fault(
            "all killed",
            () -> kill(MEMBERS),
            false,
            Set.copyOf(MEMBERS),
            List.of(LOST, UNKNOWN, UNKNOWN),
            silent),
        new Fault(
            "stuck in a change",
            this::stickChange,
            false,
            Set.copyOf(MEMBERS),
            lost,
            Set.of("ChangeStuck")));
  }

  /** Returns the alerts that some row of the table awaits, and then sees end. */
  Set<String> provenAlerts() {
    return faults().stream()
        .flatMap(each -> Stream.concat(each.quorumAlerts().stream(), each.causes().stream()))
        .map(name -> "MeshPay" + name)
        .collect(Collectors.toSet());
  }

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    network = new NamespaceNetwork(MEMBERS.size());
    opened.push(network);
    site =
        TestSite.committee(folder.resolve("committee"))
            .wallets(20)
            .withoutQuotas()
            .set("accountsMax", 10_000)
            .set("segmentBytes", 1 << 20)
            .on(network)
            .create();
    for (int member : MEMBERS) {
      disks.put(member, new FaultyDisk(site.authority(member)));
      opened.push(disk(member));
    }
    opened.push(site);
    site.start();
    PrometheusDirectory files =
        PrometheusDirectory.write(
            GrafanaConfigFiles.GRAFANA,
            folder.resolve("prometheus"),
            "all",
            site.authorities().stream().map(Server::local).toList(),
            List.of(),
            List.of(),
            null);
    List<String> targets = Files.readAllLines(files.root().resolve("targets/committee.yml"));
    Files.write(
        files.root().resolve("targets/one-member.yml"),
        List.of(
            targets.getFirst().replace("\"all\"", "\"bystander\""),
            targets.getLast().replace("\"all\"", "\"victim\"")));
    prometheus = TestPrometheus.startWithShortWindows(files);
    opened.push(prometheus);
    awaitHealthy();
  }

  @AfterAll
  void stop() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  @ParameterizedTest
  @MethodSource("faults")
  void monitoringAgreesWithAPayment(Fault fault) throws Exception {
    site.collectGarbage();
    long startNanos = System.nanoTime();
    fault.inject().run();
    List<Set<String>> alerts = new ArrayList<>();
    for (int view = 0; view < VIEWS.size(); view++) {
      boolean isSpared = VIEWS.get(view).equals("bystander") && !fault.notReady().contains(1);
      alerts.add(new HashSet<>(isSpared ? Set.of() : fault.causes()));
      alerts.getLast().add(fault.quorumAlerts().get(view));
    }
    List<Integer> status =
        fault.quorumAlerts().stream()
            .map(alert -> alert.equals(AT_RISK) ? DEGRADED : ExitCode.NO_QUORUM)
            .toList();
    assertEquals(fault.canPay(), status.getFirst() == DEGRADED);
    // Before the payment, because an idle committee must notice its faults too.
    await(new Signals(fault.notReady(), status, alerts));
    CommandRun payment =
        wallet("pay", "--to", site.address(2), "--amount=1", "--timeout", fault.canPay() ? 60 : 4);
    assertEquals(
        fault.canPay() ? ExitCode.DONE : ExitCode.NO_QUORUM, payment.exitCode(), payment::toString);
    if (fault.canPay()) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
      assertEquals(
          Set.of(),
          alertNames(
              "max_over_time(ALERTS{alertstate='firing', alertname='MeshPayQuorumLost'}[%ds])"
                  .formatted(seconds)));
    }
  }

  @AfterEach
  void repair() throws Exception {
    while (!repairs.isEmpty()) {
      repairs.pop().run();
    }
    site.start();
    awaitHealthy();
  }

  private void awaitHealthy() throws Exception {
    prometheus.await(
        "committee:meshpay_voting_power:voting == 4", views -> views.size() == VIEWS.size());
    await(
        new Signals(
            Set.of(),
            List.of(HEALTHY, HEALTHY, HEALTHY),
            VIEWS.stream().map(_ -> Set.<String>of()).toList()));
    CommandRun resumed = wallet("resume", "--timeout", 60);
    assertEquals(ExitCode.DONE, resumed.exitCode(), resumed::toString);
  }

  // Signals

  private void await(Signals expected) throws Exception {
    // The alerts come last and cost least to read.
    prometheus.await(this::alerts, expected.alerts()::equals);
    Poll.until(
        () ->
            new Signals(
                MEMBERS.stream().filter(member -> !isReady(member)).collect(Collectors.toSet()),
                List.of(
                    status(),
                    status("--from", site.authority(1).statusOrigin()),
                    status("--from", site.authority(4).statusOrigin())),
                alerts()),
        expected::equals);
  }

  private int status(Object... options) {
    return Commands.run(
            "committee status", "--committee", site.files().committee(), "--timeout", 3, options)
        .exitCode();
  }

  /** Asks as a probe of Kubernetes does: no response in time is a failure. */
  private boolean isReady(int member) {
    HttpRequest request =
        HttpRequest.newBuilder(site.authority(member).statusOrigin().resolve("/ready"))
            .timeout(Duration.ofSeconds(3))
            .build();
    return http.sendAsync(request, BodyHandlers.discarding())
        .handle((response, _) -> response != null && response.statusCode() == 200)
        .join();
  }

  private List<Set<String>> alerts() {
    return VIEWS.stream()
        .map(view -> alertNames(CRITICAL.replace("}", ", committee='" + view + "'}")))
        .toList();
  }

  private Set<String> alertNames(String expression) {
    return prometheus
        .query(expression)
        .valueStream()
        .map(alert -> alert.at("/metric/alertname").asString().replace("MeshPay", ""))
        .collect(Collectors.toSet());
  }

  private CommandRun wallet(String command, Object... options) {
    return Commands.run(
        "wallet " + command,
        "--wallet",
        site.wallet(1),
        "--committee",
        site.files().committee(),
        options);
  }

  // Faults. Each registers its repair, after which all stopped members are started.

  private FaultyDisk disk(int member) {
    return Objects.requireNonNull(disks.get(member));
  }

  private void kill(Collection<Integer> members) {
    members.forEach(member -> site.authority(member).kill());
  }

  private void pause() throws Exception {
    site.authority(4).signal("STOP");
    repairs.push(() -> site.authority(4).signal("CONT"));
  }

  private void startWithWrongKey() throws Exception {
    Server member = site.authority(4);
    member.stop();
    Path key = member.settings().key();
    byte[] own = Files.readAllBytes(key);
    repairs.push(() -> Files.write(key, own));
    Files.delete(key);
    OwnerOnlyFiles.writeKey(key, TestCommittee.key(20), null);
    member.launch();
    Poll.until(() -> !member.isAlive());
    assertFalse(member.tryStop());
  }

  private void failDisks(Set<Integer> members) throws Exception {
    repairs.push(() -> kill(members));
    for (int member : members) {
      repairs.push(disk(member)::repair);
      disk(member).fail();
    }
    // The first vote finds that the journal cannot be written.
    var _ =
        Commands.run(
            "wallet pay",
            "--wallet",
            site.wallet(2 + members.size()),
            "--committee",
            site.files().committee(),
            "--to",
            site.address(2),
            "--amount=1",
            "--timeout",
            2);
  }

  private void hangDisks(Set<Integer> members) throws Exception {
    for (int member : members) {
      repairs.push(disk(member)::repair);
      disk(member).hang();
    }
  }

  private void hangDiskAndPay() throws Exception {
    hangDisks(Set.of(4));
    assertEquals(ExitCode.DONE, wallet("pay", "--to", site.address(2), "--amount=1").exitCode());
  }

  /** The journal is preallocated, so votes go on until its segments are used up. */
  private void fillDisk() throws Exception {
    repairs.push(disk(4)::repair);
    Poll.until(
        () -> {
          disk(4).fill();
          var _ =
              CommitteeBench.closedLoop(16, 3, 0.1, new LoadStatistics(), Commands.SILENT)
                  .run(
                      site.committee(),
                      site.clientOptions().meshKeys(),
                      LocalCommittee.TOKEN,
                      site.files().wallets());
          return site.authority(4).status().path("state").asString("");
        },
        "DISK_FULL"::equals);
  }

  /** Open descriptors stay valid when the limit falls below them (getrlimit(2)). */
  private void takeDescriptors(Set<Integer> members) throws Exception {
    for (int member : members) {
      long pid = site.authority(member).handle().pid();
      repairs.push(() -> FaultyDisk.run("prlimit", "--pid", pid, "--nofile=1024:"));
      FaultyDisk.run("prlimit", "--pid", pid, "--nofile=3:");
    }
  }

  private void cut(Set<Integer> senders, Set<Integer> receivers) throws IOException {
    repairs.push(network::heal);
    for (int from : senders) {
      for (int to : receivers) {
        network.cut(from, to);
      }
    }
  }

  private void split(Set<Integer> some, Set<Integer> others) throws IOException {
    cut(some, others);
    cut(others, some);
  }

  /** Member 4 misses a payment. Clients then reach it again, but it cannot catch up. */
  private void lag() throws IOException {
    split(Set.of(CLIENTS, 1, 2, 3), Set.of(4));
    assertEquals(ExitCode.DONE, wallet("pay", "--to", site.address(2), "--amount=1").exitCode());
    network.heal(CLIENTS, 4);
    assertNotEquals(
        site.authority(1).status().required("stateDigest"),
        site.authority(4).status().required("stateDigest"));
  }

  /**
   * The coordinator is killed after it has stopped the members. Running it again ends the change.
   */
  private void stickChange() throws Exception {
    Path change = folder.resolve("change");
    site.planChange(change);
    site.authorities().forEach(each -> each.approve(change));
    repairs.push(
        () -> Commands.expect(ExitCode.DONE, "committee change apply", "--dir", change, "--yes"));
    // The coordinator waits only for a quorum, so it can die before the last member has stopped.
    do {
      killCoordinatorWhileReconciling(change);
    } while (site.authorities().stream()
        .anyMatch(each -> each.status().path("changePhase").asString().equals("NONE")));
  }

  private static void killCoordinatorWhileReconciling(Path change) throws Exception {
    Process coordinator =
        Commands.process("committee change apply", "--dir", change, "--yes")
            .redirectErrorStream(true)
            .start();
    try {
      assertTrue(coordinator.inputReader().lines().anyMatch(line -> line.contains("reconciling")));
    } finally {
      coordinator.destroyForcibly().waitFor();
    }
  }
}

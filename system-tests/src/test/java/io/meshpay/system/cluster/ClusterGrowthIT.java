package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/**
 * Changes the machines of authority-1 with the commands of the manual, while wallets pay. Unless a
 * test starts the fourth member, no payment and no change succeeds without the cluster.
 */
final class ClusterGrowthIT {
  private static final int WALLETS = 4;

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // Each test creates it first.
  private TestSite site;

  private final List<Server> machines = new ArrayList<>();
  private final List<Server> removed = new ArrayList<>();
  private final AtomicBoolean isPaying = new AtomicBoolean(true);
  private final AtomicInteger rounds = new AtomicInteger();
  private final AtomicLong roundNanosMax = new AtomicLong();
  private int members = 3;
  private boolean usesProcesses;
  private int changes;

  @AfterEach
  void stopServers() {
    site.close();
  }

  @Test
  void oneChangeAddsAMachineAndRemovesAnother() throws Exception {
    site = TestSite.committee(folder.resolve("c")).wallets(WALLETS).webNode().create();
    machines.addAll(site.convertToCluster(1, new ClusterShape(3, 2, 3)));
    site.start(site.machines(1, 2, 3));
    site.start(List.of(site.gateway(), site.web()));
    whilePaying(() -> {
      Server added = add(1).getFirst();
      Path change = plan();
      JsonNode refused = approve(1, change, "--add-machines=machine-4", "--dry-run");
      assertEquals("not_ready", refused.path("status").asString());
      added.launch().awaitStatus("state", AuthorityState.STANDBY);
      JsonNode approved =
          approve(
              0, change, "--add-machines=machine-4", "--remove-machines=machine-2", "--shards=3");
      assertEquals("machine-4", approved.at("/machines/2/name").asString());
      apply(change, List.of(machines.get(1)));
      assertEquals(
          machines.stream().map(Server::endpoint).toList(),
          CommitteeFile.read(change.resolve("committee.json")).machines(0));
      awaitMachinesIn(GatewayConfig.read(site.gateway().config()).committee());
      awaitMachinesIn(WebConfig.read(site.web().config()).committee());
    });
    site.stop(List.of(site.web(), site.gateway()));
    assertHistoryAndAudit();
  }

  /** With four members, it measures the pause that the payers of a healthy committee see. */
  @ParameterizedTest
  @CsvSource({"4, false", "3, false", "3, true"})
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void growsShrinksAndIsReplacedByANewCluster(int members, boolean killsAMachine) throws Exception {
    this.members = members;
    usesProcesses = true;
    site =
        TestSite.committee(folder.resolve("c"))
            .wallets(WALLETS)
            .idleAccounts(100_000)
            .withoutQuotas()
            .set("accountsMax", 200_000)
            .create();
    machines.addAll(site.convertToCluster(1, new ClusterShape(1, 1, 1)));
    site.authorities().forEach(Server::asProcess);
    site.start(voters());
    whilePaying(() -> {
      grow(2, "--add-machines=machine-2,machine-3", "--replicas=3");
      Path change = plan();
      for (Server each : add(3)) {
        each.launch().awaitStatus("state", AuthorityState.STANDBY);
      }
      var _ = approve(0, change, "--add-machines=machine-4,machine-5,machine-6");
      if (killsAMachine) {
        Server primary = machines.getFirst();
        CompletableFuture<?> applied = CompletableFuture.runAsync(() -> apply(change));
        Poll.until(() ->
            !primary.status().path("state").asString("").equals("VOTING") || applied.isDone());
        primary.kill();
        applied.join();
        primary.launch();
        awaitHealthy();
      } else {
        apply(change, List.of());
      }
      Path shrinking = plan();
      var _ = approve(0, shrinking, "--remove-machines=machine-2,machine-4,machine-6");
      apply(shrinking, List.of(machines.get(1), machines.get(3), machines.get(5)));
    });
    assertHistoryAndAudit();
    site.start(voters());
    whilePaying(this::replaceByNewCluster);
  }

  private List<Server> otherMembers() {
    return IntStream.rangeClosed(2, members).mapToObj(site::authority).toList();
  }

  private List<Server> voters() {
    return Stream.concat(otherMembers().stream(), machines.stream()).toList();
  }

  private void grow(int count, String... options) throws Exception {
    Path change = plan();
    for (Server each : add(count)) {
      each.launch().awaitStatus("state", AuthorityState.STANDBY);
    }
    var _ = approve(0, change, options);
    apply(change, List.of());
  }

  private void replaceByNewCluster() throws Exception {
    int port = TestSite.freePort();
    List<String> hosts = List.of(newHost(port), newHost(port), newHost(port));
    Path change = plan("--replace=authority-1=" + hosts.getFirst());
    JsonNode created =
        Commands.json(
            0,
            "cluster create",
            "--config",
            change.resolve("authority-1/authority.toml"),
            "--shards=3",
            "--hosts=" + String.join(",", hosts));
    List<Server> former = List.copyOf(machines);
    machines.clear();
    for (Server each : register(created, "successor.")) {
      each.launch().awaitStatus("state", AuthorityState.STANDBY);
    }
    var _ = approve(0, former.getFirst(), change);
    apply(change, former);
  }

  /** Each machine gets a loopback address of its own, so that its four ports are free. */
  private static String newHost(int port) {
    RandomGenerator random = ThreadLocalRandom.current();
    return "127.%d.%d.%d:%d"
        .formatted(random.nextInt(1, 255), random.nextInt(256), random.nextInt(2, 255), port);
  }

  private List<Server> add(int count) throws Exception {
    int port = TestSite.freePort();
    String hosts =
        Stream.generate(() -> newHost(port)).limit(count).collect(Collectors.joining(","));
    return register(
        Commands.json(
            0,
            "cluster add",
            "--config",
            machines.getFirst().config(),
            "--hosts=" + hosts,
            "--dir",
            folder),
        "authority-1.");
  }

  private List<Server> register(JsonNode result, String prefix) {
    List<Server> added = new ArrayList<>();
    for (JsonNode each : result.path("machines")) {
      Server server =
          site.add(prefix + each.path("name").asString(), Path.of(each.path("config").asString()));
      added.add(usesProcesses ? server.asProcess() : server);
    }
    machines.addAll(added);
    return added;
  }

  private Path plan(Object... options) {
    Path change = folder.resolve("change-" + ++changes);
    site.planChange(
        change,
        options,
        changes == 1 && members == 3 ? List.of("--remove=authority-4") : List.of());
    otherMembers().forEach(each -> each.approve(change));
    return change;
  }

  private JsonNode approve(int exitCode, Path change, String... options) {
    return approve(exitCode, machines.getFirst(), change, options);
  }

  private static JsonNode approve(int exitCode, Server machine, Path change, String... options) {
    return Commands.json(
        exitCode,
        "committee change approve",
        "--plan",
        change.resolve("plan.json"),
        "--config",
        machine.config(),
        "--yes",
        options);
  }

  private static void apply(Path change) {
    Commands.json(0, "committee change apply", "--dir", change, "--yes", "--timeout=90");
  }

  private void apply(Path change, List<Server> leaving) throws Exception {
    apply(change);
    machines.removeAll(leaving);
    removed.addAll(leaving);
    for (Server each : leaving) {
      each.awaitStatus("state", AuthorityState.RETIRED);
      assertFalse(Files.exists(each.settings().key()));
    }
    awaitHealthy();
  }

  private void awaitHealthy() throws IOException {
    machines.forEach(Server::awaitReady);
    JsonNode status =
        Commands.json(0, "cluster status", "--config", machines.getFirst().config(), "--wait=60");
    assertEquals(machines.size(), status.path("machines").size());
    assertEquals(changes + 1, status.path("epoch").asInt());
    int paid = rounds.get();
    Poll.until(() -> rounds.get() > paid + 1 || !isPaying.get());
    awaitMachinesIn(site.files().committee());
    awaitMachinesIn(site.authority(2).settings().committee());
    System.out.printf(
        "epoch %d: the slowest round of payments took %d ms%n",
        changes + 1, TimeUnit.NANOSECONDS.toMillis(roundNanosMax.getAndSet(0)));
  }

  /** Waits until a committee file, which nobody hands out, lists the cluster's machines. */
  private void awaitMachinesIn(Path committeeFile) throws IOException {
    List<Endpoint> expected = machines.stream().map(Server::endpoint).toList();
    Poll.until(() -> CommitteeFile.read(committeeFile).machines(0), expected::equals);
  }

  private interface Steps {
    void run() throws Exception;
  }

  /** Runs the steps while wallets pay. Every payment must be made exactly once. */
  private void whilePaying(Steps steps) throws Exception {
    isPaying.set(true);
    FutureTask<Void> payments = new FutureTask<>(this::pay);
    Thread.ofPlatform().start(payments);
    try {
      steps.run();
    } finally {
      isPaying.set(false);
      payments.get();
    }
    Poll.until(
        () ->
            voters().stream()
                .map(each -> each.status().path("stateDigest").asString())
                .distinct()
                .toList(),
        digests -> digests.size() == 1);
  }

  private Void pay() throws Exception {
    List<MeshPay> wallets = new ArrayList<>();
    try {
      while (wallets.size() < WALLETS) {
        wallets.add(site.open(wallets.size() + 1));
      }
      while (isPaying.get()) {
        long startedNanos = System.nanoTime();
        for (int i = 0; i < WALLETS; i++) {
          payPatiently(wallets.get(i), wallets.get((i + 1) % WALLETS).address());
        }
        roundNanosMax.accumulateAndGet(System.nanoTime() - startedNanos, Math::max);
        rounds.incrementAndGet();
        Thread.sleep(100);
      }
      return null;
    } finally {
      isPaying.set(false);
      for (MeshPay wallet : wallets) {
        wallet.close();
      }
    }
  }

  /** Nine cold JVMs on two cores can outlast a wallet's timeout, and a test asserts no speed. */
  private static void payPatiently(MeshPay wallet, String payee) throws Exception {
    long number = wallet.nextNumber();
    for (int attempt = 1; ; attempt++) {
      try {
        var _ = wallet.pay(number, payee, "1 USD");
        return;
      } catch (NotPaidException e) {
        if (attempt == 6) {
          throw e;
        }
      }
    }
  }

  private void assertHistoryAndAudit() {
    // An authority indexes a payment shortly after it has executed it.
    JsonNode history =
        Poll.until(
            () -> site.runWallet(0, 1, "history", "--from-committee", "--sent", "--all"),
            found -> found.path("payments").size() >= rounds.get());
    assertEquals(rounds.get(), history.path("payments").size(), history::toString);
    site.stop(site.authorities());
    List<String> data =
        Stream.concat(machines.stream(), removed.stream())
            .map(each -> "--data=" + each.settings().data())
            .toList();
    // The change's directory has no genesis file.
    JsonNode audit =
        Commands.json(
            0,
            "audit verify",
            "--committee",
            folder.resolve("change-" + changes + "/committee.json"),
            data);
    for (JsonNode epoch : audit.path("epochs")) {
      assertEquals("sound", epoch.path("status").asString(), audit::toString);
    }
    assertEquals(changes + 1, audit.path("epochs").size());
  }
}

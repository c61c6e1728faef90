package io.meshpay.system.fault;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.setup.ClusterCreator;
import io.meshpay.cluster.setup.ClusterPlan;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.committee.setup.CommitteeCreator;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.committee.setup.CommitteePlan;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.Token;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.system.cluster.LauncherEnvironment;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.junit.jupiter.api.Assertions;
import tools.jackson.databind.JsonNode;

/**
 * A committee for fault injection tests: each authority, numbered from 1, is a process in its own
 * network namespace. If the first authority is a cluster, its further machines are numbered after
 * the last authority.
 */
final class NamespaceCommittee implements AutoCloseable {
  private static final int PORT = 7400;
  private static final int HTTP_PORT = 7401;
  private static final int GATEWAY_PORT = 7440;
  private static final long POLL_MILLIS = 20;
  private static final long WAIT_SECONDS_MAX = 120;

  /**
   * The short run shares its cores with three other integration tests, which starve a leader for
   * longer than the default timeout. The long runs have the machine to themselves.
   */
  private static final int ELECTION_TIMEOUT_MILLIS =
      System.getProperty("meshpay.clusterFaults") == null
          ? 1_200
          : ClusterFile.ELECTION_TIMEOUT_MILLIS_DEFAULT;

  final CommitteeLayout files;
  private final Path logs;
  private final NamespaceNetwork machines;
  private final List<Path> configs = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();
  private final List<StatusClient> http = new ArrayList<>();

  /**
   * Creates and starts the committee.
   *
   * @param opening each wallet's opening balance, in cents
   */
  NamespaceCommittee(
      Path folder, NamespaceNetwork machines, int authorities, int wallets, long opening)
      throws Exception {
    this(folder, machines, authorities, wallets, opening, NamespaceCommittee::addressed);
  }

  /**
   * Creates and starts a committee with custom addresses.
   *
   * @param place the addresses of each authority; the HTTP address must be that of {@link
   *     #addressed}
   */
  NamespaceCommittee(
      Path folder,
      NamespaceNetwork machines,
      int authorities,
      int wallets,
      long opening,
      IntFunction<AuthorityAddresses> place)
      throws Exception {
    this(folder, machines, authorities, wallets, opening, place, 0);
  }

  /**
   * Creates and starts a committee whose first authority is a cluster.
   *
   * @param machines needs two more namespaces than there are authorities
   */
  static NamespaceCommittee withCluster(
      Path folder,
      NamespaceNetwork machines,
      int authorities,
      int wallets,
      long opening,
      int shards)
      throws Exception {
    return new NamespaceCommittee(
        folder, machines, authorities, wallets, opening, NamespaceCommittee::addressed, shards);
  }

  /**
   * @param shards the shard count of the first authority, or 0 if it is a single machine
   */
  private NamespaceCommittee(
      Path folder,
      NamespaceNetwork machines,
      int authorities,
      int wallets,
      long opening,
      IntFunction<AuthorityAddresses> place,
      int shards)
      throws Exception {
    LauncherEnvironment.emulate();
    this.machines = machines;
    List<AuthorityAddresses> places = new ArrayList<>();
    for (int i = 1; i <= authorities; i++) {
      places.add(place.apply(i));
    }
    CommitteePlan plan =
        new CommitteePlan(
            places,
            false,
            List.of(new Token(1, "USD", 2)),
            wallets,
            List.of(opening),
            CommitteeFixture.TUNING,
            1,
            List.of(new Endpoint(NamespaceNetwork.address(0), GATEWAY_PORT)));
    new CommitteeCreator(plan, CommitteeFixture.SILENT).create(folder, null, null);
    files = new CommitteeLayout(folder);
    logs = Files.createDirectory(folder.resolve("logs"));
    for (int i = 1; i <= authorities; i++) {
      configs.add(files.authorityConfig(i));
    }
    if (shards > 0) {
      convertFirst(List.of(1, authorities + 1, authorities + 2), shards);
    }
    for (int i = 1; i <= configs.size(); i++) {
      http.add(new StatusClient(NamespaceNetwork.monitoringAddress(i), HTTP_PORT));
      processes.add(launch(i));
    }
    for (int i = 1; i <= size(); i++) {
      awaitVoting(i);
    }
  }

  private void convertFirst(List<Integer> hosts, int shards) throws IOException, OperatorException {
    List<ClusterPlan.Place> places = new ArrayList<>();
    for (int host : hosts) {
      String address = NamespaceNetwork.address(host);
      Endpoint monitoring = new Endpoint(NamespaceNetwork.monitoringAddress(host), HTTP_PORT);
      places.add(
          ClusterPlan.place(places.size() + 1, endpoint(host), address, address, monitoring));
    }
    ClusterPlan plan = new ClusterPlan(places, shards, hosts.size(), ELECTION_TIMEOUT_MILLIS);
    ClusterCreator.Created created =
        new ClusterCreator(AuthorityConfig.read(config(1)), CommitteeFixture.SILENT)
            .create(plan, ClusterCreator.defaultDirectory(config(1)), null);
    configs.set(0, created.machine(0).config());
    for (int machine = 1; machine < hosts.size(); machine++) {
      configs.add(created.machine(machine).config());
    }
  }

  /** Returns the address at which a process serves clients. */
  static Endpoint endpoint(int authority) {
    return new Endpoint(NamespaceNetwork.address(authority), PORT);
  }

  Path config(int authority) {
    return configs.get(authority - 1);
  }

  private static AuthorityAddresses addressed(int authority) {
    String address = NamespaceNetwork.address(authority);
    return new AuthorityAddresses(
        new Endpoint(address, PORT),
        address,
        NamespaceNetwork.monitoringAddress(authority),
        HTTP_PORT);
  }

  /** Returns the addresses of an authority that is found through discovery, as on a mesh. */
  static AuthorityAddresses announced(int authority) {
    return new AuthorityAddresses(
        new Endpoint("::", PORT),
        "::",
        NamespaceNetwork.monitoringAddress(authority),
        HTTP_PORT,
        NamespaceNetwork.device(authority));
  }

  private Process launch(int authority) throws IOException {
    String config = config(authority).toString();
    return launch(authority, List.of("authority", "run", "--config", config));
  }

  private Process launch(int machine, List<String> arguments) throws IOException {
    return new ProcessBuilder(machines.command(machine, JavaCommand.of(arguments)))
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(logs.resolve(machine + ".log").toFile()))
        .start();
  }

  /** Starts the gateway in the test's own namespace. */
  Process startGateway() throws IOException {
    String wallet = files.gatewayWallet(1).toString();
    String committee = files.committee().toString();
    return launch(0, List.of("gateway", "run", "--wallet", wallet, "--committee", committee));
  }

  int size() {
    return processes.size();
  }

  /** Kills an authority with SIGKILL. */
  void kill(int authority) {
    // Process.onExit would wait for the common pool, which other tests may occupy.
    Process process = processes.get(authority - 1).destroyForcibly();
    while (process.isAlive()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  /** Restarts an authority without waiting for it. */
  void start(int authority) throws IOException {
    processes.set(authority - 1, launch(authority));
  }

  /** Sends a signal, such as STOP or CONT, to an authority. */
  void signal(int authority, String signal) throws IOException, InterruptedException {
    String pid = Long.toString(processes.get(authority - 1).pid());
    Assertions.assertEquals(0, new ProcessBuilder("kill", "-" + signal, pid).start().waitFor());
  }

  /** Waits until an authority's status matches the predicate. */
  private void await(int authority, Predicate<JsonNode> wanted) throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
    JsonNode last = null;
    while (System.nanoTime() - endNanos < 0) {
      try {
        last = http.get(authority - 1).status();
        if (wanted.test(last)) {
          return;
        }
      } catch (IOException starting) {
        Assertions.assertTrue(processes.get(authority - 1).isAlive(), "it has ended");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    throw new AssertionError("authority " + authority + " stays so: " + last);
  }

  void awaitVoting(int authority) throws InterruptedException {
    await(authority, status -> status.path("state").asString("").equals("VOTING"));
  }

  /** Returns the number of payments that an authority has executed. */
  long executions(int authority) throws IOException, InterruptedException {
    return http.get(authority - 1).status().path("executions").asLong(-1);
  }

  /** Waits until every authority reports this peer connectivity state. */
  void awaitContact(String contact) throws InterruptedException {
    for (int i = 1; i <= size(); i++) {
      awaitContact(i, contact);
    }
  }

  /** Waits until one authority reports this peer connectivity state. */
  void awaitContact(int authority, String contact) throws InterruptedException {
    await(authority, status -> status.path("contact").asString("").equals(contact));
  }

  /**
   * Waits until anti-entropy alone has brought all authorities to the same state, and returns the
   * time taken.
   */
  long awaitInSyncNanos() throws InterruptedException {
    long startNanos = System.nanoTime();
    for (int i = 2; i <= size(); i++) {
      await(i, status -> digest(status).equals(digest(1)));
    }
    return System.nanoTime() - startNanos;
  }

  private String digest(int authority) {
    try {
      return digest(http.get(authority - 1).status());
    } catch (IOException away) {
      return "";
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String digest(JsonNode status) {
    return status.path("stateDigest").asString("none");
  }

  @Override
  public void close() {
    for (int authority = 1; authority <= size(); authority++) {
      kill(authority);
    }
    http.forEach(StatusClient::close);
  }
}

package io.meshpay.load.bench;

import static io.meshpay.load.Preconditions.require;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.local.AccountReader;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.load.corpus.SeededKeys;
import io.meshpay.load.corpus.TestAccountKeys;
import io.meshpay.load.target.ThrowawayCommittee;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.http.StatusClient;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The authority of a single-authority load test, together with its temporary committee. It is
 * either a child process, or was started by {@code bench serve} on another machine.
 */
public final class TargetAuthority implements AutoCloseable {
  private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage");

  /**
   * Opening balance: enough for hours of one-unit payments, yet small enough that the sum over
   * millions of accounts fits in a long.
   */
  public static final long BALANCE = 100_000_000_000L;

  private static final int START_ATTEMPTS = 3;
  private static final long READY_MILLIS = 120_000;
  private static final long READY_MILLIS_PER_ACCOUNT = 1;

  /** The heap of a machine in a cluster, which allocates constantly. */
  private static final long HEAP_BYTES = 768L << 20;

  /** The queues, caches and Raft log of each replica after the first on a machine. */
  private static final long HEAP_BYTES_PER_REPLICA = 128L << 20;

  /** Extra heap needed while the replicas read the opening balances. */
  private static final long HEAP_BYTES_PER_ACCOUNT = 1_000;

  private final ThrowawayCommittee throwaway;
  private final Committee committee;
  private final List<TargetProcess> processes;

  /** Null for an authority on another machine. */
  private final @Nullable LocalCluster cluster;

  private TargetAuthority(
      ThrowawayCommittee throwaway,
      Committee committee,
      List<TargetProcess> processes,
      @Nullable LocalCluster cluster) {
    this.throwaway = throwaway;
    this.committee = committee;
    this.processes = processes;
    this.cluster = cluster;
  }

  /** Parses the address of {@code bench serve}, whose status page is on the next port. */
  static Endpoint parseAddress(String text) {
    Endpoint address = Endpoint.parse(text);
    require(
        address.port() < 65_535,
        "the port must be below 65535, because the status page uses the next one");
    return address;
  }

  /**
   * Connects to the authority of {@code bench serve}. The first message is a read, and nothing
   * follows unless the response is signed for the temporary committee. No real authority has that
   * key, so none is sent any load.
   *
   * @throws CommandFailure if the authority is unreachable, is another one, or has been used
   */
  static TargetAuthority connect(ThrowawayCommittee throwaway, Endpoint address)
      throws CommandFailure, IOException, InterruptedException {
    Committee committee = throwaway.committee(address);
    try (AccountReader reader = new AccountReader(committee, throwaway.meshKeys(), 0)) {
      try {
        var _ = reader.read(throwaway.accounts().account(0));
      } catch (IOException e) {
        throw CommandFailure.failed(
            address
                + " is not the test authority of this run, so no load was sent. Start meshpay bench serve there, with the same --accounts, --authorities and --seed");
      }
    } catch (IOException e) {
      throw CommandFailure.noQuorum(
          "cannot connect to %s: %s. Start meshpay bench serve there"
              .formatted(address, FailureText.describe(e)));
    }
    int statusPort = address.port() + 1;
    String origin = StatusClient.origin("http", address.host(), statusPort);
    var credentials = StatusClient.Credentials.NONE.orTokenOf(throwaway.meshKeys());
    try (StatusClient http = new StatusClient(origin, credentials)) {
      if (executions(http) != 0) {
        throw CommandFailure.failed(
            address + " has served a run already; restart bench serve for each run");
      }
    } catch (IOException e) {
      throw CommandFailure.noQuorum(
          "cannot read the status page on port %d of %s: %s. Allow that port too"
              .formatted(statusPort, address.host(), FailureText.describe(e)));
    }
    String name = committee.members().getFirst().name();
    TargetProcess process = new TargetProcess(name, null, new StatusClient(origin, credentials));
    return new TargetAuthority(throwaway, committee, List.of(process), null);
  }

  /** Derives the temporary committee from the settings. */
  public static ThrowawayCommittee createCommittee(TargetSettings settings, Progress progress) {
    SeededKeys keys = new SeededKeys(settings.seed());
    return new ThrowawayCommittee(
        keys,
        TestAccountKeys.of(keys, settings.accounts(), progress),
        settings.authorities(),
        BALANCE);
  }

  /**
   * Starts the first authority of a committee.
   *
   * @param folder the directory for its files; the log goes into {@code logs} there
   * @throws java.nio.file.FileAlreadyExistsException if the directory is not empty
   */
  public static TargetAuthority start(
      ThrowawayCommittee throwaway, TargetSettings settings, Path folder, Progress progress)
      throws IOException, ClusterException, InterruptedException {
    StagedDirectory.requireFree(folder); // A retry deletes the directory's contents.
    for (int attempt = 1; ; attempt++) {
      try {
        List<Integer> free = FreePorts.onLoopback(2);
        return start(
            throwaway,
            settings,
            folder,
            ThrowawayCommittee.HOST,
            new AuthorityPorts(free.get(0), free.get(1)),
            progress);
      } catch (ClusterException e) {
        // Another process may take a free port before the authority binds it.
        if (!e.isPortTaken() || attempt == START_ATTEMPTS) {
          throw e;
        }
        StagedDirectory.deleteTree(folder);
      }
    }
  }

  /** Starts the first authority of a committee at a given address, in a directory that is free. */
  static TargetAuthority start(
      ThrowawayCommittee throwaway,
      TargetSettings settings,
      Path folder,
      String host,
      AuthorityPorts ports,
      Progress progress)
      throws IOException, ClusterException, InterruptedException {
    Files.createDirectories(folder);
    LocalAuthority member =
        TargetAuthorityFiles.write(
            throwaway, folder, host, ports, settings.tuning().forShards(settings.shards()));
    ClusterShape shape = settings.cluster();
    List<LocalAuthority> processes =
        shape == null ? List.of(member) : shape.convert(member, progress);
    Committee committee = CommitteeReader.readCommittee(new CommitteeLayout(folder).committee());
    LocalCluster cluster =
        LocalCluster.start(
            processes,
            folder.resolve("logs"),
            jvmOptions(settings),
            READY_MILLIS + READY_MILLIS_PER_ACCOUNT * settings.accounts(),
            progress);
    return new TargetAuthority(
        throwaway,
        committee,
        cluster.authorities().stream().map(TargetProcess::of).toList(),
        cluster);
  }

  /**
   * Returns the given JVM options, or by default the launcher's. A cluster also gets a fixed heap.
   */
  static List<String> jvmOptions(TargetSettings settings) {
    if (!settings.jvmOptions().isEmpty()) {
      return settings.jvmOptions();
    }
    // Keep these in sync with the launcher.
    List<String> options = new ArrayList<>();
    options.add("-XX:+UseZGC");
    options.add("-Dio.netty.leakDetection.level=disabled");
    options.add("-XX:ZCollectionInterval=30");
    options.add("-XX:MaxTenuringThreshold=1");
    options.add("-XX:ZUncommitDelay=30");
    if (Files.isDirectory(HUGE_PAGES)) { // These work only on Linux.
      options.add("-XX:TrimNativeHeapInterval=30000");
      options.add("-XX:+UseTransparentHugePages");
    }
    ClusterShape cluster = settings.cluster();
    if (cluster != null) {
      long heapMegabytes =
          (HEAP_BYTES
                  + HEAP_BYTES_PER_REPLICA * (cluster.replicasPerMachine() - 1)
                  + HEAP_BYTES_PER_ACCOUNT * settings.accounts())
              >> 20;
      options.add("-XX:+AlwaysPreTouch");
      options.add("-Xms" + heapMegabytes + "m");
      options.add("-Xmx" + heapMegabytes + "m");
    }
    return options;
  }

  public Committee committee() {
    return committee;
  }

  public ThrowawayCommittee throwaway() {
    return throwaway;
  }

  /** Returns the authority's listening address. */
  public InetSocketAddress address() {
    Endpoint endpoint = committee.members().getFirst().endpoint();
    return new InetSocketAddress(endpoint.host(), endpoint.port());
  }

  /** Returns the authority's process, or all machines of a cluster. */
  List<TargetProcess> processes() {
    return processes;
  }

  /** Returns the status client of each process. */
  List<StatusClient> statusPages() {
    return processes.stream().map(each -> Objects.requireNonNull(each.http())).toList();
  }

  /** Returns the number of payments that the authority reports as executed. */
  long executions() throws IOException, InterruptedException {
    return executions(statusPages().getFirst());
  }

  private static long executions(StatusClient http) throws IOException, InterruptedException {
    return http.status(StatusClient.UNDER_LOAD_TIMEOUT).path("executions").asLong(-1);
  }

  /** Throws if the authority is a child process that has exited. */
  public void check() throws ClusterException {
    if (cluster != null) {
      cluster.check();
    }
  }

  @Override
  public void close() {
    if (cluster == null) {
      statusPages().forEach(StatusClient::close);
    } else {
      cluster.close();
    }
  }
}

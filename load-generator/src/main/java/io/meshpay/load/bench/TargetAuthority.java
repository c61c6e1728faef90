package io.meshpay.load.bench;

import io.meshpay.command.ProgressReporter;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.local.AuthorityProcess;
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
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.CommitteeReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The authority process started for a single-authority load test, together with its temporary
 * committee.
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
  private final LocalCluster cluster;
  private final int port;

  private TargetAuthority(
      ThrowawayCommittee throwaway, Committee committee, LocalCluster cluster, int port) {
    this.throwaway = throwaway;
    this.committee = committee;
    this.cluster = cluster;
    this.port = port;
  }

  /** Derives the temporary committee from the settings. */
  public static ThrowawayCommittee createCommittee(
      TargetSettings settings, ProgressReporter progress) {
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
      ThrowawayCommittee throwaway, TargetSettings settings, Path folder, ProgressReporter progress)
      throws IOException, ClusterException, InterruptedException {
    StagedDirectory.requireFree(folder); // A retry deletes the directory's contents.
    for (int attempt = 1; ; attempt++) {
      try {
        return startOnce(throwaway, settings, folder, progress);
      } catch (ClusterException e) {
        // Another process may take a free port before the authority binds it.
        if (!e.isPortTaken() || attempt == START_ATTEMPTS) {
          throw e;
        }
        StagedDirectory.deleteTree(folder);
      }
    }
  }

  private static TargetAuthority startOnce(
      ThrowawayCommittee throwaway, TargetSettings settings, Path folder, ProgressReporter progress)
      throws IOException, ClusterException, InterruptedException {
    List<Integer> free = FreePorts.onLoopback(2);
    AuthorityPorts ports = new AuthorityPorts(free.get(0), free.get(1));
    Files.createDirectories(folder);
    LocalAuthority member = TargetAuthorityFiles.write(throwaway, folder, ports, settings.tuning());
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
    return new TargetAuthority(throwaway, committee, cluster, ports.mesh());
  }

  /**
   * Returns the given JVM options, or by default the launcher's. A cluster also gets a fixed heap.
   */
  private static List<String> jvmOptions(TargetSettings settings) {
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
    if (Files.isDirectory(HUGE_PAGES)) { // The flag exists only on Linux.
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
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Returns the authority's process, or the first machine of a cluster. */
  public AuthorityProcess process() {
    return cluster.authorities().getFirst();
  }

  /** Returns the authority's process, or all machines of a cluster. */
  public List<AuthorityProcess> processes() {
    return cluster.authorities();
  }

  /** Throws if the authority has exited. */
  public void check() throws ClusterException {
    cluster.check();
  }

  @Override
  public void close() {
    cluster.close();
  }
}

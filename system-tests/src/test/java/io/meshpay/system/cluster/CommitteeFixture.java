package io.meshpay.system.cluster;

import io.meshpay.command.ProgressReporter;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.GatewayProcess;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeCreator;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.committee.setup.CommitteePlan;
import io.meshpay.committee.setup.WebPorts;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Test fixture: the files of a committee of four with funded wallets, and helpers to start its
 * processes.
 *
 * @param members the authorities for {@link LocalCluster} to start
 */
public record CommitteeFixture(
    Committee committee, CommitteeLayout files, List<LocalAuthority> members) {
  public static final ProgressReporter SILENT =
      new ProgressReporter(new PrintWriter(Writer.nullWriter()), false, () -> 0);

  /**
   * Selects the best signature verifier up front; otherwise each authority would benchmark all
   * verifiers on its first few thousand signatures.
   */
  public static final AuthorityTuning TUNING =
      new AuthorityTuning(
          AuthorityTuning.DEFAULT.journalSync(),
          AuthorityTuning.DEFAULT.leavesMax(),
          AuthorityTuning.DEFAULT.idleSeconds(),
          AuthorityTuning.DEFAULT.timings(),
          SignatureVerifiers.best().name(),
          AuthorityTuning.DEFAULT.accountsOnDisk());

  /** Generous, because other committees start concurrently and the machine may be shared. */
  private static final long READY_MILLIS = 240_000;

  private static final int AUTHORITIES = 4;
  private static final String HOST = "127.0.0.1";
  private static final Set<Integer> ASSIGNED_PORTS = ConcurrentHashMap.newKeySet();

  /** Returns the {@code meshpay bench} options that correspond to {@link #TUNING}. */
  public static List<String> benchOptions() {
    return List.of("--verifier", TUNING.verifierName());
  }

  /** Writes the committee's files. */
  public static CommitteeFixture create(Path folder, int accounts) throws IOException {
    return create(folder, accounts, 0);
  }

  /** Writes the files of a committee with gateways. */
  public static CommitteeFixture create(Path folder, int accounts, int gateways)
      throws IOException {
    return create(folder, accounts, gateways, UnaryOperator.identity());
  }

  /** Writes the files of a committee with a gateway and a web node. */
  static CommitteeFixture createSite(Path folder, int accounts) throws IOException {
    List<Integer> free = freePorts(3);
    List<WebPorts> web = List.of(new WebPorts(free.get(0), free.get(1)));
    return create(folder, accounts, 1, plan -> plan.withWebNodes(web, free.get(2)));
  }

  private static CommitteeFixture create(
      Path folder, int accounts, int gateways, UnaryOperator<CommitteePlan> change)
      throws IOException {
    LauncherEnvironment.emulate();
    List<Integer> free = freePorts(2 * AUTHORITIES + gateways);
    List<AuthorityPorts> ports = new ArrayList<>();
    List<LocalAuthority> members = new ArrayList<>();
    CommitteeLayout files = new CommitteeLayout(folder);
    for (int i = 0; i < AUTHORITIES; i++) {
      ports.add(new AuthorityPorts(free.get(2 * i), free.get(2 * i + 1)));
      members.add(
          new LocalAuthority(
              CommitteeLayout.authorityName(i + 1),
              files.authorityConfig(i + 1),
              HOST,
              ports.get(i).http()));
    }
    CommitteePlan plan =
        new CommitteePlan(
            HOST, ports, List.of(new Token(1, "USD", 2)), accounts, List.of(1_000_000L), TUNING);
    List<Endpoint> endpoints =
        free.stream().skip(2L * AUTHORITIES).map(port -> new Endpoint(HOST, port)).toList();
    Committee committee =
        new CommitteeCreator(change.apply(plan.withGateways(endpoints)), SILENT)
            .create(folder, null, null);
    return new CommitteeFixture(committee, files, List.copyOf(members));
  }

  /**
   * Returns free ports, excluding those already assigned to other fixtures that may not have
   * started yet.
   */
  private static List<Integer> freePorts(int count) throws IOException {
    List<Integer> free = new ArrayList<>();
    while (free.size() < count) {
      int port = FreePorts.onLoopback(1).getFirst();
      if (ASSIGNED_PORTS.add(port)) {
        free.add(port);
      }
    }
    return free;
  }

  /** Starts all authorities. */
  public LocalCluster start(Path logs) throws Exception {
    return start(members, logs);
  }

  /**
   * Starts a gateway that stops with the cluster, and waits until it accepts withdrawals.
   *
   * @param number counted from 1
   * @param options additional options of {@code gateway run}
   */
  public void startGateway(LocalCluster cluster, int number, Path logs, String... options)
      throws Exception {
    GatewayMember member = committee.gateways().get(number - 1);
    Endpoint endpoint = Objects.requireNonNull(member.endpoint());
    GatewayProcess gateway =
        new GatewayProcess(member.name(), endpoint, files.gatewayConfig(number), logs, options);
    cluster.add(gateway);
    gateway.awaitReady();
  }

  /** Starts only the first gateway, and waits until it accepts withdrawals. */
  public LocalCluster startGateway(Path logs) throws Exception {
    LocalCluster alone = start(List.of(), logs);
    startGateway(alone, 1, logs);
    return alone;
  }

  /** Starts the given authorities. */
  static LocalCluster start(List<LocalAuthority> members, Path logs)
      throws IOException, ClusterException, InterruptedException {
    return LocalCluster.start(members, logs, JavaCommand.SMALL_PROCESS, READY_MILLIS, SILENT);
  }
}

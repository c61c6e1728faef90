package io.meshpay.committee.local;

import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeCreator;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.committee.setup.CommitteePlan;
import io.meshpay.committee.setup.WebPorts;
import io.meshpay.mesh.FreePorts;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A temporary committee with funded wallets that runs on the loopback address until it is closed.
 *
 * @param files the paths of its files
 */
public record LocalCommittee(Committee committee, CommitteeLayout files, LocalCluster cluster)
    implements AutoCloseable {
  /** The committee's only token. */
  public static final Token TOKEN = new Token(1, "USD", 2);

  /**
   * Limited because each account is a wallet file that is written at startup and checked at every
   * authority.
   */
  public static final int ACCOUNTS_MAX = 100_000;

  private static final String HOST = "127.0.0.1";
  private static final int START_ATTEMPTS = 3;
  private static final long READY_MILLIS = 120_000;
  private static final long READY_MILLIS_PER_ACCOUNT = 1;

  /** Extra heap needed while an authority reads the opening balances. */
  private static final long HEAP_BYTES_PER_ACCOUNT = 1_000;

  /**
   * The size and configuration of a local committee.
   *
   * @param balance each account's opening balance, in smallest units
   * @param jvmOptions the JVM options of each authority; empty for the small-process defaults
   * @param gateways the number of gateways
   * @param cluster the first authority's size as a cluster; null for a single machine
   */
  public record Size(
      int authorities,
      int accounts,
      long balance,
      AuthorityTuning tuning,
      List<String> jvmOptions,
      int gateways,
      @Nullable ClusterShape cluster) {
    /** A small committee under an endless load, which account quotas would throttle. */
    public static final Size DEMO = new Size(4, 100, 100_000, AuthorityTuning.FOR_LOAD, List.of());

    public Size {
      jvmOptions = List.copyOf(jvmOptions);
    }

    /** Creates a size in which every authority is a single machine. */
    public Size(
        int authorities,
        int accounts,
        long balance,
        AuthorityTuning tuning,
        List<String> jvmOptions,
        int gateways) {
      this(authorities, accounts, balance, tuning, jvmOptions, gateways, null);
    }

    /** Creates a size without gateways: all money is in the opening balances. */
    public Size(
        int authorities,
        int accounts,
        long balance,
        AuthorityTuning tuning,
        List<String> jvmOptions) {
      this(authorities, accounts, balance, tuning, jvmOptions, 0);
    }

    /** Creates a size with the default authority configuration. */
    public Size(int authorities, int accounts, long balance) {
      this(authorities, accounts, balance, AuthorityTuning.DEFAULT, List.of());
    }

    public Size withCluster(@Nullable ClusterShape shape) {
      return new Size(authorities, accounts, balance, tuning, jvmOptions, gateways, shape);
    }

    List<String> jvm() {
      if (!jvmOptions.isEmpty()) {
        return jvmOptions;
      }
      List<String> options = new ArrayList<>(JavaCommand.authorityOptions());
      long more = (HEAP_BYTES_PER_ACCOUNT * accounts) >> 20;
      options.add("-Xmx" + (JavaCommand.SMALL_HEAP_MEGABYTES + more) + "m");
      return options;
    }
  }

  /**
   * Creates and starts a committee.
   *
   * @param folder a new or empty directory; logs go into {@code logs} there
   */
  public static LocalCommittee start(Path folder, Size size, Progress progress)
      throws IOException, ClusterException, InterruptedException {
    return start(folder, size, /* hasWebNode= */ false, /* idleAccounts= */ 0, progress);
  }

  /** Like {@link #start}, with further funded accounts that have no wallets. */
  public static LocalCommittee startWithIdleAccounts(
      Path folder, Size size, int idleAccounts, Progress progress)
      throws IOException, ClusterException, InterruptedException {
    return start(folder, size, /* hasWebNode= */ false, idleAccounts, progress);
  }

  /** Like {@link #start(Path, Size, Progress)}, and also writes the files of one web node. */
  public static LocalCommittee startWithWebNode(Path folder, Size size, Progress progress)
      throws IOException, ClusterException, InterruptedException {
    return start(folder, size, /* hasWebNode= */ true, /* idleAccounts= */ 0, progress);
  }

  private static LocalCommittee start(
      Path folder, Size size, boolean hasWebNode, int idleAccounts, Progress progress)
      throws IOException, ClusterException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return startOnce(folder, size, hasWebNode, idleAccounts, progress);
      } catch (ClusterException e) {
        // Another process may take a free port before the authority binds it.
        if (!e.isPortTaken() || attempt == START_ATTEMPTS) {
          throw e;
        }
        StagedDirectory.deleteTree(folder);
      }
    }
  }

  private static LocalCommittee startOnce(
      Path folder, Size size, boolean hasWebNode, int idleAccounts, Progress progress)
      throws IOException, ClusterException, InterruptedException {
    int meshPorts = 2 * size.authorities() + size.gateways();
    List<Integer> free = FreePorts.onLoopback(meshPorts + (hasWebNode ? 3 : 0));
    CommitteePlan plan =
        new CommitteePlan(
                HOST,
                ports(size.authorities(), free),
                List.of(TOKEN),
                size.accounts(),
                List.of(size.balance()),
                size.tuning())
            .withGateways(
                free.stream()
                    .limit(meshPorts)
                    .skip(2L * size.authorities())
                    .map(port -> new Endpoint(HOST, port))
                    .toList());
    if (hasWebNode) {
      WebPorts web = new WebPorts(free.get(meshPorts), free.get(meshPorts + 1));
      plan = plan.withWebNodes(List.of(web), free.get(meshPorts + 2));
    }
    Committee committee =
        new CommitteeCreator(plan, progress)
            .withIdleAccounts(idleAccounts)
            .create(folder, null, null);
    CommitteeLayout files = new CommitteeLayout(folder);
    List<LocalAuthority> members = new ArrayList<>();
    for (int number = 1; number <= size.authorities(); number++) {
      members.add(
          new LocalAuthority(
              CommitteeLayout.authorityName(number),
              files.authorityConfig(number),
              HOST,
              plan.places().get(number - 1).httpPort()));
    }
    ClusterShape shape = size.cluster();
    if (shape != null) {
      members.addAll(0, shape.convert(members.removeFirst(), progress));
      committee = CommitteeReader.readCommittee(files.committee());
    }
    LocalCluster cluster =
        LocalCluster.start(
            members,
            logs(files),
            size.jvm(),
            READY_MILLIS + READY_MILLIS_PER_ACCOUNT * (size.accounts() + idleAccounts),
            progress);
    return new LocalCommittee(committee, files, cluster);
  }

  private static List<AuthorityPorts> ports(int authorities, List<Integer> free) {
    List<AuthorityPorts> ports = new ArrayList<>();
    for (int i = 0; i < authorities; i++) {
      ports.add(new AuthorityPorts(free.get(2 * i), free.get(2 * i + 1)));
    }
    return ports;
  }

  /** Starts the first gateway without waiting until it is ready. It stops with the authorities. */
  public GatewayProcess startGateway() throws IOException {
    GatewayMember member = committee.gateways().getFirst();
    GatewayProcess gateway =
        new GatewayProcess(
            member.name(),
            Objects.requireNonNull(member.endpoint(), "every local gateway has an endpoint"),
            files.gatewayConfig(1),
            logs(files));
    cluster.add(gateway);
    return gateway;
  }

  /** Starts the web node without waiting until it is ready. It stops with the authorities. */
  public WebNodeProcess startWebNode() throws IOException, OperatorException {
    WebNodeProcess web = new WebNodeProcess(files.webConfig(1), logs(files));
    cluster.add(web);
    return web;
  }

  /** Reads the mesh key that the authorities require; null if they have none. */
  public @Nullable MeshKeys meshKeys() throws IOException {
    return MeshKeyFile.readBeside(files.committee());
  }

  private static Path logs(CommitteeLayout files) {
    return files.root().resolve("logs");
  }

  /** Checks every account at every authority. No payments may be in flight. */
  public ClusterAudit audit(Progress progress) throws IOException, InterruptedException {
    return audit(List.of(), progress);
  }

  /**
   * Audits a committee in which further accounts have received money.
   *
   * @param others accounts that are not in the genesis file
   */
  public ClusterAudit audit(Collection<PublicKey> others, Progress progress)
      throws IOException, InterruptedException {
    Genesis genesis = CommitteeReader.readGenesis(files.genesis(), committee.chain().genesis());
    return ClusterAudit.of(
        committee, meshKeys(), genesis, others, TOKEN.id(), cluster.authorities(), progress);
  }

  @Override
  public void close() {
    cluster.close();
  }
}

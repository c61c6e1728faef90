package io.meshpay.system.harness;

import io.meshpay.cluster.setup.ClusterCreator;
import io.meshpay.cluster.setup.ClusterPlan;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeCreator;
import io.meshpay.committee.setup.CommitteePlan;
import io.meshpay.committee.setup.WebPorts;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes the files of a new committee of four. Each wallet starts with 10,000.00 USD. */
public final class CommitteeBuilder {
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
          AuthorityTuning.DEFAULT.accountsOnDisk(),
          AuthorityTuning.DEFAULT.segmentBytes(),
          AuthorityTuning.DEFAULT.accountQuotas());

  /** The option of {@code meshpay bench} that corresponds to {@link #TUNING}. */
  public static final String BENCH_TUNING = "--verifier=" + TUNING.verifierName();

  private static final int MEMBERS = 4;
  private static final String LOOPBACK = "127.0.0.1";

  /** The ports in a network namespace, where all are free. */
  private static final AuthorityPorts OWN_PORTS = new AuthorityPorts(7400, 7401);

  private final Path directory;

  private final Map<String, Object> settings =
      new HashMap<>(Map.of("accountsMax", TestSite.ACCOUNTS_MAX, "segmentBytes", 2 << 20));

  private int wallets;
  private int idleAccounts;
  private long openingCents = 1_000_000;
  private int gateways;
  private boolean hasWebNode;
  private List<ClusterShape> clusters = List.of();

  private boolean areProcesses;
  private @Nullable NamespaceNetwork network;
  private boolean usesDiscovery;

  CommitteeBuilder(Path directory) {
    this.directory = directory;
  }

  public CommitteeBuilder wallets(int count) {
    wallets = count;
    return this;
  }

  /** Adds funded accounts that have no wallet. */
  public CommitteeBuilder idleAccounts(int count) {
    idleAccounts = count;
    return this;
  }

  public CommitteeBuilder openingCents(long cents) {
    openingCents = cents;
    return this;
  }

  public CommitteeBuilder gateways(int count) {
    gateways = count;
    return this;
  }

  /** Adds a web node with a cash desk, and the gateway behind it. */
  public CommitteeBuilder webNode() {
    hasWebNode = true;
    return gateways(1);
  }

  /** Makes the first members clusters, one for each shape. */
  public CommitteeBuilder clusters(ClusterShape... shapes) {
    clusters = List.of(shapes);
    return set("accountsMax", 10_000);
  }

  /** Changes a setting in every {@code authority.toml}. */
  public CommitteeBuilder set(String key, Object value) {
    settings.put(key, value);
    return this;
  }

  /** Lets a load generator pay without limit from few wallets. */
  public CommitteeBuilder withoutQuotas() {
    return set("accountQuotas", false);
  }

  /** Runs every server as a process, if the condition holds. */
  public CommitteeBuilder asProcesses(boolean condition) {
    areProcesses = condition;
    return this;
  }

  /**
   * Runs member N as a process on machine N of a network, and the gateways on machine 0. Only the
   * first member can be a cluster. Its further machines follow the last member.
   */
  public CommitteeBuilder on(NamespaceNetwork machines) {
    network = machines;
    return this;
  }

  /** Gives the members on a network no addresses, so that they must be discovered, as on a mesh. */
  public CommitteeBuilder withDiscovery() {
    usesDiscovery = true;
    return this;
  }

  /** Writes the files, and starts every server. */
  public TestSite start() throws Exception {
    return start(TestSite::servers);
  }

  /** Writes the files, and starts some servers, such as {@code TestSite::authorities}. */
  public TestSite start(Function<TestSite, List<Server>> wanted) throws Exception {
    TestSite site = create();
    return site.start(wanted.apply(site));
  }

  /** Writes the files, and starts nothing. */
  public TestSite create() throws Exception {
    new CommitteeCreator(plan(), Commands.SILENT)
        .withIdleAccounts(idleAccounts)
        .create(directory, null, null);
    TestSite site = TestSite.in(directory);
    for (int number = 1; number <= MEMBERS; number++) {
      Server member = site.add(site.files().authorityConfig(number));
      for (Map.Entry<String, Object> setting : settings.entrySet()) {
        member.set(setting.getKey(), setting.getValue());
      }
    }
    for (int number = 1; number <= gateways; number++) {
      Server gateway = site.add(site.files().gatewayConfig(number));
      if (!hasWebNode) {
        gateway.set("port", TestSite.freePort());
      }
    }
    if (hasWebNode) {
      site.add(site.files().webConfig(1));
    }
    for (int member = 1; member <= clusters.size(); member++) {
      ClusterShape shape = clusters.get(member - 1);
      if (network == null) {
        site.convertToCluster(member, shape);
      } else {
        site.replaceByMachines(member, clusterOnNetwork(site.authority(member), shape));
      }
    }
    if (areProcesses) {
      site.servers().forEach(Server::asProcess);
    }
    if (network != null) {
      for (int member = 1; member <= MEMBERS; member++) {
        for (int i = 0; i < site.machines(member).size(); i++) {
          site.machines(member).get(i).runOn(network, host(member, i));
        }
      }
    }
    return site;
  }

  private CommitteePlan plan() throws IOException {
    List<AuthorityAddresses> members = new ArrayList<>();
    for (int member = 1; member <= MEMBERS; member++) {
      members.add(addresses(member));
    }
    String here = network == null ? LOOPBACK : NamespaceNetwork.address(0);
    CommitteePlan plan =
        new CommitteePlan(
            members,
            false,
            List.of(new Token(1, "USD", 2)),
            wallets,
            List.of(openingCents),
            TUNING,
            gateways,
            FreePorts.onLoopback(gateways).stream().map(port -> new Endpoint(here, port)).toList());
    return hasWebNode
        ? plan.withWebNodes(
            List.of(new WebPorts(TestSite.freePort(), TestSite.freePort())), TestSite.freePort())
        : plan;
  }

  private AuthorityAddresses addresses(int host) throws IOException {
    if (network == null) {
      return AuthorityAddresses.on(
          LOOPBACK, new AuthorityPorts(TestSite.freePort(), TestSite.freePort()));
    }
    String address = usesDiscovery ? "::" : NamespaceNetwork.address(host);
    return new AuthorityAddresses(
        new Endpoint(address, OWN_PORTS.mesh()),
        address,
        NamespaceNetwork.monitoringAddress(host),
        OWN_PORTS.http(),
        usesDiscovery ? NamespaceNetwork.device(host) : null);
  }

  /** Returns the machine of the network on which a member's machine with this index runs. */
  private static int host(int member, int index) {
    return index == 0 ? member : MEMBERS + index;
  }

  /** Returns the configuration files of the new machines. */
  private List<Path> clusterOnNetwork(Server member, ClusterShape shape) throws Exception {
    List<ClusterPlan.Place> places = new ArrayList<>();
    for (int i = 0; i < shape.machines(); i++) {
      AuthorityAddresses at = addresses(host(1, i));
      places.add(
          ClusterPlan.place(
              i + 1,
              at.endpoint(),
              at.host(),
              at.host(),
              new Endpoint(at.httpHost(), at.httpPort())));
    }
    ClusterCreator.Created created =
        new ClusterCreator(member.settings(), Commands.SILENT)
            .create(
                new ClusterPlan(
                    places, shape.shards(), shape.replicas(), TestSite.ELECTION_TIMEOUT_MILLIS),
                ClusterCreator.defaultDirectory(member.config()),
                null);
    return IntStream.range(0, places.size()).mapToObj(i -> created.machine(i).config()).toList();
  }
}

package io.meshpay.load.bench;

import static io.meshpay.system.harness.Commands.SILENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.setup.ClusterCreator;
import io.meshpay.cluster.setup.ClusterPlan;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.load.corpus.AccountDistribution;
import io.meshpay.load.corpus.CorpusPager;
import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.corpus.CorpusWriter;
import io.meshpay.load.corpus.GrowingOrderSupply;
import io.meshpay.load.corpus.OrderSupply;
import io.meshpay.load.corpus.SeededKeys;
import io.meshpay.load.corpus.TestAccountKeys;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.load.engine.LoadSchedule;
import io.meshpay.load.machine.ProcessSnapshot;
import io.meshpay.load.target.AccountProgress;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.load.target.LoadThreads;
import io.meshpay.load.target.LoadTransport;
import io.meshpay.load.target.SampledSignatureVerifier;
import io.meshpay.load.target.SideTraffic;
import io.meshpay.load.target.ThrowawayCommittee;
import io.meshpay.node.http.StatusClient;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.system.harness.NamespaceNetwork;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The authority and the batched load of {@code bench --target authority}, with each machine in its
 * own network namespace. The generator runs in the test's JVM, and no payment may fail.
 *
 * <p>The system properties {@code meshpay.accounts}, {@code meshpay.warmup} and {@code
 * meshpay.duration} correspond to the options of {@code bench}.
 */
public final class NamespaceBench implements AutoCloseable {
  public static final int ACCOUNTS = Integer.getInteger("meshpay.accounts", 100_000);
  public static final int WARM_UP_SECONDS = Integer.getInteger("meshpay.warmup", 120);
  static final int DURATION_SECONDS = Integer.getInteger("meshpay.duration", 20);

  private static final long SEED = 1;
  private static final int MEMBERS = 4;
  private static final int PORT = 7400;
  private static final int CONNECTIONS = 16;
  private static final int ROUND_SECONDS = 5;
  private static final int SPARE_ACCOUNTS = 1_000;

  /** More than three machines keep in progress. Further payments of an open loop wait. */
  private static final int IN_FLIGHT_MAX = 8_192;

  /** The result of a closed loop, with CPU times per payment. */
  public record Capacity(
      double perSecond, double batchedShare, double machinesMicros, double generatorMicros) {
    public String text() {
      return "%,.0f payments/s, %.0f %% batched; CPU per payment: authority %.1f us, generator %.1f us"
          .formatted(perSecond, 100 * batchedShare, machinesMicros, generatorMicros);
    }
  }

  private final SeededKeys keys = new SeededKeys(SEED);
  private final AccountProgress progress = new AccountProgress(ACCOUNTS + SPARE_ACCOUNTS, 1);
  private final ThrowawayCommittee throwaway;
  private final TestSite site;
  private final Committee committee;
  private final OrderSupply orders;
  private final LoadModel closedLoop;
  private @Nullable LoadThreads threads;
  private double bestPerSecond = 10_000;

  /**
   * Writes the files of machines 1, 2, ... of the network, and starts nothing.
   *
   * @param shape null for a single machine
   */
  public NamespaceBench(Path folder, NamespaceNetwork network, @Nullable ClusterShape shape)
      throws Exception {
    assertEquals(
        "4",
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("TieredStopAtLevel")
            .getValue(),
        "the machines inherit TieredStopAtLevel, and need the optimising compiler: pass -Dtests.jvm= to Maven");
    TargetSettings settings =
        new TargetSettings(
            MEMBERS,
            ACCOUNTS + SPARE_ACCOUNTS,
            SEED,
            AuthorityTuning.FOR_LOAD,
            List.of(),
            folder,
            shape);
    closedLoop = new LoadModel.Closed(settings.defaultInFlight());
    throwaway = TargetAuthority.createCommittee(settings, SILENT);
    site = TestSite.in(Files.createDirectories(folder));
    String host = NamespaceNetwork.address(1);
    LocalAuthority member =
        TargetAuthorityFiles.write(
            throwaway, folder, host, new AuthorityPorts(PORT, PORT + 1), settings.tuning());
    Files.writeString(
        site.files().committee(),
        CommitteeJson.write(throwaway.committee(new Endpoint(host, PORT))));
    List<Path> configs =
        shape == null ? List.of(member.config()) : createCluster(member.config(), shape);
    List<String> options = new ArrayList<>(TargetAuthority.jvmOptions(settings));
    options.add("-XX:CICompilerCount=6"); // As in the launcher.
    for (int number = 1; number <= configs.size(); number++) {
      Server machine =
          site.add(member.name() + "." + ClusterPlan.machineName(number), configs.get(number - 1));
      machine.runOn(network, number);
      machine.asProcess(options.toArray(String[]::new));
    }
    committee = site.committee();
    orders = createCorpus(folder.resolve("orders.corpus"), settings.shards());
  }

  private static List<Path> createCluster(Path config, ClusterShape shape) throws Exception {
    List<ClusterPlan.Place> places = new ArrayList<>();
    for (int number = 1; number <= shape.machines(); number++) {
      String host = NamespaceNetwork.address(number);
      places.add(
          ClusterPlan.place(
              number, new Endpoint(host, PORT), host, host, new Endpoint(host, PORT + 1)));
    }
    ClusterPlan plan =
        new ClusterPlan(
            places, shape.shards(), shape.replicas(), ClusterFile.ELECTION_TIMEOUT_MILLIS_DEFAULT);
    ClusterCreator.Created created =
        new ClusterCreator(AuthorityConfig.read(config), SILENT)
            .create(plan, ClusterCreator.defaultDirectory(config), null);
    return IntStream.range(0, places.size()).mapToObj(i -> created.machine(i).config()).toList();
  }

  private OrderSupply createCorpus(Path file, int shards) throws Exception {
    CorpusPlan plan =
        new CorpusPlan(
            new AccountDistribution.UniformIdle(1),
            new AccountDistribution.Uniform(),
            0,
            1,
            shards);
    TestAccountKeys accounts = TestAccountKeys.of(keys, ACCOUNTS, SILENT);
    int token = ThrowawayCommittee.TOKEN.id();
    return new GrowingOrderSupply(
        file,
        committee,
        CorpusWriter.create(
            file, committee, token, accounts, throwaway.voters(), plan, SEED, SILENT));
  }

  public TestSite site() {
    return site;
  }

  /** Returns the keys of funded accounts that the load does not use. */
  public Iterator<SigningKey> spareAccounts() {
    return IntStream.range(ACCOUNTS, ACCOUNTS + SPARE_ACCOUNTS)
        .mapToObj(number -> SigningKey.fromSeed(keys.account(number)))
        .iterator();
  }

  /** Starts the machines that are stopped, connects to all, and warms them up. */
  public void start(int warmUpSeconds) throws Exception {
    disconnect();
    site.start();
    if (site.servers().size() > 1) {
      site.machine(1).expect(0, "cluster status", "--wait=120");
    }
    SampledSignatureVerifier none = new SampledSignatureVerifier(committee, 0);
    threads =
        LoadThreads.open(
            LoadTransport.best(),
            committee,
            throwaway.security(),
            0,
            1,
            CONNECTIONS,
            0,
            none,
            System::nanoTime);
    threads.allowBatches();
    for (double left = warmUpSeconds; left > 0; ) {
      signForClosedLoop(ROUND_SECONDS);
      left -= run(closedLoop, ROUND_SECONDS, (_, _) -> {}).nanos() / 1e9;
      awaitKeyTables();
    }
  }

  private void awaitKeyTables() throws Exception {
    for (Server machine : site.servers()) {
      String origin = StatusClient.origin("http", machine.endpoint().host(), PORT + 1);
      var credentials = StatusClient.Credentials.NONE.orTokenOf(throwaway.meshKeys());
      try (StatusClient http = new StatusClient(origin, credentials)) {
        AuthorityLoadTarget.awaitKeyTables(List.of(http), ACCOUNTS, SILENT);
      }
    }
  }

  /** Measures a closed loop, and repeats that if the signed orders run out. */
  public Capacity measureCapacity() throws Exception {
    List<ProcessHandle> machines = site.servers().stream().map(Server::handle).toList();
    List<ProcessHandle> generator = List.of(ProcessHandle.current());
    while (true) {
      signForClosedLoop(DURATION_SECONDS);
      long machinesBefore = cpuMicros(machines);
      long generatorBefore = cpuMicros(generator);
      LoadPhaseResult phase = run(closedLoop, DURATION_SECONDS, (_, _) -> {});
      if (!phase.isExhausted()) {
        assertTrue(
            phase.reading().batched() > 0,
            () -> "nothing was batched: " + phase.reading().mainUnbatchedCause());
        double done = (double) phase.reading().done();
        return new Capacity(
            phase.paymentsPerSecond(),
            phase.reading().batched() / done,
            (cpuMicros(machines) - machinesBefore) / done,
            (cpuMicros(generator) - generatorBefore) / done);
      }
    }
  }

  private static long cpuMicros(List<ProcessHandle> processes) {
    return processes.stream().mapToLong(each -> ProcessSnapshot.read(each).cpuMicros()).sum();
  }

  /** Runs an open loop. The listener runs on the calling thread, and does not hold up the load. */
  public LoadPhaseResult runAt(double perSecond, int seconds, LoadSampleListener everySecond)
      throws Exception {
    long payments = Math.round(perSecond * (seconds + 1));
    var _ = orders.ensure(progress.position() + payments);
    return run(
        new LoadModel.Open(LoadSchedule.constant(perSecond), IN_FLIGHT_MAX, payments),
        seconds,
        everySecond);
  }

  private void signForClosedLoop(int seconds) throws Exception {
    long wanted = OrderBudget.withHeadroom(Math.round(bestPerSecond * seconds), seconds).orders();
    var _ = orders.ensure(progress.position() + wanted);
  }

  private LoadPhaseResult run(LoadModel model, int seconds, LoadSampleListener listener)
      throws InterruptedException {
    try (CorpusPager _ =
        CorpusPager.start(orders.corpus(), progress::slowestPosition, progress::position)) {
      LoadPhaseResult phase =
          Objects.requireNonNull(threads)
              .run(
                  orders.corpus(),
                  progress,
                  model,
                  _ -> SideTraffic.NONE,
                  TimeUnit.SECONDS.toNanos(seconds),
                  listener);
      assertEquals(
          Map.of(), LoadOutcomeCodes.failures(phase.reading().recorders()), "failed payments");
      bestPerSecond = Math.max(bestPerSecond, phase.paymentsPerSecond());
      return phase;
    }
  }

  /** Checks every account's balance and sequence number against the acknowledged payments. */
  public void assertAccounts() throws IOException {
    InetSocketAddress address = new InetSocketAddress(NamespaceNetwork.address(1), PORT);
    assertEquals(
        List.of(),
        TargetStateCheck.accountDifferences(throwaway, address, orders.corpus(), progress));
  }

  private void disconnect() {
    if (threads != null) {
      threads.close();
      threads = null;
    }
  }

  @Override
  public void close() throws IOException {
    try (site;
        orders) {
      disconnect();
    }
  }
}

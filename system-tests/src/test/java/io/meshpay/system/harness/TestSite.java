package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.client.MeshPay;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.cluster.setup.ClusterPlan;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.mesh.FreePorts;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.witness.LogWitness;
import io.meshpay.site.witness.WitnessGroup;
import io.meshpay.testing.Budget;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The files and servers of one MeshPay installation, on free ports of this machine.
 *
 * {@snippet :
 * try (TestSite site = TestSite.committee(folder).wallets(2).gateways(1).start()) {
 *   site.authority(4).stop();
 *   site.runWallet(0, 1, "pay", "--to", site.address(2), "--amount=12.50");
 *   site.gateway().json(0, "gateway credit", "--to", site.address(1), "--amount=5");
 *   site.start(); // Starts authority-4 again.
 *   site.awaitEqualDigests();
 * }
 * }
 *
 * <p>The files come from one of three sources:
 *
 * <ul>
 *   <li>{@link #committee}: a new committee of four with funded wallets, and optionally clusters,
 *       gateways and a web node.
 *   <li>{@link #event}: the bundles of {@code site build}, each unpacked in its own directory.
 *   <li>{@link #released}: the data that a released version wrote.
 * </ul>
 *
 * <p>A {@link Server} runs inside the test's JVM, with real files and sockets. A process costs
 * seconds of CPU time, so call {@link Server#asProcess} only for a server that the test kills,
 * pauses or measures. Authorities, machines, gateways and wallets are numbered from 1.
 */
public final class TestSite implements AutoCloseable {
  /** Three times the default, so that other tests' load does not cause elections. */
  static final int ELECTION_TIMEOUT_MILLIS = 1_200;

  /** Building the default account map, for a million, would take most of the time of a start. */
  static final int ACCOUNTS_MAX = 100_000;

  private final Path directory;
  private final Map<String, Server> servers = new TreeMap<>();
  private final List<CommitteeClient> clients = new CopyOnWriteArrayList<>();
  private final List<LogWitness> witnesses = new ArrayList<>();
  private final SiteClock clock;

  /** The directory of the committee, or of the machine with the gateway. */
  Path root;

  private TestSite(Path directory) {
    Launcher.emulate(); // Commands such as "monitor" read files of the installation.
    Budget.countSite();
    this.directory = directory;
    root = directory;
    clock = new SiteClock(directory.resolve("clock"));
  }

  /** Begins a new committee in a directory that is missing or empty. */
  public static CommitteeBuilder committee(Path directory) {
    return new CommitteeBuilder(directory);
  }

  /** Returns a site without servers, for a test that writes the files itself; see {@link #add}. */
  public static TestSite in(Path directory) {
    return new TestSite(directory);
  }

  /**
   * Runs {@code site build} and unpacks each machine's bundle in a directory of that name. The
   * machine {@code desk} has the gateway and the web node. Nothing is started.
   *
   * @param event the part of {@code site.toml} that is not about machines
   * @param authorities the machines that run an authority, which may include {@code desk}. One
   *     named {@code gate} is a second access point instead
   */
  public static TestSite event(Path directory, String event, String... authorities)
      throws IOException {
    Map<String, String> roles = new LinkedHashMap<>();
    Stream.of(authorities).forEach(machine -> roles.put(machine, "'authority', "));
    roles.computeIfPresent("gate", (_, _) -> "'access-point'");
    roles.merge("desk", "'gateway', 'desk', 'access-point'", String::concat);
    StringBuilder toml = new StringBuilder(event);
    toml.append("[web]\ndomain = 'localhost'\n[network]\nlink = 'loopback'\nfirstPort = ");
    toml.append(FreePorts.consecutiveOnLoopback(AuthorityPorts.STRIDE * roles.size()));
    roles.forEach((name, each) ->
        toml.append("\n[[machine]]\nname = '%s'\nroles = [%s]".formatted(name, each)));
    Files.writeString(directory.resolve("site.toml"), toml);
    Commands.json(0, "site build", "--dir", directory);

    TestSite site = new TestSite(directory);
    for (String machine : roles.keySet()) {
      Bundle.read(directory.resolve("bundles/" + machine + ".zip"))
          .unpack(directory.resolve(machine));
      site.addServices(directory.resolve(machine));
    }
    for (Server each : site.authorities()) {
      each.set("accountsMax", ACCOUNTS_MAX);
    }
    site.root = directory.resolve("desk");
    return site;
  }

  /**
   * Unpacks an archive of {@code src/test/resources/released}. Nothing is started.
   *
   * @param archive such as {@code 0.0.2/committee.zip}
   */
  public static TestSite released(Path directory, String archive) throws Exception {
    ReleasedData.unpack(archive, directory);
    return ReleasedData.open(directory);
  }

  /** Returns a port that no other test of this JVM gets. */
  public static int freePort() throws IOException {
    return FreePorts.onLoopback(1).getFirst();
  }

  // Servers

  /** Adds a stopped server, which is named after the directory of its configuration file. */
  public Server add(Path config) {
    return add(config.getName(config.getNameCount() - 2).toString(), config);
  }

  /** Adds a stopped server, in the place of any earlier one with that name. */
  public Server add(String name, Path config) {
    Server server = new Server(name, config, directory.resolve("logs/" + name + ".log"), clock);
    servers.put(name, server);
    return server;
  }

  void addServices(Path machine) throws IOException {
    for (MachineManifest.Service each : MachineManifest.read(machine).machine().services()) {
      add(machine.resolve(each.settingsFile()));
    }
  }

  /** Continues a stopped event with the services that are installed on another machine. */
  public void moveTo(Path machine) throws IOException {
    servers.clear();
    root = machine;
    addServices(machine);
  }

  /** Turns a stopped member into a cluster. If it has run, the shard count must be 1. */
  public List<Server> convertToCluster(int member, ClusterShape shape) throws IOException {
    return replaceByMachines(
        member,
        shape.convert(authority(member).local(), Commands.SILENT).stream()
            .map(LocalAuthority::config)
            .toList());
  }

  List<Server> replaceByMachines(int member, List<Path> configs) throws IOException {
    String name = CommitteeLayout.authorityName(member);
    servers.remove(name);
    for (int i = 0; i < configs.size(); i++) {
      add(name + "." + ClusterPlan.machineName(i + 1), configs.get(i));
      FileTrees.set(
          configs.get(i).resolveSibling("cluster.toml"),
          "electionTimeoutMillis",
          ELECTION_TIMEOUT_MILLIS);
    }
    return machines(member);
  }

  private List<Server> named(String pattern) {
    return servers.values().stream().filter(each -> each.name().matches(pattern)).toList();
  }

  public List<Server> servers() {
    return List.copyOf(servers.values());
  }

  /** Returns all machines of all members. */
  public List<Server> authorities() {
    return named("authority-.*");
  }

  /** Returns all machines of some members. */
  public List<Server> machines(int... members) {
    return IntStream.of(members)
        .boxed()
        .flatMap(each -> named("authority-" + each + "(\\..*)?").stream())
        .toList();
  }

  /** Returns a member, or the first machine of a member that is a cluster. */
  public Server authority(int member) {
    return machines(member).getFirst();
  }

  /** Returns a machine of the first member. */
  public Server machine(int number) {
    return machines(1).get(number - 1);
  }

  public Server gateway() {
    return gateway(1);
  }

  public Server gateway(int number) {
    return named(CommitteeLayout.gatewayName(number)).getFirst();
  }

  public Server web() {
    return named(CommitteeLayout.webName(1)).getFirst();
  }

  /** Starts every server that is stopped, and waits until all are ready. */
  public TestSite start() throws Exception {
    return start(servers());
  }

  /** Starts those of these servers that are stopped, and waits until all are ready. */
  public TestSite start(List<Server> wanted) throws Exception {
    try {
      for (Server each : wanted) {
        if (!each.isStarted()) {
          each.launch();
        }
      }
      wanted.forEach(Server::awaitReady);
      return this;
    } catch (Exception | AssertionError failure) {
      var _ = tryStop(servers()); // The caller may have no site yet that it could close.
      throw failure;
    }
  }

  /**
   * Starts the witnesses of an event's authority machines in this JVM, and waits for their copies.
   */
  public void startWitnesses(String... machines) throws IOException {
    launchWitnesses(machines);
    awaitLedgerCopies();
  }

  /** Starts witnesses without waiting, for a gateway that cannot become ready without them. */
  public void launchWitnesses(String... machines) throws IOException {
    for (String each : machines) {
      WitnessGroup group = Objects.requireNonNull(WitnessGroup.read(directory.resolve(each)));
      witnesses.add(
          new LogWitness(
              directory.resolve(each), group, Objects.requireNonNull(group.member(each))));
    }
  }

  /** Waits until the gateway reports a copy of its ledger on each witness in this JVM. */
  public void awaitLedgerCopies() {
    Poll.until(() -> gateway().metric("meshpay_gateway_ledger_copies") == witnesses.size());
  }

  /** Starts machines of the first member, which become ready only once a majority runs. */
  public void launchMachines(int... numbers) throws Exception {
    for (int number : numbers) {
      machine(number).launch();
    }
  }

  /** Waits until all started servers are ready. */
  public void awaitReady() {
    servers().stream().filter(Server::isStarted).forEach(Server::awaitReady);
  }

  /** Stops servers at the same time, and fails unless each stops cleanly. */
  public void stop(List<Server> wanted) {
    assertEquals(List.of(), tryStop(wanted), "unclean stops");
  }

  /** Stops servers that may be damaged, and returns those that did not stop cleanly. */
  public List<Server> tryStop(List<Server> wanted) {
    Map<Server, CompletableFuture<Boolean>> stops = new HashMap<>();
    wanted.forEach(each ->
        stops.put(each, CompletableFuture.supplyAsync(each::tryStop, Thread.ofPlatform()::start)));
    return wanted.stream().filter(each -> !Objects.requireNonNull(stops.get(each)).join()).toList();
  }

  /** Waits until all running authorities report one state digest, and returns it. */
  public String awaitEqualDigests() {
    List<Server> running = authorities().stream().filter(Server::isStarted).toList();
    return Poll.until(
            () ->
                running.stream()
                    .map(each -> each.status().path("stateDigest").asString(""))
                    .toList(),
            digests -> Set.copyOf(digests).size() == 1 && !digests.contains(""))
        .getFirst();
  }

  /**
   * Waits for equal digests, and until the replicas of each of the first member's shards have the
   * same journal.
   */
  public void awaitEqualReplicas(int shards) {
    awaitEqualDigests();
    for (int shard = 0; shard < shards; shard++) {
      String page = "/status?shard=" + shard;
      Poll.until(
          () ->
              machines(1).stream()
                  .filter(Server::isStarted)
                  .map(each -> each.get(page).json())
                  .filter(status -> !status.has("error"))
                  .map(status ->
                      status.requiredAt("/treeHead/treeSize")
                          + " "
                          + status.requiredAt("/treeHead/root"))
                  .distinct()
                  .toList(),
          heads -> heads.size() == 1);
    }
  }

  /** Runs a full garbage collection in every started server. */
  public void collectGarbage() throws IOException, InterruptedException {
    System.gc();
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    for (Server each : servers()) {
      if (each.isProcess() && each.isAlive()) {
        FaultyDisk.run(jcmd, each.handle().pid(), "GC.run");
      }
    }
  }

  /** Sets the wall clock of the processes and the embedded authorities. It keeps running. */
  public void setClock(Instant time) throws IOException {
    clock.set(time);
  }

  public Instant now() {
    return clock.now();
  }

  // Files

  /** Resolves a name in the committee's directory, or in that of an event's desk machine. */
  public Path file(String name) {
    return root.resolve(name);
  }

  public CommitteeLayout files() {
    return new CommitteeLayout(root);
  }

  /** Reads the committee file of a new or released committee. */
  public Committee committee() throws IOException {
    return CommitteeFile.read(files().committee());
  }

  /** Gives a client's directory the committee file and the mesh key, and returns the former. */
  public Path copyCommitteeTo(Path client) throws IOException {
    CommitteeLayout copy = new CommitteeLayout(client);
    Files.copy(files().meshKey(), copy.meshKey());
    return Files.copy(files().committee(), copy.committee());
  }

  public Path wallet(int number) {
    return files().wallet(number, number);
  }

  public String address(int wallet) {
    return address(wallet(wallet));
  }

  public static String address(Path wallet) {
    return Commands.expect(0, "wallet address", "--wallet", wallet).out().strip();
  }

  /** Reads the key of a wallet, which may be open. */
  public static SigningKey key(Path wallet) throws Exception {
    try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
      return Wallet.view(storage).unlock(null);
    }
  }

  /** Returns a field of an event's printed login, such as the pin of {@code till/coffee/1}. */
  public String login(String name, String field) {
    return JsonMapper.shared()
        .readTree(directory.resolve("keys/logins.json"))
        .path("logins")
        .valueStream()
        .filter(each -> each.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow()
        .path(field)
        .asString();
  }

  /**
   * Gives the gateway of a new committee custodial accounts. Prefer {@link #event}, unless the test
   * needs wallets that were funded at genesis or a site secret of its own.
   */
  public void installPlan(SitePlan plan, String secret) throws IOException {
    Path config = gateway().config();
    Files.writeString(config.resolveSibling("site-plan.json"), plan.toJson());
    OwnerOnlyFiles.write(
        config.resolveSibling("site.secret"), secret.getBytes(StandardCharsets.UTF_8));
    Files.writeString(
        config, Files.readString(config).replaceAll("(?m)^# (plan|secretFile) =", "$1 ="));
  }

  // Clients

  /** Opens a wallet, which the caller closes. */
  public MeshPay open(int wallet) throws Exception {
    return open(wallet(wallet));
  }

  public MeshPay open(Path wallet) throws Exception {
    return MeshPay.open(wallet, files().committee());
  }

  /** Returns the options of a client with the committee's mesh key. */
  public ClientOptions clientOptions() throws IOException {
    return ClientOptions.ofThisMachine().withMeshKeys(MeshKeyFile.readBeside(files().committee()));
  }

  /** Opens a client of the committee, which closes with the site. */
  public CommitteeClient client() throws IOException {
    CommitteeClient client = CommitteeClient.open(committee(), clientOptions());
    clients.add(client);
    return client;
  }

  /** Returns a phone at the web node, which asks only the authorities that run. */
  public RelayPhone phone() throws Exception {
    WebConfig config = WebConfig.read(web().config());
    RelayPhone phone =
        new RelayPhone(Response.CLIENT, config.origin(), CommitteeFile.read(config.committee()));
    authorities().stream().filter(each -> !each.isStarted()).map(Server::name).forEach(phone::skip);
    return phone;
  }

  /** Runs a subcommand of {@code wallet}, asserts its exit code, and returns its JSON. */
  public JsonNode runWallet(int exitCode, int wallet, String command, Object... options) {
    return runWallet(exitCode, wallet(wallet), command, options);
  }

  public JsonNode runWallet(int exitCode, Path wallet, String command, Object... options) {
    return Commands.json(
        exitCode,
        "wallet " + command,
        "--wallet",
        wallet,
        "--committee",
        files().committee(),
        options);
  }

  /** Takes the committee into its next epoch, and returns the new committee. */
  public Committee changeCommittee(Path change, Object... planOptions) throws IOException {
    planChange(change, planOptions);
    return applyChange(change);
  }

  /** Runs {@code committee change plan}, which writes to the directory {@code change}. */
  public void planChange(Path change, Object... options) {
    Commands.json(
        0, "committee change plan", "--committee", files().committee(), "--dir", change, options);
  }

  /** Has every member approve a planned change, applies it, and returns the new committee. */
  public Committee applyChange(Path change) throws IOException {
    authorities().forEach(each -> each.approve(change));
    Commands.json(0, "committee change apply", "--dir", change, "--yes");
    return CommitteeFile.read(change.resolve("committee.json"));
  }

  /** Kills the processes, and stops the embedded servers, which must stop cleanly. */
  @Override
  public void close() {
    clients.forEach(CommitteeClient::close);
    servers().stream().filter(Server::isProcess).forEach(Server::kill);
    try {
      stop(named("(?!authority-).*"));
    } finally {
      witnesses.forEach(each -> assertDoesNotThrow(each::close));
      stop(authorities());
    }
  }
}

package io.meshpay.system.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FaultyDisk;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Launcher;
import io.meshpay.system.harness.NamespaceNetwork;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Creates a committee of one in each documented way, runs its authority, gateway and web node in a
 * network namespace, and asks every port from outside without a secret.
 */
@ResourceLock(NamespaceNetwork.LOCK)
@Execution(ExecutionMode.SAME_THREAD)
final class ExposureIT {
  private static final String HOST = NamespaceNetwork.address(1);
  private static final Path CONTAINERS = Launcher.ROOT.resolve("cli/containers");

  /** A setting in compose.yaml or in a manifest. */
  private static final Pattern VARIABLE =
      Pattern.compile("(MESHPAY_(?:AUTHORITY|GATEWAY|WEB)_\\w+)(?:, value)?: \"?([^\"\\s]+)");

  private static final String EVENT =
      """
      version = 1
      cashier = [{name = "cashier-1", limit = 100}]
      stall = [{name = "Tea", feePercent = 5}]
      event = {name = "Fair", currency = "EUR", country = "DE", timeZone = "Asia/Tokyo", balanceCap = 150}
      organiser = {name = "Association", iban = "cash", logins = ["organiser-1"]}
      web = {domain = "pay.example.org", certificate = "tls.crt", key = "tls.key"}
      network = {link = "cable", interface = "eth0"}
      machine = [{name = "desk", roles = ["authority", "gateway", "desk", "access-point"], visitorCable = "eth1"}]
      """;

  /** Each way has the ports that it opens beyond loopback, and of those the ones with a status. */
  enum Way {
    CREATE(Set.of(7400, 7401, 7410), Set.of(7401)),
    INIT(Set.of(443, 7400, 7440, 7601), Set.of(7601)),
    SITE(Set.of(80, 443, 7400, 7401, 7440, 7501, 7601), Set.of(7401, 7601)),
    COMPOSE(Set.of(7400, 7401, 7440, 7500, 7501, 7600, 7601), Set.of(7401, 7500, 7601)),
    CHART(Set.of(7400, 7401, 7440, 7500, 7501, 7502, 7600, 7601), Set.of(7401, 7500, 7502, 7601));

    @SuppressWarnings("ImmutableEnumChecker")
    private final Set<Integer> ports;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Set<Integer> statusPorts;

    Way(Set<Integer> ports, Set<Integer> statusPorts) {
      this.ports = ports;
      this.statusPorts = statusPorts;
    }
  }

  @TempDir private Path folder;
  @AutoClose private NamespaceNetwork network;
  private TestSite site;
  private final Map<String, String> environment = new HashMap<>();

  /** The chart opens the most ports. */
  static List<Way> ways() {
    return LongRun.IS_ON ? List.of(Way.values()) : List.of(Way.CHART);
  }

  @BeforeEach
  void prepare() throws Exception {
    site = TestSite.in(folder);
    network = new NamespaceNetwork(1);
    FaultyDisk.run(
        Commands.words(
                "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -days 90 -subj /CN=pay.example.org -addext subjectAltName=DNS:pay.example.org",
                "-keyout",
                folder.resolve("tls.key"),
                "-out",
                folder.resolve("tls.crt"))
            .toArray());
  }

  @AfterEach
  void stop() {
    site.close();
  }

  @ParameterizedTest
  @MethodSource("ways")
  void strangerReadsNoAccountAndNoStatus(Way way) throws Exception {
    Path committee =
        switch (way) {
          case CREATE -> create();
          case INIT -> init();
          case SITE -> buildSite();
          case COMPOSE -> contain("compose.yaml");
          case CHART ->
              contain(
                  "kubernetes/authority.yaml", "kubernetes/gateway.yaml", "kubernetes/web.yaml");
        };
    start();
    Poll.until(
        () -> {
          for (Server each : site.servers()) {
            assertTrue(each.isAlive(), each.isAlive() ? "" : Files.readString(each.log()));
          }
          return network.exposedPorts(1);
        },
        way.ports::equals);

    Path wallet = folder.resolve("own.wallet");
    Commands.expect(0, "wallet create", "--wallet", wallet);
    String balance = "wallet balance --wallet=" + wallet;
    Commands.expect(0, balance, "--timeout=60", "--committee", committee);
    Path stranger = Files.createDirectory(folder.resolve("stranger")).resolve("committee.json");
    Files.copy(committee, stranger);
    for (String by : List.of("--transport=auto", "--udp")) {
      String refusal =
          Commands.expect(ExitCode.NO_QUORUM, balance, "--timeout=3", by, "--committee", stranger)
              .err();
      assertTrue(refusal.contains("requires a valid mesh key"), refusal);
    }

    String token =
        Commands.expect(0, "mesh key token", committee.resolveSibling("mesh.key")).out().strip();
    for (int port : way.statusPorts) {
      String url = "http://%s:%d/status".formatted(HOST, port);
      Poll.until(() -> curl("--oauth2-bearer", token, url), page -> page.contains("\"state\""));
      assertTrue(curl(url).contains("invalid status token"), url);
    }
    for (int port : way.ports) {
      String pages =
          curl(
              "{http,https}://%s:%d/{status,metrics,ready,health,credits,withdrawals,site.json}"
                  .formatted(HOST, port));
      for (String leak : List.of("\"state\"", "meshpay_", "\"credits\"", "\"reads\":\"public\"")) {
        assertFalse(pages.contains(leak), port + " shows " + pages);
      }
      assertEquals(port == 443 || port == 7600, pages.contains("\"reads\":\"owner\""), pages);
    }
  }

  private void start() throws Exception {
    for (Path file : FileTrees.walk(folder)) {
      if (file.toString().matches(".*/(authority|gateway|web)\\.toml")) {
        Server server = site.add(file);
        if (file.endsWith("authority.toml")) {
          server.set("accountsMax", 1_000).set("segmentBytes", 1 << 20);
        }
        server.runOn(network, 1);
        server.setEnvironment(environment);
        server.launch();
      }
    }
  }

  private Path create() {
    Path directory = folder.resolve("committee");
    Commands.expect(
        0,
        "committee create --authorities=1 --gateways=1 --web=1",
        "--host",
        HOST,
        "--dir",
        directory);
    return directory.resolve("committee.json");
  }

  /** Follows docs/operate/committee-create.md. */
  private Path init() throws IOException {
    Path authority = folder.resolve("authority");
    Path gateway = folder.resolve("gateway");
    Path published = folder.resolve("public");
    Commands.expect(0, "committee init --name=alice", "--address", HOST, "--dir", authority);
    Commands.expect(0, "committee init --name=desk --gateway", "--address", HOST, "--dir", gateway);
    String fingerprint =
        Commands.json(
                0,
                "committee assemble",
                "--dir",
                published,
                authority.resolve("alice.member.json"),
                gateway.resolve("desk.member.json"))
            .path("fingerprint")
            .asString();
    for (Path each : List.of(authority, gateway)) {
      Commands.expect(
          0, "committee join", "--dir", each, "--from", published, "--fingerprint", fingerprint);
    }
    assertFalse(Files.exists(published.resolve("mesh.key")));
    Files.copy(authority.resolve("mesh.key"), gateway.resolve("mesh.key"));
    Commands.expect(
        0,
        "web init --url=https://pay.example.org",
        "--status-host=" + HOST,
        "--dir=" + folder.resolve("web"),
        "--committee=" + authority.resolve("committee.json"),
        "--certificate=" + folder.resolve("tls.crt"),
        "--key=" + folder.resolve("tls.key"));
    return authority.resolve("committee.json");
  }

  /** Moves the site's two networks to the test's. */
  private Path buildSite() throws IOException {
    Files.writeString(folder.resolve("site.toml"), EVENT);
    Commands.expect(0, "site build", "--dir", folder);
    Path desk = folder.resolve("desk");
    Bundle.read(folder.resolve("bundles/desk.zip")).unpack(desk);
    for (Path file : FileTrees.walk(desk)) {
      if (file.toString().matches(".*\\.(toml|json)")) {
        Files.writeString(file, Files.readString(file).replaceAll("10\\.7[78]\\.0\\.1\\b", HOST));
      }
    }
    return desk.resolve("gateway-1/committee.json");
  }

  /**
   * Follows "Prepare the files" of docs/operate/containers.md, and takes the containers' settings
   * from these files. render.sh checks that the manifests are the chart's output.
   */
  private Path contain(String... files) throws IOException {
    Path committee = init();
    PinnedTls identity = PinnedTls.create();
    OwnerOnlyFiles.writeDurably(folder.resolve("gateway-identity.pem"), identity.pem());
    Files.writeString(folder.resolve("gateway-certificate.pem"), identity.certificatePem());
    Files.move(folder.resolve("gateway/token"), folder.resolve("gateway-token"));
    OwnerOnlyFiles.writeDurably(folder.resolve("desk-token"), "0123456789abcdef".repeat(4));
    for (String file : files) {
      VARIABLE
          .matcher(Files.readString(CONTAINERS.resolve(file)))
          .results()
          .forEach(each ->
              environment.put(
                  each.group(1),
                  each.group(2)
                      .replace("/run/secrets", folder.toString())
                      .replaceFirst("//[a-z-]+:", "//" + HOST + ":")));
    }
    return committee;
  }

  /** Returns the bodies of all responses. A mesh port just closes the connection. */
  private static String curl(String... arguments) throws IOException {
    List<String> command =
        Commands.words("curl --silent --insecure --noproxy * --max-time 30", List.of(arguments));
    return new String(new ProcessBuilder(command).start().getInputStream().readAllBytes(), UTF_8);
  }
}

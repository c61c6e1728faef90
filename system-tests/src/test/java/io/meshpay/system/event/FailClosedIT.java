package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FaultyDisk;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.toml.TomlMapper;

/**
 * Removes, empties and corrupts each secret and security setting of servers that have run with it.
 */
@Execution(ExecutionMode.SAME_THREAD)
final class FailClosedIT {
  private static final String EVENT =
      """
      version = 1
      cashier = [{name = "cashier-1", limit = 100}]
      stall = [{name = "Tea", feePercent = 5, iban = "cash"}]
      event = {name = "Fair", currency = "EUR", country = "DE", timeZone = "Asia/Tokyo", balanceCap = 150}
      organiser = {name = "Association", iban = "cash", logins = ["organiser-1"]}
      """;
  private static final String TOKEN = "0123456789abcdef";
  private static final TomlMapper TOML = new TomlMapper();
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private static Path folder;
  private static TestSite site;
  private static Map<String, Server> servers;

  private enum Damage {
    REMOVED,
    DANGLING_LINK,
    /** A link to itself, which unlike a file mode stops root too. */
    UNREADABLE,
    DIRECTORY,
    EMPTY,
    ZEROED,
    TRUNCATED;

    void create(Path file, byte[] original) throws IOException {
      switch (this) {
        case REMOVED -> {}
        case DANGLING_LINK -> Files.createSymbolicLink(file, Path.of("unmounted/secret"));
        case UNREADABLE -> Files.createSymbolicLink(file, file);
        case DIRECTORY -> Files.createDirectory(file);
        case EMPTY -> OwnerOnlyFiles.write(file, new byte[0]);
        case ZEROED -> OwnerOnlyFiles.write(file, new byte[original.length]);
        case TRUNCATED -> OwnerOnlyFiles.write(file, Arrays.copyOf(original, 9));
      }
    }
  }

  @BeforeAll
  static void runEachServerOnceWithEveryProtection() throws Exception {
    site = TestSite.event(folder, EVENT, "desk", "a", "b", "c", "gate");
    servers =
        Map.of(
            "authority", site.authority(1),
            "machine", site.convertToCluster(2, new ClusterShape(1, 1, 1)).getFirst(),
            "gateway", site.gateway(),
            "web", webNodeOn("desk"),
            "gate", webNodeOn("gate"));
    FaultyDisk.run(
        Commands.words(
                "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=localhost -addext subjectAltName=DNS:localhost",
                "-keyout",
                folder.resolve("key"),
                "-out",
                folder.resolve("pem"))
            .toArray());
    Server web = server("web");
    addCertificate(web, "tls", "public");
    set(web, "url", "https://localhost");
    set(web, "demo", false);
    set(
        web,
        "desk.gateway",
        "https://127.0.0.1:"
            + Objects.requireNonNull(GatewayConfig.read(site.gateway().config()).http().tls())
                .port());
    set(web, "desk.certificate", "pinned.pem");
    Files.writeString(web.file("pinned.pem"), PinnedTls.read(web.file("tls.pem")).certificatePem());
    site.launchWitnesses("desk", "a", "b", "c");
    for (String name : List.of("authority", "machine", "gateway", "web")) {
      runWithProtectedStatusPort(server(name));
    }
  }

  private static void runWithProtectedStatusPort(Server server) throws Exception {
    String section = kind(server).equals("authority") ? "http" : "status";
    int port = TestSite.freePort();
    set(server, section + ".port", port);
    set(server, section + ".tokenFile", "status.token");
    PemFiles tls = addCertificate(server, section, "status");
    StatusAccess access =
        new StatusAccess(Files.writeString(server.file("status.token"), TOKEN), tls);
    try (var _ = server.launch();
        StatusClient client = access.client("127.0.0.1", port)) {
      Poll.until(() -> !server.isAlive() || Files.exists(baseline(server)));
      assertTrue(server.isAlive(), () -> server.awaitExit().toString());
      double expiry = (double) TlsIdentity.read(tls, null).expiry().getEpochSecond();
      assertTrue(
          client
              .metrics(TIMEOUT)
              .contains("meshpay_status_certificate_expiry_timestamp_seconds " + expiry));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    site.close();
  }

  @ParameterizedTest
  @CsvSource({
    "authority, authority.toml",
    "authority, authority.key",
    "authority, mesh.key",
    "authority, status.token",
    "authority, status.pem",
    "authority, status.key",
    "machine, authority.key",
    "machine, mesh.key",
    "machine, cluster.pem",
    "machine, status.token",
    "machine, status.pem",
    "machine, status.key",
    "gateway, gateway.toml",
    "gateway, gateway.wallet",
    "gateway, mesh.key",
    "gateway, token",
    "gateway, till.token",
    "gateway, console.token",
    "gateway, tls.pem",
    "gateway, site.secret",
    "gateway, site-plan.json",
    "gateway, ../witness.key",
    "gateway, status.token",
    "gateway, status.pem",
    "gateway, status.key",
    "web, web.toml",
    "web, mesh.key",
    "web, public.pem",
    "web, public.key",
    "web, till.token",
    "web, console.token",
    "web, pinned.pem",
    "web, tls.pem",
    "web, status.token",
    "web, status.pem",
    "web, status.key",
    "gate, gateway.pem"
  })
  void damagedFileIsRefused(String name, String file) throws IOException {
    Server server = server(name);
    Path path = server.file(file).normalize();
    for (Damage damage : Damage.values()) {
      if (damage == Damage.TRUNCATED
          && name.equals("web")
          && file.matches("(till|console).token")) {
        continue; // The node only presents these, and the gateway rejects a wrong one.
      }
      try (var _ = damage(path, damage)) {
        assertRefused(damage, path, run(server));
        if (damage == Damage.REMOVED) {
          assertCheckFails(server, damage, path);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "authority, authority.key, authority passphrase --config, authority.toml",
    "gateway, gateway.wallet, wallet passphrase --wallet, gateway.wallet"
  })
  void damagedPassphraseIsRefused(String name, String key, String encrypt, String argument)
      throws IOException {
    Server server = server(name);
    Path file = server.file("passphrase");
    OwnerOnlyFiles.writeDurably(file, TOKEN);
    try (var _ = keep(server.file(key))) {
      Commands.expect(0, encrypt, server.file(argument), "--new-passphrase-file", file);
      List<String> words =
          Commands.words(name + " run", "--config", server.config(), "--passphrase-file", file);
      for (Damage damage : Damage.values()) {
        try (var _ = damage(file, damage)) {
          // A shorter passphrase cannot be told from a corrupt key.
          assertRefused(damage, damage == Damage.TRUNCATED ? "wrong passphrase" : file, words);
        }
      }
    }
  }

  @Test
  void damagedDatabasePasswordIsRefused() throws IOException {
    Server gateway = site.gateway();
    Path file = gateway.file("database.password");
    OwnerOnlyFiles.writeDurably(file, TOKEN);
    List<String> words =
        Commands.words(
            "gateway run",
            "--wallet",
            gateway.file("gateway.wallet"),
            "--committee",
            gateway.file("committee.json"),
            "--database=jdbc:postgresql://127.0.0.1:" + TestSite.freePort() + "/meshpay",
            "--database-password-file",
            file);
    // Only the database can reject a shorter password.
    for (Damage damage : EnumSet.complementOf(EnumSet.of(Damage.TRUNCATED))) {
      try (var _ = damage(file, damage)) {
        assertRefused(damage, file, words);
      }
    }
  }

  @Test
  void damagedWitnessKeyIsRefused() throws IOException {
    Path key = site.file("witness.key");
    for (Damage damage : Damage.values()) {
      try (var _ = damage(key, damage)) {
        assertRefused(damage, key, Commands.words("site witness --dir", site.file("")));
        assertRefused(damage, key, Commands.words("site check --dir", site.file("")));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "authority, http.tokenFile",
    "authority, http.certificate http.key",
    "authority, http.key",
    "machine, http.tokenFile",
    "machine, http.certificate http.key",
    "machine, cluster.tls",
    "gateway, status.tokenFile",
    "gateway, status.certificate status.key",
    "gateway, site.secretFile",
    "web, status.tokenFile",
    "web, status.certificate status.key",
    "web, tls.key",
    "web, desk.certificate",
    "web, desk.tokenFile",
    "gate, gateway.certificate",
    "gate, gateway.tokenFile"
  })
  void damagedSettingIsRefused(String name, String keys) throws IOException {
    Server server = server(name);
    for (Object value : Arrays.<@Nullable Object>asList(null, "", 7)) {
      try (var _ = keep(server.config())) {
        for (String key : keys.split(" ", -1)) {
          set(server, key, value);
        }
        assertRefused(value, kind(server) + ".toml", run(server));
        assertCheckFails(server, value, kind(server) + ".toml");
      }
    }
  }

  @Test
  void gatewayWithoutTokenSettingsServesNoApi() throws Exception {
    Server gateway = site.gateway();
    try (var _ = keep(gateway.config())) {
      for (String key :
          List.of("http.tokenFile", "scopes.till", "scopes.console", "tls.identity")) {
        set(gateway, key, null);
      }
      try (var _ = gateway.launch().awaitListening()) {
        assertEquals(403, gateway.get("/credits").status());
      }
    }
  }

  @Test
  void onlyDeletingTheBaselineGivesUpTheMeshKey() throws Exception {
    Server server = server("authority");
    for (Damage damage : Damage.values()) {
      try (var _ = damage(server.file("mesh.key"), Damage.REMOVED);
          var _ = damage(baseline(server), damage)) {
        if (damage == Damage.REMOVED) {
          server.launch().stop();
        } else {
          assertRefused(damage, baseline(server), run(server));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"authority", "gateway", "web"})
  void aServerThatCannotRecordItsProtectionsStops(String name) throws IOException {
    try (var _ = damage(baseline(server(name)), Damage.REMOVED)) {
      assertStopsWithoutWriting(baseline(server(name)), server(name));
    }
  }

  @Test
  void aMachineThatCannotCountItsRunsStops() throws IOException {
    assertStopsWithoutWriting(server("machine").file("data/runs"), server("machine"));
  }

  /** A directory in place of the file's draft stops root too. */
  private static void assertStopsWithoutWriting(Path file, Server server) throws IOException {
    Path draft = DurableFiles.draftOf(file);
    Files.deleteIfExists(draft);
    Files.createDirectory(draft);
    try {
      assertRefused("unwritable", "cannot write " + file, run(server));
    } finally {
      Files.delete(draft);
    }
  }

  @Test
  void refusalNamesEveryLostProtection() throws IOException {
    Server server = server("authority");
    try (var _ = keep(server.config());
        var _ = damage(server.file("mesh.key"), Damage.REMOVED)) {
      set(server, "http.tokenFile", null);
      assertRefused(Damage.REMOVED, "http.tokenFile", run(server));
      assertRefused(Damage.REMOVED, server.file("mesh.key"), run(server));
    }
  }

  @Test
  void siteCheckNamesALostMeshKey() throws IOException {
    Path key = site.gateway().file("mesh.key");
    try (var _ = damage(key, Damage.REMOVED)) {
      assertRefused(
          Damage.REMOVED, key, Commands.words("site check --timeout=1 --dir", site.file("")));
    }
  }

  @Test
  void danglingLinkIsRefusedAtTheFirstStart() throws IOException {
    Server unused = site.authority(3);
    try (var _ = damage(unused.file("mesh.key"), Damage.DANGLING_LINK)) {
      assertRefused(Damage.DANGLING_LINK, unused.file("mesh.key"), run(unused));
    }
  }

  @Test
  void backupIsNotServedWithoutTheMeshKey() throws IOException {
    Server server = server("authority");
    server.expect(0, "authority backup", "--to", folder.resolve("backup"));
    try (var _ = keep(server.config());
        var _ = damage(server.file("mesh.key"), Damage.REMOVED)) {
      set(server, "data", folder.resolve("backup").toString());
      assertRefused(Damage.REMOVED, server.file("mesh.key"), run(server));
    }
  }

  @Test
  void checkOfARunningMachineFindsWhatWouldStopARestart() throws Exception {
    try (Server server = server("machine").launch()) {
      for (String file : List.of("mesh.key", "cluster.pem", "status.key")) {
        try (var _ = damage(server.file(file), Damage.REMOVED)) {
          assertCheckFails(server, Damage.REMOVED, server.file(file));
        }
      }
    }
  }

  private static void assertCheckFails(Server server, @Nullable Object damage, Object named)
      throws IOException {
    if (!kind(server).equals("gateway")) {
      String command = kind(server).equals("web") ? "web check --timeout=1" : "authority check";
      assertRefused(damage, named, Commands.words(command, "--config", server.config()));
    }
  }

  private static void assertRefused(@Nullable Object damage, Object named, List<String> words)
      throws IOException {
    Map<Path, String> before = baselines();
    CommandRun run =
        assertTimeoutPreemptively(
            TIMEOUT, () -> CommandRun.of(words.toArray(String[]::new)), damage + ": " + words);
    String context = damage + ": " + words + ": " + run;
    assertNotEquals(0, run.exitCode(), context);
    assertTrue((run.out() + run.err()).contains(named.toString()), context);
    assertEquals(before, baselines(), context);
  }

  private static Map<Path, String> baselines() throws IOException {
    Map<Path, String> contents = new HashMap<>();
    for (Server server : servers.values()) {
      if (Files.isRegularFile(baseline(server))) {
        contents.put(baseline(server), Files.readString(baseline(server)));
      }
    }
    return contents;
  }

  /** Returns what restores the file. */
  private static Closeable keep(Path file) throws IOException {
    byte[] original = Files.readAllBytes(file);
    return () -> {
      Files.deleteIfExists(file);
      OwnerOnlyFiles.write(file, original);
    };
  }

  private static Closeable damage(Path file, Damage damage) throws IOException {
    Closeable restore = keep(file);
    byte[] original = Files.readAllBytes(file);
    Files.delete(file);
    damage.create(file, original);
    return restore;
  }

  /** Changes a setting such as {@code http.port}; null removes it. */
  private static void set(Server server, String key, @Nullable Object value) {
    ObjectNode root = (ObjectNode) TOML.readTree(server.config());
    int dot = key.indexOf('.');
    ObjectNode table = dot < 0 ? root : root.withObjectProperty(key.substring(0, dot));
    if (value == null) {
      table.remove(key.substring(dot + 1));
    } else {
      table.putPOJO(key.substring(dot + 1), value);
    }
    TOML.writeValue(server.config(), root);
  }

  private static PemFiles addCertificate(Server server, String section, String name)
      throws IOException {
    set(server, section + ".certificate", name + ".pem");
    set(server, section + ".key", name + ".key");
    return new PemFiles(
        Files.copy(folder.resolve("pem"), server.file(name + ".pem")),
        Files.copy(folder.resolve("key"), server.file(name + ".key")));
  }

  private static Path baseline(Server server) {
    return server.file(
        switch (kind(server)) {
          case "authority" -> "data/security-baseline";
          case "gateway" -> "gateway.wallet.security-baseline";
          default -> "security-baseline";
        });
  }

  private static List<String> run(Server server) {
    return Commands.words(kind(server) + " run", "--config", server.config());
  }

  private static String kind(Server server) {
    return server.name().replaceFirst("-.*", "");
  }

  private static Server server(String name) {
    return Objects.requireNonNull(servers.get(name));
  }

  private static Server webNodeOn(String machine) {
    return site.servers().stream()
        .filter(
            each -> kind(each).equals("web") && each.config().startsWith(folder.resolve(machine)))
        .findFirst()
        .orElseThrow();
  }
}

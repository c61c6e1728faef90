package io.meshpay.site.setup.build;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.command.SiteCommand;
import io.meshpay.site.setup.build.SiteBuild.AuthorityChange;
import io.meshpay.site.setup.build.SiteBuild.Change;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.plan.EditedSite;
import io.meshpay.site.setup.plan.SiteTemplate;
import io.meshpay.testing.Seed;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("system")
final class SiteBuildTest {
  private static final List<String> MACHINES = List.of("desk", "north", "east", "south", "west");

  @TempDir private Path root;
  private Path directory;
  private EditedSite site;
  private SiteBuild build;

  @BeforeEach
  void buildAFestivalWithTwoAccessPoints() throws Exception {
    directory = root.resolve("site");
    site =
        EditedSite.of(SiteTemplate.FESTIVAL, directory)
            .replace(
                "[\"authority\"]", "[\"authority\", \"access-point\"]\nvisitorRadio = \"wlan1\"");
    build = new SiteBuild(directory);
    assertEquals(MACHINES, changed(build.run()));
  }

  private static List<String> changed(SiteBuild.Result result) {
    return result.bundles().stream()
        .filter(each -> each.change() != Change.UNCHANGED)
        .map(each -> each.manifest().name())
        .toList();
  }

  private Bundle bundle(String machine) throws IOException {
    return Bundle.read(directory.resolve("bundles/" + machine + ".zip"));
  }

  /** Returns the contents of all generated files. */
  private Map<String, String> generated() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!directory.equals(file.getParent())) {
          contents.put(
              directory.relativize(file).toString(),
              HexFormat.of().formatHex(Files.readAllBytes(file)));
        }
      }
    }
    return contents;
  }

  private List<String> differences(Map<String, String> before) throws IOException {
    return generated().entrySet().stream()
        .filter(each -> !each.getValue().equals(before.get(each.getKey())))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void assertRefused(String remedy, Executable action) throws IOException {
    Map<String, String> before = generated();
    String message = assertThrows(Exception.class, action).toString();
    assertTrue(message.contains(remedy), message);
    assertEquals(before, generated());
  }

  private List<String> holdersOf(String secret) throws IOException {
    List<String> holders = new ArrayList<>();
    for (String machine : MACHINES) {
      Bundle bundle = bundle(machine);
      if (bundle.manifest().files().stream()
          .anyMatch(each -> new String(bundle.content(each.path()), UTF_8).contains(secret))) {
        holders.add(machine);
      }
    }
    return holders;
  }

  private String key(String name) throws IOException {
    return Files.readString(directory.resolve("keys").resolve(name)).strip();
  }

  @Test
  void theStaffPortOnLoopbackMovesOnlyForAWitness() throws Exception {
    assertStaffPort(7409, "'authority', ", 3);
    assertStaffPort(7407, "'authority', ", 0);
    assertStaffPort(7407, "", 4);
  }

  private void assertStaffPort(int port, String deskRole, int otherAuthorities) throws Exception {
    directory = Files.createDirectory(root.resolve("loopback-" + otherAuthorities));
    site =
        new EditedSite(directory)
            .write(
                """
                version = 1
                event = {name = "Fair", currency = "EUR", country = "DE", timeZone = "UTC", balanceCap = 150}
                organiser = {name = "Association", logins = ["chair"]}
                web = {domain = "localhost"}
                network = {link = "loopback"}
                """);
    site.append(
        "[[machine]]\nname = 'desk'\nroles = [" + deskRole + "'gateway', 'desk', 'access-point']");
    site.append("[[machine]]\nname = 'gate'\nroles = ['access-point']");
    for (int i = 0; i < otherAuthorities; i++) {
      site.append("[[machine]]\nname = 'm" + i + "'\nroles = ['authority']");
    }
    var _ = new SiteBuild(directory).run();
    String desk = new String(bundle("desk").content("web-1/web.toml"), UTF_8);
    String gate = new String(bundle("gate").content("web-2/web.toml"), UTF_8);
    assertTrue(desk.contains("port = " + port), desk);
    assertTrue(gate.contains("https://127.0.0.1:" + port), gate);
  }

  @Test
  void eachBundleHasOnlyItsOwnSecrets() throws Exception {
    for (String name :
        List.of(
            "site.secret", "gateway.wallet", "token", "console.token", "tls.pem", "test.seed")) {
      assertEquals(List.of("desk"), holdersOf(key(name)), name);
    }
    for (int number = 1; number <= 4; number++) {
      assertEquals(List.of(MACHINES.get(number)), holdersOf(key("authority-" + number + ".key")));
    }
    assertEquals(List.of("desk", "north"), holdersOf(key("till.token")));
    assertEquals(List.of("desk", "north"), holdersOf(key("../privkey.pem")));
    for (Logins.Credential login : Logins.read(directory).logins()) {
      assertEquals(List.of(), holdersOf(login.code()));
    }
    for (String file : generated().keySet()) {
      assertFalse(FilePermissions.isOpenToOthers(directory.resolve(file)), file);
    }
  }

  @Test
  void theServicesAndThePrintPackAgree() throws Exception {
    Path machine = root.resolve("machine");
    bundle("north").unpack(machine);
    bundle("desk").unpack(machine);
    AuthorityConfig authority = AuthorityConfig.read(machine.resolve("authority-1/authority.toml"));
    GatewayConfig gateway = GatewayConfig.read(machine.resolve("gateway-1/gateway.toml"));
    WebConfig far = WebConfig.read(machine.resolve("web-2/web.toml"));
    GatewayConfig.Tls tls = requireNonNull(gateway.http().tls());
    GatewayConfig.Site custody = requireNonNull(gateway.site());
    assertEquals("wlan0", authority.mesh().networkInterface());
    assertEquals(WebConfig.Reads.OWNER, far.reads());
    assertEquals(
        "https://" + tls.host() + ":" + tls.port(), requireNonNull(far.gateway()).url().toString());

    Logins.Credential till = Logins.read(directory).till("tea", 1);
    SitePlan.PlannedTerminal planned =
        SitePlan.read(custody.plan()).stalls().getFirst().terminals().getFirst();
    assertEquals(CustodialKeys.loginHash(till.code()), planned.loginHash());
    String cards = Files.readString(directory.resolve("print/logins.html"));
    assertTrue(cards.contains("https://pay.example.org/till#login=" + till.code()));
    assertTrue(cards.contains(planned.pin()));
    String address = Address.format(CustodialKeys.read(custody.secretFile()).stallAccount("tea"));
    assertTrue(Files.readString(directory.resolve("print/stickers.html")).contains(address));
  }

  @Test
  void channelsAreDistinctAndAddressesStay() throws Exception {
    MachineManifest desk = bundle("desk").manifest();
    assertEquals(
        List.of(1, 6, 11),
        Arrays.asList(
            requireNonNull(desk.network().mesh()).channel(),
            requireNonNull(desk.accessPoint()).channel(),
            requireNonNull(bundle("north").manifest().accessPoint()).channel()));
    String extra =
        "[[machine]]\nname = \"%s\"\nroles = \"access-point\"\nvisitorCable = \"eth1\"\n";
    site.replace("[[machine]]", extra.formatted("gate") + "[[machine]]");
    build.run();
    assertEquals(desk.machines(), bundle("desk").manifest().machines().subList(0, 5));

    site.replace(extra.formatted("gate"), extra.formatted("stage"));
    assertEquals(List.of("gate"), build.run().removedMachines());
    assertEquals("10.78.0.7", bundle("stage").manifest().machine().address());
    assertFalse(Files.exists(directory.resolve("bundles/gate.zip")));
  }

  @Test
  void buildingAgainChangesOnlyWhatWasEdited() throws Exception {
    Map<String, String> before = generated();
    site.append("# A comment.");
    assertEquals(List.of(), changed(build.run()));
    assertEquals(before, generated());

    site.replace("feePercent = 5", "feePercent = 6");
    assertEquals(List.of("desk"), changed(build.run()));
    assertEquals(List.of("bundles/desk.zip", "keys/build.json"), differences(before));

    site.replace("name = \"east\"", "name = \"east\"\ninterface = \"wlp2s0\"");
    assertEquals(List.of("east"), changed(build.run()));
  }

  @Test
  void refusesEditsThatWouldLoseMoneyOrWallets() throws Exception {
    String correct = site.text();
    String[][] edits = {
      {"\"EUR\"", "\"CHF\"", "restore \"EUR\""},
      {"pay.example.org", "shop.example.org", "restore \"pay.example.org\""},
      {"link = \"mesh\"", "link = \"cable\"", "restore \"mesh\""},
      {"name = \"desk\"", "name = \"office\"", "the gateway cannot move"},
      {"name = \"Tea\"", "name = \"Chai\"", "give it id = \"tea\""},
    };
    for (String[] edit : edits) {
      site.write(correct).replace(edit[0], edit[1]);
      assertRefused(edit[2], build::run);
    }
    Logins logins = Logins.read(directory);
    site.replace("name = \"Chai\"", "name = \"<Chai>\"\nid = \"tea\"");
    assertEquals(List.of("desk"), changed(build.run()));
    assertEquals(logins, Logins.read(directory));
    assertFalse(Files.readString(directory.resolve("print/logins.html")).contains("<Chai>"));

    assertRefused("still listed", () -> build.run(List.of(), List.of("tea")));
    site.replace("id = \"tea\"", "");
    assertEquals(List.of("desk"), changed(build.run(List.of(), List.of("tea"))));
  }

  @Test
  void anAuthorityKeepsItsNumberAndALaterOneGetsNoKey() throws Exception {
    String first = site.text();
    Bundle west = bundle("west");
    site.replace("name = \"west\"", "name = \"stage\"");
    assertEquals(new AuthorityChange("stage", "west", false), build.run().authorityChange());
    MachineManifest stage = bundle("stage").manifest();
    assertEquals(
        Map.of(
            "authority-1",
            "north",
            "authority-2",
            "east",
            "authority-3",
            "south",
            "authority-5",
            "stage"),
        stage.authorities());
    assertFalse(stage.files().stream().anyMatch(each -> each.path().endsWith("authority.key")));
    assertNull(build.run().authorityChange());

    site.write(first);
    assertEquals(new AuthorityChange("west", "stage", true), build.run().authorityChange());
    assertEquals(west.digest(), bundle("west").digest());

    site.replace("name = \"west\"", "name = \"gate\"");
    StringWriter printed = new StringWriter();
    assertEquals(
        0,
        new CommandLine(new SiteCommand())
            .setOut(new PrintWriter(printed, true))
            .execute("build", "--dir", directory.toString()));
    assertTrue(
        printed
            .toString()
            .contains(
                """
                The role "authority" moves from west to gate. Copy each bundle to its machine, and change the committee:
                  1. On desk, north, east, south: sudo meshpay site install MACHINE.zip
                  2. On gate: sudo meshpay site replace gate.zip
                  3. Approve its plan on the machines that it names, and repeat that command.
                  4. On west, unless it is lost: sudo meshpay site install --undo
                """),
        printed::toString);
    assertEquals("gate", bundle("gate").manifest().authorities().get("authority-6"));
  }

  @Test
  void refusesUnsafeChangesOfAuthorities() throws Exception {
    String first = site.text();
    site.replace("\"west\"", "\"a\"").replace("\"south\"", "\"b\"");
    assertRefused("only one authority", build::run);
    site.replace("\"EUR\"", "\"CHF\"");
    assertRefused("these 2 mistakes", build::run);
    site.write(first).replace("[\"authority\", \"access-point\"]", "[\"access-point\"]");
    assertRefused("needs four authority machines", build::run);
    site.write(first);
    for (String machine : List.of("west", "south", "east")) {
      site.replace('"' + machine + '"', "\"new-" + machine + '"');
      build.run();
    }
    site.replace("\"north\"", "\"new-north\"");
    assertRefused("keep the role on one of north, east, south, west", build::run);
  }

  @Test
  void replacesOneLoginAndNeverRevivesAnOldOne() throws Exception {
    Logins first = Logins.read(directory);
    assertRefused("did you mean till/tea/1?", () -> build.run(List.of("till/tea1"), List.of()));
    assertEquals(List.of("desk"), changed(build.run(List.of("till/tea/1"), List.of())));
    Logins second = Logins.read(directory);
    assertNotEquals(first.till("tea", 1).code(), second.till("tea", 1).code());
    assertEquals(first.cashier("cashier-1"), second.cashier("cashier-1"));

    site.replace("cashier-1", "cashier-2");
    build.run();
    site.replace("cashier-2", "cashier-1");
    build.run();
    assertNotEquals(first.cashier("cashier-1"), Logins.read(directory).cashier("cashier-1"));
  }

  @Test
  void anInterruptedBuildIsCompletedAndStillReported() throws Exception {
    site.replace("Summer Festival", "Autumn Fair").replace("tills = 1", "tills = 2");
    Path obstacle = Files.createDirectories(directory.resolve("bundles/south.zip.draft/x"));
    assertThrows(IOException.class, build::run);
    Bundle early = bundle("desk");
    assertEquals("Autumn Fair", early.manifest().site().name());

    Files.delete(obstacle);
    assertEquals(MACHINES, changed(build.run()));
    assertEquals(early.digest(), bundle("desk").digest());
  }

  @Test
  void neverGeneratesAKeyAgain() throws Exception {
    try (var _ = DirectoryGuard.lock(directory)) {
      assertRefused("wait for it", build::run);
    }
    Path secret = directory.resolve("keys/site.secret");
    Files.writeString(secret, CustodialKeys.generateSecret());
    assertRefused("site.secret is damaged", build::run);
    Files.delete(secret);
    assertRefused("site.secret is missing", build::run);
    StagedDirectory.deleteTree(directory.resolve("keys"));
    assertRefused("copy it back", build::run);
  }

  @Test
  void erasesKeysOnlyAfterCheckingTheirCopy() throws Exception {
    Path copy = root.resolve("copy");
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
    assertRefused("First copy", () -> KeyEraser.erase(directory, null));
    assertRefused("outside", () -> KeyEraser.erase(directory, directory));
    Files.writeString(copy.resolve("keys/logins.json"), "");
    assertRefused("is not a copy", () -> KeyEraser.erase(directory, copy));
    Files.write(
        copy.resolve("keys/logins.json"),
        Files.readAllBytes(directory.resolve("keys/logins.json")));

    KeyEraser.erase(directory, copy);
    assertEquals(Map.of(), generated());
    assertEquals("NO_KEYS", assertThrows(CommandFailure.class, build::run).code());
    assertEquals(List.of(), changed(new SiteBuild(copy).run()));
  }

  @Test
  void aDamagedBundleIsRefusedOrReadsTheSame() throws Exception {
    Bundle original = bundle("north");
    byte[] zip = Files.readAllBytes(directory.resolve("bundles/north.zip"));
    Path file = root.resolve("damaged.zip");
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < 500 * Seed.ROUNDS; round++) {
      Files.write(file, Arrays.copyOf(zip, random.nextInt(zip.length)));
      assertThrows(IOException.class, () -> Bundle.read(file));

      byte[] flipped = zip.clone();
      flipped[random.nextInt(zip.length)] ^= (byte) (1 << random.nextInt(8));
      Files.write(file, flipped);
      try {
        Bundle read = Bundle.read(file);
        assertEquals(original.manifest(), read.manifest());
        for (MachineManifest.Entry entry : read.manifest().files()) {
          assertTrue(Arrays.equals(original.content(entry.path()), read.content(entry.path())));
        }
      } catch (IOException e) {
        assertTrue(e.toString().contains("copy it again"), e::toString);
      }
    }
  }

  @Test
  void refusesANewerOrUnsafeManifest() throws Exception {
    String json = new String(bundle("north").manifest().toJson(), UTF_8);
    for (String[] edit :
        new String[][] {
          {"\"version\" : 2", "\"version\" : 3", "version 3"},
          {"authority-1/mesh.key", "../mesh.key", "invalid path"},
          {"wlan1", "wlan1\\nExecStart=x", "invalid interface"}
        }) {
      byte[] edited = json.replace(edit[0], edit[1]).getBytes(UTF_8);
      assertRefused(edit[2], () -> MachineManifest.parse(edited, MachineManifest.FILE));
    }
  }
}

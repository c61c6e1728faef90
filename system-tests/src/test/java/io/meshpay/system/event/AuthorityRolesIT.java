package io.meshpay.system.event;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.cli.MeshPayCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.close.HandoverDisk;
import io.meshpay.site.setup.close.KeyRotation;
import io.meshpay.site.setup.close.MachineHandover;
import io.meshpay.site.setup.close.RefundHost;
import io.meshpay.site.setup.close.ServiceControl;
import io.meshpay.site.setup.install.AuthorityReplacement;
import io.meshpay.site.setup.install.Installer;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.LinuxHost.Exit;
import io.meshpay.site.setup.install.SiteRestore;
import io.meshpay.site.witness.LogWitness;
import io.meshpay.site.witness.WitnessGroup;
import io.meshpay.system.event.EventPeople.Visitor;
import io.meshpay.system.event.ExpectedBooks.StallBook;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An organiser adds, moves and removes authorities in site.toml while the site sells. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
@SuppressWarnings("NullAway.Init") // Each test sets the fields.
final class AuthorityRolesIT {
  private static final String EVENT =
      """
      version = 1
      cashier = [{name = "cashier-1", limit = 500}]
      stall = [{name = "tea", feePercent = 0, iban = "cash"}]
      event = {name = "Fair", currency = "EUR", country = "DE", timeZone = "Europe/Berlin", balanceCap = 150}
      organiser = {name = "Association", iban = "cash", logins = ["organiser-1"]}
      web = {domain = "localhost"}
      network = {link = "loopback", firstPort = PORT}
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final Map<String, String> roles = new LinkedHashMap<>();
  private final Map<String, Server> units = new HashMap<>();
  private final Map<String, LogWitness> witnesses = new HashMap<>();
  private final StallBook tea = new StallBook("tea", 0, "cash");
  private final Visitor visitor = new Visitor(Duration.ZERO);
  private boolean hasWitnesses = true;
  private int firstPort;
  private TestSite site;
  private EventPeople people;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void theCommitteeTheLogAndLaterBundlesFollow() throws Exception {
    firstPort = FreePorts.consecutiveOnLoopback(AuthorityPorts.STRIDE * 7);
    roles.put("desk", "gateway desk access-point");
    List.of("north", "east", "south").forEach(each -> roles.put(each, "authority"));
    build("gate", "access-point");
    Path smallDesk = Files.copy(bundle("desk"), directory.resolve("small-desk.zip"));
    try (TestSite event = TestSite.in(directory)) {
      site = event;
      Bundle.read(bundle("desk")).unpack(directory.resolve("desk"));
      site.moveTo(directory.resolve("desk"));
      install("north", "east", "south", "gate", "desk");
      site.awaitReady();
      people = new EventPeople(site, new ExpectedBooks(), Seed.random());
      sell();

      promoteAnAccessPoint();
      assertRefused(
          "LOG_IN_USE", "desk", () -> new Installer(host("desk"), false).install(smallDesk, false));
      moveARole();
      returnAndRemove();
      replaceTheDesk(smallDesk);
      close();
    }
  }

  /** The bundles have the first committee, whose only member is then lost. */
  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aCommitteeGrowsFromOneAndThenLosesItsFirstMachine() throws Exception {
    hasWitnesses = false;
    firstPort = FreePorts.consecutiveOnLoopback(AuthorityPorts.STRIDE * 5);
    build("desk", "gateway desk access-point", "north", "authority");
    try (TestSite event = TestSite.in(directory)) {
      site = event;
      install("north");
      build("east", "authority");
      install("north");
      change("east");
      build("east", "access-point", "south", "authority");
      install("north");
      change("south", "east");
      build("gate", "authority");
      install("north", "south");
      change("gate");
      build("east", "authority");
      install("north", "south", "gate");
      change("east");

      site.authority(1).stop();
      StagedDirectory.deleteTree(directory.resolve("north"));
      CommandFailure alone = assertThrows(CommandFailure.class, () -> replace("north"));
      assertTrue(String.valueOf(alone.getMessage()).contains("--committee"), alone.getMessage());
      Path committee = directory.resolve("south/authority-3/committee.json");
      var _ = new AuthorityReplacement(host("north"), _ -> {}).run(bundle("north"), committee);
      change("north");
      Path known = directory.resolve("north/authority-1/committee.json");
      Poll.until(() -> CommitteeFile.read(known).epoch() == 6);
    }
  }

  @AfterEach
  void stopWitnesses() throws IOException {
    for (LogWitness each : witnesses.values()) {
      each.close();
    }
  }

  private void promoteAnAccessPoint() throws Exception {
    build("gate", "authority");
    assertEquals(List.of("north", "east", "south"), replace("gate").approvers());
    assertRefused(
        "OTHER_BUILD",
        "north",
        () -> approve("north", directory.resolve("bundles/gate.plan.json")));
    install("desk", "north", "east", "south");
    assertTrue(check().contains("authority-4 on gate is not in the committee"), this::check);
    sell();
    assertTrue(Files.notExists(directory.resolve("north/ledger-log")));
    change("gate");
    awaitHealth(4);
  }

  private void moveARole() throws Exception {
    Path oldNorth = Files.copy(bundle("north"), directory.resolve("old-north.zip"));
    build("south", "access-point", "stage", "authority");
    assertRefused("STILL_A_MEMBER", "south", () -> install("south"));
    assertRefused("NOT_ONE_CHANGE", "north", () -> replace("north"));
    install("stage", "north", "east", "gate", "desk");
    change("stage");
    install("south");
    assertRefused(
        "NOT_ONE_CHANGE",
        "north",
        () -> new AuthorityReplacement(host("north"), _ -> {}).run(oldNorth, null));
    awaitHealth(4);
  }

  private void returnAndRemove() throws Exception {
    // This first plan is abandoned for the next one.
    build("south", "authority", "east", "access-point");
    assertNotNull(replace("south").obstacle());
    build("east", "authority");
    install("north", "east", "gate", "stage", "desk");
    change("south");
    awaitHealth(5);

    build("east", "access-point", "tent", "access-point");
    install("north", "south", "gate", "stage", "desk", "tent");
    change("north");
    install("east");
    awaitHealth(4);
  }

  private void replaceTheDesk(Path smallDesk) throws Exception {
    site.stop(List.of(site.gateway(), site.web()));
    StagedDirectory.deleteTree(directory.resolve("desk"));
    SiteRestore restore = new SiteRestore(host("desk"), _ -> {});
    assertEquals(
        "OLD_BUNDLE",
        assertThrows(CommandFailure.class, () -> restore.run(smallDesk, null, null, true)).code());
    assertTrue(Files.notExists(directory.resolve("desk/gateway-1")));
    var _ = new Installer(host("desk"), false).install(bundle("desk"), true);
    assertEquals(SiteRestore.Outcome.NOTHING_LOST, restore.run(bundle("desk"), null, null, true));
    awaitHealth(4);
    // The refused attempt has left nothing in the ledger, such as the old bundle's stall.
    String actions = Files.readString(directory.resolve("desk/gateway-1/gateway.site-log"));
    assertEquals(
        1, actions.lines().filter(each -> each.contains("\"add-stall\"")).count(), actions);
  }

  /** The refund host is a machine that still has the directory of its former authority. */
  private void close() throws Exception {
    site.stop(site.servers());
    HandoverDisk disk =
        new HandoverDisk(Files.createDirectory(directory.resolve("usb")), bundle("desk"));
    Path host = directory.resolve("east");
    ServiceControl control =
        new ServiceControl() {
          @Override
          public void stop() {}

          @Override
          public void start(MachineManifest manifest) throws IOException {
            Files.write(host.resolve(MachineManifest.FILE), manifest.toJson());
          }
        };
    for (String machine : List.of("desk", "north", "east", "south", "gate", "stage")) {
      new MachineHandover(directory.resolve(machine), control).run(disk, _ -> {});
    }
    MachineManifest manifest =
        new RefundHost(host, control, _ -> {})
            .open(
                disk,
                new RefundHost.Options(
                    List.of(), null, null, "/backups", FreePorts.consecutiveOnLoopback(10)));
    site.moveTo(host);
    site.start();
    Committee rotated =
        new KeyRotation(host, manifest, List.of(), MeshPayCommand::commandLine, _ -> {}).run();
    assertEquals(
        Set.of("authority-1", "authority-3", "authority-4", "authority-5"),
        MachineManifest.namesOf(rotated));
    Poll.until(
        () -> CommitteeFile.read(site.file("web-1/committee.json")).epoch() == rotated.epoch());
    people.withdrawToBank(visitor, EventBank.iban(200));
    assertEquals(
        "3500", Commands.json(0, "site report", "--dir", host).at("/sections/0/units").asString());
  }

  private void sell() throws Exception {
    people.topUp("cashier-1", visitor, 5_00);
    people.buy(visitor, tea, 1_00);
  }

  private String check() {
    return Commands.run("site check", "--dir", directory.resolve("desk"), "--json").out();
  }

  private void awaitHealth(int copies) throws Exception {
    site.awaitReady();
    Poll.until(
        this::check,
        report -> {
          JsonNode json = JsonMapper.shared().readTree(report);
          return json.at("/health/ledgerCopies").asInt(0) == copies
              && json.at("/health/problems")
                  .findValuesAsString("code")
                  .equals(List.of("BACKUP_MISSING"))
              && report.contains(" is final");
        });
    sell();
  }

  /** Gives machines their roles, which spaces separate, and builds. */
  private void build(String... machinesAndRoles) throws IOException {
    for (int i = 0; i < machinesAndRoles.length; i += 2) {
      roles.put(machinesAndRoles[i], machinesAndRoles[i + 1]);
    }
    StringBuilder toml = new StringBuilder(EVENT.replace("PORT", "" + firstPort));
    roles.forEach((name, role) ->
        toml.append(
            "[[machine]]\nname = '%s'\nroles = ['%s']\n"
                .formatted(name, role.replace(" ", "', '"))));
    Files.writeString(directory.resolve("site.toml"), toml);
    Commands.json(0, "site build", "--dir", directory);
  }

  private Path bundle(String machine) {
    return directory.resolve("bundles/" + machine + ".zip");
  }

  private void install(String... machines) throws Exception {
    for (String machine : machines) {
      var _ = new Installer(host(machine), false).install(bundle(machine), false);
      restartWitness(machine);
    }
  }

  private AuthorityReplacement.Result replace(String machine) throws Exception {
    AuthorityReplacement.Result result =
        new AuthorityReplacement(host(machine), _ -> {}).run(bundle(machine), null);
    restartWitness(machine);
    return result;
  }

  private void approve(String machine, Path plan) throws Exception {
    Path data = directory.resolve(machine);
    MachineManifest manifest = MachineManifest.read(data);
    AuthorityReplacement.requireExpected(plan, manifest);
    Path config = data.resolve(AuthorityReplacement.authorityOf(manifest).settingsFile());
    Commands.json(0, "committee change approve", "--plan", plan, "--config", config, "--yes");
  }

  /**
   * Follows the manual's steps.
   *
   * @param leaving the machine of the authority that leaves, if the others are no quorum
   */
  private void change(String planner, String... leaving) throws Exception {
    AuthorityReplacement.Result planned = replace(planner);
    assertNotNull(planned.obstacle());
    List<String> staying = planned.approvers().stream().filter(roles::containsKey).toList();
    assertEquals(planned.approvers().size(), staying.size() + leaving.length);
    for (String machine : Stream.concat(staying.stream(), Stream.of(leaving)).toList()) {
      approve(machine, planned.plan());
    }
    assertNull(replace(planner).obstacle());
  }

  private void assertRefused(String code, String machine, Executable action) throws IOException {
    MachineManifest before = MachineManifest.read(directory.resolve(machine));
    assertEquals(code, assertThrows(CommandFailure.class, action).code());
    assertEquals(before, MachineManifest.read(directory.resolve(machine)));
  }

  /** An installation on loopback has no unit for it. */
  private void restartWitness(String machine) throws IOException {
    LogWitness old = witnesses.remove(machine);
    if (old != null) {
      old.close();
    }
    Path data = directory.resolve(machine);
    WitnessGroup group = WitnessGroup.read(data);
    if (hasWitnesses && group != null && group.member(machine) != null) {
      witnesses.put(machine, new LogWitness(data, group, requireNonNull(group.member(machine))));
    }
  }

  /** Returns a machine whose commands and units run in this JVM. */
  private LinuxHost host(String machine) throws IOException {
    Path root = directory.resolve("hosts/" + machine);
    Path data = Files.createDirectories(directory.resolve(machine));
    Files.createDirectories(root.resolve("run/systemd/system"));
    return new LinuxHost(
        root,
        data,
        root,
        System.getProperty("user.name"),
        command -> {
          if (command.getFirst().endsWith("/meshpay")) {
            CommandRun run = Commands.run(command.get(1), command.subList(2, command.size()));
            return new Exit(run.exitCode(), run.out() + run.err());
          }
          String answer = "";
          for (String unit : command) {
            if (unit.matches("meshpay-(authority|gateway|web)@.*")) {
              answer = assertDoesNotThrow(() -> systemctl(command.get(1), unit, data));
            }
          }
          return new Exit(0, answer);
        });
  }

  private String systemctl(String verb, String unit, Path data) throws Exception {
    Server server = units.get(unit);
    boolean isActive = server != null && server.isStarted();
    Path home = data.resolve(unit.replaceAll(".*@|\\.service", ""));
    String kind = unit.replaceAll("meshpay-|@.*", "");
    // An authority's settings differ from the bundle's only by the smaller account map.
    boolean isRestart = verb.equals("restart") && !kind.equals("authority");
    if (isActive && (isRestart || verb.matches("stop|disable"))) {
      requireNonNull(server).stop();
    }
    if ((isRestart || (verb.equals("start") && !isActive))
        && (kind.equals("web") || Files.exists(home.resolve("admitted")))) {
      Server added = site.add(home.resolve(kind + ".toml"));
      units.put(
          unit, (kind.equals("authority") ? added.set("accountsMax", 10_000) : added).launch());
    }
    return isActive ? "active" : "inactive";
  }
}

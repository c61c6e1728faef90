package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.cli.MeshPayCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.close.HandoverDisk;
import io.meshpay.site.setup.close.KeyRotation;
import io.meshpay.site.setup.close.MachineHandover;
import io.meshpay.site.setup.close.RefundHost;
import io.meshpay.site.setup.close.ServiceControl;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteBackup;
import io.meshpay.system.event.EventPeople.Visitor;
import io.meshpay.system.event.ExpectedBooks.StallBook;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * A site that has lost an authority moves to a refund host, where a visitor gets their money back.
 * The test starts the servers itself; {@code cli/packages/test-site.sh} does so with systemd.
 */
final class SiteCloseIT {
  private static final String EVENT =
      """
      version = 1
      [event]
      name = "Summer Festival"
      currency = "EUR"
      country = "DE"
      timeZone = "Europe/Berlin"
      balanceCap = 150
      [organiser]
      name = "Festival Association"
      iban = "%s"
      logins = ["organiser-1"]
      [[cashier]]
      name = "cashier-1"
      limit = 500
      [[stall]]
      name = "tea"
      feePercent = 10
      iban = "%s"
      """
          .formatted(EventBank.ORGANISER_IBAN, EventBank.iban(100));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final StallBook tea = new StallBook("tea", 1_000, EventBank.iban(100));
  private final ExpectedBooks books = new ExpectedBooks();

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void movesTheMoneyToOneHostAndRetiresTheOldKeys() throws Exception {
    try (TestSite site = TestSite.event(directory, EVENT, "north", "east", "south", "west")) {
      site.start();
      site.startWitnesses("north", "east", "south");
      EventPeople people = new EventPeople(site, books, Seed.random());
      Visitor early = new Visitor(Duration.ZERO);
      Visitor late = new Visitor(Duration.ZERO);
      people.topUp("cashier-1", early, 2_000);
      people.topUp("cashier-1", late, 3_000);
      CardCode card = CardCode.random(CustodialKeys.read(site.file("gateway-1/site.secret")));
      people.topUp("cashier-1", Address.format(card.account()), 2_000);
      site.authority(4).stop();
      people.buy(late, tea, 1_000);
      people.buy(card, tea, 250);
      people.withdrawToBank(early, EventBank.iban(200));
      Committee old = CommitteeFile.read(site.file("gateway-1/committee.json"));

      HandoverDisk disk = newDisk();
      Path host = Files.createDirectory(directory.resolve("host"));
      closeMachines(site, disk, host);
      MachineManifest manifest = open(host, disk, "west");
      assertTrue(manifest.authorities().size() > 1, "a restore looks for all authorities");
      site.moveTo(host);
      site.start();
      Committee rotated = rotate(host, manifest);

      assertEquals(3, rotated.members().size());
      for (AuthorityMember each : rotated.members()) {
        assertEquals(-1, old.indexOf(each.key()), each.name());
      }
      assertEquals(manifest, open(host, disk, "west"));
      assertEquals(rotated.id(), rotate(host, manifest).id());
      assertRefused(
          "ALREADY_OPENED", Files.createDirectory(directory.resolve("rival")), disk, "west");
      assertNeverVotes(site, "north", "authority-1");

      Poll.until(
          () -> CommitteeFile.read(site.file("web-1/committee.json")).epoch() == rotated.epoch());
      people.moveToPhone(card, late);
      people.withdrawToBank(late, EventBank.iban(201));
      payoutsWaitForABackup(site, people, host);
      payEveryone(people, host);
      recoverAWallet(site, Address.format(card.account()));
    }
  }

  /** The desk machine, which also runs an authority, is lost twice: while open, and once closed. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void movesTheMoneyWithoutTheClosedDeskMachine(boolean isFromBackup) throws Exception {
    try (TestSite site = TestSite.event(directory, EVENT, "north", "east", "south", "desk")) {
      site.start();
      site.startWitnesses("north", "east", "south");
      Path keys =
          isFromBackup ? backUp(directory.resolve("desk")) : directory.resolve("bundles/desk.zip");
      EventPeople people = new EventPeople(site, books, Seed.random());
      Visitor early = new Visitor(Duration.ZERO);
      Visitor late = new Visitor(Duration.ZERO);
      people.topUp("cashier-1", early, 2_000);
      people.topUp("cashier-1", late, 5_000);
      people.buy(late, tea, 1_250);
      people.withdrawToBank(early, EventBank.iban(200));
      takeOverTwice(site);

      site.stop(site.servers());
      HandoverDisk disk = newDisk();
      close("desk", disk);
      StagedDirectory.deleteTree(directory.resolve("desk"));
      Files.delete(disk.directory().resolve("desk.closed.zip"));
      for (String machine : List.of("north", "east", "south")) {
        close(machine, disk);
      }
      Path host = Files.createDirectory(directory.resolve("host"));
      assertRefused("INCOMPLETE", host, disk);
      RefundHost.Options options =
          new RefundHost.Options(
              List.of(),
              keys,
              directory.resolve("keys/site.secret"),
              "/backups",
              FreePorts.consecutiveOnLoopback(10));
      MachineManifest manifest = new RefundHost(host, control(host), _ -> {}).open(disk, options);
      Path rival = Files.createDirectory(directory.resolve("rival"));
      assertEquals(
          "ALREADY_OPENED",
          assertThrows(
                  CommandFailure.class,
                  () -> new RefundHost(rival, control(rival), _ -> {}).open(disk, options))
              .code());
      site.moveTo(host);
      site.start();
      Committee rotated = rotate(host, manifest);

      Poll.until(
          () -> CommitteeFile.read(site.file("web-1/committee.json")).epoch() == rotated.epoch());
      people.withdrawToBank(late, EventBank.iban(201));
      payEveryone(people, host);
    }
  }

  private void payoutsWaitForABackup(TestSite site, EventPeople people, Path host)
      throws Exception {
    Files.writeString(host.resolve("gateway-1/admitted"), "as an installation does");
    for (String operation : List.of("settle", "bank-file")) {
      Map<String, ?> request = Map.of("key", people.newKey());
      Response refused =
          site.web().api().attempt("/console/" + operation, people.organiserLogin(), request);
      assertEquals("PAYOUTS_PAUSED", refused.code());
    }
    assertEquals(
        "PAYOUTS_PAUSED", site.gateway().json(1, "gateway withdrawals").path("code").asString());
    var _ = backUp(host);
  }

  /** Runs {@code site backup} without systemd and root. */
  private Path backUp(Path data) throws Exception {
    MachineManifest old = MachineManifest.read(data);
    Path place = directory.resolve("stick");
    Files.write(
        data.resolve(MachineManifest.FILE),
        new MachineManifest(
                old.site(),
                old.name(),
                old.machines(),
                old.network(),
                old.accessPoint(),
                new MachineManifest.Backup(place.toString(), 15, 1),
                old.files())
            .toJson());
    LinuxHost host =
        new LinuxHost(
            Files.createDirectory(directory.resolve("root")),
            data,
            directory,
            System.getProperty("user.name"),
            command -> {
              if (command.contains("backup")) {
                Commands.json(
                    0,
                    "gateway backup",
                    command.subList(command.indexOf("backup") + 1, command.size()).toArray());
              }
              // For findmnt and lsblk, each directory is a device of its own.
              return new LinuxHost.Exit(0, command.getLast());
            });
    assertEquals(1, new SiteBackup(host, InstantSource.system()).run());
    return LinuxHost.list(LinuxHost.list(place).getFirst()).getFirst();
  }

  /** A spare takes over between two restores of the desk machine. */
  private void takeOverTwice(TestSite site) throws Exception {
    site.gateway().stop();
    site.gateway().json(0, "gateway restore");
    Bundle.read(directory.resolve("bundles/desk.zip")).unpack(directory.resolve("spare"));
    Path spare = directory.resolve("spare/gateway-1/gateway.toml");
    Commands.json(0, "gateway restore", "--config", spare);
    assertEquals("LEDGER_REPLACED", site.gateway().json(1, "gateway run").path("code").asString());

    assertEquals("log", site.gateway().json(0, "gateway restore").path("source").asString());

    assertEquals(
        "LEDGER_REPLACED",
        Commands.json(1, "gateway run", "--config", spare).path("code").asString());
    site.start();
  }

  /**
   * A list's wallet that has paid is lost, and its recovered file continues once it is reclaimed.
   */
  private void recoverAWallet(TestSite site, String payee) throws Exception {
    Path list = Files.writeString(directory.resolve("list.csv"), "name,amount\nAnna,5\n");
    Path wallets = directory.resolve("wallets");
    site.gateway().json(0, "gateway credit", "--file", list, "--new-wallets", wallets);
    Path lost = LinuxHost.list(wallets).getFirst();
    Object[] payment = {
      "--committee", site.file("web-1/committee.json"), "--to", payee, "--amount=2.50"
    };
    Commands.json(0, "wallet pay", "--wallet", lost, payment);
    StagedDirectory.deleteTree(wallets);

    site.gateway().json(0, "gateway recover-wallets", "--to", directory.resolve("found"));

    Path found = Path.of(directory.resolve("found").toString() + lost);
    CommandRun refused = Commands.run("wallet pay", "--wallet", found, payment);
    assertTrue(refused.err().contains("wallet reclaim"), refused.err());
    Commands.json(0, "wallet reclaim", "--wallet", found);
    Commands.json(0, "wallet pay", "--wallet", found, payment);
  }

  private void closeMachines(TestSite site, HandoverDisk disk, Path host) throws Exception {
    site.stop(site.servers());
    assertEquals(
        "GATEWAY_FIRST", assertThrows(CommandFailure.class, () -> close("north", disk)).code());
    assertFalse(Files.exists(directory.resolve("north/closed")));
    assertRefused("INCOMPLETE", host, disk);
    FileTrees.copy(directory.resolve("desk"), directory.resolve("image"));
    close("desk", disk);
    for (String command : List.of("gateway run", "gateway withdrawals", "gateway restore")) {
      Path image = directory.resolve("image/gateway-1/gateway.toml");
      assertEquals(
          "LEDGER_CLOSED", Commands.json(1, command, "--config", image).path("code").asString());
    }
    String closed = directory.resolve("desk").toString();
    assertEquals(
        "SITE_CLOSED",
        CommandRun.runJson(1, "site", "report", "--dir", closed).path("code").asString());
    closeOnlyToTheSitesKey("north", disk);
    Path level = directory.resolve("east/authority-2/data").resolve(FormatLevelFile.NAME);
    Files.delete(level);
    close("east", disk);
    assertEquals(
        List.of(true, true, false),
        List.of(isEncrypted(disk, "desk"), isEncrypted(disk, "north"), isEncrypted(disk, "east")),
        "before it is finalized, a machine writes the format of 1.3.0");
    assertRefused("INCOMPLETE", host, disk, "west");
    assertRefused("NO_QUORUM", host, disk, "west", "south");
    close("south", disk);

    Path twin = directory.resolve("twin");
    Bundle.read(directory.resolve("bundles/south.zip")).unpack(twin);
    assertEquals(
        "NAME_TAKEN", assertThrows(CommandFailure.class, () -> close("twin", disk)).code());
    assertTrue(Files.exists(twin.resolve("authority-3")));

    Path archive = disk.directory().resolve("north.closed.zip");
    byte[] damaged = Files.readAllBytes(archive);
    damaged[100] ^= 0x55;
    Files.write(archive, damaged);
    String message = assertThrows(IOException.class, () -> open(host, disk, "west")).getMessage();
    assertTrue(String.valueOf(message).contains("on north again"), message);
    close("north", disk);

    HandoverDisk found = new HandoverDisk(disk.directory(), null);
    message = assertThrows(IOException.class, () -> open(host, found, "west")).getMessage();
    assertTrue(String.valueOf(message).contains("is encrypted. Add --key"), message);
  }

  /** A machine refuses a public key that was changed on the disk, and can do without it. */
  private void closeOnlyToTheSitesKey(String machine, HandoverDisk disk) throws Exception {
    Path file = disk.directory().resolve("site.public-key");
    byte[] intact = Files.readAllBytes(file);
    byte[] changed = intact.clone();
    changed[0] ^= 1;
    Files.write(file, changed);
    assertEquals("NO_KEYS", assertThrows(CommandFailure.class, () -> close(machine, disk)).code());
    Path data = directory.resolve(machine);
    assertFalse(Files.exists(data.resolve("closed")));

    new MachineHandover(data, control(data)).run(disk, _ -> {});

    assertArrayEquals(intact, Files.readAllBytes(file));
  }

  private static boolean isEncrypted(HandoverDisk disk, String machine) throws IOException {
    try (ZipFile zip = new ZipFile(disk.directory().resolve(machine + ".closed.zip").toFile())) {
      return zip.stream().map(ZipEntry::getName).toList().equals(List.of("contents", "key"));
    }
  }

  private HandoverDisk newDisk() throws IOException {
    return new HandoverDisk(
        Files.createDirectory(directory.resolve("usb")), directory.resolve("keys/site.secret"));
  }

  /** Closes a machine as the organiser does, without the site secret. */
  private void close(String machine, HandoverDisk disk) throws Exception {
    Path data = directory.resolve(machine);
    new MachineHandover(data, control(data)).run(new HandoverDisk(disk.directory(), null), _ -> {});
  }

  private static MachineManifest open(Path host, HandoverDisk disk, String... lost)
      throws Exception {
    return new RefundHost(host, control(host), _ -> {})
        .open(
            disk,
            new RefundHost.Options(
                List.of(lost), null, null, "/backups", FreePorts.consecutiveOnLoopback(10)));
  }

  private static Committee rotate(Path host, MachineManifest manifest) throws Exception {
    return new KeyRotation(host, manifest, List.of(), MeshPayCommand::commandLine, _ -> {}).run();
  }

  private static ServiceControl control(Path data) {
    return new ServiceControl() {
      @Override
      public void stop() {}

      @Override
      public void start(MachineManifest manifest) throws IOException {
        Files.write(data.resolve(MachineManifest.FILE), manifest.toJson());
      }
    };
  }

  private static void assertRefused(String code, Path host, HandoverDisk disk, String... lost)
      throws IOException {
    assertEquals(code, assertThrows(CommandFailure.class, () -> open(host, disk, lost)).code());
    try (Stream<Path> files = Files.list(host)) {
      assertEquals(List.of(), files.toList());
    }
  }

  /** Starts a closed machine's authority by hand. */
  private void assertNeverVotes(TestSite site, String machine, String authority) throws Exception {
    Path data = directory.resolve(machine);
    assertFalse(Files.exists(data.resolve(authority)));
    try (Server closed =
        site.add("closed", data.resolve("closed/" + authority + "/authority.toml"))) {
      assertEquals("RECOVERING", closed.launch().status().path("state").asString());
    }
  }

  /** Pays the stall and both visitors, one of whom had withdrawn before the move. */
  private void payEveryone(EventPeople people, Path host) throws Exception {
    Map<String, ?> settle = Map.of("key", people.newKey());
    Poll.until(() -> people.console("settle", settle).path("complete").asBoolean());
    books.settle(tea);
    Poll.until(() -> people.console("payouts", Map.of()).at("/forBank/payments").asInt() == 3);
    JsonNode order = people.console("bank-file", Map.of("key", people.newKey()));
    EventBank bank = new EventBank();
    bank.execute(order.at("/file/text").asString());
    people.console("bank-paid", Map.of("order", order.at("/order/order").asString()));
    assertEquals(
        Map.of(
            EventBank.iban(100), 1_125L, EventBank.iban(200), 2_000L, EventBank.iban(201), 3_750L),
        bank.paidByIban);

    Map<String, String> totals = new TreeMap<>();
    for (JsonNode section :
        CommandRun.runJson(0, "site", "report", "--dir", host.toString()).path("sections")) {
      totals.put(section.path("id").asString(), section.path("units").asString());
    }
    assertEquals(Map.of("in", "7000", "out", "6875", "fees", "125", "unclaimed", "0"), totals);
  }
}

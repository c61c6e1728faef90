package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteBackup;
import io.meshpay.site.setup.install.SiteRestore;
import io.meshpay.system.event.EventPeople.TillLogin;
import io.meshpay.system.event.EventPeople.Visitor;
import io.meshpay.system.event.ExpectedBooks.StallBook;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** A market loses its only machine, and pays everybody from the backup. The test is its systemd. */
@ParameterizedClass
@MethodSource("isRefundHost")
final class MarketRestoreIT {
  private static final String EVENT =
      """
      version = 1
      [event]
      name = "Market"
      currency = "EUR"
      country = "DE"
      timeZone = "Europe/Berlin"
      balanceCap = 150
      [organiser]
      name = "Market Association"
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
  @Parameter private boolean isRefundHost;
  private TestSite site;
  private EventPeople people;
  private int programsLeft = Integer.MAX_VALUE;

  static List<Boolean> isRefundHost() {
    return LongRun.pick(List.of(false), List.of(false, true));
  }

  /** A refund host has four authorities, and no bundle. */
  @BeforeEach
  void install() throws Exception {
    List<String> machines = isRefundHost ? List.of("desk", "b", "c", "d") : List.of("desk");
    site = TestSite.event(directory, EVENT, machines.toArray(String[]::new));
    Path desk = directory.resolve("desk");
    MachineManifest built = MachineManifest.read(desk);
    List<Service> services = new ArrayList<>();
    for (Machine machine : built.machines()) {
      for (Service each : machine.services()) {
        Path from = directory.resolve(machine.name()).resolve(each.directory());
        Files.move(from, desk.resolve(each.directory()));
        services.add(each);
      }
    }
    String name = isRefundHost ? MachineManifest.REFUND_HOST : built.name();
    Files.write(
        site.file(MachineManifest.FILE),
        new MachineManifest(
                built.site(),
                name,
                List.of(
                    new Machine(
                        name, built.machine().address(), built.machine().roles(), services)),
                built.network(),
                built.accessPoint(),
                new MachineManifest.Backup(directory.resolve("stick").toString(), 15, 96),
                isRefundHost ? List.of() : built.files())
            .toJson());
    site.moveTo(desk);
    people = new EventPeople(site.start(), new ExpectedBooks(), Seed.random());
  }

  @AfterEach
  void stop() {
    site.close();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void paysOutFromTheBackupWithNewKeysAndHolds() throws Exception {
    Visitor idle = new Visitor(Duration.ZERO);
    Visitor paid = new Visitor(Duration.ZERO);
    Path wallet = directory.resolve("visitor.wallet");
    Commands.json(0, "wallet create", "--wallet", wallet);
    people.topUp("cashier-1", idle, 2_000);
    people.topUp("cashier-1", paid, 3_000);
    people.topUp("cashier-1", TestSite.address(wallet), 1_000);
    people.buy(idle, tea, 500);
    backUp("desk");

    people.cashOut("cashier-1", paid);
    backUpOnOtherDisk();
    backUpWithoutAuthorities();
    buyTea(wallet, "2");
    withdrawOneEuro(wallet);
    buyTea(wallet, "3");
    Committee old = CommitteeFile.read(site.file("gateway-1/committee.json"));
    site.stop(site.servers());

    assertRefused("AUTHORITIES_LOST", "spare", false);
    crashAtEachStep(old);
    restore("spare", true);
    Committee next = CommitteeFile.read(site.file("authority-1/committee.json"));
    assertEquals(old.epoch() + 1, next.epoch());
    assertEquals(old.members().size(), next.members().size());
    next.members().forEach(each -> assertEquals(-1, old.indexOf(each.key())));
    assertRefused("ALREADY_RESTORED", "rival", true);
    swapDisks();
    assertRefused("OTHER_BACKUP", "spare", true);
    swapDisks();
    refusesBackupWithoutAuthorities();
    backUp("spare");
    Poll.until(() -> CommitteeFile.read(site.file("web-1/committee.json")).id().equals(next.id()));
    people = new EventPeople(site, new ExpectedBooks(), Seed.random());
    people.console("confirm-restore", Map.of("key", people.newKey()));

    buyTea(wallet, "1"); // The wallet first repeats its two lost payments and its withdrawal.
    people.withdrawToBank(idle, EventBank.iban(200));
    paid.cents = 3_000; // With a new phone, nothing shows the lost cash-out.
    paid.nextNumber = 0;
    people.withdrawToBank(paid, EventBank.iban(201));
    people.confirmReports(new TillLogin(site.login("till/tea/1", "code"), ""));
    Map<String, ?> settle = Map.of("key", people.newKey());
    Poll.until(() -> people.console("settle", settle).path("complete").asBoolean());
    decideHolds(Set.of(paid.address, TestSite.address(wallet)));

    assertTrue(problems().contains("are lost"), problems());
    site.gateway().json(0, "gateway restore", "--finish");
    assertFalse(problems().contains("are lost"), problems());
    Visitor later = new Visitor(Duration.ZERO);
    people.topUp("cashier-1", later, 700);
    people.cashOut("cashier-1", later);
    withdrawOneEuro(wallet);

    theOldMachineStops();
  }

  /** That backup is later, although it has the same number. */
  private void backUpOnOtherDisk() throws Exception {
    Files.createDirectory(directory.resolve("other-stick"));
    swapDisks();
    backUp("desk");
    swapDisks();
  }

  private void swapDisks() throws IOException {
    Path unplugged = Files.move(directory.resolve("stick"), directory.resolve("unplugged"));
    Files.move(directory.resolve("other-stick"), directory.resolve("stick"));
    Files.move(unplugged, directory.resolve("other-stick"));
  }

  /** The restore must not take this one for the latest. */
  private void backUpWithoutAuthorities() throws IOException {
    Path settings = site.file("authority-1/authority.toml");
    byte[] intact = Files.readAllBytes(settings);
    Files.writeString(settings, "damaged");
    String message = assertThrows(CommandFailure.class, () -> backUp("desk")).getMessage();
    assertTrue(String.valueOf(message).contains("without-balances.zip"), message);
    Files.write(settings, intact);
  }

  /** Its ledger is from before the restore, and would hold no payout. */
  private void refusesBackupWithoutAuthorities() throws IOException {
    Path archive =
        FileTrees.walk(directory.resolve("stick")).stream()
            .filter(each -> each.endsWith("without-balances.zip"))
            .findFirst()
            .orElseThrow();
    SiteRestore restore = new SiteRestore(host("spare"), _ -> {});
    assertEquals(
        "OTHER_BACKUP",
        assertThrows(CommandFailure.class, () -> restore.run(archive, null, null, true)).code());
  }

  private void buyTea(Path wallet, String amount) throws Exception {
    String stall = people.console("stalls", Map.of()).at("/stalls/0/address").asString();
    Path committee = site.file("web-1/committee.json");
    Object[] payment = {"--committee", committee, "--to", stall, "--amount", amount};
    Commands.json(0, "wallet pay", "--wallet", wallet, payment);
  }

  private void withdrawOneEuro(Path wallet) {
    Object[] withdrawal = {"--wallet", wallet, "--to", EventBank.iban(202), "--amount", "1"};
    Commands.json(
        0, "wallet withdraw", "--committee", site.file("web-1/committee.json"), withdrawal);
  }

  /** Ends the restore at each program before the authority's start. */
  private void crashAtEachStep(Committee old) throws Exception {
    for (int programs = 0; programs < 8; programs++) {
      programsLeft = programs;
      assertThrows(IOException.class, () -> restore("spare", true));
      for (Path file : FileTrees.walk(directory.resolve("spare"))) {
        if (file.endsWith("authority.key")) {
          assertEquals(-1, old.indexOf(KeyDocument.publicKey(Files.readString(file))));
        }
      }
    }
    assertTrue(Files.exists(directory.resolve("spare/authority-1/authority.key")));
    programsLeft = Integer.MAX_VALUE;
  }

  private void decideHolds(Set<String> paid) throws Exception {
    Poll.until(() -> people.console("payouts", Map.of()).path("held").size() == 4);
    JsonNode payouts = people.console("payouts", Map.of());
    assertEquals(0, payouts.at("/forBank/payments").asInt());
    for (JsonNode each : payouts.path("held")) {
      String account = each.path("account").asString();
      people.console(
          paid.contains(account) ? "hold-paid" : "hold-release",
          Map.of("key", people.newKey(), "account", account, "number", each.path("number")));
    }
    EventBank bank = new EventBank();
    bank.execute(
        people.console("bank-file", Map.of("key", people.newKey())).at("/file/text").asString());
    assertEquals(Map.of(EventBank.iban(100), 990L, EventBank.iban(200), 1_500L), bank.paidByIban);
  }

  private String problems() throws Exception {
    return people.console("final-report", Map.of()).path("problems").toString();
  }

  /** It is an old disk image too, and can take over again only with yet another epoch. */
  private void theOldMachineStops() throws Exception {
    backUp("spare");
    site.stop(site.servers());
    for (String service : List.of("authority-1", "gateway-1")) {
      Files.writeString(directory.resolve("desk/" + service + "/admitted"), "as if installed");
    }
    String message = assertThrows(CommandFailure.class, () -> backUp("desk")).getMessage();
    assertTrue(String.valueOf(message).contains("older than its latest backup"), message);
    assertRefused("AUTHORITIES_LOST", "desk", false);

    restore("desk", true);

    assertEquals(3, CommitteeFile.read(site.file("authority-1/committee.json")).epoch());
    assertFalse(Files.exists(site.file("authority-1.replaced-2/authority.key")));
    assertTrue(problems().contains("are lost"), problems());
  }

  private void assertRefused(String code, String machine, boolean isReplacement) {
    assertEquals(
        code, assertThrows(CommandFailure.class, () -> restore(machine, isReplacement)).code());
  }

  private void backUp(String machine) throws Exception {
    var _ = new SiteBackup(host(machine), InstantSource.system()).run();
  }

  private void restore(String machine, boolean isReplacement) throws Exception {
    assertEquals(
        SiteRestore.Outcome.FROM_BACKUP,
        new SiteRestore(host(machine), _ -> {})
            .run(
                directory.resolve("stick"),
                null,
                directory.resolve("keys/site.secret"),
                isReplacement));
  }

  private LinuxHost host(String machine) throws IOException {
    Path root = directory.resolve("root-of-" + machine);
    Files.createDirectories(root.resolve("run/systemd/system"));
    Path data = Files.createDirectories(directory.resolve(machine));
    return new LinuxHost(
        root, data, root, System.getProperty("user.name"), command -> run(data, command));
  }

  private LinuxHost.Exit run(Path data, List<String> command) throws IOException {
    if (programsLeft-- <= 0) {
      throw new IOException("killed");
    }
    if (command.getFirst().endsWith("/meshpay")) {
      CommandRun run = Commands.run(command.get(1), command.subList(2, command.size()));
      return new LinuxHost.Exit(run.exitCode(), run.out() + run.err());
    }
    if (command.getFirst().equals("chmod")) {
      return LinuxHost.unpacked(data).programs().run(command);
    }
    if (command.contains("start")) {
      start(data, command);
    }
    // For findmnt and lsblk, each directory is a device of its own.
    return new LinuxHost.Exit(0, command.getLast());
  }

  private void start(Path data, List<String> units) throws IOException {
    if (!site.file("").equals(data)) {
      site.moveTo(data);
    }
    try {
      String names = String.join(" ", units);
      site.start(
          site.servers().stream().filter(each -> names.contains("@" + each.name())).toList());
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}

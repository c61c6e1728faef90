package io.meshpay.site.setup.install;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.committee.setup.CommitteeCreator;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Policy;
import io.meshpay.site.setup.install.Admission.State;
import io.meshpay.site.setup.install.LinuxHost.Exit;
import io.meshpay.site.witness.WitnessGroup;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
final class SiteBackupTest {
  private static final String GATEWAY = "meshpay-gateway@gateway-1.service";

  @TempDir private Path folder;
  private ModelHost desk;
  private Path backups;
  private Path key;

  /** What a quorum reports; null if none answers. */
  private @Nullable Committee committee = TestCommittee.of(1).committee();

  @BeforeEach
  void installDesk() throws Exception {
    desk = new ModelHost(folder.resolve("desk"));
    Path place = folder.resolve("stick");
    backups = place.resolve("meshpay-backups-55555555");
    Path bundle = folder.resolve("m1.zip");
    key = Files.writeString(folder.resolve("site.secret"), CustodialKeys.generateSecret());
    ModelHost.files("first")
        .add("gateway-1/site.secret", Policy.ONCE, Files.readString(key))
        .build(ModelHost.manifest(ModelHost.SITE_ID, 1, place))
        .write(bundle);
    var _ = new Installer(desk.host, false).install(bundle, false);
    new Admission(desk.data("gateway-1")).admit();
    var _ = CommitteeCreator.writeWallet(desk.data("gateway-1/gateway.wallet"), null);
    LedgerDatabase.openFile(desk.data("gateway-1/gateway.books"), () -> 0).close();
    Files.writeString(desk.data("web-1/desk.journal"), "saved");
    Files.writeString(
        Files.createDirectory(desk.data("gateway-1/gateway.held")).resolve("coffee.wallet"),
        "saved");
  }

  private long backUp(long millis) throws IOException, CommandFailure {
    return new SiteBackup(desk.host, InstantSource.fixed(Instant.ofEpochMilli(millis))).run();
  }

  private JsonNode status() throws IOException {
    return JsonMapper.shared().readTree(Files.readString(desk.data(SiteBackup.STATUS_FILE)));
  }

  private boolean restore(ModelHost machine, boolean isReplacement)
      throws IOException, CommandFailure {
    return restoreOn(machine).run(folder.resolve("stick"), null, key, isReplacement)
        != SiteRestore.Outcome.DESK_INCOMPLETE;
  }

  private SiteRestore restoreOn(ModelHost machine) {
    return new SiteRestore(machine.host, _ -> {}, (_, _) -> committee);
  }

  private RollbackClearance clearance() {
    return new RollbackClearance(desk.data("gateway-1"));
  }

  @Test
  void savesNoAuthorityAndNoMarkerAndKeepsTheLatestWhateverTheClockSays() throws Exception {
    assertEquals(List.of(1L, 2L, 3L), List.of(backUp(3_000), backUp(2_000), backUp(1_000)));
    List<Path> kept = LinuxHost.list(backups);
    assertEquals(List.of(2L, 3L), kept.stream().map(BackupPlace::numberOf).toList());
    assertFalse(FilePermissions.isOpenToOthers(kept.getLast()));
    Set<String> paths =
        new TreeSet<>(BackupArchive.extract(kept.getLast(), folder.resolve("out"), key));
    paths.remove("gateway-1/gateway.wallet.history");
    assertEquals(
        Set.of(
            "ledger",
            "machine.json",
            "m1.backup-count",
            "witness.key",
            "gateway-1/gateway.toml",
            "gateway-1/gateway.wallet",
            "gateway-1/site.secret",
            "gateway-1/gateway.held/coffee.wallet",
            "web-1/committee.json",
            "web-1/desk.journal",
            "web-1/web.toml"),
        paths);
    assertEquals(1_000, status().path("lastSuccessMillis").asLong());
    assertTrue(status().path("problem").isNull());
  }

  @Test
  void aFailureIsReportedAndDeletesNoBackup() throws Exception {
    assertEquals(List.of(1L, 2L), List.of(backUp(1_000), backUp(2_000)));
    List<Path> before = LinuxHost.list(backups);
    Files.delete(desk.data("gateway-1/gateway.books"));
    assertThrows(CommandFailure.class, () -> backUp(3_000));
    assertEquals(before, LinuxHost.list(backups));
    assertEquals(2_000, status().path("lastSuccessMillis").asLong());
    assertTrue(status().path("problem").asString().contains("gateway.books"), status().toString());
  }

  @Test
  void aRestoreOnTheSameMachineAddsMissingFilesAndKeepsNewerOnes() throws Exception {
    var _ = backUp(0);
    Files.writeString(desk.data("web-1/desk.journal"), "newer");
    Files.delete(desk.data("gateway-1/site.secret"));
    List<String> steps = new ArrayList<>();
    desk.meshCommands =
        command -> {
          steps.add(
              command.get(1)
                  + (desk.active.contains(GATEWAY) ? " with" : " without")
                  + " the gateway");
          assertFalse(desk.active.contains("meshpay-web@web-1.service"));
          return new Exit(0, "");
        };
    assertTrue(restore(desk, false));
    assertEquals(List.of("restore without the gateway", "cashier with the gateway"), steps);
    assertEquals("newer", Files.readString(desk.data("web-1/desk.journal")));
    assertEquals(-1, Files.mismatch(key, desk.data("gateway-1/site.secret")));
    assertEquals(desk.enabled, desk.active);
  }

  @Test
  void aRestorePutsBackALostMeshKeyAndADamagedSiteSecret() throws Exception {
    Path meshKey = Files.writeString(desk.data("gateway-1/mesh.key"), "saved");
    Files.writeString(desk.data("gateway-1/committee.json"), "saved");
    var _ = backUp(0);
    Files.delete(meshKey);
    Files.writeString(desk.data("gateway-1/site.secret"), "damaged");
    desk.meshCommands = _ -> new Exit(0, "");
    CurrentCommittee needsKey =
        (file, _) -> Files.exists(file.resolveSibling("mesh.key")) ? committee : null;

    var _ = new SiteRestore(desk.host, _ -> {}, needsKey).run(null, null, key, false);

    assertEquals("saved", Files.readString(meshKey));
    assertEquals(-1, Files.mismatch(key, desk.data("gateway-1/site.secret")));
  }

  @Test
  void aReplacementNeedsConfirmationAndAdmitsOnlyARestoredGateway() throws Exception {
    var _ = backUp(0);
    ModelHost spare = new ModelHost(folder.resolve("spare"));
    Map<String, String> before = spare.snapshot();
    assertEquals(
        "NOT_THE_GATEWAY", assertThrows(CommandFailure.class, () -> restore(spare, false)).code());
    assertEquals(before, spare.snapshot());

    spare.meshCommands = _ -> new Exit(1, "the history is incomplete");
    assertThrows(CommandFailure.class, () -> restore(spare, true));
    assertEquals(State.REPLACEMENT, new Admission(spare.data("gateway-1")).state());

    spare.meshCommands = _ -> new Exit(0, "");
    assertTrue(restore(spare, true));
    assertEquals(State.ADMITTED, new Admission(spare.data("gateway-1")).state());
    assertEquals(State.REPLACEMENT, new Admission(spare.data("authority-1")).state());
    assertEquals("saved", Files.readString(spare.data("gateway-1/gateway.held/coffee.wallet")));
    assertEquals(desk.enabled, spare.enabled);
  }

  @ParameterizedTest
  @CsvSource({"true, OLD_BUNDLE", "false, NO_QUORUM"})
  void aBackupThatDoesNotFitTheCommitteeChangesNoMachine(boolean hasGrown, String code)
      throws Exception {
    removeTheLog();
    var _ = backUp(0);
    var _ = new Installer(desk.host, false).adopt(MachineManifest.read(desk.host.data()));
    committee = hasGrown ? TestCommittee.of(1, 1, 1, 1).committee() : null;

    for (ModelHost machine : List.of(desk, new ModelHost(folder.resolve("spare")))) {
      Map<String, String> before = machine.snapshot();
      Set<String> running = Set.copyOf(machine.active);
      machine.meshCommands = command -> fail(command.toString());

      assertEquals(code, assertThrows(CommandFailure.class, () -> restore(machine, true)).code());

      assertEquals(before, machine.snapshot());
      assertEquals(running, machine.active);
    }
  }

  @Test
  void theBackupOrBundleOfARehearsalChangesNothing() throws Exception {
    Path bundle = folder.resolve("rehearsal.zip");
    ModelHost.files("other").build(ModelHost.manifest("6".repeat(32), 1, backups)).write(bundle);
    var _ = backUp(0);
    Path archive = LinuxHost.list(backups).getFirst();
    Files.writeString(desk.data("gateway-1/site.secret"), CustodialKeys.generateSecret());
    Map<String, String> before = desk.snapshot();

    assertEquals(
        "OTHER_SITE",
        assertThrows(CommandFailure.class, () -> restoreOn(desk).run(bundle, null, null, false))
            .code());
    assertMessage(
        "belong to different sites", () -> restoreOn(desk).run(archive, null, null, false));

    assertEquals(before, desk.snapshot());
    assertEquals(desk.enabled, desk.active);
  }

  private static void assertMessage(String part, Executable action) {
    String message = String.valueOf(assertThrows(Exception.class, action).getMessage());
    assertTrue(message.contains(part), message);
  }

  @Test
  void aBackupRevealsOnlyItsCountWithoutTheSiteSecret() throws Exception {
    var _ = backUp(0);
    Path archive = LinuxHost.list(backups).getFirst();
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      assertEquals(
          List.of("contents", "key", "m1.backup-count"),
          zip.stream().map(ZipEntry::getName).toList());
      byte[] contents = zip.getInputStream(zip.getEntry("contents")).readAllBytes();
      assertFalse(new String(contents, StandardCharsets.ISO_8859_1).contains("site.secret"));
    }
    ModelHost spare = new ModelHost(folder.resolve("spare"));
    assertMessage("Add --key", () -> restoreOn(spare).run(archive, null, null, true));

    var _ = restoreOn(spare).run(archive, null, folder.resolve("m1.zip"), true);

    assertEquals("saved", Files.readString(spare.data("web-1/desk.journal")));
  }

  @Test
  void backupsKeepTheReleasedFormatUntilTheUpgradeIsFinalized() throws Exception {
    Path ledger = desk.data("gateway-1/gateway.books");
    Files.delete(ledger);
    LedgerDatabase.openFile(ledger, () -> 0, null, FormatLevel.V1_3).close();
    var _ = backUp(0);
    Path archive = LinuxHost.list(backups).getFirst();

    assertTrue(BackupArchive.ZIP.isKindOf(archive));
    assertTrue(BackupArchive.extract(archive, folder.resolve("out"), null).contains("ledger"));
  }

  @Test
  void payoutsWaitAfterEveryBootUntilTheBackupsHaveBeenSeen() throws Exception {
    removeTheLog();
    assertThrows(SiteRefusal.class, clearance()::require);
    var _ = backUp(0);
    clearance().require();

    Files.writeString(desk.data(RollbackClearance.FILE), new UUID(0, 1) + "\n");
    assertMessage("Plug in the backup disk", clearance()::require);
    assertTrue(checkAtBoot());
    clearance().require();

    desk.otherFileSystem = "/dev/sda1"; // The disk is not mounted.
    assertThrows(CommandFailure.class, this::checkAtBoot);
    assertThrows(SiteRefusal.class, clearance()::require);
    assertTrue(status().path("problem").asString().contains("Payouts wait"));
    assertTrue(desk.active.contains(GATEWAY));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/dev/sda2", "tmpfs"})
  void backupsThatShareTheMachinesFateNeitherAllowPayoutsNorHideARollback(String source)
      throws Exception {
    removeTheLog();
    rollBack();
    Path disk = Files.move(backups, folder.resolve("unmounted"));
    desk.otherFileSystem = source;

    assertMessage("not on a separate disk", () -> backUp(0));
    assertMessage(
        "not on a separate disk",
        () -> SiteBackup.requireOtherDevice(desk.host, backups.toString()));

    assertEquals(1, LinuxHost.list(backups).size());
    assertThrows(SiteRefusal.class, clearance()::require);
    Files.move(backups, folder.resolve("hidden"));
    Files.move(disk, backups);
    desk.otherFileSystem = "server:/export";
    SiteBackup.requireOtherDevice(desk.host, backups.toString());
    assertMessage("older than its latest backup", () -> backUp(0));
    assertThrows(SiteRefusal.class, clearance()::require);
  }

  @Test
  void onlyAnotherZfsPoolIsASeparateDisk() throws Exception {
    desk.ownFileSystem = "rpool/ROOT/debian";
    desk.otherFileSystem = "rpool/backups";
    assertMessage("not on a separate disk", () -> backUp(0));
    desk.otherFileSystem = "usb/backups";
    assertEquals(2, backUp(0));
  }

  @Test
  void aReplacedDeskStaysMarkedUntilAQuorumAnswersItsRestore() throws Exception {
    var _ = backUp(0);
    Path marker = Files.writeString(desk.data("gateway-1/gateway.replaced-desk"), "replaced");
    committee = null;
    assertMessage("nothing was restored", () -> restore(desk, false));
    assertTrue(Files.exists(marker));

    committee = TestCommittee.of(1).committee();
    assertTrue(restore(desk, false));
    assertFalse(Files.exists(marker));
  }

  @Test
  void aDamagedBackupIsRefusedOrYieldsIntactFiles() throws Exception {
    var _ = backUp(0);
    Path archive = LinuxHost.list(backups).getFirst();
    byte[] intact = Files.readAllBytes(archive);
    Path expected = folder.resolve("expected");
    List<String> paths = BackupArchive.extract(archive, expected, key);
    Random random = Seed.random();
    for (int round = 0; round < 100 * Seed.ROUNDS; round++) {
      byte[] damaged = intact.clone();
      int index = random.nextInt(damaged.length);
      damaged[index] = (byte) (damaged[index] ^ random.nextInt(1, 256));
      Files.write(archive, damaged);
      Path out = folder.resolve("out-" + round);
      List<String> found;
      try {
        found = BackupArchive.extract(archive, out, key);
      } catch (IOException refused) {
        continue;
      }
      assertEquals(paths, found);
      for (String path : paths) {
        assertEquals(-1, Files.mismatch(expected.resolve(path), out.resolve(path)), path);
      }
    }

    Files.write(archive, Arrays.copyOf(intact, intact.length / 2));
    Map<String, String> before = desk.snapshot();
    assertThrows(IOException.class, () -> restore(desk, false));
    assertEquals(before, desk.snapshot());
    assertEquals(desk.enabled, desk.active);
  }

  /** Leaves two machines, which are too few for a log. */
  private void removeTheLog() throws IOException {
    MachineManifest all = MachineManifest.read(desk.host.data());
    Files.write(
        desk.data(MachineManifest.FILE),
        new MachineManifest(
                all.site(),
                all.name(),
                all.machines().subList(0, 2),
                all.network(),
                all.accessPoint(),
                all.backup(),
                all.files())
            .toJson());
  }

  /** Puts back the files of a moment before the latest backup. */
  private void rollBack() throws Exception {
    rollBack(desk.snapshot());
  }

  private void rollBack(Map<String, String> image) throws Exception {
    Files.writeString(desk.data("web-1/desk.journal"), "newer");
    var _ = backUp(0);
    for (String path : desk.snapshot().keySet()) {
      Files.delete(Path.of(desk.host.root() + path));
    }
    for (Map.Entry<String, String> each : image.entrySet()) {
      OwnerOnlyFiles.write(
          Path.of(desk.host.root() + each.getKey()),
          each.getValue().getBytes(StandardCharsets.ISO_8859_1));
    }
    for (String program : List.of("ip", "hostapd", "dnsmasq", "wpa_supplicant")) {
      assertTrue(desk.host.path("/usr/sbin/" + program).toFile().setExecutable(true));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldDiskImageWithoutALogPaysNothingUntilARestore(boolean hasHadABackup) throws Exception {
    removeTheLog();
    if (hasHadABackup) {
      var _ = backUp(0);
    }
    rollBack();
    List<Path> before = LinuxHost.list(backups);
    RollbackMarker marker = RollbackMarker.beside(desk.data("gateway-1/gateway.wallet"));

    assertThrows(CommandFailure.class, () -> backUp(0));

    assertTrue(status().path("problem").asString().contains("older than its latest backup"));
    assertEquals(before, LinuxHost.list(backups));
    assertFalse(desk.active.contains(GATEWAY));
    try (PrimaryLedger ledger =
        LedgerDatabase.openFile(desk.data("gateway-1/gateway.books"), () -> 0)) {
      assertTrue(marker.isAheadOf(ledger));
      assertTrue(restore(desk, false));
      marker.reset(ledger); // The model does not run "gateway restore".
    }
    assertEquals("newer", Files.readString(desk.data("web-1/desk.journal")));
    assertEquals(before.size() + 1, backUp(0));
    assertTrue(desk.active.contains(GATEWAY));
  }

  private boolean checkAtBoot() throws IOException, CommandFailure {
    return new SiteBackup(desk.host, InstantSource.system()).checkForRollback(Duration.ZERO);
  }

  @Test
  void theCheckAtBootStopsOnlyAnOldDiskImage() throws Exception {
    removeTheLog();
    var _ = backUp(0);
    Map<String, String> current = desk.snapshot();
    assertTrue(checkAtBoot());
    clearance().require();
    assertEquals(current, desk.snapshot());
    assertTrue(desk.active.contains(GATEWAY));

    rollBack();
    List<Path> before = LinuxHost.list(backups);
    assertThrows(CommandFailure.class, this::checkAtBoot);

    assertTrue(status().path("problem").asString().contains("older than its latest backup"));
    assertEquals(before, LinuxHost.list(backups));
    assertFalse(desk.active.contains(GATEWAY));
    try (PrimaryLedger ledger =
        LedgerDatabase.openFile(desk.data("gateway-1/gateway.books"), () -> 0)) {
      assertTrue(RollbackMarker.beside(desk.data("gateway-1/gateway.wallet")).isAheadOf(ledger));
    }
  }

  @Test
  void anOldDiskImageWithALogIsLeftToCatchUp() throws Exception {
    rollBack();
    assertFalse(checkAtBoot());
    clearance().require();
    assertEquals(2, backUp(0));
    assertTrue(desk.active.contains(GATEWAY));
  }

  @Test
  void swappedDisksAndReplacementsAreNoRollback() throws Exception {
    removeTheLog();
    assertEquals(List.of(1L, 2L), List.of(backUp(0), backUp(0)));
    Files.move(backups, folder.resolve("first"));
    assertEquals(List.of(1L, 2L, 3L), List.of(backUp(0), backUp(0), backUp(0)));
    Files.move(backups, folder.resolve("second"));
    Files.move(folder.resolve("first"), backups);

    desk = new ModelHost(folder.resolve("spare"));
    assertTrue(restore(desk, true));
    LedgerDatabase.openFile(desk.data("gateway-1/gateway.books"), () -> 0).close();
    assertEquals(3, backUp(0));
    Files.move(backups, folder.resolve("first"));
    Files.move(folder.resolve("second"), backups);
    assertEquals(4, backUp(0));
  }

  @Test
  void aBackupThatTheLostMachineTookAfterARestoreIsNoRollback() throws Exception {
    removeTheLog();
    assertEquals(1, backUp(0));
    assertTrue(restore(desk, false));
    assertEquals(2, backUp(0));
    ModelHost lost = desk;

    desk = new ModelHost(folder.resolve("spare"));
    var _ = restoreOn(desk).run(folder.resolve("stick"), 1L, key, true);
    LedgerDatabase.openFile(desk.data("gateway-1/gateway.books"), () -> 0).close();

    assertEquals(3, backUp(0));
    assertTrue(desk.active.contains(GATEWAY));

    // The backups of a machine that has continued its history do stop it.

    var _ = restoreOn(desk).run(folder.resolve("stick"), 2L, null, false);
    assertEquals(4, backUp(0));
    desk = lost;
    assertThrows(CommandFailure.class, () -> backUp(0));
    assertFalse(lost.active.contains(GATEWAY));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\0\0\0\0", "1 00000000"})
  void aDamagedCounterIsNoRollback(String content) throws Exception {
    removeTheLog();
    assertEquals(List.of(1L, 2L), List.of(backUp(0), backUp(0)));
    Files.writeString(desk.data("m1.backup-count"), content);
    assertEquals(List.of(3L, 4L), List.of(backUp(0), backUp(0)));
    assertTrue(desk.active.contains(GATEWAY));
  }

  @Test
  void aDamagedBackupNeitherFakesNorHidesACount() throws Exception {
    assertEquals(List.of(1L, 2L), List.of(backUp(0), backUp(0)));
    List<Path> both = LinuxHost.list(backups);
    byte[] intact = Files.readAllBytes(both.getLast());
    BackupCounter counter = new BackupCounter(desk.host, MachineManifest.read(desk.host.data()));
    Set<BackupCounter.Position> found = new HashSet<>();
    int entry = new String(intact, StandardCharsets.ISO_8859_1).indexOf(counter.name());
    for (int bit = 8 * entry; bit < 8 * (entry + 64); bit++) {
      byte[] damaged = intact.clone();
      damaged[bit / 8] = (byte) (damaged[bit / 8] ^ (1 << (bit % 8)));
      Files.write(both.getLast(), damaged);
      found.add(counter.readInLatest(both));
    }
    List<String> timelines = BackupCounter.Position.START.timelines();
    assertEquals(
        Set.of(new BackupCounter.Position(1, timelines), new BackupCounter.Position(2, timelines)),
        found);
  }

  @Test
  void anImageFromBeforeTheLogIsRestoredWithTheNewerSettings() throws Exception {
    byte[] grown = Files.readAllBytes(desk.data(MachineManifest.FILE));
    removeTheLog();
    Map<String, String> image = desk.snapshot();
    Files.write(desk.data(MachineManifest.FILE), grown);
    Files.writeString(desk.data("web-1/web.toml"), "newer");
    rollBack(image);
    List<Boolean> hadLog = new ArrayList<>();
    desk.meshCommands =
        _ -> {
          hadLog.add(assertDoesNotThrow(() -> WitnessGroup.read(desk.host.data()) != null));
          return new Exit(0, LogWriter.TAKEN_OVER);
        };

    assertTrue(restore(desk, false));

    assertEquals(List.of(true), hadLog);
    assertEquals("newer", Files.readString(desk.data("web-1/web.toml")));
  }
}

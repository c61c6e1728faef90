package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.ledger.LedgerSchema;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.file.LastBackup;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.health.SiteServices;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Backup;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.setup.bundle.VersionedJson;
import io.meshpay.site.witness.WitnessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Backs up the gateway's machine while it runs: the ledger, and every other file of the gateway and
 * the web node, so that a backup can set up a replacement without the bundle. If all authorities
 * run here, an encrypted backup also has an {@link AuthorityBackup}.
 */
public final class SiteBackup {
  static final String STATUS_FILE = "backup-status.json";

  /** It has no number, so it neither counts as the latest backup nor displaces a complete one. */
  private static final String WITHOUT_BALANCES = "without-balances.zip";

  /** The live ledger, temporary files, and markers that are true only on this machine. */
  private static final Pattern EXCLUDED =
      Pattern.compile(
          ".*\\.(books.*|ledger-marker|writer-id|used|lock|draft|next|replaced-.*)|"
              + String.join(
                  "|",
                  Admission.ADMITTED,
                  Admission.INSTALLATION,
                  Admission.REFUSED,
                  LastBackup.FILE));

  private static final VersionedJson<Status> JSON = new VersionedJson<>(Status.class, 1);

  /** The contents of {@value #STATUS_FILE}; the problem is that of the latest attempt. */
  record Status(
      @Nullable Long lastSuccessMillis, @Nullable String problem, String place, int everyMinutes) {}

  private final LinuxHost host;
  private final InstantSource clock;

  public SiteBackup(LinuxHost host, InstantSource clock) {
    this.host = host;
    this.clock = clock;
  }

  /** Takes a backup, records the outcome for the console, and returns the backup's number. */
  public long run() throws IOException, CommandFailure {
    try (var _ = host.lock()) {
      MachineManifest manifest = MachineManifest.read(host.data());
      Backup schedule = manifest.backup();
      if (schedule == null) {
        throw CommandFailure.usage(
            "this machine has no backups; run the command on the gateway's machine");
      }
      try {
        long number = write(manifest, schedule);
        LastBackup.record(host.data().resolve(gatewayOf(manifest).directory()));
        record(new Status(clock.millis(), null, schedule.place(), schedule.everyMinutes()));
        return number;
      } catch (IOException e) {
        throw CommandFailure.failed("the backup failed: " + recordProblem(e, manifest, schedule));
      }
    }
  }

  /**
   * Stops the gateway if the machine is older than its latest backup, and grants the {@link
   * RollbackClearance} if it is not. It runs before the gateway's first start after a boot, and
   * every backup repeats it.
   *
   * @param diskWait how long a backup disk may take to appear
   * @return whether the machine was compared with its backups
   */
  public boolean checkForRollback(Duration diskWait) throws IOException, CommandFailure {
    // An installation or a restore holds the lock while it waits for the gateway to start.
    try (var lock = host.tryLock()) {
      MachineManifest manifest = MachineManifest.read(host.data());
      Backup schedule = manifest.backup();
      if (lock == null || schedule == null || WitnessGroup.read(host.data()) != null) {
        return false;
      }
      try (BackupPlace place = BackupPlace.await(host, Path.of(schedule.place()), diskWait)) {
        requireCurrent(manifest, BackupPlace.backups(place.directoryOf(manifest.site().id())));
        if (!place.isOnOtherDevice()) {
          throw notOnOtherDevice(schedule.place());
        }
        clearanceOf(manifest).grant(host);
        return true;
      } catch (IOException e) {
        clearanceOf(manifest).revoke();
        throw CommandFailure.failed(recordProblem(e, manifest, schedule));
      }
    }
  }

  /** Refuses a place for backups that is missing, or would be lost with the machine's own disk. */
  public static void requireOtherDevice(LinuxHost host, String place) throws IOException {
    try (var _ = host.lock();
        BackupPlace opened = BackupPlace.await(host, Path.of(place), Duration.ZERO)) {
      if (!opened.isOnOtherDevice()) {
        throw notOnOtherDevice(place);
      }
    }
  }

  private static IOException notOnOtherDevice(String place) {
    return new IOException(
        place
            + " is not on a separate disk, so its backups would be lost or rolled back with this machine. Mount another disk or a network file system there");
  }

  private RollbackClearance clearanceOf(MachineManifest manifest) throws IOException {
    return new RollbackClearance(host.data().resolve(gatewayOf(manifest).directory()));
  }

  private String recordProblem(IOException e, MachineManifest manifest, Backup schedule)
      throws IOException {
    String problem =
        FailureText.describe(e)
            + (clearanceOf(manifest).isMissing() ? ". " + RollbackClearance.WAITING : "");
    record(new Status(lastSuccessMillis(), problem, schedule.place(), schedule.everyMinutes()));
    return problem;
  }

  public static Service gatewayOf(MachineManifest manifest) throws IOException {
    return manifest
        .machine()
        .service("gateway")
        .orElseThrow(() -> new IOException("the machine " + manifest.name() + " has no gateway"));
  }

  /** Returns an empty directory on the data's disk, in which the service user can write. */
  static Path emptyWorkDirectory(LinuxHost host) throws IOException {
    Path directory = host.data().resolve("backup" + DurableFiles.DRAFT_SUFFIX);
    StagedDirectory.deleteTree(directory);
    OwnerOnlyFiles.createDirectory(directory);
    host.handOver(directory);
    return directory;
  }

  private long write(MachineManifest manifest, Backup schedule) throws IOException {
    Service gateway = gatewayOf(manifest);
    Admission.State state = Admission.of(host.data(), gateway).state();
    // Otherwise a half-restored replacement would push the real backups out.
    if (state != Admission.State.ADMITTED && state != Admission.State.NOT_INSTALLED) {
      throw new IOException("the gateway has not started yet");
    }
    Path work = emptyWorkDirectory(host);
    try (BackupPlace place = BackupPlace.await(host, Path.of(schedule.place()), Duration.ZERO)) {
      Path directory = place.directoryOf(manifest.site().id());
      List<Path> earlier = BackupPlace.backups(directory);
      requireCurrent(manifest, earlier);
      // A trial in an unpacked bundle has no real money.
      boolean isSafePlace = state == Admission.State.NOT_INSTALLED || place.isOnOtherDevice();
      if (isSafePlace) {
        clearanceOf(manifest).grant(host);
      }
      BackupCounter counter = new BackupCounter(host, manifest);
      Path ledger = work.resolve(BackupArchive.LEDGER);
      Path settings = host.data().resolve(gateway.settingsFile());
      LinuxHost.Exit exit = host.meshpay("gateway", "backup", "--config", settings, "--to", ledger);
      if (exit.code() != 0) {
        throw new IOException(exit.output().replace("meshpay: ", ""));
      }
      // The other files are read after the ledger, so they have everything that it refers to.
      Map<String, Path> files = otherFiles(manifest);
      boolean isEncrypted = LedgerSchema.levelOf(ledger).allows(FormatLevel.V1_4);
      IOException problem =
          isEncrypted && AuthorityBackup.isNeeded(manifest)
              ? addAuthorities(manifest, files, work)
              : null;
      files.put(BackupArchive.LEDGER, ledger);
      // While the real disk is not mounted, an old image must not catch up with its count.
      if (isSafePlace) {
        files.put(counter.name(), counter.increment());
      }
      DurableFiles.createFolders(directory);
      long number = earlier.isEmpty() ? 1 : BackupPlace.numberOf(earlier.getLast()) + 1;
      // A full disk must not stop all backups, so the oldest make room until one is left.
      long neededBytes = earlier.isEmpty() ? 0 : 2 * Files.size(earlier.getLast());
      for (int i = 0;
          i < earlier.size() - 1 && Files.getFileStore(directory).getUsableSpace() < neededBytes;
          i++) {
        Files.delete(earlier.get(i));
      }
      String name = String.format(Locale.ROOT, "backup-%08d.zip", number);
      Path archive = directory.resolve(problem == null ? name : WITHOUT_BALANCES);
      if (isEncrypted) {
        BackupCipher cipher = BackupCipher.read(settings.resolveSibling(BackupCipher.SECRET_FILE));
        BackupArchive.writeEncrypted(archive, files, counter.name(), cipher, work);
      } else {
        BackupArchive.ZIP.write(archive, files);
      }
      if (problem != null) {
        throw problem;
      }
      Files.deleteIfExists(directory.resolve(WITHOUT_BALANCES));
      for (Path old : earlier.subList(0, Math.max(0, earlier.size() + 1 - schedule.keep()))) {
        Files.deleteIfExists(old);
      }
      // The backup has still been written, because it can replace a damaged ledger.
      if (!isSafePlace) {
        throw notOnOtherDevice(schedule.place());
      }
      return number;
    } finally {
      StagedDirectory.deleteTree(work);
    }
  }

  /**
   * Copies the files, and then adds the authorities. A restore completes a gateway that is behind
   * its authorities, but one that is ahead could never pay again.
   *
   * @return why the backup lacks them, or null
   */
  private @Nullable IOException addAuthorities(
      MachineManifest manifest, Map<String, Path> files, Path work) throws IOException {
    int copies = 0;
    for (Map.Entry<String, Path> each : files.entrySet()) {
      each.setValue(Files.copy(each.getValue(), work.resolve("copy-" + copies++)));
    }
    try {
      files.putAll(AuthorityBackup.take(host.data(), manifest, work, clock.instant()));
      return null;
    } catch (IOException | OperatorException e) {
      return new IOException(
          "the authority cannot be copied, so only %s was written: %s"
              .formatted(WITHOUT_BALANCES, FailureText.describe(e)),
          e);
    }
  }

  static boolean isExcluded(Path file) {
    return EXCLUDED.matcher(String.valueOf(file.getFileName())).matches();
  }

  /**
   * After a rollback, stops the gateway, and makes it and its commands refuse the ledger until a
   * restore.
   */
  private void requireCurrent(MachineManifest manifest, List<Path> backups) throws IOException {
    BackupCounter counter = new BackupCounter(host, manifest);
    if (!counter.isBehind(counter.readInLatest(backups))) {
      return;
    }
    Service gateway = gatewayOf(manifest);
    host.run("systemctl", "stop", SystemSettings.unitOf(gateway));
    RollbackMarker.beside(gateway.wallet(host.data())).invalidate();
    throw new IOException(
        "this machine is older than its latest backup, so it could pay twice, and its gateway has been stopped. See \"If an old disk image is put back\" in docs/event/restore.md");
  }

  private Map<String, Path> otherFiles(MachineManifest manifest) throws IOException {
    Map<String, Path> files = new LinkedHashMap<>();
    files.put(MachineManifest.FILE, host.data().resolve(MachineManifest.FILE));
    manifest.files().stream()
        .filter(entry -> !entry.path().contains("/"))
        .forEach(entry -> files.put(entry.path(), host.data().resolve(entry.path())));
    if (manifest.describesRefundHost()) { // It has no bundle that would list this file.
      files.put(SiteServices.FILE, host.data().resolve(SiteServices.FILE));
    }
    for (Service service : manifest.machine().servicesExcept("authority")) {
      collect(host.data().resolve(service.directory()), files);
    }
    return files;
  }

  private void collect(Path directory, Map<String, Path> files) throws IOException {
    for (Path file : LinuxHost.list(directory)) {
      String path = host.data().relativize(file).toString();
      if (BackupArchive.ZIP.accepts(path) && !isExcluded(file)) {
        if (Files.isDirectory(file)) {
          collect(file, files);
        } else {
          files.put(path, file);
        }
      }
    }
  }

  private @Nullable Long lastSuccessMillis() {
    try {
      return JSON.parse(Files.readAllBytes(host.data().resolve(STATUS_FILE)), STATUS_FILE)
          .lastSuccessMillis();
    } catch (IOException missingOrDamaged) {
      return null;
    }
  }

  private void record(Status status) throws IOException {
    Path file = host.data().resolve(STATUS_FILE);
    PrivateFiles.update(file, JSON.write(status));
    host.handOver(file);
  }
}

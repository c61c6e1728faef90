package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.replication.LedgerFile;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Policy;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.witness.WitnessGroup;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Sets up the gateway and the desk from a {@link SiteBackup} or the machine's bundle. The ledger
 * comes from the witnesses' log; without one, it is the backup's, completed by the procedure in
 * docs/operate/gateway-recovery.md. On the gateway's own machine only missing files are added,
 * because the others are newer, unless the machine was rolled back. On a replacement everything is
 * set up except an authority. It can be repeated.
 */
public final class SiteRestore {
  private static final String DEFAULT_PLACE = "/dev/disk/by-label/MESHPAY";

  /** The network and the gateway have only just been started, so commands are tried again. */
  private static final int ATTEMPTS_MAX = 12;

  /** How complete the restored site is. */
  public enum Outcome {
    /** The log has supplied the ledger. */
    NOTHING_LOST,
    FROM_BACKUP,
    /** As before, and the desk has cash-outs that need the operator's attention. */
    DESK_INCOMPLETE
  }

  private final LinuxHost host;
  private final Consumer<String> progress;

  public SiteRestore(LinuxHost host, Consumer<String> progress) {
    this.host = host;
    this.progress = progress;
  }

  /**
   * Restores a backup and starts the services.
   *
   * @param from a backup, its directory or its disk, or a bundle; null for the site's own place
   * @param number the backup to take from there; null for the latest
   * @param isReplacement whether the operator has confirmed that the old machine stays off
   */
  public Outcome run(@Nullable Path from, @Nullable Long number, boolean isReplacement)
      throws IOException, CommandFailure {
    try (var _ = host.lock()) {
      MachineManifest installed = host.hasManifest() ? MachineManifest.read(host.data()) : null;
      Path work = SiteBackup.emptyWorkDirectory(host);
      try {
        List<String> paths = extract(installed, from, number, work);
        MachineManifest saved = MachineManifest.read(work);
        new InstallationCheck(host, saved).requireOwnMachine();
        BackupCounter counter = new BackupCounter(host, saved);
        // An old disk image has old settings too, and may be from before the ledger had a log.
        boolean isRolledBack =
            installed != null
                && counter.isBehind(counter.readIn(work))
                && isGatewayAdmitted(installed);
        return restore(
            installed == null || isRolledBack ? saved : installed,
            work,
            paths,
            isReplacement,
            isRolledBack);
      } finally {
        StagedDirectory.deleteTree(work);
      }
    }
  }

  /** Unpacks a backup or a bundle, and returns the relative paths of the files to restore. */
  public static List<String> unpack(Path file, Path directory) throws IOException {
    if (!Bundle.isBundle(file)) {
      return BackupArchive.extract(file, directory);
    }
    Bundle bundle = Bundle.read(file);
    bundle.unpack(directory);
    // An authority's key must not return without its data.
    return bundle.manifest().files().stream()
        .map(MachineManifest.Entry::path)
        .filter(each -> !each.startsWith("authority-"))
        .toList();
  }

  private List<String> extract(
      @Nullable MachineManifest installed, @Nullable Path from, @Nullable Long number, Path work)
      throws IOException {
    if (from != null && Files.isRegularFile(from)) {
      return unpack(from, work);
    }
    String usual =
        installed == null || installed.backup() == null
            ? DEFAULT_PLACE
            : installed.backup().place();
    Path where = from == null ? Path.of(usual) : from;
    try (BackupPlace place = BackupPlace.open(host, where)) {
      List<Path> sites =
          installed != null
              ? List.of(place.directoryOf(installed.site().id()))
              : LinuxHost.list(place.root()).stream()
                  .filter(each ->
                      String.valueOf(each.getFileName()).startsWith(BackupPlace.DIRECTORY_PREFIX))
                  .toList();
      if (sites.size() > 1) {
        throw new IOException(
            where
                + " has backups of several sites; first install this site's bundle with --replacement");
      }
      List<Path> backups = new ArrayList<>(BackupPlace.backups(place.root()));
      for (Path site : sites) {
        backups.addAll(BackupPlace.backups(site));
      }
      backups.removeIf(each -> number != null && BackupPlace.numberOf(each) != number);
      if (backups.isEmpty()) {
        throw new IOException(
            "%s has no backup%s of this site; name the backup's file, directory or disk"
                .formatted(where, number == null ? "" : " " + number));
      }
      progress.accept("Restoring " + backups.getLast().getFileName() + ".");
      return BackupArchive.extract(backups.getLast(), work);
    }
  }

  private boolean isGatewayAdmitted(MachineManifest manifest) throws IOException {
    return Admission.of(host.data(), SiteBackup.gatewayOf(manifest)).state()
        == Admission.State.ADMITTED;
  }

  private Outcome restore(
      MachineManifest manifest,
      Path work,
      List<String> paths,
      boolean isReplacement,
      boolean isRolledBack)
      throws IOException, CommandFailure {
    Service gateway = SiteBackup.gatewayOf(manifest);
    Admission admission = Admission.of(host.data(), gateway);
    boolean isOwnMachine = isGatewayAdmitted(manifest);
    if (!isOwnMachine && !isReplacement) {
      throw InstallationCheck.refusal(
          "NOT_THE_GATEWAY",
          "the gateway has never run on this machine. If it is to replace the desk machine, switch that one off for good, and then add --replacement");
    }
    new InstallationCheck(host, manifest).requireEquipment();
    List<Service> services = manifest.machine().servicesExcept("authority");
    Installer installer = new Installer(host, false);
    SystemChanges changes = new SystemChanges(host, false);
    installer.writeManifest(manifest, changes);
    for (Service service : Admission.signers(manifest.machine())) {
      Admission each = Admission.of(host.data(), service);
      if (each.state() == Admission.State.NOT_INSTALLED
          || (!isOwnMachine && service.equals(gateway))) {
        each.markReplacement();
      }
    }
    systemctl("stop", services);
    BackupCounter counter = new BackupCounter(host, manifest);
    BackupCounter.Position saved = counter.readIn(work);
    for (String path : paths) {
      boolean isSetting =
          manifest.files().stream()
              .anyMatch(each -> each.path().equals(path) && each.policy() == Policy.REPLACE);
      if (!List.of(BackupArchive.LEDGER, MachineManifest.FILE, counter.name()).contains(path)) {
        putBack(
            work.resolve(path),
            host.data().resolve(path),
            !isRolledBack && (isOwnMachine || isSetting));
      }
    }
    Files.deleteIfExists(LedgerFile.replacedMarkerBeside(gateway.wallet(host.data())));
    installer.restrictData();
    // The mesh must be up, but the desk must not serve before the ledger is complete.
    changes.keepStopped(services.stream().map(SystemSettings::unitOf).toList());
    SystemSettings settings = SystemSettings.on(host, manifest);
    changes.apply(settings);
    if (settings.link() != null) {
      host.run("systemctl", "start", settings.link());
    }
    try {
      progress.accept("Fetching what the other machines know.");
      if (!isOwnMachine && manifest.authorities().size() < WitnessGroup.MEMBERS_MIN) {
        refuseIfGrown(manifest, gateway);
      }
      boolean isFromLog = rebuildLedger(gateway, work.resolve(BackupArchive.LEDGER));
      counter.startTimeline(saved);
      admission.admit();
      installer.restrictData();
      systemctl("start", List.of(gateway));
      if (isFromLog) {
        return Outcome.NOTHING_LOST;
      }
      return !manifest.machine().has(Role.DESK) || replayDesk(manifest.machine())
          ? Outcome.FROM_BACKUP
          : Outcome.DESK_INCOMPLETE;
    } finally {
      // Even after a failure: phones need the web node, and a gateway refuses an unfinished ledger.
      systemctl("start --no-block", services);
    }
  }

  /**
   * This must precede the rebuild, which records the bundle's stalls in the copy of the action log.
   * They would replace the current ones after the next restore.
   */
  private void refuseIfGrown(MachineManifest manifest, Service gateway)
      throws IOException, CommandFailure {
    Path wallet = gateway.wallet(host.data());
    Path committee = gateway.committeeFile(host.data());
    List<Object> query =
        new ArrayList<>(List.of("wallet", "balance", "--wallet", wallet, "--committee", committee));
    query.addAll(manifest.network().commandOptions());
    // Only the current committee can answer a query. The command stores it in two files, and
    // succeeds even if it cannot write one.
    var _ = runWithQuorum(query);
    if (hasLog(committee) || hasLog(CommitteeStore.beside(wallet))) {
      throw CommandFailure.refused(
          "OLD_BUNDLE",
          "the site has grown since this backup or bundle, and other machines have a newer ledger. Run \"meshpay site install --replacement\" with the latest bundle, and repeat this command");
    }
  }

  private static boolean hasLog(Path committee) throws IOException {
    return Files.exists(committee)
        && CommitteeFile.read(committee).members().size() >= WitnessGroup.MEMBERS_MIN;
  }

  /** Moves a file into place. One that it replaces is kept beside it. */
  private static void putBack(Path saved, Path target, boolean prefersExisting) throws IOException {
    if (Files.exists(target)) {
      if (prefersExisting || Files.mismatch(saved, target) < 0) {
        return;
      }
      int copy = 1;
      while (Files.exists(Path.of(target + ".replaced-" + copy))) {
        copy++;
      }
      Files.move(target, Path.of(target + ".replaced-" + copy));
    }
    try (FileChannel channel = FileChannel.open(saved, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    DurableFiles.createFolders(target.resolveSibling(".").normalize());
    DurableFiles.move(saved, target);
  }

  /** Returns whether the ledger has come from the log. */
  private boolean rebuildLedger(Service gateway, Path ledger) throws IOException, CommandFailure {
    List<Object> command =
        new ArrayList<>(
            List.of("gateway", "restore", "--config", host.data().resolve(gateway.settingsFile())));
    if (Files.exists(ledger)) {
      command.addAll(List.of("--from", ledger));
    }
    String output = runWithQuorum(command);
    progress.accept(output);
    return output.contains(LogWriter.TAKEN_OVER);
  }

  /** Returns the output of a command that must succeed once the authorities are reachable. */
  private String runWithQuorum(List<Object> command) throws IOException, CommandFailure {
    LinuxHost.Exit exit =
        host.retry(ATTEMPTS_MAX, each -> each.code() == ExitCode.NO_QUORUM, command);
    if (exit.code() != ExitCode.DONE) {
      throw CommandFailure.failed(
              exit.output().replace("meshpay: ", "")
                  + "\nThe restore is not finished. Correct this, and run it again.")
          .withExitCode(exit.code());
    }
    return exit.output();
  }

  private boolean replayDesk(MachineManifest.Machine desk) throws IOException {
    Path settings = host.data().resolve(desk.service("web").orElseThrow().settingsFile());
    LinuxHost.Exit exit =
        host.retry(
            ATTEMPTS_MAX,
            each -> each.json().path("code").asString("").equals("GATEWAY_UNAVAILABLE"),
            List.of("web", "cashier", "replay", "--json", "--config", settings));
    JsonNode json = exit.json();
    progress.accept(
        json.has("topUps")
            ? "Top-ups of the desk that were checked: " + json.path("topUps") + "."
            : json.path("message").asString(exit.output()));
    json.path("problems").forEach(problem -> progress.accept(problem.asString()));
    return exit.code() == ExitCode.DONE;
  }

  private void systemctl(String command, List<Service> services) throws IOException {
    for (Service service : services) {
      host.run(
          (Object[]) ("systemctl " + command + " " + SystemSettings.unitOf(service)).split(" "));
    }
  }
}

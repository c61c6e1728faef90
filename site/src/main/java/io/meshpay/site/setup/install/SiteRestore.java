package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.PrivateFiles;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.replication.LedgerFile;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.protocol.committee.Committee;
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
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Sets up the gateway and the desk from a {@link SiteBackup} or the machine's bundle. The ledger
 * comes from the witnesses' log; without one, it is the backup's, completed by the procedure in
 * docs/operate/gateway-recovery.md. On the gateway's own machine only missing files are added,
 * because the others are newer, unless the machine was rolled back. On a replacement everything is
 * set up except an authority. No service is stopped and no data is replaced until a quorum has
 * answered, unless the whole committee is lost and an {@link AuthorityRestore} replaces it. It can
 * be repeated.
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
  private final CurrentCommittee current;

  public SiteRestore(LinuxHost host, Consumer<String> progress) {
    this(host, progress, CurrentCommittee::askAuthorities);
  }

  SiteRestore(LinuxHost host, Consumer<String> progress, CurrentCommittee current) {
    this.current = current;
    this.host = host;
    this.progress = progress;
  }

  /**
   * Restores a backup and starts the services.
   *
   * @param from a backup, its directory or its disk, or a bundle; null for the site's own place
   * @param number the backup to take from there; null for the latest
   * @param key the site secret or the desk machine's bundle; null for this machine's own secret
   * @param isReplacement whether the operator has confirmed that the old machine stays off
   */
  public Outcome run(
      @Nullable Path from, @Nullable Long number, @Nullable Path key, boolean isReplacement)
      throws IOException, CommandFailure {
    try (var _ = host.lock()) {
      MachineManifest installed = host.hasManifest() ? MachineManifest.read(host.data()) : null;
      Path work = SiteBackup.emptyWorkDirectory(host);
      Path where = from == null ? usualPlace(installed) : from;
      try (BackupPlace place = BackupPlace.open(host, where)) {
        Path archive = choose(installed, place, where, number);
        List<String> paths = unpack(archive, work, key == null ? ownSecret(installed) : key);
        MachineManifest saved = MachineManifest.read(work);
        if (installed != null && !installed.site().id().equals(saved.site().id())) {
          throw InstallationCheck.refusal(
              "OTHER_SITE",
              "this backup or bundle is from another site, \"%s\", such as a rehearsal. Name one of this machine's site"
                  .formatted(saved.site().name()));
        }
        new InstallationCheck(host, saved).requireOwnMachine();
        BackupCounter counter = new BackupCounter(host, saved);
        // An old disk image has old settings too, and may be from before the ledger had a log.
        boolean isRolledBack =
            installed != null
                && counter.isBehind(counter.readIn(work))
                && isGatewayAdmitted(installed);
        MachineManifest manifest = installed == null || isRolledBack ? saved : installed;
        AuthorityRestore authorities = AuthorityRestore.of(host, manifest, archive, work);
        if (authorities != null) {
          restoreAuthorities(authorities, manifest, isReplacement, isRolledBack);
        }
        return restore(manifest, work, paths, isReplacement, isRolledBack);
      } finally {
        StagedDirectory.deleteTree(work);
      }
    }
  }

  private @Nullable Path ownSecret(@Nullable MachineManifest installed) {
    return Optional.ofNullable(installed)
        .flatMap(each -> each.machine().service("gateway"))
        .map(each -> host.data().resolve(each.directory()).resolve(BackupCipher.SECRET_FILE))
        .filter(Files::exists)
        .orElse(null);
  }

  /**
   * Unpacks a backup or a bundle, and returns the relative paths of the files to restore.
   *
   * @param key the site secret or the desk machine's bundle, for an encrypted backup
   */
  public static List<String> unpack(Path file, Path directory, @Nullable Path key)
      throws IOException {
    if (!Bundle.isBundle(file)) {
      return BackupArchive.extract(file, directory, key).stream()
          .filter(each -> !each.startsWith(AuthorityBackup.DIRECTORY + "/"))
          .toList();
    }
    Bundle bundle = Bundle.read(file);
    bundle.unpack(directory);
    // An authority's key must not return without its data.
    return bundle.manifest().files().stream()
        .map(MachineManifest.Entry::path)
        .filter(each -> !each.startsWith("authority-"))
        .toList();
  }

  private static Path usualPlace(@Nullable MachineManifest installed) {
    return Path.of(
        installed == null || installed.backup() == null
            ? DEFAULT_PLACE
            : installed.backup().place());
  }

  private Path choose(
      @Nullable MachineManifest installed, BackupPlace place, Path where, @Nullable Long number)
      throws IOException {
    if (Files.isRegularFile(where)) {
      return where;
    }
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
    return backups.getLast();
  }

  private boolean isGatewayAdmitted(MachineManifest manifest) throws IOException {
    return Admission.of(host.data(), SiteBackup.gatewayOf(manifest)).state()
        == Admission.State.ADMITTED;
  }

  private void restoreAuthorities(
      AuthorityRestore authorities,
      MachineManifest manifest,
      boolean isReplacement,
      boolean isRolledBack)
      throws IOException, CommandFailure {
    if (authorities.isDue(isRolledBack)) {
      if (!isReplacement) {
        throw InstallationCheck.refusal(
            "AUTHORITIES_LOST",
            "this machine lacks the site's latest balances, so they must come from the backup, which loses the later payments. If no other machine has them, and none will ever run this site again, add --replacement");
      }
      new InstallationCheck(host, manifest).requireEquipment();
      progress.accept("Restoring the balances, with new keys.");
      Installer installer = new Installer(host, false);
      authorities.stage(installer);
      installer.writeManifest(manifest, new SystemChanges(host, false));
      // The gateway's own files may be ahead of those balances, so it becomes a replacement too.
      Admission.of(host.data(), SiteBackup.gatewayOf(manifest)).suspend();
      systemctl("stop", manifest.machine().servicesExcept("authority"));
      authorities.install();
    }
    Instant gapStart = authorities.openGap();
    if (gapStart != null) {
      progress.accept(
          "Payments since %s are missing, so every payout will be on hold. Follow \"The only machine is lost\" in docs/event/restore.md."
              .formatted(gapStart.truncatedTo(ChronoUnit.SECONDS)));
    }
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
    Path ownCommittee = gateway.committeeFile(host.data());
    boolean isOwnNewer =
        isOwnMachine
            && !isRolledBack
            && Files.exists(ownCommittee)
            && Files.exists(MeshKeyFile.beside(ownCommittee));
    connect(manifest, work, isOwnNewer ? ownCommittee : gateway.committeeFile(work));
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
      // The site secret never changes, so one that differs is damaged.
      boolean mayBeNewer = !path.endsWith("/" + BackupCipher.SECRET_FILE);
      if (!List.of(BackupArchive.LEDGER, MachineManifest.FILE, counter.name()).contains(path)) {
        putBack(
            work.resolve(path),
            host.data().resolve(path),
            mayBeNewer && !isRolledBack && (isOwnMachine || isSetting));
      }
    }
    installer.restrictData();
    // The desk must not serve before the ledger is complete.
    changes.keepStopped(services.stream().map(SystemSettings::unitOf).toList());
    changes.apply(SystemSettings.on(host, manifest));
    try {
      progress.accept("Fetching what the other machines know.");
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
   * Joins the machines' network, and refuses files that do not fit the committee there. A new
   * machine is then as it was before, so it still accepts the right ones.
   */
  private void connect(MachineManifest manifest, Path work, Path committeeFile)
      throws IOException, CommandFailure {
    boolean mustUndo = !host.hasManifest();
    Path password = host.data().resolve(MachineManifest.MESH_PASSWORD_FILE);
    Path savedPassword = work.resolve(MachineManifest.MESH_PASSWORD_FILE);
    Path marker =
        LedgerFile.replacedMarkerBeside(SiteBackup.gatewayOf(manifest).wallet(host.data()));
    Path liftedMarker = work.resolve(marker.getFileName());
    try {
      if (Files.exists(marker)) { // It keeps the machine off the network.
        Files.move(marker, liftedMarker);
      }
      if (Files.exists(savedPassword) && (mustUndo || !Files.exists(password))) {
        var _ = PrivateFiles.update(password, Files.readAllBytes(savedPassword));
      }
      SystemSettings settings = SystemSettings.on(host, manifest);
      SystemChanges changes = new SystemChanges(host, false);
      changes.keepStopped(List.of(SystemSettings.WITNESS, SystemSettings.BACKUP));
      changes.keepStopped(
          manifest.machine().servicesExcept("authority").stream()
              .map(SystemSettings::unitOf)
              .toList());
      changes.apply(settings);
      if (settings.link() != null) {
        host.run("systemctl", "start", settings.link());
      }
      progress.accept("Waiting for the authorities.");
      requireFit(manifest, current.find(committeeFile, manifest.network()));
      mustUndo = false;
      Files.deleteIfExists(liftedMarker);
    } finally {
      if (Files.exists(liftedMarker)) {
        DurableFiles.move(liftedMarker, marker);
      }
      if (mustUndo) {
        new SystemChanges(host, false).apply(null);
        Files.deleteIfExists(password);
      }
    }
  }

  private static void requireFit(MachineManifest manifest, @Nullable Committee committee)
      throws CommandFailure {
    if (committee == null) {
      throw CommandFailure.noQuorum(
          "nothing was restored, because no quorum of the authorities of \"%s\" answers. Switch them on, and check that this backup or bundle is not from another site, such as a rehearsal"
                  .formatted(manifest.site().name())
              + (AuthorityBackup.isNeeded(manifest)
                  ? ". If they are lost, see \"The only machine is lost\" in docs/event/restore.md"
                  : ""));
    }
    // A gateway with such a manifest would not look for the log.
    if (manifest.authorities().size() < WitnessGroup.MEMBERS_MIN
        && committee.members().size() >= WitnessGroup.MEMBERS_MIN
        && !manifest.describesRefundHost()) {
      throw InstallationCheck.refusal(
          "OLD_BUNDLE",
          "the site has grown since this backup or bundle, and other machines have a newer ledger. Run \"meshpay site install --replacement\" with the latest bundle, and repeat this command");
    }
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
    LinuxHost.Exit exit =
        host.retry(ATTEMPTS_MAX, each -> each.code() == ExitCode.NO_QUORUM, command);
    if (exit.code() != ExitCode.DONE) {
      throw CommandFailure.failed(
              exit.output().replace("meshpay: ", "")
                  + "\nThe restore is not finished. Correct this, and run it again.")
          .withExitCode(exit.code());
    }
    progress.accept(exit.output());
    return exit.output().contains(LogWriter.TAKEN_OVER);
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

package io.meshpay.site.setup.install;

import io.meshpay.authority.command.BackupSuccession;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a site's lost committee with a successor that starts from an {@link AuthorityBackup}.
 *
 * <pre>
 * unpacked -seal-> sealed -claim, rename-> staged -move each authority-> installed
 * </pre>
 *
 * <ul>
 *   <li>The old keys exist only in the work directory, from which no service starts, and beside
 *       data that is marked as a backup.
 *   <li>An epoch gets one successor. A repeat discards one that is only sealed, because nobody has
 *       seen it, and continues with any other. The claim stops other machines.
 *   <li>Every ledger of a claimed epoch is restored with an open gap.
 * </ul>
 */
final class AuthorityRestore {
  private final LinuxHost host;
  private final MachineManifest manifest;
  private final Path archive;
  private final Path work;
  private final Path saved;
  private final long epoch;
  private final Path staged;
  private final Path ownClaim;
  private final Path diskClaim;

  private AuthorityRestore(LinuxHost host, MachineManifest manifest, Path archive, Path work)
      throws IOException {
    this.host = host;
    this.manifest = manifest;
    this.archive = archive;
    this.work = work;
    saved = work.resolve(AuthorityBackup.DIRECTORY);
    epoch = newestEpoch(authoritiesIn(saved), saved);
    staged = host.data().resolve("successor-" + epoch);
    ownClaim = host.data().resolve("epoch-" + epoch + ".claim");
    diskClaim = archive.resolveSibling(ownClaim.getFileName());
  }

  /** Returns null unless the backup, which is unpacked in {@code work}, has the whole committee. */
  static @Nullable AuthorityRestore of(
      LinuxHost host, MachineManifest manifest, Path archive, Path work)
      throws IOException, CommandFailure {
    if (!AuthorityBackup.isNeeded(manifest)) {
      return null;
    }
    if (Files.exists(work.resolve(AuthorityBackup.DIRECTORY))) {
      return new AuthorityRestore(host, manifest, archive, work);
    }
    // Such a file does not show whether it is from before a gap, so it could not open one.
    for (Path each : LinuxHost.list(host.data())) {
      if (String.valueOf(each.getFileName()).matches("epoch-\\d+\\.claim")) {
        throw InstallationCheck.refusal(
            "OTHER_BACKUP",
            "%s lacks the balances, which this machine has had to restore before. Name its latest numbered backup. Only if none is left, delete %s, and check every payout yourself"
                .formatted(archive.getFileName(), each));
      }
    }
    return null;
  }

  private List<Service> authoritiesIn(Path directory) {
    return manifest.machine().services().stream()
        .filter(each -> each.command().equals("authority"))
        .filter(each -> Files.exists(directory.resolve(each.directory())))
        .toList();
  }

  private static long newestEpoch(List<Service> authorities, Path directory) throws IOException {
    long newest = 0;
    for (Service each : authorities) {
      newest = Math.max(newest, each.readCommittee(directory).epoch());
    }
    return newest;
  }

  /**
   * Returns whether this machine lacks the authorities, or has them only from before the backup.
   */
  boolean isDue(boolean isRolledBack) throws IOException {
    List<Service> admitted = new ArrayList<>();
    for (Service each : authoritiesIn(host.data())) {
      if (Admission.of(host.data(), each).state() == Admission.State.ADMITTED) {
        admitted.add(each);
      }
    }
    return Files.exists(staged)
        || admitted.isEmpty()
        || ((isRolledBack || Files.exists(ownClaim))
            && newestEpoch(admitted, host.data()) <= epoch);
  }

  /** Prepares the successor, unless an earlier run has. It changes no service. */
  void stage(Installer installer) throws IOException, CommandFailure {
    if (Files.exists(staged)) {
      return;
    }
    if (Files.exists(diskClaim)
        && !(Files.exists(ownClaim) && Files.mismatch(diskClaim, ownClaim) < 0)) {
      throw InstallationCheck.refusal(
          "ALREADY_RESTORED",
          "the authorities of this backup have been replaced before, and phones refuse a second successor. Restore a backup from after that replacement. Only if there is none, and no phone or till has connected since, delete %s from the backup disk"
              .formatted(diskClaim.getFileName()));
    }
    Path data = saved.resolve(AuthorityBackup.DATA);
    try {
      installer.restrictData();
      List<AuthorityConfig> configs = new ArrayList<>();
      for (Service each : authoritiesIn(saved)) {
        copyTree(data, saved.resolve(each.directory()).resolve(CommitteeLayout.AUTHORITY_DATA));
        configs.add(AuthorityConfig.read(saved.resolve(each.settingsFile())));
      }
      BackupSuccession.seal(configs);
    } catch (OperatorException | IOException e) {
      throw new IOException(
          "cannot use the authorities in %s: %s. Name an earlier backup with --number"
              .formatted(archive.getFileName(), FailureText.describe(e)),
          e);
    }
    Path sealed = Files.createDirectory(work.resolve(staged.getFileName()));
    for (Service each : authoritiesIn(saved)) {
      Admission.of(saved, each).admit();
      Files.move(saved.resolve(each.directory()), sealed.resolve(each.directory()));
    }
    installer.restrictData();
    if (!Files.exists(diskClaim)) {
      DurableFiles.replace(ownClaim, UUID.randomUUID() + " " + archive.getFileName() + "\n");
      DurableFiles.replace(diskClaim, Files.readAllBytes(ownClaim));
    }
    DurableFiles.move(sealed, staged);
    DurableFiles.forceFolderOf(staged);
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> tree = Files.walk(from)) {
      for (Path each : tree.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)));
      }
    }
  }

  /** Puts the staged authorities in place. It keeps what they replace, except for the keys. */
  void install() throws IOException {
    // The claims now differ, so not even this machine can seal another successor.
    DurableFiles.replace(ownClaim, "installed " + claimedBackup() + "\n");
    for (Service each : authoritiesIn(staged)) {
      Path directory = host.data().resolve(each.directory());
      if (Files.exists(directory)) {
        host.run("systemctl", "stop", SystemSettings.unitOf(each));
        BackupSuccession.eraseKeys(directory.resolve(CommitteeLayout.AUTHORITY_KEY));
        DurableFiles.move(directory, Path.of(directory + ".replaced-" + epoch));
      }
      DurableFiles.move(staged.resolve(each.directory()), directory);
    }
    StagedDirectory.deleteTree(staged);
    DurableFiles.forceFolder(host.data());
  }

  private String claimedBackup() throws IOException {
    return Files.readString(ownClaim).strip().replaceFirst("\\S* ", "");
  }

  /**
   * Opens the gap in the unpacked ledger if this machine has replaced the backup's committee.
   *
   * @return when the backup was taken; null if there is no gap
   */
  @Nullable Instant openGap() throws IOException, CommandFailure {
    if (!Files.exists(ownClaim)) {
      return null;
    }
    String claimed = claimedBackup();
    // A later gateway would be ahead of its account, and could never pay again. Each disk numbers
    // its own backups, so only one beside the claim is known to be earlier.
    if (!Files.exists(diskClaim) || String.valueOf(archive.getFileName()).compareTo(claimed) > 0) {
      throw InstallationCheck.refusal(
          "OTHER_BACKUP",
          "the authorities have been restored from %s, on the backup disk that has %s. Name that backup, or one from after that restore"
              .formatted(claimed, diskClaim.getFileName()));
    }
    Instant time = Instant.parse(Files.readString(saved.resolve(AuthorityBackup.TIME)));
    try (PrimaryLedger ledger =
        LedgerDatabase.openFile(work.resolve(BackupArchive.LEDGER), System::currentTimeMillis)) {
      new RecoveryRepository(ledger).openGap(time);
    } catch (LedgerException e) {
      throw new IOException(e.getMessage(), e);
    }
    return time;
  }
}

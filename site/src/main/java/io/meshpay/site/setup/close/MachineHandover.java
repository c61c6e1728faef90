package io.meshpay.site.setup.close;

import io.meshpay.authority.command.HandedOverData;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.gateway.ledger.LedgerSchema;
import io.meshpay.gateway.replication.ClosedLog;
import io.meshpay.gateway.replication.LogUnavailableException;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.health.SiteServices;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.setup.install.BackupCipher;
import io.meshpay.site.setup.install.RemovableDisk;
import io.meshpay.site.witness.WitnessClient;
import io.meshpay.site.witness.WitnessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Closes one machine of a site. Its services are disabled before they are copied, so their keys
 * never work in two places. Nothing is deleted, so a lost disk can be written again.
 */
public final class MachineHandover {
  /** The directory that the services are moved to. An installation refuses a machine with it. */
  static final String CLOSED = "closed";

  /** The encrypted copy of the closed log, which stands in for a lost desk machine. */
  static final String CLOSED_LOG = "closed-ledger.log";

  private final Path data;
  private final Path closed;
  private final ServiceControl services;
  private final MachineManifest manifest;

  /**
   * @param data the directory of the manifest and the services' directories
   */
  public MachineHandover(Path data, ServiceControl services) throws IOException, CommandFailure {
    if (!Files.exists(data.resolve(MachineManifest.FILE))) {
      throw CommandFailure.refused(
          "NOT_INSTALLED", "no site is installed here; to make this the refund host, add --host");
    }
    this.data = data;
    this.services = services;
    closed = data.resolve(CLOSED);
    manifest = MachineManifest.read(data);
    if (manifest.describesRefundHost()) {
      throw CommandFailure.refused(
          "ALREADY_CLOSED",
          "this is the refund host. To end the refund period, run \"meshpay site report\", and"
              + " then \"meshpay site install --undo\"");
    }
  }

  /** Refuses a command that needs the services of a machine that has been closed. */
  public static void requireOpen(Path data) throws CommandFailure {
    if (Files.exists(data.resolve(CLOSED)) && !Files.exists(data.resolve(RefundHost.ID_FILE))) {
      throw CommandFailure.refused(
          "SITE_CLOSED", "this machine has been closed; run this command on the refund host");
    }
  }

  /** Returns the site secret of a gateway's machine, closed or not; null on any other machine. */
  public static @Nullable Path siteSecret(Path data) throws IOException {
    if (!Files.exists(data.resolve(MachineManifest.FILE))) {
      return null;
    }
    return MachineManifest.read(data).machine().service("gateway").stream()
        .flatMap(each ->
            Stream.of(data, data.resolve(CLOSED)).map(root -> root.resolve(each.directory())))
        .map(each -> each.resolve(BackupCipher.SECRET_FILE))
        .filter(Files::exists)
        .findFirst()
        .orElse(null);
  }

  public MachineManifest manifest() {
    return manifest;
  }

  public boolean isClosed() {
    return Files.exists(closed);
  }

  /** Closes the machine, and writes it to the disk. It can be repeated after an interruption. */
  public void run(HandoverDisk disk, Consumer<String> progress) throws IOException, CommandFailure {
    disk.requireDirectory();
    RemovableDisk.requireMounted(disk.directory());
    if (disk.isClaimed(MachineManifest.REFUND_HOST)) {
      throw CommandFailure.refused(
          "ALREADY_OPENED",
          "a refund host has been set up from this disk, and takes no further machine. To retire"
              + " this one, run \"meshpay site install --undo\"");
    }
    if (!isClosed() && !manifest.machine().has(Role.GATEWAY)) {
      saveClosedLog(progress);
      requireGatewayFirst(disk);
    }
    byte[] publicKey = HandoverDisk.isNeeded(manifest.machine()) ? publicKey(disk) : null;
    ClosingLedger ledger = isClosed() ? null : openLedger();
    if (ledger != null) {
      ledger.requireCurrent();
    }
    if (!disk.claim(manifest.name(), data.resolve("handover.id"))) {
      throw CommandFailure.refused(
          "NAME_TAKEN",
          "the disk holds another machine named %s, so nothing was changed. Use an empty directory for each site, and close only the machine that was in use last"
              .formatted(manifest.name()));
    }
    if (publicKey != null) {
      disk.writePublicKey(publicKey, MachineManifest.readWitnessKey(data));
    }
    if (ledger != null) {
      ledger.endLog();
    }
    progress.accept("Stopping the services and copying their data.");
    DurableFiles.createFolders(closed);
    services.stop();
    for (Service service : manifest.machine().services()) {
      Path active = data.resolve(service.directory());
      Path retired = closed.resolve(service.directory());
      if (Files.exists(active)) {
        requireStopped(active.resolve(CommitteeLayout.AUTHORITY_DATA));
        DurableFiles.move(active, retired);
        DurableFiles.forceFolder(closed);
        DurableFiles.forceFolder(data);
      }
      if (Files.isDirectory(retired.resolve(CommitteeLayout.AUTHORITY_DATA))) {
        HandedOverData.forbidVotes(retired.resolve(CommitteeLayout.AUTHORITY_DATA));
      }
    }
    if (publicKey == null) {
      return;
    }
    if (formatLevel().allows(FormatLevel.V1_4)) {
      disk.write(manifest.name(), files(), publicKey, data.resolve("handover.draft"));
    } else {
      disk.writeUnencrypted(manifest.name(), files());
      progress.accept(
          "This machine's upgrade was not finalized, so its data is not encrypted. Guard the disk: its keys control the money.");
    }
  }

  private byte[] publicKey(HandoverDisk disk) throws IOException, CommandFailure {
    Path secret = siteSecret(data);
    return secret == null
        ? disk.publicKey(MachineManifest.readWitnessKey(data))
        : BackupCipher.read(secret).publicKey();
  }

  /** Returns the level of the closed ledger, or else of the closed authority. */
  private FormatLevel formatLevel() throws IOException {
    Service gateway = manifest.machine().service("gateway").orElse(null);
    if (gateway != null) {
      ClosingLedger ledger = ClosingLedger.of(closed.resolve(gateway.settingsFile()));
      return ledger == null ? FormatLevel.LATEST : LedgerSchema.levelOf(ledger.file());
    }
    Path authority =
        closed.resolve(manifest.machine().service("authority").orElseThrow().directory());
    try {
      return HandedOverData.formatLevel(authority.resolve(CommitteeLayout.AUTHORITY_DATA));
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private @Nullable ClosingLedger openLedger() throws IOException {
    Service gateway = manifest.machine().service("gateway").orElse(null);
    return gateway == null ? null : ClosingLedger.of(data.resolve(gateway.settingsFile()));
  }

  /** The log stops with its second machine, so later ones get no copy. */
  private void saveClosedLog(Consumer<String> progress) throws IOException {
    WitnessGroup group = WitnessGroup.read(data);
    if (group != null) {
      try {
        ClosedLog.save(new WitnessClient(group), data.resolve(CLOSED_LOG));
      } catch (LogUnavailableException _) {
        progress.accept("The ledger's log no longer runs, so this machine keeps no copy of it.");
      }
    }
  }

  /**
   * A lost gateway can be restored only while the authorities still vote. A closed log, or any
   * closed machine, shows that the gateway's machine has been closed.
   */
  private void requireGatewayFirst(HandoverDisk disk) throws CommandFailure {
    long needed = manifest.machines().stream().filter(HandoverDisk::isNeeded).count();
    if (Files.exists(data.resolve(CLOSED_LOG)) || disk.missing(manifest).size() < needed) {
      return;
    }
    for (Machine other : manifest.machines()) {
      if (other.has(Role.GATEWAY)) {
        throw CommandFailure.refused(
            "GATEWAY_FIRST",
            "nothing was changed: close the machine %s first, with this disk"
                .formatted(other.name()));
      }
    }
  }

  /** An authority that was started by hand would go on voting after the copy. */
  private static void requireStopped(Path ledger) throws IOException, CommandFailure {
    String holder = Files.isDirectory(ledger) ? DirectoryLock.holder(ledger) : null;
    if (holder != null) {
      throw CommandFailure.refused(
          "STILL_RUNNING",
          "%s is in use by %s. Stop it, and repeat the command".formatted(ledger, holder));
    }
  }

  private Map<String, Path> files() throws IOException {
    Map<String, Path> files = new TreeMap<>();
    for (String name : List.of(MachineManifest.FILE, SiteServices.FILE)) {
      files.put(name, data.resolve(name));
    }
    if (Files.exists(data.resolve(CLOSED_LOG))) {
      files.put(CLOSED_LOG, data.resolve(CLOSED_LOG));
    }
    try (Stream<Path> tree = Files.walk(closed)) {
      for (Path file : tree.filter(Files::isRegularFile).toList()) {
        String path = closed.relativize(file).toString();
        if (HandoverDisk.accepts(path) && !HandedOverData.isMarker(file)) {
          files.put(path, file);
        }
      }
    }
    return files;
  }
}

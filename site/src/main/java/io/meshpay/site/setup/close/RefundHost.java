package io.meshpay.site.setup.close;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.health.SiteServices;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Backup;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.bundle.MachineManifest.Network;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.setup.bundle.MachineManifest.Site;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteBackup;
import io.meshpay.site.setup.install.SiteRestore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sets up the one host that continues a closed site: all authorities, the gateway and the desk's
 * web node, with their data. No service starts before the host's manifest is stored, so until then
 * an interrupted set-up begins again from the disk, and afterwards it never reads the disk again.
 */
public final class RefundHost {
  static final String ID_FILE = "refund-host.id";
  private static final int BACKUP_MINUTES = 60;
  private static final int BACKUPS_KEPT = 72;

  /**
   * The operator's choices.
   *
   * @param lost the machines to do without; a name of an authority is left to {@link KeyRotation}
   * @param desk the bundle or a backup of the desk machine, if its data is lost
   * @param key the site secret, if that backup is encrypted
   * @param backupPlace where the gateway's backups go
   * @param firstPort the first of the loopback ports for the mesh protocol
   */
  public record Options(
      Collection<String> lost,
      @Nullable Path desk,
      @Nullable Path key,
      String backupPlace,
      int firstPort) {}

  private final Path data;
  private final ServiceControl services;
  private final Consumer<String> progress;

  /**
   * @param data the directory of the manifest and the services' directories
   */
  public RefundHost(Path data, ServiceControl services, Consumer<String> progress) {
    this.data = data;
    this.services = services;
    this.progress = progress;
  }

  /** Starts the services from the disk, unless that has been done, and returns the manifest. */
  public MachineManifest open(HandoverDisk disk, Options options)
      throws IOException, CommandFailure, OperatorException {
    MachineManifest manifest =
        Files.exists(data.resolve(MachineManifest.FILE)) ? MachineManifest.read(data) : null;
    if (manifest == null || !manifest.describesRefundHost()) {
      disk.requireDirectory();
      requireNoServices();
      Path incoming = data.resolve("incoming");
      StagedDirectory.deleteTree(incoming);
      OwnerOnlyFiles.createDirectory(incoming);
      try {
        manifest = takeOver(disk, incoming, options);
      } finally {
        StagedDirectory.deleteTree(incoming);
      }
    }
    progress.accept("Starting the services.");
    services.start(manifest);
    return manifest;
  }

  /** The id file is written just before the first directory, so with it they are leftovers. */
  private void requireNoServices() throws IOException, CommandFailure {
    boolean areLeftovers = Files.exists(data.resolve(ID_FILE));
    // A machine that has lost the role "authority" keeps the directory, which closing leaves alone.
    boolean isClosedWithoutAuthority =
        Files.exists(data.resolve(MachineHandover.CLOSED))
            && !MachineManifest.read(data).machine().has(Role.AUTHORITY);
    String names = isClosedWithoutAuthority ? "(gateway|web)-.*" : "(authority|gateway|web)-.*";
    for (Path each : LinuxHost.list(data)) {
      if (!areLeftovers && String.valueOf(each.getFileName()).matches(names)) {
        throw refusal(
            "IN_USE",
            "%s belongs to services of this machine. If it is part of the site, close it first, without --host"
                .formatted(each));
      }
    }
  }

  private MachineManifest takeOver(HandoverDisk disk, Path incoming, Options options)
      throws IOException, CommandFailure, OperatorException {
    List<MachineManifest> parts = new ArrayList<>();
    Path machines = incoming.resolve("machines");
    List<String> lost = new ArrayList<>(options.lost());
    if (options.desk() != null) {
      parts.add(unpackDesk(options.desk(), options.key(), machines));
      lost.add(parts.getFirst().name());
    }
    for (String machine : disk.machines()) {
      if (!lost.contains(machine)) {
        progress.accept("Reading " + machine + ".");
        parts.add(disk.extract(machine, machines.resolve(machine)));
      }
    }
    MachineManifest desk = requireComplete(disk, parts, lost);
    if (options.desk() != null) {
      ClosingLedger.rebuild(
          machines.resolve(desk.name()).resolve(SiteBackup.gatewayOf(desk).settingsFile()),
          closedLog(parts, machines));
    }
    List<Service> found = gather(parts, incoming);
    Committee committee = RefundHostSettings.newestCommittee(incoming, found);
    found.removeIf(
        each -> each.command().equals("authority") && !hasVoted(incoming, committee, each));
    requireQuorum(committee, found);

    RefundHostSettings settings = new RefundHostSettings(incoming, committee, options.firstPort());
    List<Service> moved = new ArrayList<>();
    for (Service service : found) {
      moved.add(settings.rewrite(service));
    }
    MachineManifest manifest = manifestOf(desk.site(), moved, options);
    Path deskFiles = machines.resolve(desk.name());
    String testSeed = SiteServices.read(deskFiles.resolve(SiteServices.FILE)).testSeed();
    List<SiteServices.Service> listed = manifest.machine().monitoredServices();

    if (!disk.claim(MachineManifest.REFUND_HOST, data.resolve(ID_FILE))) {
      throw refusal(
          "ALREADY_OPENED",
          "another refund host has been set up from this disk. A second one would pay every"
              + " visitor again");
    }
    DurableFiles.replace(
        data.resolve(SiteServices.FILE), new SiteServices(listed, testSeed).toJson());
    for (Service service : moved) {
      Path directory = incoming.resolve(service.directory());
      if (service.command().equals("web")) {
        DurableFiles.replace(
            directory.resolve(SiteServices.FILE), new SiteServices(listed, null).toJson());
      }
      restrictAndFsync(directory);
      StagedDirectory.deleteTree(data.resolve(service.directory()));
      DurableFiles.move(directory, data.resolve(service.directory()));
    }
    DurableFiles.forceFolder(data);
    return manifest;
  }

  /** Lays out a bundle or a backup like a closed machine that has no ledger and no authority. */
  private static MachineManifest unpackDesk(Path file, @Nullable Path key, Path machines)
      throws IOException {
    Path unpacked = Files.createDirectories(machines.resolve(".desk"));
    var _ = SiteRestore.unpack(file, unpacked, key);
    restrictAndFsync(unpacked);
    MachineManifest desk = MachineManifest.read(unpacked);
    var _ = SiteBackup.gatewayOf(desk);
    Files.move(unpacked, machines.resolve(desk.name()));
    return desk;
  }

  private static Path closedLog(List<MachineManifest> parts, Path machines) throws CommandFailure {
    return parts.stream()
        .map(each -> machines.resolve(each.name()).resolve(MachineHandover.CLOSED_LOG))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow(() ->
            refusal(
                "INCOMPLETE",
                "no machine on the disk has a copy of the ledger's log. Run \"meshpay site close\" again on the machine that was closed next after the desk"));
  }

  /** Returns the manifest of the gateway's machine, if no other machine is missing by mistake. */
  private static MachineManifest requireComplete(
      HandoverDisk disk, List<MachineManifest> parts, List<String> lost) throws CommandFailure {
    if (parts.stream().map(each -> each.site().id()).distinct().count() > 1) {
      throw refusal("OTHER_SITE", disk.directory() + " holds machines of several sites");
    }
    MachineManifest desk =
        parts.stream().filter(each -> each.machine().has(Role.GATEWAY)).findFirst().orElse(null);
    if (desk == null) {
      throw refusal(
          "INCOMPLETE",
          "%s lacks the gateway's machine. Run \"meshpay site close\" there; if it was lost before that, restore it first, and otherwise add --desk"
              .formatted(disk.directory()));
    }
    for (String name : lost) {
      if (!name.matches("authority-\\d+")
          && desk.machines().stream().noneMatch(each -> each.name().equals(name))) {
        throw CommandFailure.usage("--without: the site has no machine named " + name);
      }
    }
    List<String> missing = new ArrayList<>(disk.missing(desk));
    missing.removeAll(lost);
    if (!missing.isEmpty()) {
      throw refusal(
          "INCOMPLETE",
          "the disk lacks %s. Run \"meshpay site close\" there; if a machine is lost, add --without NAME"
              .formatted(String.join(", ", missing)));
    }
    return desk;
  }

  /** Moves the needed directories side by side. Other web nodes have no state worth keeping. */
  private static List<Service> gather(List<MachineManifest> parts, Path incoming)
      throws IOException {
    List<Service> found = new ArrayList<>();
    for (MachineManifest part : parts) {
      for (Service service : part.machine().services()) {
        Path directory =
            incoming.resolve("machines").resolve(part.name()).resolve(service.directory());
        // A backup of the desk machine lacks its authority.
        boolean isLost = service.command().equals("authority") && !Files.exists(directory);
        if (!isLost && (!service.command().equals("web") || part.machine().has(Role.DESK))) {
          Files.move(directory, incoming.resolve(service.directory()));
          found.add(service);
        }
      }
    }
    return found;
  }

  /** A member without data was never admitted on its machine, and must not start here either. */
  private static boolean hasVoted(Path incoming, Committee committee, Service authority) {
    return committee.members().stream().anyMatch(each -> each.name().equals(authority.directory()))
        && Files.isDirectory(
            incoming.resolve(authority.directory()).resolve(CommitteeLayout.AUTHORITY_DATA));
  }

  static void requireQuorum(Committee committee, List<Service> found) throws CommandFailure {
    List<String> names = found.stream().map(Service::directory).toList();
    List<AuthorityMember> members = committee.members();
    long power = committee.power(index -> names.contains(members.get(index).name()));
    if (power < committee.quorum()) {
      throw refusal(
          "NO_QUORUM",
          "%d of the %d authorities have usable data, but %d are needed"
              .formatted(power, committee.totalPower(), committee.quorum()));
    }
  }

  private static MachineManifest manifestOf(Site old, List<Service> services, Options options) {
    return new MachineManifest(
        new Site(old.id(), old.name(), old.url(), old.country(), /* isFaultTolerant= */ false),
        MachineManifest.REFUND_HOST,
        List.of(
            new Machine(
                MachineManifest.REFUND_HOST,
                RefundHostSettings.LOOPBACK,
                List.of(Role.values()),
                services)),
        new Network(Link.LOOPBACK, null, 0, null),
        null,
        new Backup(options.backupPlace(), BACKUP_MINUTES, BACKUPS_KEPT),
        List.of());
  }

  /** ZIP keeps no permissions, and a service refuses a key that others can read. */
  private static void restrictAndFsync(Path directory) throws IOException {
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path each : tree.toList()) {
        String mode = Files.isDirectory(each) ? "rwx------" : "rw-------";
        Files.setPosixFilePermissions(each, PosixFilePermissions.fromString(mode));
        try (FileChannel file = FileChannel.open(each)) {
          file.force(true);
        }
      }
    }
  }

  private static CommandFailure refusal(String code, String message) {
    return CommandFailure.refused(code, "nothing was changed: " + message);
  }
}

package io.meshpay.cluster.setup;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.MachineIdentity;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.security.SecurityBaseline;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Prepares an empty machine under a new identity. At its first start it copies its shards from the
 * other machines, and their leaders then put it in the place of the lost replicas.
 */
public final class Replacement {
  /** The files that may exist on an empty disk, or after an earlier preparation. */
  private static final Set<String> HARMLESS =
      Set.of(
          "lost+found",
          SecurityBaseline.FILE,
          DirectoryLock.FILE,
          DirectoryLock.SECOND,
          DataDirectory.JOURNAL,
          FormatLevelFile.NAME,
          "journal.draft",
          "machine.toml",
          "machine.toml.draft");

  private Replacement() {}

  /**
   * Prepares a machine that has lost its data but still has its configuration and key.
   *
   * @param epoch the epoch in which the other machines run
   * @param level their format level
   */
  public static MachineIdentity inPlace(MachineConfig machine, long epoch, FormatLevel level)
      throws OperatorException, IOException {
    AuthorityConfig config = machine.authority();
    requireEmpty(config.data());
    var _ = committee(machine, epoch);
    try (var _ = DataDirectory.lockRoot(config.data())) {
      requireEmpty(config.data());
      // The marker describes the lost data. The new identity has never stored anything.
      Path marker = ClusterCreator.markerOf(config.key());
      if (Files.deleteIfExists(marker)) {
        DurableFiles.forceFolderOf(marker);
      }
      return prepare(machine.cluster(), machine.self(), config.data(), epoch, level);
    }
  }

  private static void requireEmpty(Path data) throws OperatorException, IOException {
    if (!Files.exists(data)) {
      return;
    }
    try (Stream<Path> files = Files.list(data)) {
      if (Files.isDirectory(data.resolve(DataDirectory.JOURNAL))
          || !files.allMatch(file -> HARMLESS.contains(String.valueOf(file.getFileName())))) {
        throw OperatorException.configuration(
            ("data directory %s is not empty, and this command never deletes data. If the data is"
                    + " damaged or restored from a copy, move it away and run the command again")
                .formatted(data));
      }
    }
  }

  /**
   * Writes a complete directory for a lost machine, from the files of one that works.
   *
   * @param index the lost machine's index in the cluster file
   * @param epoch the epoch in which the other machines run
   * @param level their format level
   */
  public static MachineIdentity into(
      Path directory, MachineConfig source, int index, long epoch, FormatLevel level)
      throws OperatorException, IOException {
    FileTrees.requireFree(directory);
    Committee committee = committee(source, epoch);
    Machine lost = source.cluster().machines().get(index);
    Path target = directory.toAbsolutePath().normalize();
    MachineDirectory draft = new MachineDirectory(ClusterCreator.draftOf(target));
    DurableFiles.createFolders(target.resolveSibling(""));
    DataDirectory.deleteTree(draft.folder());
    PinnedTls tls = PinnedTls.read(source.section().tls());
    draft.write(source.authority(), committee, source.cluster(), tls, place(source, lost));
    MachineIdentity identity = prepare(source.cluster(), lost, draft.data(), epoch, level);
    DurableFiles.move(draft.folder(), target);
    DurableFiles.forceFolderOf(target);
    return identity;
  }

  /** Binds as the source does, with another machine's hosts in place of the source's own. */
  static ClusterPlan.Place place(MachineConfig source, Machine other) {
    String own = source.self().client().host();
    UnaryOperator<String> moved = host -> host.equals(own) ? other.client().host() : host;
    String clusterHost = source.section().host();
    return new ClusterPlan.Place(
        other,
        moved.apply(source.authority().mesh().host()),
        clusterHost == null ? null : moved.apply(clusterHost),
        new Endpoint(moved.apply(source.authority().http().host()), other.client().port() + 1));
  }

  static Committee committee(MachineConfig machine, long epoch) throws OperatorException {
    Committee committee = EpochStore.read(machine.authority()).newest();
    if (committee.epoch() != epoch) {
      throw OperatorException.refused(
          ("the cluster is in epoch %d, but the files of %s are from epoch %d. When no committee"
                  + " change is in progress, run this command on a working machine, with --machine"
                  + " and --dir")
              .formatted(epoch, machine.self().name(), committee.epoch()));
    }
    return committee;
  }

  private static MachineIdentity prepare(
      ClusterFile cluster, Machine machine, Path data, long epoch, FormatLevel level)
      throws OperatorException, IOException {
    MachineIdentity identity = MachineIdentity.replacement(cluster.id(), machine, epoch);
    ClusterLayout.fence(data);
    new FormatLevelFile(data).raise(level);
    identity.write(ClusterLayout.identity(data));
    return identity;
  }
}

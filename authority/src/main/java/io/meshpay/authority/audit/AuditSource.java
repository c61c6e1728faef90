package io.meshpay.authority.audit;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.JournalCopy;
import io.meshpay.authority.data.OfflineDataDirectory;
import io.meshpay.authority.data.ReplicaArchive;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command-line options that select the data directory, archive and committee file to audit. */
final class AuditSource {
  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description =
          "Data directory of a stopped authority, or a copy of it. For a cluster: that of a machine, or one"
              + " replica in it. Repeat it to cover all shards.")
  private List<Path> data = new ArrayList<>();

  @Mixin private CommitteeFileOption committee;

  @Option(
      names = "--archive",
      paramLabel = "DIR",
      description = "The authority's archive directory, to include archived journal segments.")
  private @Nullable Path archive;

  @Option(
      names = "--epoch",
      paramLabel = "N",
      description = "Use only this epoch (default: all epochs; for a proof, the newest).")
  private @Nullable Long epoch;

  /** Returns the newest committee that the committee file or the directories' links lead to. */
  Committee readCommittee() throws OperatorException, IOException {
    Committee newest = committee.read();
    for (Path given : data) {
      newest = follow(newest, rootOf(given));
    }
    return newest;
  }

  private static Committee follow(Committee given, Path root)
      throws OperatorException, IOException {
    EpochDirectories directories =
        new EpochDirectories(DataDirectory.DISK, root, given.genesisEpoch());
    for (long later : EpochDirectories.laterEpochs(DataDirectory.DISK, root).reversed()) {
      Path file = directories.folder(later).resolve(EpochDirectories.COMMITTEE);
      if (later > given.epoch() && Files.exists(file)) {
        try {
          return given.chain().merge(CommitteeFiles.readCommittee(file).chain()).current();
        } catch (InvalidLinkException e) {
          throw OperatorException.configuration(file + ": " + e.getMessage());
        }
      }
    }
    return given;
  }

  /** Returns the data directory that contains a replica, or else the directory itself. */
  private static Path rootOf(Path given) {
    if (!JournalCopy.isReplica(given)) {
      return given;
    }
    Path epochFolder = given.toAbsolutePath().resolve("../..").normalize();
    return epochFolder.resolve("..").normalize().endsWith(EpochDirectories.EPOCHS)
            && Files.exists(epochFolder.resolve(EpochDirectories.OPENING))
        ? epochFolder.resolve("../..").normalize()
        : epochFolder;
  }

  /**
   * Returns the genesis file next to the committee file or, failing that, next to a data directory.
   * A change's directory has a committee file without one.
   */
  Path findGenesis() {
    Path beside = committee.genesisBeside();
    return Stream.concat(
            Stream.of(beside),
            data.stream()
                .map(given ->
                    rootOf(given)
                        .toAbsolutePath()
                        .normalize()
                        .resolveSibling(beside.getFileName())))
        .filter(Files::exists)
        .findFirst()
        .orElse(beside);
  }

  /** Returns the selected epochs, oldest first. There is at least one. */
  List<AuditedEpoch> epochs(Committee newest) throws OperatorException, IOException {
    List<AuditedEpoch> found = new ArrayList<>();
    Set<Path> unused = new LinkedHashSet<>(data);
    for (Committee each : newest.chain().committees()) {
      List<Path> folders = new ArrayList<>();
      List<JournalCopy> copies = new ArrayList<>();
      for (Path given : new LinkedHashSet<>(data)) {
        EpochDirectories directories =
            new EpochDirectories(DataDirectory.DISK, rootOf(given), newest.genesisEpoch());
        if (copies.addAll(copiesIn(given, directories, each.epoch()))) {
          folders.add(directories.folder(each.epoch()));
          unused.remove(given);
        }
      }
      if (!copies.isEmpty()) {
        found.add(locate(each, newest, folders, copies));
      }
    }
    for (Path empty : unused) {
      if (JournalCopy.isCluster(empty) || JournalCopy.isReplica(empty)) {
        throw OperatorException.configuration(
            "%s has no replica with a journal of this committee: use the data of another machine"
                .formatted(empty));
      }
      // Opening it reports what is wrong with the directory.
      OfflineDataDirectory.open(empty, newest.chain().genesis()).close();
    }
    Long wanted = epoch;
    List<AuditedEpoch> selected =
        found.stream()
            .filter(each -> wanted == null || each.committee().epoch() == wanted)
            .toList();
    if (selected.isEmpty()) {
      throw OperatorException.configuration(
          "data directory %s has no journal of epoch %d, only of %s"
              .formatted(
                  data.stream().map(Path::toString).collect(Collectors.joining(", ")),
                  wanted,
                  found.stream().map(each -> each.committee().epoch()).toList()));
    }
    return selected;
  }

  private static List<JournalCopy> copiesIn(Path given, EpochDirectories directories, long epoch)
      throws IOException {
    if (!directories.hasData(epoch)) {
      return List.of();
    }
    List<JournalCopy> copies = JournalCopy.in(directories.folder(epoch));
    return JournalCopy.isReplica(given)
        ? copies.stream()
            .filter(copy -> copy.folder().equals(given.toAbsolutePath().normalize()))
            .toList()
        : copies;
  }

  private AuditedEpoch locate(
      Committee each, Committee newest, List<Path> folders, List<JournalCopy> copies)
      throws IOException {
    long number = each.epoch();
    List<EpochDirectories> roots =
        data.stream()
            .map(given ->
                new EpochDirectories(DataDirectory.DISK, rootOf(given), newest.genesisEpoch()))
            .toList();
    Map<JournalCopy, Path> archives = new HashMap<>();
    if (archive != null) {
      Path ofEpoch = roots.getFirst().archive(archive, number);
      for (JournalCopy copy : copies) {
        Path archived =
            copy.isReplica() ? ReplicaArchive.find(archive, copy.folder(), ofEpoch) : ofEpoch;
        // An existing archive has no directory for a journal of which it has nothing.
        if (!Files.isDirectory(archive) || (archived != null && Files.exists(archived))) {
          archives.put(copy, archived == null ? ofEpoch : archived);
        }
      }
    }
    return new AuditedEpoch(
        each,
        folders,
        copies,
        archives,
        newest.chain().of(number + 1),
        roots.stream()
            .filter(root -> Files.exists(root.opening(number + 1)))
            .map(root -> root.folder(number + 1))
            .findFirst()
            .orElse(null));
  }
}

package io.meshpay.cluster.setup;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data directory of a single-machine authority that becomes a cluster. The caller must hold its
 * lock.
 *
 * @param epoch the epoch in which the authority runs
 */
record MemberData(EpochDirectories directories, long epoch) {
  /** The name under which the journal stays in the old directory, where nothing runs it. */
  private static final String RETIRED_JOURNAL = "journal.converted";

  /** The files of an epoch that every machine needs. */
  private static final List<String> EPOCH_FILES =
      List.of(
          EpochDirectories.COMMITTEE,
          EpochDirectories.OPENING,
          EpochDirectories.STATE,
          EpochDirectories.COMPLETE,
          "stopped");

  /** The files of a replica besides the journal. The large, sparse account map is rebuilt. */
  private static final List<String> REPLICA_FILES =
      List.of(
          DataDirectory.IDENTITY,
          DataDirectory.CLEAN_STOP,
          DataDirectory.HISTORY,
          "snapshots",
          "ids");

  /** The files that a cluster replicates with shard 0. */
  private static final List<String> REPLICATED_FILES = List.of("equivocations", "peers");

  Path folder() {
    return directories.folder(epoch);
  }

  /** Returns whether the authority may have voted in its current epoch. */
  boolean isUsed() {
    return isUsed(folder());
  }

  private static boolean isUsed(Path folder) {
    return Files.exists(folder.resolve(DataDirectory.IDENTITY))
        && !Files.exists(folder.resolve("new"));
  }

  /** Returns whether an earlier attempt has checked the data and begun to fence it. */
  boolean isConversionStarted() {
    return ClusterLayout.isFenced(folder()) || Files.exists(folder().resolve(RETIRED_JOURNAL));
  }

  /** Returns the epochs that have a folder, newest first. */
  private List<Long> epochs() throws IOException {
    return Stream.concat(
            Stream.of(directories.genesisEpoch()),
            EpochDirectories.laterEpochs(DataDirectory.DISK, directories.data()).stream())
        .distinct()
        .toList()
        .reversed();
  }

  /** Returns roughly the size of one replica. */
  long replicaBytes() throws IOException {
    long bytes = 0;
    for (long each : epochs()) {
      Path folder = directories.folder(each);
      for (List<String> names :
          List.of(EPOCH_FILES, REPLICA_FILES, List.of(DataDirectory.JOURNAL, RETIRED_JOURNAL))) {
        for (String name : names) {
          bytes += FileTrees.bytes(folder.resolve(name));
        }
      }
    }
    return bytes;
  }

  /** Durably prevents any version from running this data alone. It can be repeated. */
  void fence() throws IOException {
    for (long each : epochs()) {
      Path folder = directories.folder(each);
      Path journal = folder.resolve(DataDirectory.JOURNAL);
      if (Files.isDirectory(journal)) {
        if (!isUsed(folder)) {
          DataDirectory.deleteTree(journal); // An aborted first start, which cast no vote.
        } else if (Files.exists(folder.resolve(RETIRED_JOURNAL))) {
          Files.delete(journal); // A refused start left it empty; anything else fails here.
        } else {
          DurableFiles.move(journal, folder.resolve(RETIRED_JOURNAL));
        }
        DurableFiles.forceFolder(folder);
      }
      ClusterLayout.fence(folder);
    }
  }

  /**
   * Fills a machine's data directory from the fenced data.
   *
   * @param hasReplica whether the machine has a replica of shard 0
   */
  void copyTo(Path data, int shards, boolean hasReplica) throws IOException {
    EpochDirectories target =
        new EpochDirectories(DataDirectory.DISK, data, directories.genesisEpoch());
    ClusterLayout.fence(data);
    FileTrees.copyIfExists(directories.change(), target.change());
    for (long each : epochs()) {
      Path from = directories.folder(each);
      Path to = target.folder(each);
      copy(EPOCH_FILES, from, to);
      if (each == epoch || isUsed(from)) {
        ClusterLayout.writeShards(to, each == epoch ? shards : 1);
      }
      if (hasReplica && isUsed(from)) {
        Path shard = ClusterLayout.shard(to, 0);
        FileTrees.copy(from.resolve(RETIRED_JOURNAL), shard.resolve(DataDirectory.JOURNAL));
        copy(REPLICA_FILES, from, shard);
        copy(REPLICATED_FILES, from, ClusterLayout.files(to, 0));
      }
    }
  }

  private static void copy(List<String> names, Path from, Path to) throws IOException {
    for (String name : names) {
      FileTrees.copyIfExists(from.resolve(name), to.resolve(name));
    }
  }
}

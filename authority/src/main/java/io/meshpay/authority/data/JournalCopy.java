package io.meshpay.authority.data;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A directory that holds one journal of an epoch: a single machine's, or a replica of a shard.
 *
 * @param isReplica whether it is in a cluster's data, so that it may lag behind other replicas
 */
public record JournalCopy(Path folder, int shard, int shards, boolean isReplica) {
  /** The directory of a cluster machine's replicas, in an epoch's directory. */
  public static final String SHARDS = "shards";

  /** The directory of a replica's replicated files. */
  public static final String FILES = "files";

  /** Returns whether an epoch's directory belongs to a machine of a cluster. */
  public static boolean isCluster(Path epochFolder) {
    return Files.isDirectory(epochFolder.resolve(SHARDS))
        || Files.isRegularFile(epochFolder.resolve(DataDirectory.JOURNAL));
  }

  /** Returns whether a directory is one replica inside the data of a cluster's machine. */
  public static boolean isReplica(Path folder) {
    Path parent = folder.toAbsolutePath().normalize().getParent();
    return parent != null
        && parent.endsWith(SHARDS)
        && Files.isRegularFile(parent.resolveSibling(DataDirectory.JOURNAL));
  }

  /** Returns the journals in an epoch's directory by shard, without replicas that are empty. */
  public static List<JournalCopy> in(Path epochFolder) throws IOException {
    if (!isCluster(epochFolder)) {
      return List.of(at(epochFolder, false));
    }
    List<JournalCopy> copies = new ArrayList<>();
    for (int shard = 0; shard < ShardMap.SHARDS_MAX; shard++) {
      Path folder = epochFolder.resolve(SHARDS).resolve(Integer.toString(shard));
      if (!segments(folder).isEmpty()) {
        copies.add(at(folder, true));
      }
    }
    return List.copyOf(copies);
  }

  /** Takes the shard from the first intact segment header, so that no other file is trusted. */
  private static JournalCopy at(Path folder, boolean isReplica) throws IOException {
    for (String name : segments(folder)) {
      try (ReadableFile file =
          FileDisk.existing(folder.resolve(DataDirectory.JOURNAL)).openToRead(name)) {
        JournalIdentity identity = SegmentHeader.identityOf(file, name);
        return new JournalCopy(folder, identity.shard(), identity.shards(), isReplica);
      } catch (IOException reportedWhenRead) {
        // A later segment may be intact.
      }
    }
    return new JournalCopy(folder, 0, 1, isReplica);
  }

  private static List<String> segments(Path folder) throws IOException {
    Path journal = folder.resolve(DataDirectory.JOURNAL);
    return Files.isDirectory(journal) && Files.isReadable(journal)
        ? FileDisk.existing(journal).list().stream()
            .filter(name -> SegmentName.firstPosition(name) > 0)
            .toList()
        : List.of();
  }

  public boolean isSharded() {
    return shards > 1;
  }

  public JournalIdentity identity(long epoch, DataIdentity owner) {
    return new JournalIdentity(epoch, owner.committeeId(), owner.key(), shard, shards);
  }
}

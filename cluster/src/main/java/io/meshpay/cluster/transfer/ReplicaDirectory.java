package io.meshpay.cluster.transfer;

import io.meshpay.authority.change.InvalidChangeException;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one replica in an epoch's folder. Besides those of {@link ClusterLayout}:
 *
 * <ul>
 *   <li>{@code started/K}: present once the replica has been in its Raft group, after which its
 *       data must never be empty again;
 *   <li>{@code copies/K.part/}: a copy from another machine that is being written;
 *   <li>{@code copies/K.ready/}: a complete copy. The rename to this name is the commit point;
 *   <li>{@code copies/K.old/}: the data that the copy replaces.
 * </ul>
 */
public record ReplicaDirectory(Path epochFolder, int shard) {
  /** What to do about a replica whose data is lost or damaged. */
  public static final String REPLACE_ADVICE =
      "Mount this machine's data disk. If the data is lost or damaged, do not restore it: run"
          + " `meshpay cluster replace` with an empty data directory";

  public Path folder() {
    return ClusterLayout.shard(epochFolder, shard);
  }

  public Path journal() {
    return folder().resolve(DataDirectory.JOURNAL);
  }

  public Path files() {
    return ClusterLayout.files(epochFolder, shard);
  }

  Path checkpointFile() {
    return ClusterLayout.checkpoint(epochFolder, shard);
  }

  private Path startedMarker() {
    return epochFolder.resolve("started").resolve(Integer.toString(shard));
  }

  private Path copy(String suffix) {
    return epochFolder.resolve("copies").resolve(shard + "." + suffix);
  }

  /** Returns whether the replica has a complete state, or a complete copy that waits to be used. */
  public boolean hasData() {
    return hasPendingCopy()
        || (!DataDirectory.isUninitialised(folder()) && !DataDirectory.isNew(folder()));
  }

  public boolean hasPendingCopy() {
    return Files.exists(copy("ready"));
  }

  /** Returns whether the replica has ever been in its Raft group. */
  public boolean hasStarted() {
    return Files.exists(startedMarker());
  }

  public void markStarted() throws IOException {
    if (!hasStarted()) {
      DurableFiles.createFolders(epochFolder.resolve("started"));
      DurableFiles.replace(startedMarker(), "This replica has been in its Raft group.\n");
    }
  }

  /** Prevents a single machine from using the replica's directory as its data. */
  public void markReplica() throws IOException {
    Path marker = folder().resolve(DataDirectory.REPLICA);
    if (!Files.exists(marker)) {
      DurableFiles.replace(marker, "This is one replica of a cluster. It must never run alone.\n");
    }
  }

  /** Returns the stored checkpoint, or null before the first is stored. */
  public @Nullable Checkpoint readCheckpoint() throws OperatorException, IOException {
    if (!Files.exists(checkpointFile())) {
      if (hasStarted()) {
        throw OperatorException.configuration(checkpointFile() + " is missing. " + REPLACE_ADVICE);
      }
      return null;
    }
    try {
      return CheckpointCodec.decode(Files.readAllBytes(checkpointFile()));
    } catch (InvalidChangeException e) {
      throw OperatorException.configuration(
          "%s is corrupt: %s. %s".formatted(checkpointFile(), e.getMessage(), REPLACE_ADVICE));
    }
  }

  /** Refuses a journal that ends at a position before its checkpoint. */
  public void requireReached(Checkpoint checkpoint, long position) throws OperatorException {
    if (position < checkpoint.position()) {
      throw OperatorException.configuration(
          "the journal in %s ends at position %d, but it had reached %d, so it is an older copy. %s"
              .formatted(folder(), position, checkpoint.position(), REPLACE_ADVICE));
    }
  }

  public void writeCheckpoint(Checkpoint checkpoint) throws IOException {
    DurableFiles.replace(checkpointFile(), CheckpointCodec.encode(checkpoint));
  }

  /** Returns an empty directory for a copy. */
  Path beginCopy() throws IOException {
    deleteTree(copy("part"));
    DurableFiles.createFolders(copy("part"));
    return copy("part");
  }

  /** Declares the copy complete. Its files must be durable. */
  void commitCopy() throws IOException {
    rename(copy("part"), copy("ready"));
  }

  /**
   * Replaces the data with a complete copy if there is one, and deletes the leftovers of any other.
   * It can be repeated after a crash at any point. The replica's data must be closed.
   */
  public void installCopy() throws IOException {
    if (hasPendingCopy()) {
      if (Files.exists(folder())) {
        deleteTree(copy("old"));
        rename(folder(), copy("old"));
      }
      DurableFiles.createFolders(epochFolder.resolve(ClusterLayout.SHARDS));
      rename(copy("ready"), folder());
    }
    deleteTree(copy("old"));
    deleteTree(copy("part"));
  }

  private static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.forceFolderOf(to);
    DurableFiles.forceFolderOf(from);
  }

  private static void deleteTree(Path root) throws IOException {
    if (Files.exists(root)) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }
}

package io.meshpay.cluster.transfer;

import io.meshpay.authority.config.ClusterSection;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.log.UnreplicatedShard;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.raft.LogExpectation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of one replica in an epoch's folder. Besides those of {@link ClusterLayout}:
 *
 * <ul>
 *   <li>{@code started/K}: present once the replica has been in its Raft group, after which its
 *       data must never be empty again;
 *   <li>{@code shards/K/copied}: the checkpoint with which the data was copied from another
 *       machine, but with the position at which the copied journal ended;
 *   <li>{@code unreplicated/K/}: see {@link UnreplicatedShard};
 *   <li>{@code copies/K.part/}: a copy from another machine that is being written;
 *   <li>{@code copies/K.ready/}: a complete copy. The rename to this name is the commit point;
 *   <li>{@code copies/K.old/}: the data that the copy replaces.
 * </ul>
 */
public record ReplicaDirectory(Path epochFolder, int shard) {
  /** The start of the advice for a single machine, which would harm a replica. */
  private static final Pattern SINGLE_MACHINE_ADVICE =
      Pattern.compile(
          "(?is)[.:;] (check the disk|restore|copy (them|it|the)|stop the authority|see \")\\b.*");

  /** {@code cluster replace} needs another replica to copy from. */
  private static final String ONLY_REPLICA_ADVICE =
      "The shard has no other replica. If you have moved or restored its data, put the newest data back. If that is lost or damaged, see docs/clusters/operate.md#damaged-data";

  private static final String COPIED = "copied";

  /** Returns a description of damaged data with the advice for a cluster, in place of any other. */
  public static String withReplaceAdvice(String damage) {
    return damage.contains("cluster replace")
        ? damage
        : withoutAdvice(damage) + ". " + ClusterSection.REPLACE_ADVICE;
  }

  /** Returns a refusal of a replica's data with the advice for a cluster of this replica count. */
  public static OperatorException withAdvice(OperatorException refusal, int replicas) {
    String reason = String.valueOf(refusal.getMessage());
    String message =
        replicas > 1
            ? withReplaceAdvice(reason)
            : withoutAdvice(reason.replace(". " + ClusterSection.REPLACE_ADVICE, ""))
                + ". "
                + ONLY_REPLICA_ADVICE;
    return refusal.isConfiguration()
        ? OperatorException.configuration(message)
        : OperatorException.refused(message);
  }

  /** Returns a description of damaged data without the advice for a single machine. */
  public static String withoutAdvice(String damage) {
    return SINGLE_MACHINE_ADVICE.matcher(damage).replaceFirst("");
  }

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
        || (!DataDirectory.isUninitialised(folder()) && !DataDirectory.markers(folder()).isNew());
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
        throw OperatorException.configuration(
            checkpointFile() + " is missing. " + ClusterSection.REPLACE_ADVICE);
      }
      return null;
    }
    try {
      return CheckpointCodec.decode(Files.readAllBytes(checkpointFile()));
    } catch (InvalidChangeException e) {
      throw OperatorException.configuration(
          "%s is corrupt: %s. %s"
              .formatted(checkpointFile(), e.getMessage(), ClusterSection.REPLACE_ADVICE));
    }
  }

  /** Refuses a journal that ends at a position before its checkpoint. */
  public void requireReached(Checkpoint checkpoint, long position) throws OperatorException {
    if (position < checkpoint.position()) {
      throw OperatorException.configuration(
          "the journal in %s ends at position %d, but it had reached %d, so it is an older copy. %s"
              .formatted(folder(), position, checkpoint.position(), ClusterSection.REPLACE_ADVICE));
    }
  }

  /** See {@link UnreplicatedShard#markFolder}. */
  public @Nullable Path markFolder(int replicas, FormatLevel level) {
    return UnreplicatedShard.markFolder(
        DataDirectory.markers(folder()).disk(),
        epochFolder,
        shard,
        replicas,
        level.allows(FormatLevel.V1_3));
  }

  /**
   * Returns what the data proves about the Raft log. What came with a copy has never been in it,
   * and neither have the changes of an unreplicated shard.
   *
   * @param position the end of the journal
   */
  public LogExpectation expectation(Checkpoint stored, long position, boolean isUnreplicated)
      throws IOException {
    Checkpoint copied = readCopied();
    boolean isCopied = copied != null && position <= copied.position();
    long required = isCopied || isUnreplicated ? stored.position() : position;
    return new LogExpectation(
        JournalDryRun.of(stored, required),
        copied != null && copied.index() == stored.index(),
        hasStarted());
  }

  /** Returns null for a damaged file too, which only makes the checks of the log stricter. */
  private @Nullable Checkpoint readCopied() throws IOException {
    try {
      return CheckpointCodec.decode(Files.readAllBytes(folder().resolve(COPIED)));
    } catch (NoSuchFileException | InvalidChangeException e) {
      return null;
    }
  }

  public void writeCheckpoint(Checkpoint checkpoint) throws IOException {
    DurableFiles.replace(checkpointFile(), CheckpointCodec.encode(checkpoint));
  }

  /** Returns an empty directory for a copy. */
  Path beginCopy() throws IOException {
    DataDirectory.deleteTree(copy("part"));
    DurableFiles.createFolders(copy("part"));
    return copy("part");
  }

  /**
   * Declares the copy complete. Its files must be durable.
   *
   * @param position the end of the copied journal
   */
  void commitCopy(Checkpoint checkpoint, long position) throws IOException {
    Path staging = copy("part");
    DurableFiles.replace(
        staging.resolve(folder().relativize(checkpointFile())), CheckpointCodec.encode(checkpoint));
    DurableFiles.replace(
        staging.resolve(COPIED),
        CheckpointCodec.encode(
            new Checkpoint(checkpoint.index(), checkpoint.fencingToken(), position)));
    rename(copy("part"), copy("ready"));
  }

  /**
   * Replaces the data with a complete copy if there is one, and deletes the leftovers of any other.
   * It can be repeated after a crash at any point. The replica's data must be closed.
   */
  public void installCopy() throws IOException {
    if (hasPendingCopy()) {
      if (Files.exists(folder())) {
        DataDirectory.deleteTree(copy("old"));
        rename(folder(), copy("old"));
      }
      DurableFiles.createFolders(epochFolder.resolve(ClusterLayout.SHARDS));
      rename(copy("ready"), folder());
    }
    DataDirectory.deleteTree(copy("old"));
    DataDirectory.deleteTree(copy("part"));
  }

  private static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.forceFolderOf(to);
    DurableFiles.forceFolderOf(from);
  }
}

package io.meshpay.cluster.log;

import io.meshpay.core.data.DiskTree;
import io.meshpay.state.journal.write.DurableMark;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a shard is <i>unreplicated</i>: its journal alone commits its changes, as on a
 * single machine. The only replica of a shard has no follower to inform, and no other leader can
 * exist. Its Raft group still orders takeovers and file changes.
 *
 * <p>The Raft log then no longer restores the end of the journal, so a {@link DurableMark} must
 * reveal that it is lost. The mark is outside the replica's directory, and therefore also reveals
 * an older copy of that directory.
 */
public final class UnreplicatedShard {
  private UnreplicatedShard() {}

  /**
   * Returns the directory of the shard's mark, or null if its changes go through the Raft log. A
   * shard with a mark stays unreplicated, because the log lacks its changes.
   *
   * @param isFinalized whether the machine has format level 3; earlier releases need the log
   */
  public static @Nullable Path markFolder(
      DiskTree disk, Path epochFolder, int shard, int replicas, boolean isFinalized) {
    Path folder = epochFolder.resolve("unreplicated").resolve(Integer.toString(shard));
    return replicas == 1 && (isFinalized || disk.exists(folder)) ? folder : null;
  }
}

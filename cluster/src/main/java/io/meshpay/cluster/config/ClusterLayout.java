package io.meshpay.cluster.config;

import io.meshpay.authority.config.ClusterSection;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.node.config.TomlTable;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Locates the files in a machine's data directory. As on a single machine, the genesis epoch's
 * folder is the data directory itself, and a later epoch's is {@code epochs/N/}.
 *
 * <ul>
 *   <li>{@code machine.toml}, in the data directory only: the {@link MachineIdentity};
 *   <li>{@code standby/shards.toml}, in the data directory only: a new member's shard count;
 *   <li>{@code journal}: a regular file where a single machine has a directory, so that no version
 *       of MeshPay runs this data alone;
 *   <li>{@code shards.toml}: the epoch's shard count;
 *   <li>{@code cluster.toml}: the epoch's machines, once a change has altered them;
 *   <li>{@code removed/}: in place of everything else, the shape, the opening and the state of the
 *       epoch that has removed this machine, which it passes on to the machines of that epoch;
 *   <li>{@code shards/K/}: this machine's replica of shard K, an ordinary {@link DataDirectory}
 *       with the addition of {@code files/} and {@code checkpoint};
 *   <li>{@code raft/}: the storage of the epoch's Raft groups;
 *   <li>{@code raft-marks/}: what this machine has acknowledged in each of them.
 * </ul>
 */
public final class ClusterLayout {
  public static final String SHARDS = "shards";

  private static final String HAS_CLUSTER = "hasClusterFile";

  private ClusterLayout() {}

  /** Returns the file with the {@link MachineIdentity}. */
  public static Path identity(Path data) {
    return data.resolve("machine.toml");
  }

  /** Returns the data directory of a replica. */
  public static Path shard(Path epochFolder, int shard) {
    return epochFolder.resolve(SHARDS).resolve(Integer.toString(shard));
  }

  /** Returns the directory of a replica's replicated files. */
  public static Path files(Path epochFolder, int shard) {
    return shard(epochFolder, shard).resolve("files");
  }

  /** Returns the file with a replica's checkpoint. */
  public static Path checkpoint(Path epochFolder, int shard) {
    return shard(epochFolder, shard).resolve("checkpoint");
  }

  public static Path raft(Path epochFolder) {
    return epochFolder.resolve("raft");
  }

  public static Path shardsFile(Path epochFolder) {
    return epochFolder.resolve("shards.toml");
  }

  /** Returns whether the epoch's shard count is stored. */
  public static boolean hasShards(Path epochFolder) {
    return Files.exists(shardsFile(epochFolder));
  }

  /** Returns an epoch's shard count. */
  public static int readShards(Path epochFolder) throws OperatorException, IOException {
    if (!hasShards(epochFolder)) {
      throw OperatorException.configuration(
          ("%s is missing, so the epoch's shard count is unknown. Mount the data disk, or use"
                  + " `meshpay cluster replace` if the data is lost")
              .formatted(shardsFile(epochFolder)));
    }
    try {
      return (int)
          TomlTable.read(shardsFile(epochFolder)).number("shards", 1, ShardMap.SHARDS_MAX, null);
    } catch (OperatorException damaged) {
      throw OperatorException.configuration(
          damaged.getMessage() + ". " + ClusterSection.REPLACE_ADVICE);
    }
  }

  /** Durably stores an epoch's shard count, and fences its folder. It can be repeated. */
  public static void writeShards(Path epochFolder, int shards) throws IOException {
    writeShape(epochFolder, new Shape(shards, null));
  }

  /** Returns the directory in which a machine keeps the epoch that has removed it. */
  public static Path removed(Path epochFolder) {
    return epochFolder.resolve("removed");
  }

  /** Returns the cluster file that is stored with an epoch, or null if it has none. */
  static @Nullable ClusterFile readCluster(Path epochFolder) throws OperatorException {
    Path file = epochFolder.resolve(ClusterFile.NAME);
    try {
      return Files.exists(file) ? ClusterFile.read(file) : null;
    } catch (OperatorException damaged) {
      throw OperatorException.configuration(
          damaged.getMessage() + ". " + ClusterSection.REPLACE_ADVICE);
    }
  }

  public static Shape readShape(Path epochFolder) throws OperatorException, IOException {
    Shape shape = new Shape(readShards(epochFolder), readCluster(epochFolder));
    // Without the file, the epoch would pass for one with the cluster's first machines.
    if (shape.cluster() == null
        && TomlTable.read(shardsFile(epochFolder)).flag(HAS_CLUSTER, false)) {
      throw OperatorException.configuration(
          "%s is missing. Copy it from another machine of that epoch"
              .formatted(epochFolder.resolve(ClusterFile.NAME)));
    }
    return shape;
  }

  /** Durably stores an epoch's shape, and fences its folder. It can be repeated. */
  public static void writeShape(Path epochFolder, Shape shape) throws IOException {
    ClusterFile cluster = shape.cluster();
    fence(epochFolder);
    if (cluster != null) {
      DurableFiles.replace(epochFolder.resolve(ClusterFile.NAME), cluster.toToml());
    }
    DurableFiles.replace(
        shardsFile(epochFolder),
        "# The shard count of this epoch. Do not edit this file.\nshards = %d\n%s"
            .formatted(shape.shards(), cluster == null ? "" : HAS_CLUSTER + " = true\n"));
  }

  /** Returns the directory with the shard count of a new member's first epoch, until it starts. */
  public static Path standby(Path data) {
    return data.resolve("standby");
  }

  /** Returns whether a folder belongs to a cluster. */
  public static boolean isFenced(Path folder) {
    return Files.isRegularFile(folder.resolve(DataDirectory.JOURNAL));
  }

  /** Durably prevents a single machine from running in a folder, which is created if necessary. */
  public static void fence(Path folder) throws IOException {
    DurableFiles.createFolders(folder);
    if (!isFenced(folder)) {
      DurableFiles.replace(
          folder.resolve(DataDirectory.JOURNAL),
          "This data belongs to a cluster and must never run alone. See docs/clusters/setup.md.\n");
    }
  }
}

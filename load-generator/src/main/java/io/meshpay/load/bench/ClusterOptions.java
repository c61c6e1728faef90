package io.meshpay.load.bench;

import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.committee.local.ClusterShape;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that run the first authority of a load test as a cluster. */
final class ClusterOptions {
  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "Run the first authority as a cluster with N shards, 1 to 64 (default in a cluster: 1).")
  private @Nullable Integer shards;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description =
          "Run the first authority as a cluster with N replicas of each shard, 1 or 3 (default in"
              + " a cluster: 3).")
  private @Nullable Integer replicas;

  @Option(
      names = "--machines",
      paramLabel = "N",
      description = "Processes of that cluster (default: one for each replica).")
  private @Nullable Integer machines;

  /**
   * Returns the cluster's size, or null for an authority on a single machine.
   *
   * @throws IllegalArgumentException naming the invalid option
   */
  @Nullable ClusterShape shape() {
    if (shards == null && replicas == null && machines == null) {
      return null;
    }
    int copies = Objects.requireNonNullElse(replicas, ClusterFile.REPLICAS_DEFAULT);
    return new ClusterShape(
        Objects.requireNonNullElse(machines, copies),
        Objects.requireNonNullElse(shards, 1),
        copies);
  }
}

package io.meshpay.committee.command;

import io.meshpay.cluster.change.ShapeChange;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code committee change approve} that resize a cluster. */
final class ShapeOptions {
  @Option(
      names = "--add-machines",
      split = ",",
      paramLabel = "MACHINE",
      description = "For a cluster, include these machines from \"cluster add\" in the next epoch.")
  private List<String> added = List.of();

  @Option(
      names = "--remove-machines",
      split = ",",
      paramLabel = "MACHINE",
      description = "For a cluster, leave these machines out of the next epoch.")
  private List<String> removed = List.of();

  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "For a cluster, the number of shards in the next epoch. Default: one per machine if the"
              + " number of machines changes, otherwise unchanged.")
  private @Nullable Integer shards;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description =
          "For a cluster, the replicas of each shard in the next epoch: 3 or 1. Default: unchanged.")
  private @Nullable Integer replicas;

  ShapeChange change() {
    return new ShapeChange(added, removed, shards, replicas);
  }
}

package io.meshpay.committee.cluster;

import picocli.CommandLine.Command;

/** {@code meshpay cluster}: the parent of the commands that operate a cluster. */
@Command(
    name = "cluster",
    description = "Run one authority on several machines, with replication and sharding.",
    mixinStandardHelpOptions = true,
    subcommands = {
      ClusterCreateCommand.class,
      ClusterStatusCommand.class,
      ClusterAddCommand.class,
      ClusterHandoverCommand.class,
      ClusterReplaceCommand.class,
      ClusterFinalizeCommand.class
    })
public final class ClusterCommand {}

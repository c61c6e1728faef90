package io.meshpay.committee.cluster;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code meshpay cluster status}: shows the machines, and each shard's leader and followers. */
@Command(
    name = "status",
    description = "Show a cluster's machines, and the leader and followers of each shard.",
    footer = {
      "",
      "Exit codes: 0 healthy, 1 degraded but every shard has a leader, 2 usage error, 3 a shard is"
          + " unavailable."
    })
final class ClusterStatusCommand extends ClusterSubcommand {
  @Mixin MachineOption machine;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "Wait up to this long for the cluster to become healthy, and show progress.")
  int waitSeconds;

  @Override
  protected int run(Output output)
      throws CommandFailure, OperatorException, IOException, InterruptedException {
    requireRange("--wait", waitSeconds, 0, WAIT_SECONDS_MAX);
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
    MachineConfig config;
    ClusterView view;
    do {
      config = machine.read();
      view =
          await(
              config, Math.ceilDiv(deadlineNanos - System.nanoTime(), TimeUnit.SECONDS.toNanos(1)));
    } while (hasOtherMachines(config));
    ClusterStatusReport report = new ClusterStatusReport(view);
    output.result(report.json(), report.lines());
    MachineStatus own = view.status(config.index());
    if (own != null && own.state().matches("STANDBY|RETIRED")) {
      output.note(
          "meshpay: %s is %s, so it cannot see a running cluster. Repeat this on a machine that votes"
              .formatted(config.self().name(), own.state()));
    }
    return view.health().exitCode;
  }

  private ClusterView await(MachineConfig config, long seconds)
      throws IOException, InterruptedException {
    try (ClusterConnection connection = new ClusterConnection(config)) {
      ClusterView view =
          connection.await(
              each -> each.health() == ClusterView.Health.HEALTHY || hasOtherMachines(config),
              seconds,
              progress());
      return view.health() == ClusterView.Health.HEALTHY ? connection.checkReleases(view) : view;
    }
  }

  /** Returns whether a committee change has altered the machines since the files were read. */
  private static boolean hasOtherMachines(MachineConfig config) {
    try {
      return !MachineConfig.read(config.authority())
          .cluster()
          .layout()
          .equals(config.cluster().layout());
    } catch (OperatorException unreadable) {
      return false;
    }
  }
}

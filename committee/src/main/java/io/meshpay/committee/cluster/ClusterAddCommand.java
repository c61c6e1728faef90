package io.meshpay.committee.cluster;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.change.PreparedMachines;
import io.meshpay.cluster.change.ShapeChange;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.setup.Addition;
import io.meshpay.cluster.setup.MachineDirectory;
import io.meshpay.committee.command.HostList;
import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay cluster add}: prepares empty machines, which the next change can include. */
@Command(
    name = "add",
    description = {
      "Prepare new machines for a running cluster, with one directory for each.",
      "",
      "Start each on its host. It waits until a committee change includes it: approve the next plan"
          + " on this machine, with --add-machines. See docs/clusters/grow.md."
    },
    footer = {"", "Exit codes: 0 success, 1 refused, 2 usage error, 3 this machine does not vote."})
final class ClusterAddCommand extends ClusterSubcommand {
  @Mixin MachineOption machine;

  @Option(
      names = "--hosts",
      required = true,
      split = ",",
      paramLabel = "HOST[:PORT]",
      description = "One host per new machine. The default port is this machine's.")
  List<String> hosts = List.of();

  @Option(
      names = "--internal-hosts",
      split = ",",
      paramLabel = "HOST",
      description = "Their hosts for traffic between the machines, if that has its own network.")
  @Nullable List<String> internalHosts;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where to write the machines' directories. Default: the working directory.")
  Path directory = Path.of("");

  @Override
  protected int run(Output output) throws CommandFailure, OperatorException, IOException {
    MachineConfig config = machine.read();
    List<Addition.Host> wanted = hosts(config.self());
    ShapeChange.requireFinalized(config.authority());
    MachineStatus own;
    try (ClusterConnection connection = new ClusterConnection(config)) {
      own = connection.survey().status(config.index());
    }
    if (own == null || own.shards() == 0) {
      throw CommandFailure.noQuorum(
          "%s is not running in its cluster. Run this command on a machine that `meshpay cluster status` shows as voting"
              .formatted(config.self().name()));
    }
    List<String> earlier =
        new PreparedMachines(config.authority()).list().stream().map(Machine::name).toList();
    List<Machine> added = Addition.prepare(config, wanted, directory, own.epoch());
    for (Machine each : added) {
      if (earlier.contains(each.name())) {
        output.note(
            "meshpay: %s was prepared before. Stop and delete its earlier directory. If a plan is approved with it, make a new plan"
                .formatted(each.name()));
      }
    }
    report(added, output);
    return ExitCode.DONE;
  }

  private List<Addition.Host> hosts(Machine source) throws CommandFailure {
    if (internalHosts == null
        ? !source.raft().host().equals(source.client().host())
        : internalHosts.size() != hosts.size()) {
      throw CommandFailure.usage(
          "a cluster with its own network for replication needs one entry in --internal-hosts for each in --hosts");
    }
    try {
      List<Addition.Host> wanted = new ArrayList<>();
      for (AuthorityAddresses each : HostList.addresses(hosts, source.client().port())) {
        Endpoint client = each.endpoint();
        String internal = internalHosts == null ? client.host() : internalHosts.get(wanted.size());
        // The last of its four ports must be valid too.
        Endpoint last = new Endpoint(bareHost(internal), client.port() + 3);
        wanted.add(new Addition.Host(client, last.host()));
      }
      return wanted;
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("cannot place the machines: " + e.getMessage());
    }
  }

  /** Removes the brackets of an IPv6 address. */
  static String bareHost(String host) {
    return host.strip().replaceAll("^\\[|\\]$", "");
  }

  private void report(List<Machine> added, Output output) {
    ObjectNode json = Output.object().put("status", "prepared");
    ArrayNode list = json.putArray("machines");
    List<String> lines = new ArrayList<>();
    lines.add("Move each directory to its machine, keep no copy, and start it there:");
    for (Machine each : added) {
      Path file = new MachineDirectory(directory.resolve(each.name())).config();
      list.addObject()
          .put("name", each.name())
          .put("client", each.client().toString())
          .put("config", file.toString());
      lines.add("  meshpay authority run --config %s   # %s".formatted(file, each.client()));
    }
    lines.add("Then approve the next plan on this machine:");
    lines.add(
        "  meshpay committee change approve --plan plan.json --config %s --add-machines %s"
            .formatted(
                machine.file(),
                added.stream().map(Machine::name).collect(Collectors.joining(","))));
    output.result(json, lines);
  }
}

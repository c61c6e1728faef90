package io.meshpay.committee.cluster;

import io.meshpay.authority.command.PassphraseOption;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.setup.ClusterCreator;
import io.meshpay.cluster.setup.ClusterPlan;
import io.meshpay.committee.command.HostList;
import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay cluster create}: turns one member of a committee into a cluster. */
@Command(
    name = "create",
    description = {
      "Turn a new or stopped authority into a cluster, with one directory for each machine.",
      "",
      "The authority's key moves to the machines, and its old directory never runs again. If the"
          + " command is interrupted, run it again. Each machine uses four consecutive ports, for"
          + " clients, HTTP, Raft and the machine network. See docs/clusters/setup.md."
    },
    footer = {"", "Exit codes: 0 success, 1 the authority is running or not ready, 2 usage error."})
final class ClusterCreateCommand extends ClusterSubcommand {
  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "The configuration file of the authority to convert, authority.toml.")
  Path configFile = Path.of("");

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "New directory for the machines' directories. Default: the authority's directory with"
              + " -cluster appended.")
  @Nullable Path directory;

  @Option(
      names = "--hosts",
      split = ",",
      paramLabel = "HOST[:PORT]",
      description = "One host per machine. The default port is the authority's.")
  @Nullable List<String> hosts;

  @Option(
      names = "--internal-hosts",
      split = ",",
      paramLabel = "HOST",
      description = "Their hosts for traffic between the machines, if that has its own network.")
  @Nullable List<String> internalHosts;

  @Option(
      names = "--machines",
      paramLabel = "N",
      description =
          "Number of machines for a trial on the authority's own host, with ports 1000 apart."
              + " Default: one for each replica.")
  @Nullable Integer machines;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description =
          "Number of shards, 1 to 64; only 1 if the authority has voted in this epoch. Default: 1.")
  int shards = 1;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replicas of each shard: 3, or 1 for no redundancy. Default: 3.")
  int replicas = ClusterFile.REPLICAS_DEFAULT;

  @Mixin PassphraseOption passphraseOption;

  @Override
  protected int run(Output output) throws CommandFailure, OperatorException, IOException {
    AuthorityConfig config = AuthorityConfig.read(configFile);
    ClusterCreator creator = new ClusterCreator(config, progress());
    Endpoint endpoint = creator.endpoint();
    ClusterPlan plan = plan(config, endpoint);
    Path wanted = directory == null ? ClusterCreator.defaultDirectory(configFile) : directory;
    char[] passphrase = passphraseOption.read();
    try {
      ClusterCreator.Created created = creator.create(plan, wanted, passphrase);
      report(created, config, endpoint, output);
    } finally {
      if (passphrase != null) {
        Arrays.fill(passphrase, '\0');
      }
    }
    return ExitCode.DONE;
  }

  /**
   * Returns the places for the {@code --hosts} option.
   *
   * @param endpoint the member's endpoint in the committee file
   */
  private List<ClusterPlan.Place> onHosts(List<String> hosts, Endpoint endpoint) {
    List<AuthorityAddresses> addresses = HostList.addresses(hosts, endpoint.port());
    // An endpoint that belongs to no machine is a floating address, which any machine may be given.
    boolean isFloating =
        addresses.stream()
            .noneMatch(each -> each.isLocalOnly() || each.endpoint().equals(endpoint));
    List<ClusterPlan.Place> places = new ArrayList<>();
    for (AuthorityAddresses each : addresses) {
      places.add(
          ClusterPlan.place(
              places.size() + 1,
              each.endpoint(),
              internalHosts == null
                  ? each.endpoint().host()
                  : ClusterAddCommand.bareHost(internalHosts.get(places.size())),
              isFloating ? anyAddress(each.endpoint()) : each.host(),
              each.host(),
              new Endpoint(each.httpHost(), each.httpPort())));
    }
    return places;
  }

  private static String anyAddress(Endpoint endpoint) {
    return endpoint.host().contains(":") ? "::" : "0.0.0.0";
  }

  private ClusterPlan plan(AuthorityConfig config, Endpoint endpoint) throws CommandFailure {
    requireRange("--shards", shards, 1, ShardMap.SHARDS_MAX);
    if (replicas != 1 && replicas != ClusterFile.REPLICAS_DEFAULT) {
      throw CommandFailure.usage(
          "--replicas must be 3, or 1 for no redundancy, but is " + replicas);
    }
    if (hosts != null && machines != null) {
      throw CommandFailure.usage("use either --hosts or --machines: each host is one machine");
    }
    if (internalHosts != null && (hosts == null || internalHosts.size() != hosts.size())) {
      throw CommandFailure.usage("--internal-hosts needs one entry for each in --hosts");
    }
    int count = hosts != null ? hosts.size() : Objects.requireNonNullElse(machines, replicas);
    requireRange("the number of machines", count, replicas, ClusterFile.MACHINES_MAX);
    try {
      return new ClusterPlan(
          hosts == null ? ClusterPlan.onOneHost(config, endpoint, count) : onHosts(hosts, endpoint),
          shards,
          replicas,
          ClusterFile.ELECTION_TIMEOUT_MILLIS_DEFAULT);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("cannot place the machines: " + e.getMessage());
    }
  }

  private void report(
      ClusterCreator.Created created, AuthorityConfig config, Endpoint endpoint, Output output) {
    ClusterFile cluster = created.cluster();
    ObjectNode json = Output.object().put("status", created.isRepeat() ? "exists" : "created");
    json.put("cluster", cluster.id().toString()).put("member", cluster.member());
    ArrayNode list = json.putArray("machines");
    List<String> lines = new ArrayList<>();
    lines.add(
        created.isRepeat()
            ? "%s is already a cluster; the options of the first run apply."
                .formatted(config.name())
            : "%s is now a cluster: machines %d, shards %d, replicas %d."
                .formatted(config.name(), cluster.machines().size(), shards, replicas));
    lines.add("Move each directory to its machine, keep no copy, and start it there:");
    for (int i = 0; i < cluster.machines().size(); i++) {
      Machine machine = cluster.machines().get(i);
      Path file = created.machine(i).config();
      list.addObject()
          .put("name", machine.name())
          .put("client", machine.client().toString())
          .put("config", file.toString());
      lines.add(
          "  meshpay authority run --config %s   # %s".formatted(shown(file), machine.client()));
    }
    lines.add(
        created.isNewMember()
            ? "Apply the plan, and then check the cluster:"
            : "Then check the cluster:");
    lines.add(
        "  meshpay cluster status --config %s --wait 60"
            .formatted(shown(created.machine(0).config())));
    if (!created.isNewMember()) {
      lines.add(
          "%s now lists the machines. Give it to the other members and to clients, so that they fail over."
              .formatted(shown(config.committee())));
    }
    if (cluster.machines().stream().noneMatch(machine -> machine.client().equals(endpoint))) {
      lines.add(
          "No machine has the member's endpoint, %s. Make it a floating address; see docs/clusters/setup.md."
              .formatted(endpoint));
    }
    output.result(json, lines);
  }
}

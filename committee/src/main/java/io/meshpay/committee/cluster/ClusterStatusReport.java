package io.meshpay.committee.cluster;

import io.meshpay.client.command.Output;
import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.Machine;
import io.meshpay.command.Table;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.text.SavedText;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders a {@link ClusterView} as tables and as JSON. */
final class ClusterStatusReport {
  private final ClusterView view;
  private final ClusterFile cluster;
  private final int nameWidth;

  ClusterStatusReport(ClusterView view) {
    this.view = view;
    cluster = view.cluster();
    nameWidth = width("machine", Machine::name);
  }

  private int width(String heading, Function<Machine, Object> column) {
    return cluster.machines().stream()
        .mapToInt(machine -> column.apply(machine).toString().length())
        .reduce(heading.length(), Math::max);
  }

  List<String> lines() {
    String row = "%-" + nameWidth + "s  %-" + width("address", Machine::client) + "s  %-11s  %s";
    Table machines = new Table(row, "machine", "address", "state", "version");
    for (int i = 0; i < cluster.machines().size(); i++) {
      MachineStatus status = view.status(i);
      Endpoint address = cluster.machines().get(i).client();
      machines.row(view.name(i), address, state(i), status == null ? "-" : status.version());
    }
    List<String> lines = machines.lines();
    if (view.shards() > 0) {
      lines.add("");
      lines.add(shardRow("shard", "leader", "term", "position", "followers"));
      IntStream.range(0, view.shards()).mapToObj(this::shardRow).forEach(lines::add);
    }
    lines.add("");
    for (int i = 0; i < cluster.machines().size(); i++) {
      for (String problem : view.problems(i)) {
        lines.add(view.name(i) + ": " + problem);
      }
    }
    List<Integer> displaced = view.displacedShards();
    if (view.health() == ClusterView.Health.HEALTHY && !displaced.isEmpty()) {
      lines.add(
          ("The shards %s are not led by their preferred machines, so the load is uneven. They return"
                  + " by themselves unless they were handed over; `meshpay cluster handover --balance` returns them now.")
              .formatted(displaced));
    }
    lines.add(verdict());
    return lines.stream().map(line -> SavedText.printable(line).stripTrailing()).toList();
  }

  private String state(int machine) {
    MachineStatus status = view.status(machine);
    return status == null ? "unreachable" : status.state().toLowerCase(Locale.ROOT);
  }

  private String shardRow(int shard) {
    int leader = view.leader(shard);
    String followers =
        view.machinesOf(shard).stream()
            .filter(machine -> machine != leader)
            .map(machine -> view.name(machine) + " (" + follower(machine, shard) + ")")
            .collect(Collectors.joining(", "));
    ReplicaStatus leading = view.leading(shard);
    return leading == null
        ? shardRow(shard, "none", "-", "-", followers)
        : shardRow(shard, view.name(leader), leading.term(), leading.position(), followers);
  }

  private String shardRow(Object... cells) {
    return ("%5s  %-" + nameWidth + "s  %4s  %10s  %s").formatted(cells);
  }

  private String follower(int machine, int shard) {
    return view.isInService(machine, shard) && view.leading(shard) != null
        ? "lag " + view.lag(machine, shard)
        : role(machine, shard);
  }

  private String role(int machine, int shard) {
    ReplicaStatus replica = view.replica(machine, shard);
    return replica == null ? "down" : ClusterView.lowerCase(replica.role());
  }

  private String verdict() {
    String member = cluster.member();
    return switch (view.health()) {
      case HEALTHY ->
          "Healthy: %s is in epoch %d, and every replica is in service%s."
              .formatted(
                  member, view.epoch(), cluster.replicas() == 1 ? ", without redundancy" : "");
      case DEGRADED ->
          "Degraded: every shard of %s has a leader. Do not stop another machine."
              .formatted(member);
      case UNAVAILABLE ->
          view.shards() == 0
              ? ("Unavailable: no machine of %s is both reachable and in service. Check the problems"
                      + " above and the machines' logs.")
                  .formatted(member)
              : ("Unavailable: these shards of %s have no leader or no majority: %s. Start or reconnect"
                      + " their machines; if data is lost, see docs/clusters/operate.md#two-of-three-replicas-lost.")
                  .formatted(
                      member,
                      view.unavailableShards().stream()
                          .map(String::valueOf)
                          .collect(Collectors.joining(", ")));
    };
  }

  /** As in all JSON output, 64-bit numbers are strings. */
  ObjectNode json() {
    ObjectNode json = Output.object().put("status", ClusterView.lowerCase(view.health()));
    json.put("member", cluster.member()).put("cluster", cluster.id().toString());
    json.put("epoch", view.epoch() < 0 ? null : Long.toString(view.epoch()));
    ArrayNode machines = json.putArray("machines");
    for (int i = 0; i < cluster.machines().size(); i++) {
      ObjectNode entry = machines.addObject().put("name", view.name(i));
      entry.put("client", cluster.machines().get(i).client().toString()).put("state", state(i));
      MachineStatus status = view.status(i);
      if (status != null) {
        entry.put("version", status.version()).put("peerId", status.peerId());
      }
      view.problems(i).forEach(entry.putArray("problems")::add);
    }
    ArrayNode shards = json.putArray("shards");
    for (int shard = 0; shard < view.shards(); shard++) {
      putShard(shards.addObject(), shard);
    }
    return json;
  }

  private void putShard(ObjectNode entry, int shard) {
    int leader = view.leader(shard);
    entry.put("shard", shard);
    entry.put("leader", leader == ClusterView.NO_LEADER ? null : view.name(leader));
    ArrayNode replicas = entry.putArray("replicas");
    for (int machine : view.machinesOf(shard)) {
      ObjectNode each = replicas.addObject().put("machine", view.name(machine));
      each.put("role", role(machine, shard)).put("inService", view.isInService(machine, shard));
      ReplicaStatus replica = view.replica(machine, shard);
      if (replica != null) {
        each.put("term", Long.toString(replica.term()));
        each.put("position", Long.toString(replica.position()));
      }
    }
  }
}

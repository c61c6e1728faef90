package io.meshpay.committee.command;

import io.meshpay.cluster.change.PreparedMachines;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.config.Shape;
import io.meshpay.cluster.net.Handshake;
import io.meshpay.cluster.net.MachineAddress;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.net.MachineNetwork;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.text.SavedText;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Shows where a cluster's shards will be in the next epoch, and which machines are not ready.
 *
 * @param problems what prevents the approval
 */
record ShapePreview(ClusterFile cluster, int shards, List<String> problems, List<String> warnings) {
  private static final long STATUS_TIMEOUT_MILLIS = 10_000;

  /**
   * Asks the machines of the next epoch whether they run.
   *
   * @param approved the shape with which the plan is already approved, or null
   */
  static ShapePreview of(MachineConfig own, Shape current, Shape next, @Nullable Shape approved)
      throws OperatorException, IOException {
    ClusterFile before = own.cluster();
    ClusterFile after = next.clusterAfter(before);
    List<String> problems = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    if (approved != null && !approved.isSameAs(next)) {
      problems.add(
          "this plan is already approved with %s. Make a new plan for other shards or machines"
              .formatted(approved));
    }
    List<String> failures = probe(after, PinnedTls.read(own.tlsFile()));
    for (int index = 0; index < failures.size(); index++) {
      String failure = failures.get(index);
      if (!failure.isEmpty() && before.lists(after.machines().get(index).id())) {
        warnings.add(failure);
      } else if (!failure.isEmpty()) {
        problems.add(failure + ". Start it from the directory that \"cluster add\" wrote");
      }
    }
    Placement planned = after.placement(next.shards());
    List<Integer> unavailable =
        IntStream.range(0, next.shards())
            .filter(shard ->
                planned.machinesOf(shard).stream()
                        .filter(index -> failures.get(index).isEmpty())
                        .count()
                    < planned.majority())
            .boxed()
            .toList();
    if (!unavailable.isEmpty()) {
      // Release 1.2.0 let a stopped cluster approve another shard count.
      (next.cluster() == null ? warnings : problems)
          .add("the shards %s would have no majority. Start their machines".formatted(unavailable));
    }
    Placement placement = before.placement(current.shards());
    List<Integer> orphans =
        IntStream.range(0, current.shards())
            .filter(shard ->
                placement.machinesOf(shard).stream()
                    .noneMatch(index -> after.lists(before.machines().get(index).id())))
            .boxed()
            .toList();
    if (!orphans.isEmpty()) {
      warnings.add(
          ("only removed machines have the journals of the shards %s of this epoch. Audits need"
                  + " them, so keep those machines' data. Clients get that history from other members")
              .formatted(orphans));
    }
    for (Machine prepared : new PreparedMachines(own.authority()).list()) {
      if (!after.lists(prepared.id())) {
        warnings.add(
            "%s is prepared, and retires unless you name it in --add-machines"
                .formatted(prepared.name()));
      }
    }
    if (after.replicas() < before.replicas()) {
      warnings.add("without replicas, losing any machine loses the member");
    }
    return new ShapePreview(after, next.shards(), problems, warnings);
  }

  /** Returns why each machine does not respond, or an empty text. */
  private static List<String> probe(ClusterFile cluster, PinnedTls tls) {
    Handshake self =
        new Handshake(
            cluster.id().toString(),
            Handshake.ANY_LAYOUT,
            Handshake.COMMAND,
            Handshake.COMMAND,
            null);
    Vertx vertx = Vertx.vertx(CommandVertx.options());
    MachineNetwork network = new MachineNetwork(vertx, cluster.addresses(), self, tls);
    try {
      List<CompletableFuture<String>> replies = new ArrayList<>();
      for (MachineAddress machine : cluster.addresses()) {
        replies.add(
            network
                .call(machine, MachineCalls.Service.STATUS, new byte[0], STATUS_TIMEOUT_MILLIS)
                .handle((_, failure) ->
                    failure == null
                        ? ""
                        : SavedText.printable(String.valueOf(failure.getMessage()))));
      }
      return replies.stream().map(CompletableFuture::join).toList();
    } finally {
      network.shutdown().join();
      vertx.close().await();
    }
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s in the next epoch: machines %d, shards %d, replicas %d."
            .formatted(cluster.member(), cluster.machines().size(), shards, cluster.replicas()));
    for (int index = 0; index < cluster.machines().size(); index++) {
      Machine machine = cluster.machines().get(index);
      List<Integer> own = cluster.placement(shards).shardsOf(index);
      lines.add(
          "  %s at %s has %s"
              .formatted(
                  machine.name(),
                  machine.client(),
                  own.isEmpty() ? "no shard" : "the shards " + own));
    }
    warnings.forEach(text -> lines.add("warning: " + text));
    problems.forEach(text -> lines.add("problem: " + text));
    return lines;
  }

  void addTo(ObjectNode json) {
    ArrayNode machines =
        json.put("shards", shards).put("replicas", cluster.replicas()).putArray("machines");
    for (int index = 0; index < cluster.machines().size(); index++) {
      Machine machine = cluster.machines().get(index);
      ObjectNode entry =
          machines
              .addObject()
              .put("name", machine.name())
              .put("client", machine.client().toString());
      cluster.placement(shards).shardsOf(index).forEach(entry.putArray("shards")::add);
    }
    warnings.forEach(json.withArrayProperty("warnings")::add);
    problems.forEach(json.putArray("problems")::add);
  }
}

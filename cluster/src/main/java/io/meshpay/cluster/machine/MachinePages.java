package io.meshpay.cluster.machine;

import io.meshpay.authority.history.TreeHeadSigner;
import io.meshpay.authority.maintenance.SegmentStats.DiskUsage;
import io.meshpay.authority.status.Telemetry;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.cluster.replica.ReplicaPipeline;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.http.PrometheusExposition;
import io.meshpay.node.http.StatusPages;
import io.meshpay.protocol.treehead.ShardTreeHead;
import io.meshpay.protocol.treehead.TreeHeadJson;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A machine's monitoring pages. In {@code /status}, the ledger's fields describe the whole member,
 * those about disks and queues describe this machine, and {@code cluster} has the shards. {@code
 * /status?shard=K} adds the tree head of the local replica of shard K.
 */
final class MachinePages implements Telemetry.Pipelines {
  private final Vertx vertx;
  private final Telemetry telemetry;
  private final MachineConfig machine;
  private final String peerId;
  private final MachineShards shards;
  private final MemberLedger ledger;
  private final StatusPages pages;

  MachinePages(
      Vertx vertx,
      Telemetry telemetry,
      MachineConfig machine,
      String peerId,
      MachineShards shards,
      MemberLedger ledger) {
    this.vertx = vertx;
    this.telemetry = telemetry;
    this.machine = machine;
    this.peerId = peerId;
    this.shards = shards;
    this.ledger = ledger;
    pages = new StatusPages(telemetry::health, this::status, this::metrics);
  }

  StatusPages pages() {
    return pages;
  }

  /** Serves {@code /status}. */
  void serveStatus(HttpServerRequest request) {
    String shard;
    try {
      shard = request.getParam("shard");
    } catch (IllegalArgumentException malformedQuery) {
      shard = "";
    }
    if (shard == null) {
      pages.serve(request);
      return;
    }
    Replica replica = shard.matches("[0-9]{1,2}") ? shards.replica(Integer.parseInt(shard)) : null;
    if (replica == null) {
      String error =
          "not found: this machine has replicas of the shards "
              + shards.placement().shardsOf(shards.self());
      var _ =
          request
              .response()
              .setStatusCode(404)
              .putHeader("Content-Type", "application/json")
              .end(JsonTrees.object().put("error", error).toPrettyString() + "\n");
      return;
    }
    new StatusPages(telemetry::health, () -> status(replica), this::metrics).serve(request);
  }

  private Future<ObjectNode> status(Replica replica) {
    ReplicaPipeline opened = replica.opened();
    if (opened == null) {
      return status();
    }
    return Future.fromCompletionStage(opened.treeHeads().refresh(), vertx.getOrCreateContext())
        .compose(_ -> status())
        .map(body -> {
          ShardTreeHead head = opened.treeHeads().latestWithShard();
          return head == null
              ? body
              : body.set(
                  TreeHeadJson.STATUS_FIELD, JsonTrees.parse(TreeHeadJson.writeWithShard(head)));
        });
  }

  private Future<ObjectNode> status() {
    sumDiskUsage();
    return telemetry
        .status()
        .map(body -> {
          for (ReplicaPipeline replica : opened()) {
            String damage = replica.scrubber().anyCorruption();
            if (damage != null) {
              body.put("journalDamage", damage);
            }
          }
          return body.set("cluster", cluster());
        });
  }

  private Future<PrometheusExposition> metrics(@Nullable String accept) {
    sumDiskUsage();
    return telemetry.metrics(accept);
  }

  private void sumDiskUsage() {
    List<DiskUsage> all = opened().stream().map(each -> each.segments().usage()).toList();
    telemetry
        .segments()
        .setUsage(
            new DiskUsage(
                all.stream().mapToLong(DiskUsage::segments).sum(),
                all.stream().mapToLong(DiskUsage::bytes).sum(),
                all.stream().mapToLong(DiskUsage::firstPosition).max().orElse(1)));
  }

  private ObjectNode cluster() {
    ArrayNode all = JsonTrees.array();
    for (int shard = 0; shard < shards.map().shards(); shard++) {
      ObjectNode entry =
          JsonTrees.object()
              .put("shard", shard)
              .put("replicasInService", shards.replicasInService(shard));
      int leader = shards.leaderOf(shard);
      if (leader != Shards.NO_LEADER) {
        entry.put("leader", machine.cluster().machines().get(leader).name());
      }
      ReplicaStatus own = shards.status(shards.self(), shard);
      if (own != null) {
        entry
            .put("role", own.role().name())
            .put("term", Long.toString(own.term()))
            .put("journalPosition", Long.toString(own.position()))
            .put("lagChanges", Long.toString(shards.lagChanges(own)));
        if (!own.problem().isEmpty()) {
          entry.put("problem", own.problem());
        }
      }
      all.add(entry);
    }
    return JsonTrees.object()
        .put("id", machine.cluster().id().toString())
        .put("machine", machine.self().name())
        .put("peerId", peerId)
        .set("shards", all);
  }

  private List<ReplicaPipeline> opened() {
    List<ReplicaPipeline> all = new ArrayList<>();
    for (Replica replica : shards.replicas()) {
      ReplicaPipeline opened = replica.opened();
      if (opened != null) {
        all.add(opened);
      }
    }
    return all;
  }

  @Override
  public long depth() {
    return opened().stream().mapToLong(each -> each.pipeline().depth()).sum();
  }

  @Override
  public long durablePosition() {
    return ledger.durablePosition();
  }

  @Override
  public @Nullable TreeHeadSigner treeHeads() {
    List<ReplicaPipeline> all = opened();
    return shards.map().shards() == 1 && !all.isEmpty() ? all.getFirst().treeHeads() : null;
  }
}

package io.meshpay.cluster.machine;

import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.peer.PeerInbox;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.credit.CreditStatistics;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.cluster.replica.ReplicaPipeline;
import io.meshpay.cluster.route.RouterCounters;
import io.meshpay.node.run.FunctionCounters;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** Registers a machine's {@code meshpay_cluster_…} metrics. Each is computed at scrape time. */
final class ClusterMetrics {
  private static final String SHARD = "shard";

  private final MeterRegistry registry;
  private final MachineShards shards;
  private final MachineServices services;

  ClusterMetrics(MeterRegistry registry, MachineShards shards, MachineServices services) {
    this.registry = registry;
    this.shards = shards;
    this.services = services;
  }

  void register(MachineConfig machine, String peerId, PeerMonitor peers) {
    gauge(
        "info",
        "Always 1; the labels identify the machine.",
        () -> 1,
        "cluster",
        machine.cluster().id().toString(),
        "machine",
        machine.self().name(),
        "peer",
        peerId);
    gauge("shards", "The number of shards in this epoch.", shards.map()::shards);
    for (int i = 0; i < machine.cluster().machines().size(); i++) {
      int other = i;
      gauge(
          "machine.reachable",
          "1 if the machine responds and runs the same epoch, otherwise 0.",
          () -> other == shards.self() || peers.status(other) != null ? 1 : 0,
          "machine",
          machine.cluster().machines().get(other).name());
    }
    for (RouterCounters.Event event : RouterCounters.Event.values()) {
      counter(
          "meshpay.cluster.frames",
          "Frames that were not served where they arrived, by what happened to them.",
          () -> services.router().counters().count(event),
          "route",
          label(event));
    }
    for (int shard = 0; shard < shards.map().shards(); shard++) {
      addShard(shard);
    }
    shards.replicas().forEach(this::addReplica);
    addQueues();
  }

  private void addShard(int shard) {
    String label = Integer.toString(shard);
    gauge(
        "shard.has.leader",
        "1 if this machine knows a leader that serves the shard, otherwise 0.",
        () -> shards.servingLeader(shard) == null ? 0 : 1,
        SHARD,
        label);
    gauge(
        "replicas.in.service",
        "The shard's replicas that respond and lead or follow.",
        () -> shards.replicasInService(shard),
        SHARD,
        label);
    counter(
        "meshpay.cluster.leader.changes",
        "Moves of the shard's leadership that this machine has seen.",
        () -> shards.leaderChanges(shard),
        SHARD,
        label);
  }

  private void addReplica(Replica replica) {
    String label = Integer.toString(replica.shard());
    for (ReplicaRole role : ReplicaRole.values()) {
      gauge(
          "replica.role",
          "1 for the replica's current role, otherwise 0.",
          () -> replica.status().role() == role ? 1 : 0,
          SHARD,
          label,
          "role",
          label(role));
    }
    gauge("raft.term", "The replica's Raft term.", () -> replica.status().term(), SHARD, label);
    gauge(
        "replica.position",
        "The last durable position of the replica's journal.",
        () -> replica.status().position(),
        SHARD,
        label);
    gauge(
        "replica.lag.changes",
        "Changes that the leader has reported and the replica lacks.",
        () -> shards.lagChanges(replica.status()),
        SHARD,
        label);
    counter(
        "meshpay.cluster.rebuilds",
        "Rebuilds of the ledger after the loss of a leadership.",
        replica::rebuilds,
        SHARD,
        label);
    counter(
        "meshpay.cluster.copies",
        "Copies of the shard that this machine has fetched.",
        replica::copies,
        SHARD,
        label);
    gauge(
        "credits.backlog.changes",
        "Changes of a leader whose cross-shard credits are not all confirmed.",
        credits(replica, CreditStatistics::backlogPositions),
        SHARD,
        label);
    gauge(
        "credits.held.responses",
        "Acknowledgements that wait for their cross-shard credits.",
        credits(replica, CreditStatistics::heldResponses),
        SHARD,
        label);
    counter(
        "meshpay.cluster.credits.sent",
        "Cross-shard credits sent during the current leadership.",
        credits(replica, CreditStatistics::creditsSent),
        SHARD,
        label);
    counter(
        "meshpay.cluster.credits.overloaded",
        "Requests answered with OVERLOADED during the current leadership, because credits were late.",
        credits(replica, each -> each.responsesDropped() + each.requestsRefused()),
        SHARD,
        label);
  }

  private LongSupplier credits(Replica replica, ToLongFunction<CreditStatistics> figure) {
    return () -> {
      CreditStatistics statistics = services.creditStatistics(replica.shard());
      return statistics == null ? 0 : figure.applyAsLong(statistics);
    };
  }

  private void addQueues() {
    for (PeerInbox.Lane lane : PeerInbox.Lane.values()) {
      queue(label(lane), () -> services.member().dropped(lane));
    }
    queue("history", histories(HistoryService::refusedRequests));
    queue("long_polls", histories(HistoryService::refusedLongPolls));
    queue("change", services.change()::refusedRequests);
  }

  private LongSupplier histories(ToLongFunction<HistoryService> count) {
    return () -> {
      long sum = 0;
      for (Replica replica : shards.replicas()) {
        ReplicaPipeline opened = replica.opened();
        sum += opened == null ? 0 : count.applyAsLong(opened.history());
      }
      return sum;
    };
  }

  private void queue(String name, LongSupplier count) {
    counter(
        "meshpay.queue.refused",
        "Messages dropped or refused because their sender had used up its share",
        count,
        "queue",
        name);
  }

  private void gauge(String name, String help, LongSupplier value, String... labels) {
    Gauge.builder("meshpay.cluster." + name, value::getAsLong)
        .description(help)
        .tags(labels)
        .register(registry);
  }

  private void counter(String name, String help, LongSupplier value, String... labels) {
    FunctionCounters.builder(name, value::getAsLong)
        .description(help)
        .tags(labels)
        .register(registry);
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}

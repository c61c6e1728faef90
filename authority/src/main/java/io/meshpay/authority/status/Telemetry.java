package io.meshpay.authority.status;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.epoch.ReadinessService;
import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.history.TreeHeadSigner;
import io.meshpay.authority.maintenance.JournalScrubber;
import io.meshpay.authority.maintenance.LedgerStatsCache;
import io.meshpay.authority.maintenance.SegmentStats;
import io.meshpay.authority.maintenance.SnapshotScheduler;
import io.meshpay.authority.peer.equivocation.EquivocationView;
import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.probe.EndpointMonitor;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ChangeProgress;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.link.Readiness;
import io.meshpay.mesh.link.ReadinessPoller;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.http.NodeHealth;
import io.meshpay.node.http.PrometheusExposition;
import io.meshpay.node.run.EventLoopLagMonitor;
import io.meshpay.node.run.ProcessMetrics;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.pipeline.metrics.HistogramBuckets;
import io.meshpay.pipeline.metrics.SingleWriterHistogram;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Produces an authority's health, status and metrics responses. Components register with it as they
 * start.
 */
public final class Telemetry implements AutoCloseable {
  private final Vertx vertx;
  private final PrometheusMeterRegistry registry;
  private final AuthorityMetrics metrics;
  private final HistogramMetrics histograms;
  private final ProcessMetrics process;
  private final ServiceState serviceState;
  private final ChangeProgress change;
  private final AuthorityInfo info;
  private final Supplier<FormatLevel> formatLevel;
  private final LongSupplier uptimeSeconds;
  private final Path machineDirectory;
  private final SegmentStats segments = new SegmentStats();
  private volatile @Nullable Parts parts;
  private volatile @Nullable JournalScrubber journalCheck;
  private volatile @Nullable ClockSkewMonitor clock;
  private volatile @Nullable EndpointMonitor endpointWatch;
  private volatile @Nullable Supplier<CommitteeView> peers;
  private volatile Supplier<EquivocationView> equivocators = () -> EquivocationView.NONE;
  private volatile @Nullable ReadinessPoller poller;
  private volatile String endpoint;

  private record Parts(Pipelines pipelines, MeshNetwork network, LedgerStatsCache ledger) {}

  /** The status of the pipeline, or of all pipelines of a cluster's machine. */
  public interface Pipelines {
    /** Returns the number of requests in flight. */
    long depth();

    long durablePosition();

    /** Returns the signer of the journal's tree heads, or null if there is no single journal. */
    @Nullable TreeHeadSigner treeHeads();
  }

  private record OnePipeline(Pipeline pipeline, TreeHeadSigner treeHeads) implements Pipelines {
    @Override
    public long depth() {
      return pipeline.depth();
    }

    @Override
    public long durablePosition() {
      return pipeline.durablePosition();
    }
  }

  /**
   * @param data the authority's data directory
   * @param endpoint the configured address and port
   */
  public Telemetry(
      Vertx vertx,
      PrometheusMeterRegistry registry,
      ServiceState serviceState,
      ChangeProgress change,
      AuthorityInfo info,
      Supplier<FormatLevel> formatLevel,
      Path data,
      String endpoint,
      LongSupplier uptimeSeconds) {
    this.vertx = vertx;
    this.registry = registry;
    this.serviceState = serviceState;
    this.change = change;
    this.info = info;
    this.formatLevel = formatLevel;
    this.endpoint = endpoint;
    this.uptimeSeconds = uptimeSeconds;
    machineDirectory = data.toAbsolutePath().resolve("../..").normalize();
    metrics = new AuthorityMetrics(registry);
    histograms = HistogramMetrics.on(registry.getPrometheusRegistry());
    metrics.addState(serviceState);
    metrics.addInfo(info);
    FormatLevel.register(registry, formatLevel);
    ChangeMetrics.register(registry, info.epoch(), change);
    metrics.addSegments(segments);
    metrics.addHeap();
    process = new ProcessMetrics(registry);
  }

  /** Registers the pipeline, network and ledger, once they are open. */
  public void add(
      Pipeline pipeline,
      int ringSlots,
      MeshNetwork network,
      LedgerStatsCache ledger,
      TreeHeadSigner treeHeads) {
    metrics.addPipeline(pipeline, ringSlots);
    TimingMetrics.add(pipeline.timings(), histograms);
    add(new OnePipeline(pipeline, treeHeads), network, ledger);
  }

  /** Registers the network and the ledger, without the metrics of the pipelines. */
  public void add(Pipelines pipelines, MeshNetwork network, LedgerStatsCache ledger) {
    metrics.addLedger(ledger);
    metrics.addNetwork(network);
    watch(network.loops());
    parts = new Parts(pipelines, network, ledger);
  }

  /** Returns the metrics of one opening of a shard's replica, which the caller must close. */
  public ReplicaMetrics replica(int shard) {
    return new ReplicaMetrics(registry, histograms, shard);
  }

  private void watch(List<Context> loops) {
    for (int i = 0; i < loops.size(); i++) {
      SingleWriterHistogram lag = new SingleWriterHistogram(HistogramBuckets.NANOS);
      histograms.add(
          "meshpay_event_loop_lag_seconds",
          "Delay with which a mesh event loop ran a timer.",
          lag,
          "loop",
          Integer.toString(i));
      EventLoopLagMonitor.watch(loops.get(i), lag::record, System::nanoTime);
    }
  }

  /** Registers the storage metrics. */
  public void add(OpenedStorage state, DataDirectory directory, HistoryService history) {
    StorageMetrics storage = new StorageMetrics(registry);
    storage.addJournal(state.journal());
    storage.addDirectory(directory.folder(), directory.accounts());
    storage.addHistory(history);
  }

  /** Registers the snapshot metrics. */
  public void add(SnapshotScheduler snapshots) {
    new StorageMetrics(registry).addSnapshots(snapshots);
  }

  /** Registers the journal scrubber. */
  public void add(JournalScrubber check) {
    new StorageMetrics(registry).addScrubber(check);
    journalCheck = check;
  }

  /** Registers the clock monitor. */
  public void add(ClockSkewMonitor watch) {
    metrics.addClock(watch);
    clock = watch;
  }

  /** Registers the endpoint monitor. */
  public void add(EndpointMonitor watch) {
    metrics.addEndpoint(watch);
    endpointWatch = watch;
  }

  /** Registers the peer and equivocation views, and starts logging contact changes. */
  public void add(Supplier<CommitteeView> seen, Supplier<EquivocationView> known) {
    Supplier<CommitteeView> others =
        () ->
            serviceState.now().state() == AuthorityState.RECOVERING
                ? seen.get().withoutCatchUp()
                : seen.get();
    metrics.addPeers(others);
    metrics.addEquivocators(known);
    equivocators = known;
    peers = others;
    ContactLog log = new ContactLog(info.name());
    vertx.setPeriodic(ContactLog.PERIOD_MILLIS, _ -> log.sample(others.get()));
  }

  /** Registers the poller of the other members. */
  public void add(ReadinessPoller members) {
    metrics.addMembers(() -> views(members));
    poller = members;
  }

  private MemberViews views(ReadinessPoller members) {
    CommitteeView heard = committee();
    return new MemberViews(
        members.view(), info.index(), CommitteeView.NONE.equals(heard) ? null : heard);
  }

  /** Returns the handler of CHANGE_REQUEST that answers readiness polls, and passes on the rest. */
  public MessageHandler answeringPolls(MessageHandler changes) {
    return new ReadinessService(this::readiness, info.epoch(), info.key(), changes);
  }

  /** Returns what this authority tells anybody about itself, which includes no reasons. */
  public Readiness readiness() {
    CommitteeView others = committee();
    return new Readiness(
        serviceState.now().state().name(),
        others == null ? "" : others.contact().name(),
        !warnings().equals(StatusReport.Warnings.NONE)
            || !segments.heldBy().isEmpty()
            || (others != null && !others.rolledBack().isEmpty()));
  }

  /** Sets the bound address and port. */
  public void setBoundEndpoint(String bound) {
    endpoint = bound;
  }

  /** Returns the segment statistics, which segment retention updates. */
  public SegmentStats segments() {
    return segments;
  }

  public AuthorityInfo info() {
    return info;
  }

  /** Returns the response for health and readiness probes. */
  public NodeHealth health() {
    NodeHealth own = serviceState.now().health();
    CommitteeView others = committee();
    ObjectNode surroundings = others == null ? JsonTrees.object() : StatusReport.contact(others);
    ReadinessPoller members = poller;
    if (members != null) {
      MemberViews views = views(members);
      surroundings.put("canPay", views.canPay()).put("canStop", views.canStop());
    }
    if (others != null) {
      ContactState contact = others.contact();
      surroundings.put(
          "inSync", contact == ContactState.CONNECTED || contact == ContactState.DEGRADED);
    }
    return own.withSurroundings(surroundings);
  }

  /**
   * Returns the body of {@code /status}. Call on an event loop; the future completes on the same
   * loop.
   */
  public Future<ObjectNode> status() {
    return refreshLedgerStats()
        .compose(reading -> refreshTreeHead().map(looked -> report(reading)));
  }

  /**
   * Returns the body of {@code /metrics}. Call on an event loop; the future completes on the same
   * loop.
   *
   * @param accept the request's Accept header
   */
  public Future<PrometheusExposition> metrics(@Nullable String accept) {
    return refreshLedgerStats()
        .compose(fresh -> vertx.executeBlocking(() -> PrometheusExposition.of(registry, accept)));
  }

  private Future<LedgerStats> refreshLedgerStats() {
    Parts now = parts;
    return now == null
        ? Future.succeededFuture(LedgerStats.NONE)
        : Future.fromCompletionStage(now.ledger().refresh(), vertx.getOrCreateContext());
  }

  private Future<?> refreshTreeHead() {
    TreeHeadSigner treeHeads = treeHeads();
    return treeHeads == null
        ? Future.succeededFuture()
        : Future.fromCompletionStage(treeHeads.refresh(), vertx.getOrCreateContext());
  }

  private @Nullable TreeHeadSigner treeHeads() {
    Parts now = parts;
    return now == null ? null : now.pipelines().treeHeads();
  }

  private ObjectNode report(LedgerStats reading) {
    Parts now = parts;
    long depth = now == null ? 0 : now.pipelines().depth();
    TreeHeadSigner treeHeads = treeHeads();
    long connections = now == null ? 0 : now.network().tcpCounters().connectionsOpen();
    ObjectNode body =
        new StatusReport(
                info,
                serviceState.now(),
                reading,
                treeHeads == null ? null : treeHeads.latestWithShard(),
                new StatusReport.RuntimeStats(
                    endpoint,
                    connections,
                    depth,
                    uptimeSeconds.getAsLong(),
                    now == null ? 0 : now.pipelines().durablePosition()),
                segments,
                warnings(),
                committee(),
                equivocators.get())
            .toJson()
            .setAll(ChangeMetrics.status(change));
    ReadinessPoller members = poller;
    if (members != null) {
      MemberViews views = views(members);
      body.put("canPay", views.canPay()).set("members", views.toJson());
    }
    // A site's gateway asks for this while the witnesses are silent; see docs/spec/ledger-log.md.
    if (Files.exists(machineDirectory.resolve("machine.json"))) {
      body.put("hasLedgerLog", !Files.notExists(machineDirectory.resolve("ledger-log")));
    }
    return formatLevel.get().addTo(body);
  }

  private @Nullable CommitteeView committee() {
    Supplier<CommitteeView> others = peers;
    return others == null ? null : others.get();
  }

  private StatusReport.Warnings warnings() {
    JournalScrubber check = journalCheck;
    ClockSkewMonitor clockWatch = clock;
    EndpointMonitor reach = endpointWatch;
    return new StatusReport.Warnings(
        check == null ? null : check.anyCorruption(),
        clockWatch == null ? null : clockWatch.check(),
        reach == null ? null : reach.warning());
  }

  @Override
  public void close() {
    process.close();
    registry.close();
  }
}

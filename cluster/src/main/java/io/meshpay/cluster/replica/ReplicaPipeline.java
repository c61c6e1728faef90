package io.meshpay.cluster.replica;

import io.meshpay.authority.LedgerServices;
import io.meshpay.authority.PipelineComponent;
import io.meshpay.authority.StorageComponent;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.data.LocalLedgerHost;
import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.history.TreeHeadSigner;
import io.meshpay.authority.maintenance.JournalScrubber;
import io.meshpay.authority.maintenance.SegmentStats;
import io.meshpay.authority.maintenance.SnapshotScheduler;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.status.ReplicaMetrics;
import io.meshpay.cluster.admin.JournalRoots;
import io.meshpay.cluster.log.LogUse;
import io.meshpay.cluster.log.ReplicaStateMachine;
import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.cluster.shard.MachineContext;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.transfer.ReplicaDirectory;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.PipelineState;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.pipeline.request.AuxiliaryService;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.shard.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * One opening of a replica's data: its ledger, journal, pipeline, history and maintenance. A
 * replica that has diverged closes it and opens another.
 */
public final class ReplicaPipeline {
  /** Returns the state machine for a journal that ends at the given position. */
  interface StateMachineSource {
    ReplicaStateMachine get(long position, boolean isUnreplicated)
        throws OperatorException, IOException;
  }

  private final ReplicaHost host;
  private final int shard;
  private final DataDirectory directory;
  private final OpenedStorage storage;
  private final Pipeline pipeline;
  private final HistoryService history;
  private final FrameReceiver receiver;
  private final JournalScrubber scrubber;
  private final TreeHeadSigner treeHeads;
  private final SegmentStats segments;
  private final ReplicaRetention retention;
  private final ArchiveBackfill archiveBackfill;

  /** Whether the account map may differ from the journal, whatever their positions say. */
  private volatile boolean isSuspect = true;

  private volatile JournalRoots roots;

  /**
   * Opens the data and starts the pipeline.
   *
   * @param steps receives the steps that close it, also if this constructor fails
   */
  ReplicaPipeline(
      ReplicaHost host,
      ReplicaDirectory files,
      Shard part,
      StateMachineSource stateMachines,
      ShutdownSteps steps)
      throws OperatorException, IOException {
    this.host = host;
    shard = files.shard();
    MachineContext context = host.context();
    List<Integer> local = host.localShards();
    AuthorityConfig config = context.config().forReplica(files.folder(), local.size());
    DataIdentity owner = StorageComponent.identity(config, context.files());
    DataDirectory locked = DataDirectory.open(files.folder(), owner);
    directory = locked;
    steps.add("data directory of shard " + shard, _ -> locked.close());
    files.markReplica();

    PipelineComponent stages =
        new PipelineComponent(
            config,
            context.process().clockMicros(),
            context.process().serviceState(),
            context.process().onFailure(),
            Math.max(1, Runtime.getRuntime().availableProcessors() / local.size()));
    Path markFolder =
        files.markFolder(host.cluster().replicas(), context.process().formats().level());
    LocalLedgerHost ledger;
    try {
      ledger =
          new LocalLedgerHost(
              directory, context.files(), config, part, files.epochFolder(), host.genesis());
      ledger.keepMarkIn(markFolder);
      ledger.onLoading(context.process().verifier()::expectSignatures);
      storage = context.lifecycle().recover(ledger);
    } catch (IOException e) {
      throw LocalLedgerHost.explain(config, e);
    }
    steps.add(
        "state of shard " + shard,
        _ -> {
          stages.requireStopped();
          context.lifecycle().stop(ledger, storage, isSuspect || hasProcessFailed());
        });
    roots = JournalRoots.of(storage.journal().tree());

    boolean isUnreplicated = markFolder != null;
    ReplicaStateMachine stateMachine =
        stateMachines.get(storage.journal().position(), isUnreplicated);
    LogUse logUse =
        new LogUse(
            isUnreplicated, () -> context.process().formats().level().allows(FormatLevel.V1_3));
    pipeline =
        stages.open(
            context.files(),
            context.process().verifier().verifier(local.indexOf(shard), local.size()),
            new PipelineState(
                storage.ledger(),
                storage.journal(),
                new AccountView(storage.tokens()),
                stateMachine.newPort(storage.journal(), logUse)),
            _ -> {}, // The state machine reports a failed journal as a divergence.
            context.process().verifier().turns());
    Pipeline started = pipeline;
    steps.add(
        "pipeline of shard " + shard,
        millis -> {
          stateMachine.detach();
          if (hasProcessFailed()) {
            started.close();
          }
          stages.drain(started, millis);
          isSuspect |= started.role() == Role.DIVERGED;
        });
    // A follower needs its key tables too, or it could not carry the load after a failover.
    stages.expectSigners(pipeline, storage);
    pipeline.start();

    retention = new ReplicaRetention(context, files);
    LedgerServices background =
        new LedgerServices(
            config.withStorage(files.folder(), retention.archiveFolder()),
            directory,
            storage,
            pipeline);
    SegmentStats stats = host.telemetry().segments().addReplica();
    segments = stats;
    steps.add(
        "segment statistics of shard " + shard,
        _ -> host.telemetry().segments().removeReplica(stats));
    retention.check(background, owner, segments);
    history = background.history(host.earlierEpochs().apply(shard), context.messageBytesMax());
    steps.add("history of shard " + shard, history::close);
    history.start();
    archiveBackfill =
        new ArchiveBackfill(
            host, files, retention, storage.rebuild().identity(), history::reopenSoon);
    steps.add("archive copy of shard " + shard, archiveBackfill::close);
    archiveBackfill.start();
    receiver = pipeline.receiver(Map.of(AuxiliaryService.HISTORY, history));
    treeHeads =
        new TreeHeadSigner(
            pipeline::treeHead,
            context.files().key(),
            context.files().committee(),
            shard,
            context.shards().map().shards(),
            System::nanoTime);
    // The earlier epochs belong to the machine, so one replica scrubs them.
    scrubber =
        background.scrubber(local.getFirst() == shard ? host.earlierEpochs().apply(shard) : null);
    steps.add("journal check of shard " + shard, scrubber::close);
    scrubber.start();
    SnapshotScheduler snapshots =
        background.snapshots(
            background.retention(owner, segments, history, retention.guard(storage.rebuild())));
    steps.add("snapshots of shard " + shard, snapshots::close);
    snapshots.start();

    ReplicaMetrics metrics = host.telemetry().replica(shard);
    steps.add("metrics of shard " + shard, _ -> metrics.close());
    metrics.addPipeline(pipeline, config.limits().ringSlots());
    metrics.addStorage(storage.journal(), directory, history, scrubber, snapshots);
    stateMachine.attach(pipeline);
    isSuspect = false;
  }

  private boolean hasProcessFailed() {
    return host.context().process().serviceState().now().state() == AuthorityState.FAILED;
  }

  /** Returns the journal's roots as of the last {@link #refreshRoots}. */
  JournalRoots roots() {
    return roots;
  }

  /** Has the roots read again if the journal has grown, unless the pipeline is full. */
  void refreshRoots() {
    if (roots.size() != pipeline.durablePosition()) {
      var _ =
          pipeline.offer(
              PipelineTask.ofJournal(journal -> roots = JournalRoots.of(journal.tree()), () -> {}));
    }
  }

  ShardLeader asLeader(ReplicatedFiles files) {
    return new ShardLeader(shard, pipeline, storage, history, files, receiver);
  }

  ArchiveBackfill archiveBackfill() {
    return archiveBackfill;
  }

  ReplicaRetention retention() {
    return retention;
  }

  OpenedStorage storage() {
    return storage;
  }

  DataDirectory directory() {
    return directory;
  }

  public Pipeline pipeline() {
    return pipeline;
  }

  public HistoryService history() {
    return history;
  }

  public TreeHeadSigner treeHeads() {
    return treeHeads;
  }

  public JournalScrubber scrubber() {
    return scrubber;
  }

  public SegmentStats segments() {
    return segments;
  }
}

package io.meshpay.authority;

import io.meshpay.authority.EpochContext.StartKind;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.data.TextFileWriter;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.epoch.StandbyReceiver;
import io.meshpay.authority.history.EarlierEpochs;
import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.history.StoredEpochs;
import io.meshpay.authority.history.TreeHeadSigner;
import io.meshpay.authority.maintenance.JournalScrubber;
import io.meshpay.authority.maintenance.LedgerStatsCache;
import io.meshpay.authority.maintenance.SegmentRetention;
import io.meshpay.authority.maintenance.SnapshotScheduler;
import io.meshpay.authority.maintenance.StallDetector;
import io.meshpay.authority.peer.LedgerQueries;
import io.meshpay.authority.peer.LocalPipeline;
import io.meshpay.authority.probe.EndpointMonitor;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.status.AuthorityInfo;
import io.meshpay.authority.status.MeshMetrics;
import io.meshpay.authority.status.Telemetry;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.MeshServer;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.dtn.DtnSocketConfig;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.link.ReadinessPoller;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.run.VertxSettings;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.pipeline.request.AuxiliaryService;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.transport.FrameReceiver;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Wires a member's components together in dependency order: data directory, HTTP, ledger, pipeline,
 * network. They are closed in reverse order. The {@link Lifecycle} decides when the key may vote.
 * The details are in {@link StorageComponent}, {@link PipelineComponent}, {@link NetworkComponent},
 * {@link MaintenanceComponent} and {@link ChangeComponent}.
 */
final class AuthorityAssembly extends Assembly {
  private final StartKind startKind;
  private final boolean isReadOnly;

  /** The configuration with the directories of this epoch. */
  private final AuthorityConfig config;

  private volatile @Nullable PipelineVoter voter;

  AuthorityAssembly(
      EpochContext context, Membership membership, StartKind startKind, boolean isReadOnly) {
    super(context, membership);
    this.startKind = startKind;
    this.isReadOnly = isReadOnly;
    config = membership.inEpoch(context.config());
  }

  @Override
  public void halt() {
    PipelineVoter failed = voter;
    if (failed != null) {
      failed.lifecycle().halt();
      failed.pipeline().close();
    }
  }

  @Override
  public void open() throws OperatorException, InterruptedException {
    AuthorityFiles files =
        AuthorityFiles.of(config, membership.committee(), context.keys().load(membership.key()));
    Lifecycle lifecycle =
        membership.lifecycle(
            context.config(),
            files.key().publicKey(),
            isReadOnly ? Lifecycle.Mode.READ_ONLY : Lifecycle.Mode.SINGLE,
            startKind == StartKind.WITNESSED);
    StorageComponent storage = openStorage(files, lifecycle);

    Base base = openBase(files.committee(), files.index(), files.key().publicKey());
    MeshVertx mesh = base.mesh();
    Telemetry telemetry = base.telemetry();
    storage.checkArchive(telemetry.segments());
    serveHttp(base);

    MeshNetwork network = new MeshNetwork(mesh, VertxSettings.meshLoops(cores));
    this.network = network;
    ChangeComponent change = new ChangeComponent(context, membership, network);
    MeshSecurity security = NetworkComponent.security(config, files.committee());

    int messageBytesMax = MessageLimits.of(files.committee()).messageBytesMax();
    int frameBytesMax =
        Math.max(messageBytesMax, BatchShape.requestBytesMax(files.committee().members().size()));
    Map<AuxiliaryService, MessageHandler> services =
        new EnumMap<>(change.services(storage.isReadOnly(), telemetry));
    StandbyReceiver front =
        new StandbyReceiver(services, ErrorCode.NOT_VOTING, files.committee().epoch());
    FrameReceiver decrypting = security.serve(files.index(), files.key(), front);
    // Clients that wait for the new epoch get its link while it loads, and need not back off. Other
    // starts bind later, so as not to drop the evidence of data loss that a peer sends on
    // connecting.
    MeshServer early =
        startKind == StartKind.WITNESSED
            ? NetworkComponent.listen(network, config.mesh(), decrypting, frameBytesMax)
            : null;

    PipelineComponent stages =
        new PipelineComponent(
            config, context.clockMicros(), context.serviceState(), context.onFailure(), cores);
    OpenedStorage state = storage.openState(context.verifier()::expectSignatures);
    LedgerStats opened = LedgerStats.of(state.ledger());
    steps.addUntimed(
        "state",
        _ -> {
          stages.requireStopped();
          storage.closeState(state, context.serviceState().now().state() == AuthorityState.FAILED);
        });
    Pipeline pipeline = stages.open(files, context.verifier().verifier(), state);
    PipelineVoter voter =
        new PipelineVoter(config.name(), lifecycle, pipeline, context.serviceState());
    this.voter = voter;
    lifecycle.attach(voter);
    steps.add("network", millis -> VertxFutures.await(network.close(), millis));
    steps.add("pipeline", millis -> stages.drain(pipeline, millis));
    LedgerStatsCache ledger = new LedgerStatsCache(pipeline, opened);
    telemetry.add(
        pipeline,
        config.limits().ringSlots(),
        network,
        ledger,
        new TreeHeadSigner(pipeline::treeHead, files.key(), files.committee(), System::nanoTime));
    if (!pipeline.isStopped() && !storage.isReadOnly() && startKind == StartKind.PROCESS) {
      stages.expectSigners(pipeline, state); // In a later start, the verifier still has its tables.
    }
    pipeline.start();
    Runnable commits = stages.commitWhenIdle(pipeline, mesh.vertx());
    steps.add("timer", _ -> commits.run());

    LedgerServices background = new LedgerServices(config, storage.directory(), state, pipeline);
    HistoryService history = background.history(earlierEpochs(storage), messageBytesMax);
    steps.add("history", history::close);
    history.followCommits(pipeline::onDurable);
    history.start();

    security.expireKeysOn(network);
    PeerComponent peers =
        new PeerComponent(
            config,
            files,
            context.clockMicros(),
            System::nanoTime,
            thread ->
                new LocalPipeline(
                    pipeline,
                    state.tokens(),
                    messageBytesMax,
                    files.index(),
                    thread,
                    lost -> voter.revoke(LedgerQueries.describeLostVote(lost))),
            storage.directory().folder(),
            TextFileWriter.LOCAL,
            network,
            security,
            voter::revoke);
    steps.add("peer links", millis -> VertxFutures.await(peers.close(), millis));
    history.reserveFor(peers.inbox()::memberOf);
    QueueMetrics.register(base.registry(), peers.inbox(), history, change.service());
    services.put(AuxiliaryService.HISTORY, history);
    services.put(AuxiliaryService.PEERS, peers.messages());
    services.put(AuxiliaryService.CHAINS, peers.chainMessages());
    FrameReceiver requests = pipeline.receiver(services, config.limits().batches());
    if (early != null) {
      voter.finishStartup(storage.directory());
    }
    front.attach(requests);
    MeshServer tcp =
        early != null
            ? early
            : NetworkComponent.listen(network, config.mesh(), decrypting, frameBytesMax);
    // At the end of an epoch, one client that does not close its connection must not delay the
    // next.
    steps.add(
        "TCP server",
        millis -> VertxFutures.await(change.hasEnded() ? tcp.abort() : tcp.close(), millis));
    meshPort = tcp.port();
    telemetry.setBoundEndpoint(NetworkComponent.text(config.mesh(), meshPort));
    telemetry.add(state, storage.directory(), history);

    MaintenanceComponent upkeep = new MaintenanceComponent(storage, background, telemetry);
    upkeep.startMonitors(mesh.vertx(), context);
    SegmentRetention segments = upkeep.segments(history, files, peers.replicas());
    JournalScrubber check = upkeep.journalCheck(earlierEpochs(storage));
    steps.add("journal check", check::close);
    check.start();
    if (!storage.isReadOnly()) {
      SnapshotScheduler snapshots = upkeep.snapshots(segments);
      steps.add("snapshots", snapshots::close);
      snapshots.start();
      StallDetector stalls =
          StallDetector.start(
              pipeline, storage.directory().journalDirectory(), context.serviceState());
      steps.add("stall detector", _ -> stalls.close());
      telemetry.add(peers::view, peers::equivocators);
      // Not in read-only mode: another process may be running as this authority.
      peers.start(meshPort);
      if (lifecycle.awaitsPeers()) {
        peers.awaitPeerEvidence();
        lifecycle.onPeersHeard();
      }
    }
    String interfaceName = config.mesh().networkInterface();
    if (interfaceName != null) {
      MeshMonitoringComponent radio =
          MeshMonitoringComponent.open(
              interfaceName, base.registry(), peers.discovery(), security.refusals());
      steps.add("mesh monitor", _ -> radio.close());
      DtnComponent dtn =
          storage.isReadOnly() || !MeshDiscovery.supportsDiscovery(interfaceName)
              ? null
              : DtnComponent.open(
                  files, security, requests, messageBytesMax, DtnSocketConfig.on(interfaceName));
      if (dtn != null) {
        steps.add("store-and-forward", _ -> dtn.close());
        dtn.registerMetrics(new MeshMetrics(base.registry()), peers.discovery());
      }
    }
    if (early == null) {
      // Done last, so that a failed first start leaves the data directory marked as new.
      voter.finishStartup(storage.directory());
    }
    NodeConnector connector =
        new NodeConnector(
            network,
            NetworkComponent.limits(config.mesh(), messageBytesMax),
            security.forInterface(interfaceName));
    EndpointMonitor endpoint =
        NetworkComponent.watchEndpoint(mesh, connector, config, files, meshPort);
    steps.add("endpoint monitor", _ -> endpoint.close());
    telemetry.add(endpoint);
    ReadinessPoller members = pollMembers(telemetry, network, security);
    log(mesh, telemetry.info(), files, opened);
    if (!storage.isReadOnly()) {
      ChangeComponent.Member member =
          new ChangeComponent.Member(
              lifecycle, peers, ledger, new ChangeReadiness(context, System::nanoTime));
      change.start(member, files.key(), pipeline, security, peers.discovery());
      MaintenanceComponent.watchCommitteeFile(
          mesh.vertx(),
          context,
          files.committee(),
          moved -> {
            peers.moveTo(moved);
            members.follow(moved);
          },
          change::adopt);
    }
  }

  /** Locks the directories and the key, and completes an interrupted move to this epoch. */
  private StorageComponent openStorage(AuthorityFiles files, Lifecycle lifecycle)
      throws OperatorException {
    if (!files.isGenesis()) {
      lockRoot();
    }
    StorageComponent storage = new StorageComponent(config, files, lifecycle, isReadOnly, steps);
    if (!storage.isReadOnly()) {
      EpochStore.finish(context.config(), membership, context.keys());
    }
    files.outdatedExclusions(config).forEach(Authority.LOG::warn);
    return storage;
  }

  private EarlierEpochs earlierEpochs(StorageComponent storage) {
    return new StoredEpochs(
        membership.committee(),
        membership.directories(context.config()),
        context.config().journal().segments().archive(),
        storage.isReadOnly());
  }

  private void log(MeshVertx mesh, AuthorityInfo facts, AuthorityFiles files, LedgerStats opened) {
    Authority.LOG.info(
        "{} is {}: MeshPay {}, authority {} of {}, epoch {}, committee {}",
        facts.name(),
        context.serviceState().now().state(),
        facts.version(),
        facts.index() + 1,
        files.committee().members().size(),
        facts.epoch(),
        facts.committeeId().toHex());
    if (config.journal().isUnsafe()) {
      Authority.LOG.warn(
          "journal.sync = \"{}\": responses do not wait for fsync; use this for"
              + " benchmarks only. A crash loses votes, so the authority could vote twice."
              + " Snapshots, history and segment retention advance only as far as the journal"
              + " is durable",
          config.journal().sync());
    }
    Authority.LOG.info(
        "serving TCP and UDP on {} using {}, HTTP on {}:{}",
        NetworkComponent.text(config.mesh(), meshPort),
        mesh.transport().describe(),
        config.http().host(),
        httpPort);
    Authority.LOG.info(
        "verifier {}, signer {}, {} accounts, state digest {}",
        facts.verifier().name(),
        facts.signer(),
        opened.accounts(),
        opened.stateDigest().toHex());
  }
}

package io.meshpay.cluster.machine;

import io.meshpay.authority.Assembly;
import io.meshpay.authority.Authority;
import io.meshpay.authority.EpochContext;
import io.meshpay.authority.EpochContext.StartKind;
import io.meshpay.authority.MaintenanceComponent;
import io.meshpay.authority.NetworkComponent;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.GenesisFile;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.authority.epoch.Membership;
import io.meshpay.authority.maintenance.LedgerStatsCache;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.authority.status.Telemetry;
import io.meshpay.cluster.admin.AdminRequest.Handover;
import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.change.ClusterEpochs;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.net.Handshake;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.net.MachineNetwork;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.cluster.replica.ReplicaHost;
import io.meshpay.cluster.route.SourceQuota;
import io.meshpay.cluster.shard.MachineContext;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.transfer.TransferService;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.MeshServer;
import io.meshpay.mesh.link.ReadinessPoller;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.run.VertxSettings;
import io.meshpay.pipeline.apply.SigningTime;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.raft.Peer;
import io.meshpay.raft.RaftNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires a machine's components together for one epoch, in dependency order: data directory, HTTP,
 * networks, services, replicas, ports. They are closed in reverse order, after the machine has
 * handed its leaderships over. Opening waits for no other machine; {@link MachineSupervisor} does.
 */
final class ClusterAssembly extends Assembly {
  private static final Logger LOG = LoggerFactory.getLogger(Authority.class);
  private static final long HANDOVER_MILLIS_MAX = 3_000;

  /** An election takes up to two timeouts, and a split vote as many again. */
  private static final int ELECTION_TIMEOUTS = 4;

  private final MachineConfig machine;
  private final StartKind startKind;
  private final List<String> names;
  private volatile @Nullable Lifecycle running;

  ClusterAssembly(
      EpochContext context, MachineConfig machine, Membership membership, StartKind startKind) {
    super(context, membership);
    this.machine = machine;
    this.startKind = startKind;
    names = machine.cluster().machines().stream().map(Machine::name).toList();
  }

  @Override
  public void halt() {
    Lifecycle opened = running;
    if (opened != null) {
      opened.halt();
    }
  }

  @Override
  public void open() throws OperatorException, InterruptedException {
    try {
      AuthorityFiles files =
          AuthorityFiles.of(
              context.config(), membership.committee(), context.keys().load(membership.key()));
      open(files, new MachinePorts(machine, MachinePorts.readTls(machine), steps));
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
    if (machine.cluster().replicas() > 1) {
      ClassPreloader.start();
    }
  }

  private void open(AuthorityFiles files, MachinePorts ports)
      throws OperatorException, IOException, InterruptedException {
    Lifecycle lifecycle =
        membership.lifecycle(
            context.config(),
            files.key().publicKey(),
            Lifecycle.Mode.CLUSTER,
            startKind == StartKind.WITNESSED);
    running = lifecycle;
    MachineStorage storage = openStorage(files, lifecycle);
    AuthorityConfig config = storage.config();
    Committee committee = files.committee();
    int self = machine.index();
    ShardMap map = ShardMap.of(committee, storage.placement().shards());
    boolean isFirstStart = storage.isFirstStart();
    long writtenMicros = storage.writtenMicros();
    RunLog runs =
        RunLog.read(context.config().data(), machine.self().id(), storage.identity().incarnation());

    Base base = openBase(committee, files.index(), files.key().publicKey());
    MeshVertx mesh = base.mesh();
    Telemetry telemetry = base.telemetry();
    MeshNetwork clients = new MeshNetwork(mesh, VertxSettings.meshLoops(cores));
    network = clients;
    steps.add("network", millis -> VertxFutures.await(clients.close(), millis));
    MeshSecurity security = NetworkComponent.security(config, committee);
    security.expireKeysOn(clients);
    MachineNetwork calls =
        ports.network(
            mesh.vertx(),
            new Handshake.Epoch(committee.epoch(), map.shards(), files.key().publicKey()));

    PeerMonitor peers = new PeerMonitor(names, self, committee, map.shards(), calls, runs);
    MachineShards shards = new MachineShards(map, storage.placement(), self, peers);
    MemberLedger ledger = new MemberLedger(shards, calls, config.limits().accountsMax());
    MachinePages pages =
        new MachinePages(mesh.vertx(), telemetry, machine, storage.peerId(), shards, ledger);
    // The HTTP server is closed with Vert.x.
    httpPort =
        NodeHttpServer.forStatus(mesh.vertx(), pages.pages())
            .route("/status"::equals, pages::serveStatus)
            .protect(config.http().access(), security.mesh(), base.registry())
            .listen(config.http().host(), config.http().port());

    lifecycle.attach(shards);
    MachineContext shared =
        new MachineContext(
            context,
            membership,
            startKind,
            config,
            files,
            names,
            calls,
            shards,
            lifecycle,
            mesh.vertx(),
            clients,
            security,
            base.registry());
    MachineServices services = new MachineServices(shared, calls, shards, ledger, telemetry);
    var _ = services.member().informed().thenRun(lifecycle::onPeersHeard);

    RaftNode raft =
        ports.raft(ClusterLayout.raft(config.data()), storage.peerId(), committee.epoch());
    loadReplicas(
        new ReplicaHost(
            shared,
            machine.cluster(),
            storage.peerId(),
            telemetry,
            new GenesisFile(config.genesis(), committee),
            services.leaderServices(),
            shard -> new ClusterEpochs(membership, context.config(), shard, map.shards()),
            shards::copySources),
        raft,
        shards);
    // Also done before the replicas close: a service manager may kill the process while they save.
    // The renewal after they close is still needed, because they accept Raft entries until then.
    renewDataIdOnStop(lifecycle);

    AdminService admin = new AdminService(machine.cluster(), shards, peers, context.formats());
    TransferService transfer = new TransferService(config.name() + "-transfer", shards::replica);
    steps.add("copies", _ -> transfer.close());
    calls.serve(Service.STATUS, PeerMonitor.handler(runs, () -> status(storage, shards)));
    calls.serve(Service.ADMIN, admin);
    calls.serve(Service.TRANSFER, transfer);
    calls.serve(Service.STATISTICS, ledger);
    ConsistencyCheck consistency = new ConsistencyCheck(machine.cluster(), shards, peers, calls);
    calls.serve(Service.SUMMARY, consistency);
    ports.listen(calls);
    listen(shared, services, storage.placement(), telemetry);

    telemetry.add(pages, clients, new LedgerStatsCache(ledger::read, LedgerStats.NONE));
    telemetry.add(services.member()::view, services.member()::equivocators);
    ReadinessPoller members = pollMembers(telemetry, clients, security);
    new ClusterMetrics(base.registry(), shards, services)
        .register(machine, storage.peerId(), peers);
    MaintenanceComponent.watchClock(
        mesh.vertx(), context, writtenMicros, () -> signingTime(shards), telemetry);
    MaintenanceComponent.watchCommitteeFile(
        mesh.vertx(),
        context,
        committee,
        moved -> {
          services.member().moveTo(moved);
          services.change().listMachines(moved);
          members.follow(moved);
        },
        services.change()::adopt);

    long electionNanos = TimeUnit.MILLISECONDS.toNanos(machine.cluster().electionTimeoutMillis());
    MachineSupervisor supervisor =
        new MachineSupervisor(
            context,
            new MachineSupervisor.Parts(
                storage,
                runs,
                peers,
                shards,
                new Admission(names, self, storage.placement(), peers::report),
                consistency,
                new LeaderPlacement(shards, calls, admin, storage.peerId(), isFirstStart),
                new MachineHealth(
                    shards,
                    config.name(),
                    lifecycle,
                    services.change()::isStopped,
                    services.member(),
                    ELECTION_TIMEOUTS * electionNanos)));
    steps.add("supervisor", supervisor::close);
    supervisor.start();
    steps.add("leaderships", millis -> handOverAll(admin, shards, millis));
    log(storage, mesh, files);
  }

  /** Locks and checks the data and the key, and completes an interrupted move to this epoch. */
  private MachineStorage openStorage(AuthorityFiles files, Lifecycle lifecycle)
      throws OperatorException, IOException {
    MachineStorage storage =
        lifecycle.open(() -> {
          lockRoot();
          return new MachineStorage(machine, membership, files, lifecycle);
        });
    steps.add("key", _ -> lifecycle.close());
    storage.check();
    EpochStore.finish(context.config(), membership, context.keys());
    try {
      machine.updateClusterFile();
    } catch (IOException e) {
      LOG.warn(
          "cannot update {}, so the cluster file in {} applies instead: {}",
          machine.section().file(),
          storage.config().data(),
          FailureText.describe(e));
    }
    renewDataIdOnStop(lifecycle);
    return storage;
  }

  /** Adds the shutdown step that keeps copies made during this run from starting. */
  private void renewDataIdOnStop(Lifecycle lifecycle) {
    steps.add(
        "data id",
        _ -> {
          if (isStopping()) {
            lifecycle.renewDataId();
          }
        });
  }

  /** Returns whether the process is ending normally, rather than failing or changing its epoch. */
  private boolean isStopping() {
    return context.serviceState().now().state() == AuthorityState.STOPPING;
  }

  /** Loads the replicas in parallel. They join their groups when the supervisor admits them. */
  private void loadReplicas(ReplicaHost host, RaftNode raft, MachineShards shards)
      throws OperatorException, InterruptedException {
    for (int shard : shards.placement().shardsOf(shards.self())) {
      List<Peer> founders =
          shards.placement().machinesOf(shard).stream()
              .map(machine.cluster().machines()::get)
              .map(each -> new Peer(each.name(), each.raft().toString()))
              .toList();
      Replica replica = new Replica(host, shard, raft.replica(shard, founders));
      shards.add(replica);
      steps.add("shard " + shard, replica::close);
    }
    steps.add("replicas", _ -> shards.replicas().forEach(Replica::beginClose));
    try {
      CompletableFuture.allOf(
              shards.replicas().stream().map(Replica::load).toArray(CompletableFuture<?>[]::new))
          .get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof OperatorException refusal) {
        throw refusal;
      }
      throw new IllegalStateException("a replica cannot be loaded", e.getCause());
    }
  }

  private void listen(
      MachineContext shared, MachineServices services, Placement placement, Telemetry telemetry)
      throws OperatorException, InterruptedException {
    AuthorityFiles files = shared.files();
    // Also before the upgrade is finalized, because connections outlast that.
    int frameBytesMax =
        Math.max(
            shared.messageBytesMax(),
            BatchShape.requestBytesMax(files.committee().members().size()));
    MeshServer tcp =
        NetworkComponent.listen(
            shared.network(),
            shared.config().mesh(),
            shared.security().serve(files.index(), files.key(), services.receiver()),
            NetworkComponent.limits(shared.config().mesh(), frameBytesMax)
                .withFramesUnderWayMax(
                    SourceQuota.framesPerConnection(
                        placement, shared.config().limits().ringSlots())));
    steps.add(
        "TCP server",
        millis -> VertxFutures.await(isStopping() ? tcp.close() : tcp.abort(), millis));
    meshPort = tcp.port();
    telemetry.setBoundEndpoint(NetworkComponent.text(shared.config().mesh(), meshPort));
  }

  private static @Nullable SigningTime signingTime(MachineShards shards) {
    for (Replica replica : shards.replicas()) {
      ShardLeader leader = replica.leader();
      SigningTime time = leader == null ? null : leader.pipeline().takeSigningTime();
      if (time != null) {
        return time;
      }
    }
    return null;
  }

  private MachineStatus status(MachineStorage storage, MachineShards shards) {
    ServiceState.Current now = context.serviceState().now();
    return new MachineStatus(
        machine.self().name(),
        storage.peerId(),
        BuildVersion.number(),
        membership.committee().epoch(),
        membership.committee().id(),
        shards.map().shards(),
        now.state().name(),
        now.reason(),
        shards.replicas().stream().map(Replica::status).toList());
  }

  /** Avoids the pause of an election. If it fails, the others elect a leader as after a crash. */
  private void handOverAll(AdminService admin, MachineShards shards, long millis)
      throws InterruptedException {
    if (!isStopping() || shards.placement().replicas() == 1) {
      return;
    }
    try {
      LOG.info(
          "{}",
          admin
              .handOver(new Handover(Handover.ALL_SHARDS, Handover.ANY_MACHINE))
              .get(Math.min(HANDOVER_MILLIS_MAX, millis / 2), TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException e) {
      LOG.info(
          "stopping without a handover: {}",
          FailureText.describe(e.getCause() == null ? e : e.getCause()));
    }
  }

  private void log(MachineStorage storage, MeshVertx mesh, AuthorityFiles files) {
    AuthorityConfig config = storage.config();
    LOG.info(
        "{} of {} has replicas of the shards {} of {}: MeshPay {}, epoch {}, committee {}",
        storage.peerId(),
        config.name(),
        storage.placement().shardsOf(machine.index()),
        storage.placement().shards(),
        BuildVersion.number(),
        files.committee().epoch(),
        files.committee().id().toHex());
    LOG.info(
        "serving TCP and UDP on {} using {}, HTTP on {}:{}, Raft on {}, other machines on {}",
        NetworkComponent.text(config.mesh(), meshPort),
        mesh.transport().describe(),
        config.http().host(),
        httpPort,
        machine.raftBind(),
        machine.internalBind());
  }
}

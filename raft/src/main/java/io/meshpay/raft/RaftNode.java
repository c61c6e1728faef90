package io.meshpay.raft;

import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.raft.RaftStatus.PeerStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One machine's Raft server for one epoch. It hosts a {@link RaftReplica} for each of its shards.
 */
public final class RaftNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  /**
   * gRPC logs through java.util.logging, which forgets the level of a logger without a reference.
   */
  private static final java.util.logging.Logger GRPC_LOG =
      java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty");

  private static final Duration CLOSE_POLL = Duration.ofMillis(200);
  private static final long MAINTENANCE_MILLIS = 2_000;

  /** How long a follower may be silent before the leader opens new connections to it. */
  private static final long RECONNECT_MILLIS = 5_000;

  private final Path directory;
  private final RaftPeerId self;
  private final String groupPrefix;
  private final RaftServer server;
  private final Map<Integer, RaftReplica> replicas = new ConcurrentHashMap<>();
  private final Map<RaftGroupId, ListenerAdapter> adapters = new ConcurrentHashMap<>();
  private final Set<RaftGroupId> startedGroups = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService maintenance =
      Executors.newScheduledThreadPool(
          2, Thread.ofPlatform().daemon().name("raft-maintenance-", 0).factory());

  private RaftNode(
      Path directory, String peerId, RaftProperties properties, PinnedTls tls, String groupPrefix)
      throws IOException {
    this.directory = directory;
    this.groupPrefix = groupPrefix;
    self = RaftPeerId.valueOf(peerId);
    Parameters parameters = new Parameters();
    GrpcConfigKeys.TLS.setConf(
        parameters,
        GrpcTlsConfig.newBuilder()
            .setKeyManager(tls.keyManager())
            .setTrustManager(tls.trustManager())
            .setMutualTls(true)
            .setProtocols(PinnedTls.PROTOCOL)
            .build());
    PeerRequestGuard guard = new PeerRequestGuard(self, startedGroups, new RunningReplicas());
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters, (builder, _) -> builder.intercept(guard));
    // RaftServerProxy.initGroups would start every group that it finds on disk at once, and without
    // its founders. So the server is built on a directory that does not exist. Each group reads the
    // setting again when it is added (StorageImplUtils.initRaftStorage).
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.resolve("none").toFile()));
    server =
        RaftServer.newBuilder()
            .setServerId(self)
            .setProperties(properties)
            .setParameters(parameters)
            .setStateMachineRegistry(adapters::get)
            .build();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
  }

  private final class RunningReplicas implements PeerRequestGuard.Replicas {
    @Override
    public void sync(RaftGroupId group) throws IOException {
      adapterOf(group).syncVote();
    }

    @Override
    public long durableIndex(RaftGroupId group) throws IOException {
      return adapterOf(group).durableIndex();
    }

    @Override
    public long term(RaftGroupId group) throws IOException {
      return adapterOf(group).term();
    }

    @Override
    public void onSnapshotNotification(
        RaftGroupId group, long leadersTerm, long leadersFirstIndex) {
      ListenerAdapter adapter = adapters.get(group);
      if (adapter != null) {
        adapter.onSnapshotNotification(leadersTerm, leadersFirstIndex);
      }
    }

    private ListenerAdapter adapterOf(RaftGroupId group) throws IOException {
      ListenerAdapter adapter = adapters.get(group);
      if (adapter == null) {
        throw new IOException("this replica is not running");
      }
      return adapter;
    }
  }

  /**
   * Starts a server without any group.
   *
   * @param directory the epoch's Raft storage, which is created if necessary
   * @param peerId this machine's id in all groups of the epoch
   * @param electionTimeoutMillis the minimum time without a heartbeat after which a follower starts
   *     an election
   * @param requestEntriesMax the most entries in one request to a follower
   *     (LogAppenderBase.buffer); with 0, only their size is limited. Any other value is for a
   *     process with a small heap, whose log is then {@linkplain LogRetention#COMPACT compact}
   */
  public static RaftNode start(
      Path directory,
      String peerId,
      InetSocketAddress bind,
      PinnedTls tls,
      UUID clusterId,
      long epoch,
      long electionTimeoutMillis,
      int requestEntriesMax)
      throws IOException {
    RaftProperties properties = RatisProperties.of(bind, electionTimeoutMillis);
    RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, requestEntriesMax);
    boolean isCompact = requestEntriesMax > 0;
    if (isCompact) {
      RaftServerConfigKeys.Log.setSegmentSizeMax(properties, RatisProperties.COMPACT_SEGMENT_SIZE);
    }
    return start(
        directory,
        peerId,
        properties,
        tls,
        GroupFiles.prefix(clusterId, epoch),
        isCompact ? LogRetention.COMPACT : LogRetention.DEFAULT,
        MAINTENANCE_MILLIS);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The tasks handle their failures.
  static RaftNode start(
      Path directory,
      String peerId,
      RaftProperties properties,
      PinnedTls tls,
      String groupPrefix,
      LogRetention retention,
      long maintenanceMillis)
      throws IOException {
    // Otherwise GrpcServicesImpl.startImpl calls System.exit if it cannot bind the port.
    ExitUtils.disableSystemExit();
    GRPC_LOG.setLevel(Level.SEVERE);
    DurableFiles.createFolders(directory);
    RaftNode node = new RaftNode(directory, peerId, properties, tls, groupPrefix);
    try {
      node.server.start();
    } catch (IOException | ExitUtils.ExitException e) {
      node.close();
      throw new IOException(
          "cannot listen for Raft on %s:%d (%s); check this machine's raft address in the cluster file"
              .formatted(
                  GrpcConfigKeys.Server.host(properties),
                  GrpcConfigKeys.Server.port(properties),
                  rootCause(e).getMessage()),
          e);
    }
    node.maintenance.scheduleWithFixedDelay(
        () -> node.replicas.values().forEach(replica -> replica.maintain(retention)),
        maintenanceMillis,
        maintenanceMillis,
        TimeUnit.MILLISECONDS);
    node.maintenance.scheduleWithFixedDelay(
        node::watch, RECONNECT_MILLIS, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
    PeerProbes probes = new PeerProbes(node.server, node::disconnect);
    node.maintenance.scheduleWithFixedDelay(
        () -> probes.probe(node.idlePeers()),
        PeerProbes.INTERVAL_MILLIS,
        PeerProbes.INTERVAL_MILLIS,
        TimeUnit.MILLISECONDS);
    return node;
  }

  /**
   * Returns this machine's replica of a shard, which is stopped at first.
   *
   * @param founders the group's members at the start of the epoch, even if some were replaced
   *     since. If this machine is not one of them, it waits for {@link RaftReplica#replacePeer}.
   */
  public RaftReplica replica(int shard, List<Peer> founders) {
    GroupFiles files = GroupFiles.of(directory, groupPrefix, shard);
    return replicas.computeIfAbsent(shard, _ -> new RaftReplica(this, shard, files, founders));
  }

  /** Returns this machine's id in the groups. */
  public String peerId() {
    return self.toString();
  }

  RaftServer.Division addGroup(RaftGroup group, ListenerAdapter adapter) throws IOException {
    adapters.put(group.getGroupId(), adapter);
    // Without the format flag, StorageImplUtils recovers the storage, or creates it if there is
    // none.
    manage(GroupManagementRequest.newAdd(ClientId.randomId(), self, 0, group, false));
    Path storage = new GroupFiles(directory, group.getGroupId().getUuid()).current();
    DurableFiles.forceFolder(storage);
    DurableFiles.forceFolderOf(storage);
    DurableFiles.forceFolder(directory);
    startedGroups.add(group.getGroupId());
    return division(group.getGroupId());
  }

  RaftServer.Division division(RaftGroupId group) throws IOException {
    return server.getDivision(group);
  }

  void removeGroup(RaftGroupId group) throws IOException {
    startedGroups.remove(group);
    adapters.remove(group);
    if (isHosted(group)) {
      manage(GroupManagementRequest.newRemove(ClientId.randomId(), self, 0, group, false, false));
    }
  }

  private boolean isHosted(RaftGroupId group) {
    for (RaftGroupId hosted : server.getGroupIds()) {
      if (hosted.equals(group)) {
        return true;
      }
    }
    return false;
  }

  private void manage(GroupManagementRequest request) throws IOException {
    try {
      RaftClientReply reply = server.groupManagement(request);
      if (!reply.isSuccess()) {
        throw reply.getException();
      }
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          Objects.toString(rootCause(e).getMessage(), rootCause(e).toString()), e);
    }
  }

  /** Returns the peers that follow this machine in no group, and so get no heartbeats from it. */
  private Set<String> idlePeers() {
    Set<String> idle = new HashSet<>();
    Set<String> followers = new HashSet<>();
    try {
      for (RaftReplica replica : replicas.values()) {
        RaftStatus status = replica.status();
        for (PeerStatus peer : status.peers()) {
          (status.role() == RaftStatus.Role.LEADER ? followers : idle).add(peer.id());
        }
      }
    } catch (RuntimeException e) {
      LOG.debug("Cannot list the peers of a replica that is stopping", e);
      return Set.of();
    }
    idle.removeAll(followers);
    idle.remove(peerId());
    return Set.copyOf(idle);
  }

  /** Runs on a thread that never waits for the disk. */
  private void watch() {
    reconnectSilentFollowers();
    for (RaftReplica replica : replicas.values()) {
      try {
        replica.yieldIfDiskHangs();
      } catch (RuntimeException e) {
        LOG.debug("Cannot check a replica that is stopping", e);
      }
    }
  }

  /**
   * GrpcServerProtocolClient sets no keepalive. After a long partition, TCP's exponential backoff
   * would keep the old connections silent for up to two more minutes.
   */
  private void reconnectSilentFollowers() {
    try {
      Map<String, Long> silence = new HashMap<>();
      for (RaftReplica replica : replicas.values()) {
        RaftStatus status = replica.status();
        if (status.role() == RaftStatus.Role.LEADER) {
          for (PeerStatus peer : status.peers()) {
            silence.merge(peer.id(), peer.silentMillis(), Math::min);
          }
        }
      }
      silence.forEach((id, millis) -> {
        if (millis >= RECONNECT_MILLIS) {
          disconnect(id);
        }
      });
    } catch (RuntimeException e) {
      LOG.debug("Cannot reconnect to a silent follower", e);
    }
  }

  /**
   * Drops the connections to a peer (PeerProxyMap.resetProxy). GrpcUtil.shutdownManagedChannel
   * first waits 3 s per connection for a peer that does not answer, unless the thread is
   * interrupted.
   */
  void disconnect(String peerId) {
    boolean interrupted = Thread.interrupted();
    Thread.currentThread().interrupt();
    try {
      server
          .getServerRpc()
          .handleException(RaftPeerId.valueOf(peerId), new IOException("reset"), true);
    } finally {
      if (!interrupted) {
        Thread.interrupted();
      }
    }
  }

  private static Throwable rootCause(Throwable failure) {
    return failure.getCause() == null ? failure : rootCause(failure.getCause());
  }

  /**
   * GrpcServicesImpl.closeImpl releases the port first, and then waits up to 6 s for the
   * connections to peers that do not answer. That wait continues in the background.
   */
  private void closeServer() {
    Thread closing = Thread.ofPlatform().daemon().name("raft-close").unstarted(this::closeQuietly);
    closing.start();
    try {
      boolean isDone = false;
      while (!isDone) {
        isDone = closing.join(CLOSE_POLL) || isPortFree();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void closeQuietly() {
    try {
      server.close();
    } catch (IOException e) {
      LOG.warn("cannot close the Raft server: {}", e.toString());
    }
  }

  private boolean isPortFree() {
    RaftProperties properties = server.getProperties();
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(
          new InetSocketAddress(
              GrpcConfigKeys.Server.host(properties), GrpcConfigKeys.Server.port(properties)));
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  /** Stops all replicas and the server, and waits until the port and the files are free. */
  @Override
  public void close() throws IOException {
    maintenance.shutdown();
    // RaftServerProxy.close does not wait for its groups. Each takes up to a second to close, the
    // polling interval of SegmentedRaftLogWorker.run, so they are stopped in parallel.
    List<Future<Boolean>> stops = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (RaftReplica replica : replicas.values()) {
        stops.add(
            threads.submit(() -> {
              replica.stop();
              return true;
            }));
      }
    }
    closeServer();
    for (Future<Boolean> stop : stops) {
      if (stop.state() == Future.State.FAILED) {
        throw new IOException(
            "cannot stop a replica: " + stop.exceptionNow().getMessage(), stop.exceptionNow());
      }
    }
  }
}

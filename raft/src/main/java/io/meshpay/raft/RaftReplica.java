package io.meshpay.raft;

import io.meshpay.raft.RaftStatus.PeerStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This machine's replica of one shard's Raft group. It can be stopped and started again, for
 * example to replace the replica's data by a copy. Thread-safe; only {@link #start} and {@link
 * #stop} block.
 */
public final class RaftReplica implements ReplicatedLog {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

  private record Run(
      RaftServer.Division division,
      ListenerAdapter adapter,
      ProposalQueue proposals,
      HighWaterMark mark) {}

  private final RaftNode node;
  private final int shard;
  private final GroupFiles files;
  private final RaftGroupId groupId;
  private final List<Peer> founders;
  private final AtomicLong retainedUntilNanos = new AtomicLong(System.nanoTime());
  private final FlushWatchdog watchdog = new FlushWatchdog();
  private volatile @Nullable Run run;
  private volatile long logBytes;

  RaftReplica(RaftNode node, int shard, GroupFiles files, List<Peer> founders) {
    this.node = node;
    this.shard = shard;
    this.files = files;
    groupId = RaftGroupId.valueOf(files.group());
    this.founders = List.copyOf(founders);
  }

  /**
   * Opens the Raft log and takes part in the group. The listener gets the entries after the
   * checkpoint, possibly before this method returns.
   *
   * @param expected what the replica's data on this machine proves
   * @throws DamagedLogException if the log is missing or damaged, or has lost entries
   */
  public synchronized void start(LogExpectation expected, Listener listener, ReplicaOwner owner)
      throws IOException {
    if (run != null) {
      throw new IllegalStateException("the replica of shard " + shard + " is already running");
    }
    boolean founder = founders.stream().anyMatch(peer -> peer.id().equals(node.peerId()));
    LogRecovery recovery = new LogRecovery(files, expected);
    HighWaterMark mark = new HighWaterMark(files.mark());
    // A configuration in the log takes precedence (ServerState.initialize). A peer that is in none
    // neither votes nor stands until a leader adds it (RaftServerImpl.start).
    RaftGroup group =
        RaftGroup.valueOf(
            groupId, founder ? founders.stream().map(RaftReplica::toRatis).toList() : List.of());
    ListenerAdapter adapter =
        new ListenerAdapter(
            EntryId.termIndex(expected.checkpoint().index()),
            recovery.committedIndex(),
            mark,
            listener,
            owner);
    try {
      recovery.repair(mark);
      RaftServer.Division division = node.addGroup(group, adapter);
      run =
          new Run(division, adapter, new ProposalQueue(division, shard, adapter::isStopped), mark);
    } catch (IOException e) {
      try (mark) {
        adapter.abandon();
        node.removeGroup(groupId);
      }
      // Only Ratis has read the earlier segments, and it reports their damage like any failure.
      files.check(expected);
      throw new IOException(
          "cannot start the replica of shard " + shard + ": " + e.getMessage(), e);
    }
    adapter.onStarted();
  }

  /**
   * Leaves the group until the next start, and keeps the log. It takes up to a second. Afterwards,
   * nothing is delivered.
   */
  public synchronized void stop() throws IOException {
    Run stopping = run;
    if (stopping != null) {
      run = null;
      stopping.adapter().stop();
      stopping.proposals().close();
      try (var _ = stopping.mark()) {
        node.removeGroup(groupId);
      }
    }
  }

  /** The caller must not change the array afterwards, because it is not copied. */
  @Override
  public void propose(byte[] entry, Runnable onFailure) {
    if (entry.length > ENTRY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "an entry of " + entry.length + " bytes exceeds the limit of " + ENTRY_BYTES_MAX);
    }
    Run current = run;
    if (current == null) {
      onFailure.run();
    } else {
      current.proposals().propose(entry, onFailure);
    }
  }

  /** Returns an entry that the listener has been given, unless it has been purged. */
  public byte[] read(long index) throws IOException {
    Run current = run;
    LogEntryProto entry =
        current == null
            ? null
            : current.division().getRaftLog().get(EntryId.termIndex(index).getIndex());
    if (entry == null) {
      throw new IOException("the Raft log no longer has this entry");
    }
    return entry.getStateMachineLogEntry().getLogData().toByteArray();
  }

  /** Returns the peer id of the leader as far as this replica knows. It is cheap to call. */
  public Optional<String> leader() {
    Run current = run;
    RaftPeerId leader = current == null ? null : current.division().getInfo().getLeaderId();
    return leader == null ? Optional.empty() : Optional.of(leader.toString());
  }

  /** Returns this replica's view of the group. */
  public RaftStatus status() {
    Run current = run;
    return current == null
        ? RaftStatus.STOPPED
        : GroupInspector.status(current.division(), logBytes);
  }

  /**
   * Makes another peer the leader. It fails if this replica is not the leader, or the peer does not
   * catch up and win in time. Proposals fail meanwhile (RaftServerImpl.checkLeaderState).
   */
  public CompletableFuture<Void> transferLeadership(String peerId) {
    return administer(
        "hand shard " + shard + " over to " + peerId,
        division ->
            CompletableFuture.completedFuture(
                new LeadershipTransfer(division, RaftPeerId.valueOf(peerId)).run()));
  }

  /**
   * Replaces a member of the group by a peer that is already running. Call it on the leader;
   * repeating it changes nothing. The new peer catches up before it counts
   * (LeaderStateImpl.checkStaging), and the change needs a majority of both the old and the new
   * members (joint consensus).
   */
  public CompletableFuture<Void> replacePeer(String oldId, Peer replacement) {
    return reconfigure(
        "replace " + oldId + " by " + replacement.id(),
        peers -> {
          List<RaftPeerId> ids = peers.stream().map(RaftPeer::getId).toList();
          boolean hasOld = peers.removeIf(peer -> peer.getId().toString().equals(oldId));
          if (hasOld == ids.contains(RaftPeerId.valueOf(replacement.id()))
              || oldId.equals(replacement.id())) {
            throw new IllegalArgumentException(
                "exactly one of the two must be a member, and the members are " + ids);
          }
          if (hasOld) {
            peers.add(toRatis(replacement));
          }
        });
  }

  /** Like {@link #replacePeer}, but only adds the peer, unless a member has its address. */
  public CompletableFuture<Void> addPeer(Peer added) {
    return reconfigure(
        "add " + added.id(),
        peers -> {
          if (peers.stream().noneMatch(peer -> peer.getAddress().equals(added.address()))) {
            peers.add(toRatis(added));
          }
        });
  }

  /** Removes a member. Nothing is committed from then on unless a majority of the rest runs. */
  public CompletableFuture<Void> removePeer(String id) {
    return reconfigure(
        "remove " + id, peers -> peers.removeIf(peer -> peer.getId().toString().equals(id)));
  }

  private CompletableFuture<Void> reconfigure(String action, Consumer<List<RaftPeer>> edit) {
    return administer(
        action + " in shard " + shard,
        division -> {
          List<RaftPeer> current = List.copyOf(division.getRaftConf().getCurrentPeers());
          List<RaftPeer> next = new ArrayList<>(current);
          edit.accept(next);
          SetConfigurationRequest.Arguments change =
              SetConfigurationRequest.Arguments.newBuilder()
                  .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                  .setServersInCurrentConf(current)
                  .setServersInNewConf(next)
                  .build();
          return division
              .getRaftServer()
              .setConfigurationAsync(
                  new SetConfigurationRequest(
                      ClientId.randomId(), division.getId(), groupId, 0, change));
        });
  }

  /** Suspends purging, so that a replica that is copying this one can continue from the log. */
  public void retainLog(long millis) {
    long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    retainedUntilNanos.updateAndGet(old -> untilNanos - old > 0 ? untilNanos : old);
  }

  /** Gives up the leadership if the disk hangs. It is called every few seconds, and does no I/O. */
  @SuppressWarnings("FutureReturnValueIgnored") // The next call tries again.
  void yieldIfDiskHangs() {
    Run current = run;
    if (current == null || current.adapter().isStopped()) {
      return;
    }
    RaftLog log = current.division().getRaftLog();
    if (watchdog.isStalled(log.getFlushIndex(), log.getNextIndex() - 1)
        && current.division().getInfo().isLeader()) {
      LOG.warn("the Raft log of shard {} has waited seconds for an fsync; check the disk", shard);
      status().peers().stream()
          .filter(peer -> !peer.id().equals(node.peerId()))
          .min(
              Comparator.comparingLong(PeerStatus::lagEntries)
                  .thenComparingLong(PeerStatus::silentMillis))
          .ifPresent(peer -> transferLeadership(peer.id()));
    }
  }

  /** Stores a checkpoint, purges the log, and notices a group that Ratis has closed. */
  synchronized void maintain(LogRetention retention) {
    Run current = run;
    if (current == null || current.adapter().isStopped()) {
      return;
    }
    try {
      if (!current.division().getInfo().isAlive()) {
        // StateMachineUpdater.run and SegmentedRaftLogWorker.run close it without a notification.
        throw new IOException(
            "Ratis stopped the replica of shard " + shard + " after an error; see the log above");
      }
      purge(current.division(), current.adapter().saveCheckpoint(), retention);
    } catch (IOException | RuntimeException e) {
      current.adapter().fail(e);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // RaftLogBase.purge logs a failure.
  private void purge(RaftServer.Division division, long checkpointIndex, LogRetention retention)
      throws IOException {
    files.markConfiguration();
    division.getRaftLog().updateSnapshotIndex(checkpointIndex);
    List<LogRetention.Segment> closed = LogRetention.closedSegments(files.current());
    logBytes = closed.stream().mapToLong(LogRetention.Segment::bytes).sum();
    RaftStatus status = status();
    long lagEntries = status.peers().stream().mapToLong(PeerStatus::lagEntries).max().orElse(0);
    long index = retention.purgeIndex(closed, checkpointIndex, status.commitIndex() - lagEntries);
    if (index >= 0 && System.nanoTime() - retainedUntilNanos.get() >= 0) {
      division.getRaftLog().purge(index);
    }
  }

  /**
   * Runs a request off the caller's thread, because RaftServerProxy blocks while it submits one.
   */
  private CompletableFuture<Void> administer(
      String action,
      CheckedFunction<RaftServer.Division, CompletableFuture<RaftClientReply>, IOException>
          request) {
    Run current = run;
    if (current == null) {
      return CompletableFuture.failedFuture(
          new IOException("cannot " + action + ": the replica is not running"));
    }
    return CompletableFuture.completedFuture(current.division())
        .thenComposeAsync(
            division ->
                JavaUtils.callAsUnchecked(() -> request.apply(division), CompletionException::new),
            Thread.ofPlatform().daemon().name("raft-admin")::start)
        .handle((reply, thrown) -> {
          Throwable failure =
              thrown == null ? reply.getException() : JavaUtils.unwrapCompletionException(thrown);
          if (failure != null) {
            throw new CompletionException(
                new IOException("cannot " + action + ": " + reason(failure), failure));
          }
          return null;
        });
  }

  private static String reason(Throwable failure) {
    if (failure instanceof NotLeaderException) {
      return "this machine is not the leader";
    }
    return LeadershipTransfer.isTimeout(failure)
        ? "it was not elected within %d s"
            .formatted(Duration.ofMillis(LeadershipTransfer.DURATION_MILLIS_MAX).toSeconds())
        : String.valueOf(failure.getMessage());
  }

  /**
   * All peers have the same priority. Otherwise LeaderStateImpl.checkPeersForYieldingLeader would
   * move the leadership before the owner has finished its pending work.
   */
  private static RaftPeer toRatis(Peer peer) {
    return RaftPeer.newBuilder().setId(peer.id()).setAddress(peer.address()).build();
  }
}

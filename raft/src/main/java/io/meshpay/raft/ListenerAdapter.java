package io.meshpay.raft;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The Ratis state machine of one run of a replica. It passes committed entries and changes of
 * leadership to a {@link ReplicatedLog.Listener}, and presents the stored checkpoint as a snapshot.
 */
final class ListenerAdapter extends BaseStateMachine {
  /** The maximum size of the delivered entries that are not yet durable. */
  static final int BACKLOG_BYTES_MAX = 32 << 20;

  /** Counted for each entry, so that the number of small entries is bounded too. */
  private static final int ENTRY_OVERHEAD_BYTES = 512;

  private static final long FLUSH_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long NOT_LEADING = -1;
  private static final CompletableFuture<Message> APPLIED =
      CompletableFuture.completedFuture(Message.EMPTY);

  private final ReplicatedLog.Listener listener;
  private final ReplicaOwner owner;
  private final long committedIndex;
  private final HighWaterMark mark;
  private final Semaphore backlogRoom = new Semaphore(BACKLOG_BYTES_MAX);
  private final AtomicBoolean reportedBehind = new AtomicBoolean();
  private final AtomicLong notifiedTerm = new AtomicLong(-1);
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final PendingTruncations truncations = new PendingTruncations();
  private final Object leadershipLock = new Object();

  private volatile TermIndex checkpoint;
  private volatile long deliveredIndex;
  private volatile RaftServer.@Nullable Division division;
  private volatile boolean started;
  private long leadingTerm = NOT_LEADING;

  /**
   * @param committedIndex the last entry whose effects the replica's data is known to have
   */
  ListenerAdapter(
      TermIndex checkpoint,
      long committedIndex,
      HighWaterMark mark,
      ReplicatedLog.Listener listener,
      ReplicaOwner owner) {
    this.committedIndex = committedIndex;
    this.mark = mark;
    this.checkpoint = checkpoint;
    this.listener = listener;
    this.owner = owner;
    deliveredIndex = checkpoint.getIndex();
    setLastAppliedTermIndex(checkpoint);
  }

  /** ServerState.initialize calls this before it opens the log. */
  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    division = server.getDivision(group);
  }

  /** Allows the report of an election, now that the replica accepts proposals. */
  void onStarted() {
    started = true;
    reportLeadership();
  }

  /**
   * Releases the storage after a failed start. RaftServerProxy.groupAddAsync only forgets the
   * group, which would keep its directory locked.
   */
  void abandon() {
    stop();
    RaftServer.Division failed = division;
    if (failed != null) {
      failed.close();
    }
  }

  /** StateMachineUpdater.stop calls this before ServerState.close closes the log. */
  @Override
  public void close() {
    CacheEviction.stop(Objects.requireNonNull(division).getRaftLog());
  }

  /** Ratis delivers the entries after this one; see the constructor of StateMachineUpdater. */
  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    TermIndex last = checkpoint;
    return last.getIndex() < 0 ? null : new FileListSnapshotInfo(List.of(), last);
  }

  /** Has the owner store a checkpoint if entries have arrived, and returns the stored index. */
  long saveCheckpoint() throws IOException {
    if (deliveredIndex > checkpoint.getIndex()) {
      TermIndex saved = EntryId.termIndex(owner.saveCheckpoint());
      if (saved.getIndex() > checkpoint.getIndex() && saved.getIndex() <= deliveredIndex) {
        checkpoint = saved;
      }
    }
    return checkpoint.getIndex();
  }

  /**
   * StateMachineUpdater.applyLog calls this for each committed entry in order, on the group's own
   * thread and without a lock. Blocking that thread is the backpressure: elections and replication
   * continue, and the entries wait on disk.
   */
  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    if (!stopped.get()) {
      deliver(entry);
    }
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return APPLIED;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles failures.
  private void deliver(LogEntryProto entry) {
    var data = entry.getStateMachineLogEntry().getLogData();
    int bytes = data.size() + ENTRY_OVERHEAD_BYTES;
    backlogRoom.acquireUninterruptibly(bytes);
    if (stopped.get()) {
      return;
    }
    try {
      // The data must never be ahead of the log, as it could be while a truncation is pending.
      while (raiseMark() < entry.getIndex()) {
        if (stopped.get()) {
          return;
        }
        LockSupport.parkNanos(FLUSH_POLL_NANOS);
      }
      deliveredIndex = entry.getIndex();
      // A failed future ends the wait for this entry, but the checkpoint shows what is durable.
      listener
          .onCommitted(EntryId.of(entry.getTerm(), entry.getIndex()), data.toByteArray())
          .whenComplete((_, _) -> backlogRoom.release(bytes));
    } catch (IOException | RuntimeException | Error e) {
      fail(e);
    }
  }

  /** SegmentedRaftLog.truncateImpl calls this before it appends the replacing entries. */
  @Override
  public CompletableFuture<@Nullable Void> truncate(long firstIndex) {
    if (firstIndex <= Math.max(committedIndex, deliveredIndex) && stop()) {
      owner.onConflict("its leader lacks entry " + firstIndex + ", which was committed");
    }
    // Registered first, so that the mark cannot be raised again by the old flush index.
    CompletableFuture<@Nullable Void> queued = truncations.onQueued(firstIndex);
    try {
      mark.lower(firstIndex - 1);
    } catch (IOException e) {
      fail(e);
    }
    return queued;
  }

  /** SegmentedRaftLogWorker.flushIfNecessary calls this before each fsync. */
  @Override
  public CompletableFuture<@Nullable Void> flush(long lastIndex) {
    truncations.onFlush();
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns the index up to which the log's current entries are fsynced and may be acknowledged.
   */
  long durableIndex() throws IOException {
    RaftServer.Division current = division;
    if (current == null || !current.getInfo().isAlive()) {
      throw new IOException("this replica is not running");
    }
    try {
      return raiseMark();
    } catch (IOException e) {
      fail(e);
      throw e;
    }
  }

  private long raiseMark() throws IOException {
    RaftLog log = Objects.requireNonNull(division).getRaftLog();
    synchronized (mark) {
      long trustedIndexMax = truncations.trustedIndexMax();
      long index = Math.min(trustedIndexMax, log.getFlushIndex());
      mark.raise(index);
      return index;
    }
  }

  /**
   * Returns the current term. RaftServerImpl.requestVote compares the logs first and raises the
   * term afterwards, both under the division's monitor, so an unlocked read could miss a decided
   * vote.
   */
  long term() {
    RaftServer.Division current = Objects.requireNonNull(division);
    synchronized (current) {
      return current.getInfo().getCurrentTerm();
    }
  }

  /** Makes the term and the vote durable; see {@link PeerRequestGuard}. */
  void syncVote() throws IOException {
    RaftStorage storage = Objects.requireNonNull(division).getRaftStorage();
    RaftStorageMetadata written = storage.getMetadataFile().getMetadata();
    DurableFiles.forceFolder(storage.getStorageDir().getCurrentDir().toPath());
    mark.recordVote(written.getTerm(), written.getVotedFor().toString());
  }

  /** LeaderStateImpl.checkReady calls this once all entries of earlier terms are delivered. */
  @Override
  public void notifyLeaderReady() {
    reportLeadership();
  }

  /** LeaderStateImpl.stop calls this after the role has changed. */
  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    reportLeadership();
  }

  /** Ratis's notifications come from different threads, so each reports the current state. */
  private void reportLeadership() {
    RaftServer.Division current = division;
    if (current == null) {
      return;
    }
    synchronized (leadershipLock) {
      DivisionInfo info = current.getInfo();
      long term = info.getCurrentTerm();
      boolean leading =
          started && !stopped.get() && info.isAlive() && info.isLeader() && info.isLeaderReady();
      if (leadingTerm != NOT_LEADING && (!leading || leadingTerm != term)) {
        leadingTerm = NOT_LEADING;
        listener.onDeposed();
      }
      if (leading && leadingTerm == NOT_LEADING) {
        leadingTerm = term;
        listener.onElected();
      }
    }
  }

  /**
   * ServerState.setLeader calls this before the replica sends or acknowledges an entry of a new
   * term. The term must be durable by then; see {@link PeerRequestGuard}.
   */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    try {
      syncVote();
    } catch (IOException e) {
      fail(e);
    }
  }

  /**
   * A leader sends a snapshot notification once to every joining peer, and repeatedly to a follower
   * to which it cannot append (LogAppender.shouldInstallSnapshot). That includes a follower that
   * needs exactly the leader's first entry, because the leader lacks the term of the entry before
   * it. If the follower's checkpoint is that entry, Ratis tells the state machine nothing
   * (SnapshotInstallationHandler answers ALREADY_INSTALLED), and only a leader with Ratis 3.3.1 or
   * later then appends. So {@link PeerRequestGuard} reports the notifications.
   */
  void onSnapshotNotification(long leadersTerm, long leadersFirstIndex) {
    RaftServer.Division current = division;
    if (current == null || leadersTerm < current.getInfo().getCurrentTerm()) {
      return;
    }
    boolean isRepeated = notifiedTerm.getAndSet(leadersTerm) == leadersTerm;
    long neededIndex = current.getRaftLog().getLastCommittedIndex() + 1;
    boolean needsCopy =
        neededIndex < leadersFirstIndex
            || (neededIndex == leadersFirstIndex && neededIndex > 0 && isRepeated);
    if (needsCopy && !stopped.get() && reportedBehind.compareAndSet(false, true)) {
      owner.onTooFarBehind();
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    fail(new IOException("cannot write the Raft log: " + cause.getMessage(), cause));
  }

  /** LeaderElection calls this when the leader answers that this peer is no longer a member. */
  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
    fail(
        new IOException(
            "this replica was replaced and is no longer a member of its Raft group; retire the machine, or run 'meshpay cluster replace' for it"));
  }

  /** Ends all deliveries and tells the owner why, unless they have already ended. */
  void fail(Throwable cause) {
    if (stop()) {
      owner.onFailure(cause);
    }
  }

  /** Ends all deliveries. Returns false if they had already ended. */
  boolean stop() {
    if (!stopped.compareAndSet(false, true)) {
      return false;
    }
    backlogRoom.release(BACKLOG_BYTES_MAX);
    reportLeadership();
    return true;
  }

  boolean isStopped() {
    return stopped.get();
  }
}

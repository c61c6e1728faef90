package io.meshpay.cluster.replica;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.cluster.admin.JournalRoots;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.cluster.shard.MachineContext;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.cluster.transfer.ReplicaDirectory;
import io.meshpay.cluster.transfer.TransferService;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.raft.RaftReplica;
import io.meshpay.raft.RaftStatus.PeerStatus;
import io.meshpay.raft.RaftStatus.Role;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.shard.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This machine's replica of one shard. One thread takes every step of its lifecycle: it loads or
 * copies the data, starts and stops the leader's services, and rebuilds a diverged ledger.
 * Callbacks only change state and wake that thread, so steps never overlap. Other methods are
 * thread-safe.
 *
 * <p>A replica whose disk fails leaves its group, and the machine continues to route. As on a
 * single machine, a failed disk is not retried, but a full one is.
 */
public final class Replica implements TransferService.Source {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
  private static final long STEP_MILLIS = 50;
  private static final long DRAIN_MILLIS = 1_000;
  private static final long HANDOVER_MILLIS = 10_000;

  /** Covers the rest of a copy, and the rebuild of the ledger from it. */
  private static final long RETAIN_LOG_MILLIS = 120_000;

  private static final long ROOTS_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ReplicaHost host;
  private final MachineContext context;
  private final ReplicaDirectory directory;
  private final RaftReplica raft;
  private final Shard part;
  private final JournalIdentity identity;
  private final ReplicaFetcher fetcher;
  private final DiskWatch disk;
  private final RetrySchedule copyRetry = new RetrySchedule(System::nanoTime);
  private final Semaphore wakeUps = new Semaphore(0);
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();
  private final AtomicLong rebuilds = new AtomicLong();
  private final AtomicLong copies = new AtomicLong();
  private final Thread thread;

  private ShutdownSteps pipelineSteps = new ShutdownSteps();
  private long rootsNanos = System.nanoTime();
  private int failedCopies;
  private volatile JournalRoots roots = JournalRoots.EMPTY;
  private volatile @Nullable String conflict;
  private volatile @Nullable ReplicaPipeline opened;
  private volatile @Nullable GroupMember group;
  private volatile @Nullable ServedLeadership serving;

  /** FOLLOWER stands for every role of a replica whose pipeline is open. */
  private volatile ReplicaRole phase = ReplicaRole.STARTING;

  private volatile String problem = "";
  private volatile boolean isAdmitted;
  private volatile boolean isClosing;
  private volatile boolean isClean = true;

  public Replica(ReplicaHost host, int shard, RaftReplica raft) {
    this.host = host;
    this.raft = raft;
    context = host.context();
    directory = new ReplicaDirectory(context.config().data(), shard);
    part = Shard.of(context.shards().map(), shard);
    identity =
        new JournalIdentity(
                context.files().committee().epoch(),
                context.files().committee().id(),
                context.files().key().publicKey())
            .ofShard(part);
    fetcher = new ReplicaFetcher(context, directory, identity, () -> isClosing);
    disk = new DiskWatch(context.config(), context.process().onFailure());
    thread =
        Thread.ofPlatform().name(context.config().name() + "-shard-" + shard).unstarted(this::run);
  }

  /**
   * Starts loading the data.
   *
   * @return completes when it is loaded, or when it is clear that it must be copied; fails with the
   *     reason why it is unusable
   */
  public CompletableFuture<Void> load() {
    thread.start();
    return loaded;
  }

  /** Lets the replica take part in its group, once the other machines have accepted this data. */
  public void admit() {
    isAdmitted = true;
    wake();
  }

  /** Stops the replica until the next start, because another replica contradicts it. */
  public synchronized void onConflict(String evidence) {
    if (conflict == null) {
      conflict = evidence;
      stopVoting();
      wake();
    }
  }

  public boolean hasConflict() {
    return conflict != null;
  }

  /** Returns the roots of the journal, which are up to a second old and outlast a failure. */
  public JournalRoots roots() {
    return roots;
  }

  /** Makes the replica notice a change at once, such as of {@link Lifecycle#isEnabled}. */
  public void wake() {
    wakeUps.release();
  }

  private void run() {
    try {
      directory.installCopy();
      if (directory.hasData() || host.isFounder()) {
        open();
      } else {
        phase = ReplicaRole.COPYING;
      }
      loaded.complete(null);
      while (!isClosing) {
        stepOrWithdraw();
        var _ = wakeUps.tryAcquire(STEP_MILLIS, TimeUnit.MILLISECONDS);
        wakeUps.drainPermits();
      }
      GroupMember member = group;
      if (member != null) {
        member.drain(DRAIN_MILLIS);
      }
    } catch (OperatorException | IOException | InterruptedException | RuntimeException | Error e) {
      Throwable failure = e instanceof IOException io ? DataDirectory.unusable(io) : e;
      int replicas = host.cluster().replicas();
      if (failure instanceof OperatorException refusal && (replicas > 1 || !loaded.isDone())) {
        failure = ReplicaDirectory.withAdvice(refusal, replicas);
      }
      if (!loaded.completeExceptionally(failure)) {
        context.process().onFailure().accept(failure);
      }
    } finally {
      phase = ReplicaRole.FAILED;
      problem = "the replica has stopped";
      isClean = closeAll();
    }
  }

  private void stepOrWithdraw() throws OperatorException, InterruptedException {
    try {
      switch (phase) {
        case COPYING -> copy();
        case FAILED -> {
          if (disk.hasRecovered()) {
            LOG.info("disk space is available again: restarting the replica of shard {}", shard());
            phase = ReplicaRole.STARTING;
            open();
          }
        }
        default -> serve(Objects.requireNonNull(group), Objects.requireNonNull(opened));
      }
    } catch (IOException failure) {
      withdraw(failure);
    } catch (OperatorException failure) {
      if (failure.isConfiguration()) {
        throw failure;
      }
      withdraw(failure);
    }
  }

  private void open() throws OperatorException, IOException {
    pipelineSteps = new ShutdownSteps();
    ReplicaPipeline started =
        new ReplicaPipeline(
            host,
            directory,
            part,
            (position, isUnreplicated) -> {
              GroupMember member = group;
              if (member == null) {
                member = new GroupMember(directory, position, isUnreplicated, raft, this::wake);
                group = member;
              }
              return member.stateMachine();
            },
            pipelineSteps);
    opened = started;
    roots = started.roots();
    problem = "";
    phase = ReplicaRole.FOLLOWER;
  }

  private void serve(GroupMember member, ReplicaPipeline current)
      throws OperatorException, IOException, InterruptedException {
    Throwable failure = member.failure();
    String lost = member.conflict();
    if (lost != null) {
      onConflict(lost);
    }
    if (conflict != null) {
      withdraw(
          "the replicas differ, so this one has stopped; see docs/clusters/operate.md#replicas-that-differ (%s)"
              .formatted(conflict),
          null);
      disk.forbidRecovery();
    } else if (failure != null) {
      withdraw(failure);
    } else if (current.storage().journal().isBroken()) {
      withdraw(new IOException("its journal cannot be written"));
    } else if (member.isTooFarBehind()) {
      LOG.warn("shard {} is behind its leader's log, so this machine copies it", shard());
      phase = ReplicaRole.COPYING;
      requireClosed(closeAll());
    } else if (member.takeDivergence()) {
      LOG.info("rebuilding shard {}: its last changes as the leader were not committed", shard());
      phase = ReplicaRole.REBUILDING;
      rebuilds.incrementAndGet();
      requireClosed(closePipeline());
      open();
    } else {
      if (isAdmitted && !member.isStarted()) {
        member.start();
      }
      member.stateMachine().pump();
      followLeadership(member, current);
      String diskProblem = disk.check(current);
      problem = diskProblem.isEmpty() ? current.archiveBackfill().problem() : diskProblem;
      refreshRoots(current);
    }
  }

  private void refreshRoots(ReplicaPipeline current) {
    roots = current.roots();
    if (System.nanoTime() - rootsNanos >= ROOTS_NANOS) {
      rootsNanos = System.nanoTime();
      current.refreshRoots();
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each leadership has its own instance.
  private void followLeadership(GroupMember member, ReplicaPipeline current)
      throws OperatorException, InterruptedException {
    ReplicatedFiles wanted = member.leadership();
    ServedLeadership served = serving;
    if (served != null && served.leader().files() != wanted) {
      stopServing();
      served = null;
    }
    if (served == null && wanted != null) {
      requireReplicaCount();
      try {
        served = ServedLeadership.start(current.asLeader(wanted), host.services());
      } catch (OperatorException | RuntimeException failure) {
        // The role changes before the state machine reports the end of a leadership.
        if (member.leadership() == wanted
            && current.pipeline().role() == io.meshpay.pipeline.commit.Role.LEADER) {
          throw failure;
        }
        LOG.debug("the leadership of shard {} ended while it was starting", shard(), failure);
        return;
      }
      LOG.info("{} now leads shard {}", host.peerId(), shard());
    }
    synchronized (this) {
      current
          .pipeline()
          .setVoting(served != null && conflict == null && context.lifecycle().isEnabled());
    }
    serving = served;
  }

  /**
   * An unreplicated leader of a larger group would vote without a majority. A start compares the
   * group with the cluster file too, but only if Ratis has a readable copy of its members.
   */
  private void requireReplicaCount() throws OperatorException {
    int peers = raft.status().peers().size();
    if (host.cluster().replicas() == 1 && peers > 1) {
      throw OperatorException.configuration(
          "the cluster file has replicas = 1, but shard %d has %d replicas. Copy the file from another machine"
              .formatted(shard(), peers));
    }
  }

  /** Stops voting before it returns. Call it after {@link Lifecycle#isEnabled} has become false. */
  public synchronized void stopVoting() {
    ReplicaPipeline current = opened;
    if (current != null) {
      current.pipeline().setVoting(false);
    }
  }

  private void stopServing() {
    ServedLeadership served = serving;
    if (served != null) {
      serving = null;
      served.stop();
      LOG.info("{} no longer leads shard {}", host.peerId(), shard());
    }
  }

  private void copy() throws OperatorException, IOException, InterruptedException {
    List<Integer> sources = host.copySources().apply(shard());
    if (!isAdmitted || sources.isEmpty() || !copyRetry.isDue()) {
      return;
    }
    // A source may be damaged without knowing it yet, so each attempt takes the next.
    int source = sources.get(failedCopies % sources.size());
    String name = context.machines().get(source);
    Checkpoint copied;
    try {
      copied = fetcher.copyFrom(source);
    } catch (IOException e) {
      failedCopies++;
      problem = "cannot copy the shard from %s: %s".formatted(name, FailureText.describe(e));
      LOG.warn("shard {}: {}. Retrying in {} s", shard(), problem, copyRetry.failed());
      return;
    }
    failedCopies = 0;
    copyRetry.succeeded();
    copies.incrementAndGet();
    LOG.info("copied shard {} from {}, up to position {}", shard(), name, copied.position());
    open();
  }

  /** Takes the replica out of its group, so that the others elect a leader without it. */
  private void withdraw(Throwable failure) {
    withdraw(disk.onFailure(opened, failure), failure);
  }

  private void withdraw(String reason, @Nullable Throwable failure) {
    problem = reason;
    phase = ReplicaRole.FAILED;
    LOG.error("the replica of shard {} is out of service: {}", shard(), problem, failure);
    if (!closeAll()) {
      disk.forbidRecovery();
    }
  }

  private void requireClosed(boolean isClosed) {
    if (!isClosed) {
      throw new IllegalStateException("the replica of shard " + shard() + " did not close");
    }
  }

  private boolean closePipeline() {
    stopServing();
    opened = null;
    return pipelineSteps.close(context.config().limits().shutdownMillis());
  }

  private boolean closeAll() {
    stopServing();
    GroupMember member = group;
    group = null;
    ShutdownSteps steps = new ShutdownSteps();
    if (member != null && member.failure() == null) {
      steps.add("checkpoint of shard " + shard(), _ -> saveIfPossible(member));
    }
    steps.add("replica of shard " + shard(), _ -> requireClosed(closePipeline()));
    if (member != null) {
      steps.add("Raft group of shard " + shard(), member::close);
    }
    return steps.close(context.config().limits().shutdownMillis());
  }

  private void saveIfPossible(GroupMember member) {
    try {
      var _ = member.saveCheckpoint();
    } catch (IOException e) {
      // The next start continues from the previous checkpoint.
      LOG.warn("cannot store the checkpoint of shard {}: {}", shard(), FailureText.describe(e));
    }
  }

  /** Makes the replica close without waiting for it. */
  public void beginClose() {
    isClosing = true;
    wake();
  }

  /** Closes the replica and waits for it. */
  public void close(long millis) throws InterruptedException, TimeoutException, IOException {
    beginClose();
    thread.join(millis);
    if (thread.isAlive()) {
      throw new TimeoutException("the replica is still loading or closing");
    }
    if (!isClean) {
      throw new IOException("the replica did not close cleanly");
    }
  }

  /** Makes another peer the leader. If that fails, this replica leads on or steps down. */
  public CompletableFuture<Void> handOver(String peerId) {
    GroupMember member = group;
    return member == null
        ? CompletableFuture.failedFuture(new IOException("the replica is not running"))
        : member.handOver(peerId, HANDOVER_MILLIS);
  }

  public int shard() {
    return directory.shard();
  }

  public RaftReplica raft() {
    return raft;
  }

  /** Returns the leadership that this replica is serving, or null. */
  public @Nullable ShardLeader leader() {
    ServedLeadership served = serving;
    return served == null ? null : served.leader();
  }

  /** Returns the open data, or null while it is being loaded or replaced. */
  public @Nullable ReplicaPipeline opened() {
    return opened;
  }

  /** Returns the machine that Raft has elected as far as this replica knows, or -1. */
  public int electedMachine() {
    return raft.leader().map(host.cluster()::indexOfPeer).orElse(Shards.NO_LEADER);
  }

  public ReplicaStatus status() {
    io.meshpay.raft.RaftStatus inGroup = raft.status();
    ReplicaRole role = phase;
    if (role == ReplicaRole.FOLLOWER && inGroup.role() == Role.STOPPED) {
      role = ReplicaRole.STARTING;
    } else if (role == ReplicaRole.FOLLOWER && inGroup.role() == Role.JOINING) {
      role = ReplicaRole.JOINING;
    } else if (role == ReplicaRole.FOLLOWER && serving != null) {
      role = ReplicaRole.LEADER;
    }
    ReplicaPipeline current = opened;
    return new ReplicaStatus(
        shard(),
        role,
        electedMachine(),
        inGroup.term(),
        current == null ? 0 : current.pipeline().durablePosition(),
        inGroup.peers().stream().map(PeerStatus::id).toList(),
        problem);
  }

  /** Returns whether the replica is short of disk space, in service or not. */
  public boolean isDiskFull() {
    return disk.isFull();
  }

  public long rebuilds() {
    return rebuilds.get();
  }

  public long copies() {
    return copies.get();
  }

  @Override
  public ReplicaDirectory directory() {
    return directory;
  }

  @Override
  public JournalIdentity identity() {
    return identity;
  }

  @Override
  public @Nullable Path archiveFolder() throws IOException {
    ReplicaPipeline current = opened;
    if (current == null) {
      throw new IOException("its replica is loading");
    }
    ReplicaRetention retention = current.retention();
    return retention.archiveFolder() == null ? null : retention.requireArchive();
  }

  @Override
  public @Nullable Checkpoint durableCheckpoint() {
    GroupMember member = group;
    return member == null || phase == ReplicaRole.FAILED
        ? null
        : member.stateMachine().checkpoint();
  }

  @Override
  public void retainLog() {
    raft.retainLog(RETAIN_LOG_MILLIS);
    ReplicaPipeline current = opened;
    if (current != null) {
      current.retention().keepForCopy();
    }
  }
}

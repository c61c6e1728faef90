package io.meshpay.cluster.replica;

import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.log.ReplicaStateMachine;
import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.cluster.transfer.FileChecksums;
import io.meshpay.cluster.transfer.ReplicaDirectory;
import io.meshpay.node.run.OperatorException;
import io.meshpay.raft.LogExpectation;
import io.meshpay.raft.RaftReplica;
import io.meshpay.raft.ReplicaOwner;
import io.meshpay.state.disk.FileDisk;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A replica's state machine and its part in the Raft group, from one checkpoint on. It outlives a
 * rebuild of the pipeline, but not a replacement of the data. It turns their callbacks into state
 * that the replica's thread polls.
 */
final class GroupMember implements ReplicaStateMachine.Observer, ReplicaOwner {
  private final ReplicaDirectory directory;
  private final RaftReplica raft;
  private final LogExpectation expected;
  private final FileChecksums checksums;
  private final Runnable onChange;
  private final ExecutorService fileWriter;
  private final ReplicaStateMachine stateMachine;
  private final AtomicBoolean hasDiverged = new AtomicBoolean();
  private volatile @Nullable ReplicatedFiles leadership;
  private volatile @Nullable Throwable failure;
  private volatile @Nullable String conflict;
  private volatile boolean isTooFarBehind;
  private volatile boolean isStarted;

  /** The checkpoint on disk; guarded by this object. */
  private Checkpoint stored;

  /**
   * @param position the end of the journal, which is the first checkpoint of a new group
   * @param onChange wakes the replica's thread
   */
  GroupMember(
      ReplicaDirectory directory,
      long position,
      boolean isUnreplicated,
      RaftReplica raft,
      Runnable onChange)
      throws OperatorException, IOException {
    this.directory = directory;
    this.raft = raft;
    this.onChange = onChange;
    Checkpoint found = directory.readCheckpoint();
    stored = found == null ? Checkpoint.initial(position) : found;
    if (found == null) {
      directory.writeCheckpoint(stored);
    }
    directory.requireReached(stored, position);
    expected = directory.expectation(stored, position, isUnreplicated);
    checksums = new FileChecksums(directory);
    FileDisk files = FileDisk.open(directory.files());
    fileWriter =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("shard-" + directory.shard() + "-files").factory());
    stateMachine =
        new ReplicaStateMachine(stored, files, this, fileWriter, new SecureRandom()::nextLong);
    stateMachine.connect(raft);
  }

  /** Takes part in the group. */
  void start() throws IOException {
    raft.start(expected, stateMachine, this);
    isStarted = true;
    directory.markStarted();
  }

  boolean isStarted() {
    return isStarted;
  }

  ReplicaStateMachine stateMachine() {
    return stateMachine;
  }

  /** Returns the files of the current leadership, or null while following. */
  @Nullable ReplicatedFiles leadership() {
    return leadership;
  }

  /** Returns whether the pipeline has diverged since the last call. */
  boolean takeDivergence() {
    return hasDiverged.getAndSet(false);
  }

  @Nullable Throwable failure() {
    return failure;
  }

  /** Returns the evidence that the group has lost a committed entry, or null. */
  @Nullable String conflict() {
    return conflict;
  }

  boolean isTooFarBehind() {
    return isTooFarBehind;
  }

  /**
   * Commits the accepted requests and makes another peer the leader, or remains the leader if that
   * fails.
   */
  CompletableFuture<Void> handOver(String peerId, long timeoutMillis) {
    String context = "cannot hand shard %d over to %s: ".formatted(directory.shard(), peerId);
    // Each step has its own limit, so that no transfer starts after the handover has failed.
    return within(
            stateMachine.resign(),
            timeoutMillis,
            context + "a majority of the replicas did not commit the accepted requests")
        .thenCompose(_ ->
            within(
                raft.transferLeadership(peerId),
                timeoutMillis,
                context + "Raft did not complete the transfer"))
        .whenComplete((_, failed) -> {
          if (failed != null) {
            stateMachine.resume();
          }
        });
  }

  /** Limits a step of a handover, and adds the next action to its failure. */
  private static CompletableFuture<Void> within(
      CompletableFuture<Void> step, long millis, String timeoutText) {
    return step.orTimeout(millis, TimeUnit.MILLISECONDS)
        .exceptionallyCompose(failed -> {
          Throwable cause =
              failed instanceof CompletionException && failed.getCause() != null
                  ? failed.getCause()
                  : failed;
          String reason =
              cause instanceof TimeoutException
                  ? "%s within %d ms".formatted(timeoutText, millis)
                  : cause.getMessage();
          return CompletableFuture.failedFuture(
              new IOException(
                  reason
                      + ". Check `meshpay cluster status` and the machines' disks and logs,"
                      + " then repeat the handover",
                  cause));
        });
  }

  /** Commits the accepted requests if a majority responds in time, which avoids a rebuild. */
  void drain(long millis) throws InterruptedException {
    try {
      stateMachine.resign().get(millis, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // The pipeline diverges, and the next start rebuilds the ledger.
    }
  }

  /** Leaves the group until the next start, and waits until nothing writes the replica's files. */
  void close(long millis) throws IOException, InterruptedException, TimeoutException {
    try {
      raft.stop();
    } finally {
      isStarted = false;
      fileWriter.shutdown();
    }
    if (!fileWriter.awaitTermination(millis, TimeUnit.MILLISECONDS)) {
      throw new TimeoutException("a replicated file is still being written");
    }
  }

  @Override
  public synchronized long saveCheckpoint() throws IOException {
    Checkpoint latest = stateMachine.checkpoint();
    if (!latest.equals(stored)) {
      checksums.update();
      directory.writeCheckpoint(latest);
      stored = latest;
    }
    return latest.index();
  }

  @Override
  public void onLeading(ReplicatedFiles files) {
    leadership = files;
    onChange.run();
  }

  @Override
  public void onFollowing() {
    leadership = null;
    onChange.run();
  }

  @Override
  public void onDiverged() {
    hasDiverged.set(true);
    onChange.run();
  }

  @Override
  public void changeFile(String name, long keptBytes, ReplicaStateMachine.FileWrite write)
      throws IOException {
    checksums.change(name, keptBytes, write);
  }

  @Override
  public void onConflict(String evidence) {
    conflict = evidence;
    onChange.run();
  }

  @Override
  public void onTooFarBehind() {
    isTooFarBehind = true;
    onChange.run();
  }

  @Override
  public void onFailure(Throwable cause) {
    failure = cause;
    onChange.run();
  }
}

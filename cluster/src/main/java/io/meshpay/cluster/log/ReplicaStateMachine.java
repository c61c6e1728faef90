package io.meshpay.cluster.log;

import io.meshpay.cluster.log.LogEntry.Changes;
import io.meshpay.cluster.log.LogEntry.FileChange;
import io.meshpay.cluster.log.LogEntry.Takeover;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.raft.ReplicatedLog;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.journal.write.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects one replica's pipeline to its shard's replicated log. Thread-safe, and has no clock.
 *
 * <p>A leader applies requests before they are committed, so its decisions are valid only on the
 * ledger that it saw. An elected replica therefore first commits a takeover entry, whose index is
 * its <i>fencing token</i>, and serves once it has replayed everything before that entry. Every
 * replica accepts an entry only if it has the latest token and continues at the next journal
 * position, and skips it otherwise. So a deposed leader's late entries change nothing, and every
 * later leader has every vote that was signed. An {@link UnreplicatedShard} has them in its
 * journal.
 *
 * <p>A leader that is deposed with unaccepted changes has {@linkplain Role#DIVERGED diverged}. Its
 * owner must replace the pipeline with one that is rebuilt from the journal.
 */
public final class ReplicaStateMachine implements ReplicatedLog.Listener {
  /** The owner of a replica. It is called in order, on any thread, and must not block. */
  public interface Observer {
    /** The pipeline now decides requests. */
    void onLeading(ReplicatedFiles files);

    /** The leadership has ended. */
    void onFollowing();

    /** The pipeline must be replaced, because its ledger is ahead or its journal has failed. */
    void onDiverged();

    /** The replica cannot apply an entry, and must stop. */
    void onFailure(Throwable failure);

    /**
     * Performs the change of a replicated file. It is called by the file writer, and may block.
     *
     * @param keptBytes the length of the file's start that stays; negative if the file is replaced
     *     or deleted
     */
    default void changeFile(String name, long keptBytes, FileWrite write) throws IOException {
      write.run();
    }
  }

  /** A durable change of a replicated file. */
  public interface FileWrite {
    void run() throws IOException;
  }

  private enum Phase {
    DETACHED,
    FOLLOWING,
    LEADING,
    /** Waiting for the slots of a leadership to leave the pipeline. */
    SETTLING,
    DIVERGED,
    FAILED
  }

  private record Lead(Leadership changes, LeaderFiles files) {}

  private static final long NONE = -1;

  private final Disk files;
  private final Observer observer;
  private final Executor fileWriter;
  private final LongSupplier random;
  private final Backlog backlog;
  private final SerialEffects effects = new SerialEffects();
  private final List<CompletableFuture<Void>> resignations = new ArrayList<>();
  private volatile @Nullable ReplicatedLog log;

  /** The state after the last delivered entry. */
  private Checkpoint delivered;

  private Phase phase = Phase.DETACHED;
  private @Nullable ReplicatedCommit port;
  private @Nullable Pipeline pipeline;
  private @Nullable Lead lead;
  private boolean isElected;
  private boolean hasResigned;
  private boolean isSettleOffered;
  private @Nullable Takeover proposedTakeover;

  /** The index of this replica's takeover entry, until the leadership starts. */
  private long wonToken = NONE;

  /**
   * @param start a checkpoint whose effects the journal and the files have
   * @param fileWriter runs tasks in order
   * @param random must not repeat the numbers of another replica or of an earlier start
   */
  public ReplicaStateMachine(
      Checkpoint start, Disk files, Observer observer, Executor fileWriter, LongSupplier random) {
    this.files = files;
    this.observer = observer;
    this.fileWriter = fileWriter;
    this.random = random;
    delivered = start;
    backlog = new Backlog(start);
  }

  /** Sets the log. Call this once, before {@link #attach}. */
  public void connect(ReplicatedLog connected) {
    log = connected;
  }

  /** Returns the port for the next pipeline, which is then passed to {@link #attach}. */
  public synchronized ReplicatedCommit newPort(Journal journal, LogUse logUse) {
    if (pipeline != null) {
      throw new IllegalStateException("a pipeline is still attached");
    }
    if (journal.position() < backlog.checkpoint().position()) {
      throw new IllegalStateException(
          "the journal ends at position %d, before its checkpoint at %d"
              .formatted(journal.position(), backlog.checkpoint().position()));
    }
    port = new ReplicatedCommit(journal, logUse, this::proposeChanges, () -> update(() -> {}));
    return port;
  }

  /**
   * Has a started pipeline replay the entries that it lacks, and lead if this replica is elected.
   */
  public void attach(Pipeline started) {
    update(() -> {
      pipeline = started;
      if (phase == Phase.DETACHED) {
        phase = Phase.FOLLOWING;
      }
      proposeTakeover();
    });
  }

  /** Ends any leadership, so that the pipeline can be closed. Entries are kept for the next one. */
  public void detach() {
    update(() -> {
      stopIn(Phase.DETACHED);
      pipeline = null;
      port = null;
      backlog.rewind();
    });
  }

  /**
   * Continues from the checkpoint of a copy that has replaced the journal and the files. Call this
   * while detached.
   */
  public void reset(Checkpoint copied) {
    update(() -> {
      if (copied.index() < delivered.index()) {
        throw new IllegalArgumentException(
            "the copy is older than the entries that this replica has received");
      }
      delivered = copied;
      backlog.advanceTo(copied);
      backlog.trim(copied.position(), this::completeLater);
    });
  }

  /** Returns the latest checkpoint whose effects are durable on this replica. */
  public synchronized Checkpoint checkpoint() {
    return backlog.checkpoint();
  }

  /**
   * Prepares a planned handover: refuses new requests, commits the accepted ones, and stays a
   * follower until the next election or {@link #resume}.
   *
   * @return completes when this replica no longer leads
   */
  public CompletableFuture<Void> resign() {
    CompletableFuture<Void> resigned = new CompletableFuture<>();
    update(() -> {
      hasResigned = true;
      resignations.add(resigned);
      if (phase == Phase.LEADING) {
        Objects.requireNonNull(lead).changes().drain();
        settle();
      }
    });
    return resigned;
  }

  /** Cancels {@link #resign}, because no other replica has taken over. */
  public void resume() {
    update(() -> {
      hasResigned = false;
      proposeTakeover();
    });
  }

  /**
   * Retries a failed takeover, and whatever a full pipeline has refused. Call this periodically.
   */
  public void pump() {
    update(this::proposeTakeover);
  }

  @Override
  public void onElected() {
    update(() -> {
      isElected = true;
      hasResigned = false;
      proposeTakeover();
    });
  }

  @Override
  public void onDeposed() {
    update(() -> {
      isElected = false;
      proposedTakeover = null;
      wonToken = NONE;
      endLeadership();
    });
  }

  @Override
  public CompletableFuture<Void> onCommitted(long index, byte[] entry) {
    CompletableFuture<Void> durable;
    synchronized (this) {
      durable = deliver(index, entry);
      advance();
    }
    effects.run();
    return durable;
  }

  private CompletableFuture<Void> deliver(long index, byte[] entry) {
    if (phase != Phase.FAILED) {
      try {
        return (index <= delivered.index()
                ? backlog.add(delivered, null)
                : accept(index, LogEntry.decode(entry)))
            .durable;
      } catch (IllegalArgumentException unusable) {
        fail(unusable);
      }
    }
    return new CompletableFuture<>(); // It never completes, so the log keeps the entry.
  }

  private Backlog.Item accept(long index, LogEntry entry) {
    long token = entry instanceof Takeover ? index : delivered.fencingToken();
    long position = delivered.position();
    Lead own = lead;
    switch (entry) {
      case Takeover takeover -> {
        requireSameStart(takeover);
        endLeadership();
        wonToken = takeover.equals(proposedTakeover) ? index : NONE;
        proposedTakeover = wonToken == NONE ? proposedTakeover : null;
      }
      case Changes changes when delivered.accepts(changes) -> {
        delivered = new Checkpoint(index, token, changes.batch().position());
        if (own != null) {
          own.changes().onAccepted(changes.number());
          effects.add(() -> proposeChanges(own.changes()));
        }
        return backlog.add(delivered, changes.batch());
      }
      case FileChange change when change.fencingToken() == token -> {
        delivered = new Checkpoint(index, token, position);
        Backlog.Item item = backlog.add(delivered, null);
        item.isWritingFile = true;
        effects.add(() -> fileWriter.execute(() -> writeFile(change, item, own)));
        return item;
      }
      case Changes _, FileChange _ -> {} // An entry of an earlier leadership.
    }
    delivered = new Checkpoint(index, token, position);
    return backlog.add(delivered, null);
  }

  /**
   * A replica that started from another journal would skip every entry, and could later lead
   * without the votes that they hold. Nothing changes before a group's first takeover, so that
   * entry has the position at which its proposer started.
   */
  private void requireSameStart(Takeover takeover) {
    if (delivered.fencingToken() == NONE && takeover.position() != delivered.position()) {
      throw new IllegalArgumentException(
          ("this replica started at journal position %d, but its first leader at %d. The machine"
                  + " with the lower position has lost data: stop it, and see docs/clusters/operate.md")
              .formatted(delivered.position(), takeover.position()));
    }
  }

  private void writeFile(FileChange change, Backlog.Item item, @Nullable Lead proposer) {
    try {
      observer.changeFile(change.name(), change.offset(), () -> LeaderFiles.apply(change, files));
    } catch (IOException | RuntimeException failure) {
      update(() -> fail(failure));
      return;
    }
    update(() -> item.isWritingFile = false);
    if (proposer != null) {
      proposer.files().onApplied();
    }
  }

  private void update(Runnable change) {
    synchronized (this) {
      change.run();
      advance();
    }
    effects.run();
  }

  /** Takes every step that the current state allows. */
  private void advance() {
    ReplicatedCommit currentPort = port;
    Pipeline current = pipeline;
    if (currentPort != null && current != null && phase != Phase.FAILED) {
      backlog.trim(currentPort.durablePosition(), this::completeLater);
      if (currentPort.role() == Role.DIVERGED && phase != Phase.DIVERGED) {
        stopIn(Phase.DIVERGED);
        effects.add(observer::onDiverged);
      } else if (phase == Phase.SETTLING && !isSettleOffered) {
        isSettleOffered =
            current.offer(PipelineTask.ofLedger(_ -> {}, () -> onSettled(currentPort)));
      } else if (phase == Phase.FOLLOWING) {
        backlog.offerTo(current);
        if (wonToken != NONE && !hasResigned && backlog.checkpoint().index() >= wonToken) {
          startLeadership(currentPort);
        }
      }
    }
    if (phase != Phase.LEADING && phase != Phase.SETTLING) {
      resignations.forEach(this::completeLater);
      resignations.clear();
    }
  }

  private void completeLater(CompletableFuture<Void> future) {
    effects.add(() -> future.complete(null));
  }

  private void proposeTakeover() {
    if (phase != Phase.FOLLOWING
        || !isElected
        || hasResigned
        || proposedTakeover != null
        || wonToken != NONE) {
      return;
    }
    Takeover takeover = new Takeover(random.getAsLong(), delivered.position());
    proposedTakeover = takeover;
    Runnable onFailure =
        () ->
            update(() ->
                proposedTakeover = takeover.equals(proposedTakeover) ? null : proposedTakeover);
    effects.add(() -> Objects.requireNonNull(log).propose(takeover.encode(), onFailure));
  }

  private void startLeadership(ReplicatedCommit currentPort) {
    long token = wonToken;
    wonToken = NONE;
    Lead started =
        new Lead(
            currentPort.lead(token, delivered.position()),
            new LeaderFiles(token, files, entry -> propose(token, entry)));
    lead = started;
    phase = Phase.LEADING;
    effects.add(() -> observer.onLeading(started.files()));
  }

  private void proposeChanges(Leadership leadership) {
    byte[] entry = leadership.takeProposal();
    if (entry != null) {
      propose(leadership.fencingToken(), entry);
    }
  }

  /** A failed proposal ends the leadership, because only a new token can settle its outcome. */
  private void propose(long token, byte[] entry) {
    Objects.requireNonNull(log)
        .propose(
            entry,
            () ->
                update(() -> {
                  if (lead != null && lead.changes().fencingToken() == token) {
                    endLeadership();
                  }
                }));
  }

  private void endLeadership() {
    Lead ended = lead;
    if (ended != null) {
      lead = null;
      ended.changes().end();
      effects.add(ended.files()::end);
      effects.add(observer::onFollowing);
      if (phase == Phase.LEADING) {
        settle();
      }
    }
  }

  private void settle() {
    phase = Phase.SETTLING;
    isSettleOffered = false;
  }

  /** Runs on the commit thread after the last slot that the leadership may have decided. */
  private void onSettled(ReplicatedCommit settled) {
    update(() -> {
      if (settled.equals(port) && phase == Phase.SETTLING) {
        stopIn(Phase.FOLLOWING);
      }
    });
  }

  private void stopIn(Phase next) {
    endLeadership();
    phase = phase == Phase.FAILED ? phase : next;
  }

  private void fail(Throwable failure) {
    stopIn(Phase.FAILED);
    effects.add(() -> observer.onFailure(failure));
  }
}

package io.meshpay.simulator.cluster;

import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.log.LogUse;
import io.meshpay.cluster.log.ReplicaStateMachine;
import io.meshpay.cluster.log.ReplicatedCommit;
import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.cluster.log.UnreplicatedShard;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.raft.ReplicatedLog;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedAuthorityStorage;
import io.meshpay.simulator.replica.SimulatedMachine;
import io.meshpay.simulator.replica.SimulatedMachine.DiskAction;
import io.meshpay.simulator.replica.SteppedPipeline;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a replica, from its start to its crash. It stands in for a machine's assembly: it
 * calls the machine's {@link Lifecycle}, steps the pipeline's stages in random order, and replaces
 * a pipeline that has diverged.
 */
final class ReplicaProcess
    implements Lifecycle.Voter, ReplicatedLog.Listener, ReplicaStateMachine.Observer {
  private static final long STEP_MICROS_MAX = 300;
  private static final long REBUILD_MICROS_MAX = 20_000;
  private static final long PUMP_MICROS = 50_000;

  private final SimulatedCluster cluster;
  private final SimulatedReplica replica;
  private final SplittableRandom random;
  private final ReplicaStateMachine machine;
  private final Lifecycle lifecycle;
  private final Executor control = new SerialThread();

  /** The requests to the current pipeline that may have frames in flight. */
  private final List<ClientLink> links = new ArrayList<>();

  private @Nullable SteppedPipeline opened;
  private @Nullable ReplicatedCommit port;
  private @Nullable JournalReader reader;
  private @Nullable SimulatedLeader leader;

  /** Where the journal of the current pipeline was last compared with the others. */
  private long comparedPosition = -1;

  private boolean isAlive = true;
  private boolean isStepScheduled;
  private boolean isDiskFailing;

  ReplicaProcess(
      SimulatedCluster cluster,
      SimulatedReplica replica,
      Checkpoint start,
      SplittableRandom random) {
    this.cluster = cluster;
    this.replica = replica;
    this.random = random;
    lifecycle = replica.storage().newLifecycle(Lifecycle.Mode.CLUSTER, Lifecycle.Start.NORMAL);
    machine =
        new ReplicaStateMachine(start, replica.files(), this, new SerialThread(), random::nextLong);
    machine.connect(
        (entry, onFailure) -> replica.member().propose(entry, () -> run(onFailure::run)));
    after(random.nextLong(PUMP_MICROS), this::pump);
  }

  /** Returns the pipeline, or null while it is being replaced. */
  @Nullable SteppedPipeline opened() {
    return opened;
  }

  /** Returns the leadership that this process believes it holds, if any. */
  @Nullable SimulatedLeader leader() {
    return leader;
  }

  boolean isDiskFailing() {
    return isDiskFailing;
  }

  /** Returns an executor that runs its tasks in order, as long as this process lives. */
  Executor newThread() {
    return new SerialThread();
  }

  void deliver(ClientLink link, FrameReceiver receiver) {
    links.removeIf(ClientLink::isReleased);
    links.add(link);
    run(() -> link.deliver(receiver));
  }

  /** Returns the requests that have frames in flight. */
  Stream<ClientLink> openLinks() {
    return links.stream().filter(link -> !link.isReleased());
  }

  /** Runs an action in this process later, unless it has crashed by then. */
  void after(long micros, DiskAction action) {
    cluster.scheduler().after(micros, () -> run(action));
  }

  /** Runs an action in this process, and then lets the pipeline work on what it has enqueued. */
  void run(DiskAction action) {
    if (!isAlive) {
      return;
    }
    try {
      action.run();
    } catch (SimulatedMachine.StepCrash _) {
      replica.crash(random.nextBoolean());
    } catch (DataRefusedException refusal) {
      replica.crash(false);
      replica.machine().onRefused(replica.name(), refusal);
    } catch (IOException failure) {
      onDiskFailure(failure);
    }
    scheduleStep();
  }

  private void onDiskFailure(Exception failure) {
    if (!isDiskFailing) {
      throw Invariant.NO_EXCEPTION.violation(replica.name() + ": " + failure, failure);
    }
    replica.crash(random.nextBoolean());
  }

  void kill() {
    isAlive = false;
  }

  /** Has the journal's disk fail during one of its next operations. */
  void failDisk(int operations) {
    isDiskFailing = true;
    replica.storage().journalDisk().failAfter(operations);
  }

  /** Starts the machine, sometimes on outdated data. The other machines admit it at once. */
  void start() {
    SimulatedAuthorityStorage storage = replica.storage();
    if (SeededRandom.oneIn(2, random) && replica.machine().restoreOutdatedCopy()) {
      cluster.trace().log(replica.name(), "is given outdated data");
    } else if (replica.restoreOlderJournal()) {
      cluster.trace().log(replica.name(), "is given an older journal");
    }
    run(replica::corruptDoomedTail);
    runSteps(() -> {
      lifecycle.checkForRollback(
          !lifecycle.open(storage::lock).markers().isNew(), SimulatedMachine.DATA);
      replica.machine().onAccepted(replica.name());
      lifecycle.attach(this);
      open();
      replica.machine().runAndOutdateCopies(lifecycle::beginVoting);
      lifecycle.onPeersHeard();
    });
  }

  /** Stops the machine cleanly. */
  void stop() {
    runSteps(() -> {
      cluster.trace().log(replica.name(), "stops");
      if (opened != null) {
        close();
      }
      replica.machine().runAndOutdateCopies(lifecycle::renewDataId);
      lifecycle.close();
      replica.crash(false);
    });
  }

  private void runSteps(DiskAction calls) {
    run(() -> replica.machine().run(calls));
  }

  boolean mayVote() {
    return lifecycle.mayVote();
  }

  @Override
  public void setVoting(boolean isVoting) {
    if (leader != null) {
      Objects.requireNonNull(opened).setVoting(isVoting);
    }
  }

  @Override
  public void stopEpoch() {
    throw new IllegalStateException("a simulated cluster stops its epoch only through its log");
  }

  /** Recovers the state from the disk, and attaches a new pipeline. */
  private void open() throws IOException {
    Path markFolder =
        UnreplicatedShard.markFolder(
            replica.machine().files(),
            SimulatedMachine.DATA,
            replica.shard(),
            cluster.replicaCount(),
            replica.isFinalized());
    replica.storage().keepMarkIn(markFolder);
    OpenedStorage state = lifecycle.recover(replica.storage());
    if (state.journal().position() < machine.checkpoint().position()) {
      throw new DataRefusedException("the journal ends before its checkpoint");
    }
    SteppedPipeline started =
        SteppedPipeline.open(
            state,
            cluster.identity(),
            cluster.signatures().verifier(),
            cluster.pipelineLimits(),
            cluster.scheduler().new Clock()::epochMicros,
            new FailureListeners(broken -> after(0, () -> onDiskFailure(broken)), _ -> {}),
            journal ->
                port =
                    machine.newPort(journal, new LogUse(markFolder != null, replica::isFinalized)));
    if (markFolder != null) {
      cluster.checker().onUnreplicated(replica.shard());
      replica.onOpenedUnreplicated();
    }
    opened = started;
    comparedPosition = -1;
    machine.attach(started.pipeline());
  }

  private void openLater() {
    after(random.nextLong(REBUILD_MICROS_MAX), () -> runSteps(this::open));
  }

  private void close() throws IOException {
    SteppedPipeline closing = Objects.requireNonNull(opened);
    boolean hasDiverged = closing.pipeline().role() == Role.DIVERGED;
    machine.detach();
    endLeadership();
    opened = null;
    reader = null;
    if (closing.pipeline().depth() == 0) {
      links.forEach(ClientLink::requireReleased);
    }
    links.clear(); // A pipeline that is closed does not answer what is in its queue.
    closing.pipeline().close();
    lifecycle.stop(replica.storage(), closing.state(), hasDiverged);
  }

  private void pump() throws IOException {
    machine.pump();
    if (random.nextBoolean()) {
      replica.saveCheckpoint(machine.checkpoint());
    }
    if (opened != null && random.nextInt(32) == 0) {
      replica.storage().writeSnapshot(opened.journal().durablePosition());
    }
    after(PUMP_MICROS, this::pump);
  }

  private void scheduleStep() {
    if (!isStepScheduled && readyStage(0) >= 0) {
      isStepScheduled = true;
      after(random.nextLong(STEP_MICROS_MAX), this::step);
    }
  }

  /** Returns a stage group that can run without blocking, or -1. */
  private int readyStage(int first) {
    if (opened == null) {
      return -1;
    }
    int groups = opened.driver().groups();
    for (int i = 0; i < groups; i++) {
      int group = (first + i) % groups;
      if (opened.driver().hasWork(group)
          && (group < groups - 1 || Objects.requireNonNull(port).isSettled())) {
        return group;
      }
    }
    return -1;
  }

  private void step() throws IOException {
    isStepScheduled = false;
    int group = readyStage(random.nextInt(12));
    if (group >= 0) {
      Objects.requireNonNull(opened).driver().step(group);
      showJournal();
    }
  }

  /** Shows the checker what this replica has made durable. */
  void showJournal() throws IOException {
    Journal journal = Objects.requireNonNull(opened).journal();
    CommittedJournal committed = cluster.checker().journal(replica.shard());
    if (journal.durablePosition() > committed.position()) {
      if (isDiskFailing) {
        reader = openAfterPowerCut();
      } else if (reader == null) {
        reader = replica.storage().openReader();
      }
      committed.extend(reader, journal.durablePosition());
    }
    if (journal.position() != comparedPosition && journal.position() == journal.durablePosition()) {
      comparedPosition = journal.position();
      committed.requireSameTree(replica.name(), journal);
    }
  }

  /**
   * Reads what a power cut would leave. A disk can fail between an fsync and the creation of the
   * next segment, and can then no longer show the checker what it has made durable.
   */
  private JournalReader openAfterPowerCut() throws IOException {
    SimulatedDisk copy = replica.storage().journalDisk().copy(new SplittableRandom(0));
    copy.crash();
    return JournalReader.open(copy, replica.storage().rebuilder().identity());
  }

  /** Drains the leadership, and hands it to another replica or takes it back. */
  void handOver(SimulatedGroup group, SimulatedGroup.Member successor) {
    cluster.trace().log(replica.name(), "hands over to replica " + successor.number());
    DiskAction transfer =
        () -> {
          if (replica.member().equals(group.leader())
              && successor.isRunning()
              && random.nextInt(4) != 0) {
            group.transferTo(successor);
          } else {
            machine.resume();
          }
        };
    run(() -> {
      var _ = machine.resign().thenRun(() -> after(random.nextLong(STEP_MICROS_MAX), transfer));
    });
  }

  /** Replaces the data while the process runs, as for a replica that is too far behind. */
  void installCopyOf(SimulatedReplica donor) {
    ReplicaProcess source = donor.process();
    if (opened == null || source == null || isDiskFailing) {
      return;
    }
    Checkpoint copied = source.machine.checkpoint();
    if (copied.index() > replica.member().deliveredIndex()
        && machine.checkpoint().index() == replica.member().deliveredIndex()) {
      run(() -> {
        close();
        replica.copy(donor, copied);
        machine.reset(copied);
        replica.member().skipTo(copied.index());
        openLater();
      });
    }
  }

  @Override
  public CompletableFuture<Void> onCommitted(long index, byte[] entry) {
    if (!replica.isFinalized()
        && cluster.replicas().stream().noneMatch(SimulatedReplica::isFinalized)) {
      ReleasedLogFormat.require(replica.name(), entry);
    }
    CompletableFuture<Void> durable = machine.onCommitted(index, entry);
    scheduleStep();
    return durable;
  }

  @Override
  public void onElected() {
    run(machine::onElected);
  }

  @Override
  public void onDeposed() {
    run(machine::onDeposed);
  }

  @Override
  public void onLeading(ReplicatedFiles files) {
    cluster.trace().log(replica.name(), "leads");
    SteppedPipeline leading = Objects.requireNonNull(opened);
    LeadershipCounter counter = cluster.checker().leaderships(replica.shard());
    long fencingToken = machine.checkpoint().fencingToken();
    control.execute(() -> {
      if (leading.equals(opened)) {
        counter.increment(replica.name(), files, fencingToken);
        run(() -> leader = new SimulatedLeader(cluster, replica, this, leading, files, random));
      }
    });
  }

  @Override
  public void onFollowing() {
    cluster.trace().log(replica.name(), "follows");
    control.execute(() -> run(this::endLeadership));
  }

  private void endLeadership() throws IOException {
    SimulatedLeader ended = leader;
    leader = null;
    if (ended != null) {
      ended.close();
    }
  }

  @Override
  public void onDiverged() {
    cluster.trace().log(replica.name(), "has diverged");
    control.execute(() -> runSteps(this::rebuild));
  }

  private void rebuild() throws IOException {
    if (opened != null && opened.pipeline().role() == Role.DIVERGED) {
      close();
      openLater();
    }
  }

  @Override
  public void onFailure(Throwable failure) {
    // Thrown from an event of its own, so that no future swallows it.
    cluster.fail(Invariant.NO_EXCEPTION.violation(replica.name() + ": " + failure, failure));
  }

  /** Runs tasks in order, each after a random delay. */
  private final class SerialThread implements Executor {
    private long busyUntilMicros;

    @Override
    public void execute(Runnable task) {
      long nowMicros = cluster.scheduler().nowMicros();
      busyUntilMicros = Math.max(busyUntilMicros, nowMicros) + random.nextLong(4 * STEP_MICROS_MAX);
      after(busyUntilMicros - nowMicros, task::run);
    }
  }
}

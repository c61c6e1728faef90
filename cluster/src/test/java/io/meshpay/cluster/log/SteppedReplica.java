package io.meshpay.cluster.log;

import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.PipelineRuntime;
import io.meshpay.pipeline.PipelineState;
import io.meshpay.pipeline.driver.SteppingDriver;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A state machine with a real pipeline. Its log, file writer and stages move only when told to. */
final class SteppedReplica implements ReplicaStateMachine.Observer {
  static final TestCommittee COMMITTEE = TestCommittee.of(1);
  static final int RING_SLOTS = 16;
  static final int PAYERS = 3 * RING_SLOTS;
  private static final int MESSAGE_BYTES_MAX = 4096;

  private final SplittableRandom random = new SplittableRandom(1);
  final SimulatedDisk files = new SimulatedDisk(random.split());
  final Deque<byte[]> proposals = new ArrayDeque<>();
  final Deque<Runnable> fileWrites = new ArrayDeque<>();
  final List<Throwable> failures = new ArrayList<>();
  final ReplicaStateMachine machine;
  @Nullable ReplicatedFiles leadership;
  Pipeline pipeline;
  private final List<SteppingDriver> drivers = new ArrayList<>();
  private ReplicatedCommit port;

  SteppedReplica() throws IOException {
    machine =
        new ReplicaStateMachine(
            Checkpoint.initial(0), files, this, fileWrites::add, random::nextLong);
    machine.connect((entry, _) -> proposals.add(entry));
    attachEmptyPipeline();
  }

  void attachEmptyPipeline() throws IOException {
    Journal journal =
        Journal.open(
            new JournalEnvironment(
                new SimulatedDisk(random.split()), () -> 0, random::nextLong, Runnable::run),
            new JournalIdentity(
                COMMITTEE.committee().epoch(),
                COMMITTEE.committee().id(),
                COMMITTEE.memberKey(0).publicKey()),
            new JournalSettings(
                JournalSettings.SEGMENT_BYTES_MIN,
                JournalSettings.GROUP_BYTES_MIN,
                JournalSync.COMMIT,
                MESSAGE_BYTES_MAX),
            0);
    TokenSet tokens = TokenSet.of(COMMITTEE.committee());
    Ledger ledger = new Ledger(new HeapAccountStore(4 * PAYERS), tokens, AccountKeys::isAcceptable);
    for (int payer = 0; payer < PAYERS; payer++) {
      UnsafeBuffer key = new UnsafeBuffer(TestCommittee.key(payer).publicKey().toBytes());
      ledger.credit(key, 0, TestCommittee.USD, 100);
    }
    port = machine.newPort(journal, new LogUse(false, () -> true));
    pipeline =
        new Pipeline(
            new AuthorityIdentity(COMMITTEE.committee(), 0, COMMITTEE.memberKey(0)),
            SignatureVerifiers.best(),
            new PipelineState(ledger, journal, new AccountView(tokens), port),
            new PipelineLimits(RING_SLOTS, MESSAGE_BYTES_MAX, 4, 2, false),
            new PipelineRuntime(
                () -> TestCommittee.NOW_MICROS,
                new PipelineTimings(() -> 0, false),
                stages -> {
                  drivers.add(new SteppingDriver(stages));
                  return drivers.getLast();
                }),
            new FailureListeners(failures::add, failures::add));
    pipeline.start();
    machine.attach(pipeline);
  }

  /** Runs the stages until they are idle, or until the last one would wait for a commit. */
  void runPipeline() {
    SteppingDriver driver = drivers.getLast();
    for (boolean hasMoved = true; hasMoved; ) {
      hasMoved = false;
      for (int group = 0; group < driver.groups(); group++) {
        hasMoved |= (group < driver.groups() - 1 || port.isSettled()) && driver.step(group);
      }
    }
  }

  void writeFiles() {
    while (!fileWrites.isEmpty()) {
      fileWrites.remove().run();
    }
  }

  ReplicatedFiles leaderFiles() {
    return Objects.requireNonNull(leadership, "the replica is not leading");
  }

  @Override
  public void onLeading(ReplicatedFiles replicated) {
    leadership = replicated;
  }

  @Override
  public void onFollowing() {
    leadership = null;
  }

  @Override
  public void onDiverged() {
    throw new AssertionError("the replica has diverged");
  }

  @Override
  public void onFailure(Throwable failure) {
    failures.add(failure);
  }
}

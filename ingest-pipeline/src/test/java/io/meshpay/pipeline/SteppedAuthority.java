package io.meshpay.pipeline;

import static java.util.Objects.requireNonNull;

import io.meshpay.pipeline.driver.SteppingDriver;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A deterministic test authority, the first of its committee, that runs on the caller's thread and
 * a simulated disk. It advances only when stepped, and its behaviour depends only on its seed.
 */
final class SteppedAuthority {
  private static final int MESSAGE_BYTES_MAX = 4096;
  private static final int PAYERS = 4;
  private static final long FUNDS = 1000;

  final TestCommittee committee;
  final Pipeline pipeline;
  private final List<Order> carried;
  private final SnapshotStore snapshots;
  private final AccountStore store;
  private final Ledger ledger;
  final SimulatedDisk disk;
  final JournalIdentity identity;
  private final Shard shard;

  private final SplittableRandom random;
  private final RecordingLink link = new RecordingLink(MESSAGE_BYTES_MAX);
  private final SteppingDriver driver;
  private final FrameReceiver receiver;

  SteppedAuthority(SplittableRandom random) throws IOException {
    this(TestCommittee.of(1, 1, 1, 1), List.of(), random);
  }

  /** Starts an epoch in which every payer still has the opening balance. */
  SteppedAuthority(TestCommittee committee, List<Order> carried, SplittableRandom random)
      throws IOException {
    this(committee, carried, Shard.WHOLE, random);
  }

  /** Starts one shard of the authority. */
  SteppedAuthority(TestCommittee committee, Shard shard, SplittableRandom random)
      throws IOException {
    this(committee, List.of(), shard, random);
  }

  private SteppedAuthority(
      TestCommittee committee, List<Order> carried, Shard shard, SplittableRandom random)
      throws IOException {
    this(
        committee,
        carried,
        shard,
        new SimulatedDisk(random.split()),
        new SnapshotStore(
            new SimulatedDisk(random.split()),
            TempJournalDirectory.identity(committee).ofShard(shard)),
        random);
  }

  private SteppedAuthority(
      TestCommittee committee,
      List<Order> carried,
      Shard shard,
      SimulatedDisk disk,
      SnapshotStore snapshots,
      SplittableRandom random)
      throws IOException {
    this.committee = committee;
    this.carried = carried;
    this.shard = shard;
    this.snapshots = snapshots;
    identity = TempJournalDirectory.identity(committee).ofShard(shard);
    this.disk = disk;
    this.random = random;
    AtomicReference<SteppingDriver> made = new AtomicReference<>();
    Journal journal = journal();
    StateRebuilder.RebuiltState state = rebuild(journal.position());
    store = state.store();
    ledger = state.ledger();
    pipeline = pipeline(journal, made);
    driver = requireNonNull(made.get());
    receiver = pipeline.receiver(Map.of());
    pipeline.start();
    pipeline.setVoting(true);
  }

  /** Restarts the authority from the contents of its disk. */
  SteppedAuthority restart() throws IOException {
    return new SteppedAuthority(committee, carried, shard, disk, snapshots, random);
  }

  /** Writes a snapshot, from which the next restart begins. */
  void snapshot() throws IOException {
    var _ = snapshots.write(store, ledger.journalPosition(), StateRebuilder.digestOf(ledger));
  }

  /** Returns the ledger, for reading between steps. */
  Ledger ledger() {
    return ledger;
  }

  private Journal journal() throws IOException {
    SplittableRandom salts = random.split();
    JournalEnvironment environment =
        new JournalEnvironment(disk, () -> 0, salts::nextLong, Runnable::run);
    JournalSettings settings =
        new JournalSettings(
            JournalSettings.SEGMENT_BYTES_MIN,
            JournalSettings.GROUP_BYTES_MIN,
            JournalSync.COMMIT,
            MESSAGE_BYTES_MAX);
    return Journal.open(environment, identity, settings, 0);
  }

  private Pipeline pipeline(Journal journal, AtomicReference<SteppingDriver> made)
      throws IOException {
    return new Pipeline(
        new AuthorityIdentity(committee.committee(), 0, committee.memberKey(0)),
        SignatureVerifiers.best(),
        new PipelineState(ledger, journal, new AccountView(TokenSet.of(committee.committee()))),
        new PipelineLimits(16, MESSAGE_BYTES_MAX, 4, 2, random.nextBoolean()),
        new PipelineRuntime(
            () -> TestCommittee.NOW_MICROS,
            new PipelineTimings(() -> 0, true),
            line -> {
              SteppingDriver driver = new SteppingDriver(line);
              made.set(driver);
              return driver;
            }),
        new FailureListeners(broken -> {}, failure -> {}));
  }

  private StateRebuilder.RebuiltState rebuild(long position) throws IOException {
    StateRebuilder rebuild =
        new StateRebuilder(disk, identity, snapshots, this::open, () -> this::credit);
    return rebuild.rebuildAt(position, () -> new HeapAccountStore(100), new SilentProgress());
  }

  private Ledger open(AccountStore filled) {
    return Ledger.open(
        filled, committee.committee(), carried, AccountKeys::isAcceptable, random::nextLong, shard);
  }

  private void credit(AccountStore empty) {
    Ledger previous =
        new Ledger(
            new HeapAccountStore(100), TokenSet.of(TestCommittee.USD), AccountKeys::isAcceptable);
    for (int payer = 0; payer < PAYERS; payer++) {
      UnsafeBuffer key = new UnsafeBuffer(TestCommittee.key(payer).publicKey().toBytes());
      previous.credit(key, 0, TestCommittee.USD, FUNDS);
    }
    EpochState.export(previous).importInto(empty, committee.committee(), carried, shard);
  }

  void receive(Message message) {
    receive(receiver, message);
  }

  void receive(FrameReceiver through, Message message) {
    ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    int length = MessageCodec.encode(message, buffer, 0);
    through.onFrame(link, buffer, 0, length);
  }

  /** Runs a randomly chosen stage group on its waiting requests. */
  void step() {
    driver.step(random.nextInt(driver.groups()));
  }

  /** Processes all received requests. */
  void finish() {
    driver.run();
  }

  /** Returns the link that records the authority's responses. */
  RecordingLink link() {
    return link;
  }

  private static final class SilentProgress implements StateRebuilder.Progress {
    @Override
    public void skipped(long position, String why) {
      throw new AssertionError(why);
    }

    @Override
    public void loaded(long entries) {}

    @Override
    public void replayed(long position, long to) {}
  }
}

package io.meshpay.state.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.JournalFixture;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.replication.ChangeBatch;
import io.meshpay.state.shard.CreditResult;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.snapshot.LedgerCopy;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One shard with its journal and snapshots, and a follower that replays its changes. As in a
 * cluster, each change reaches the journal through an encoded {@link ChangeBatch}.
 */
public final class TestShard {
  private static final JournalSettings SETTINGS =
      new JournalSettings(16_384, 16_384, JournalSync.COMMIT, 4096);
  private static final SignedLeaf VOTE =
      new SignedLeaf(0, 0, 1, Signature.of(new byte[Signature.BYTES]), List.of());

  public final JournalIdentity identity;
  public final SimulatedDisk disk;
  private final TestShards.Epoch epoch;
  private final SplittableRandom random;
  private final SnapshotStore snapshots;
  private final LedgerVerdict verdict = new LedgerVerdict();
  private final AccountStore followerStore;
  private final Ledger follower;
  private final ByteArrayOutputStream reservations = new ByteArrayOutputStream();
  private Shard shard;
  private Journal journal;
  private AccountStore store;
  private Ledger ledger;
  private @Nullable LedgerCopy copy;

  TestShard(TestShards.Epoch epoch, Shard shard, SplittableRandom random) throws IOException {
    this.epoch = epoch;
    this.shard = shard;
    this.random = random;
    Committee committee = epoch.committee();
    identity =
        new JournalIdentity(committee.epoch(), committee.id(), TestOrder.account(0)).ofShard(shard);
    disk = new SimulatedDisk(random.split());
    snapshots = new SnapshotStore(new SimulatedDisk(random.split()), identity);
    journal = openJournal();
    store = emptyStore();
    epoch.genesis().accept(store, shard);
    ledger = open(store);
    followerStore = emptyStore();
    epoch.genesis().accept(followerStore, shard);
    follower = open(followerStore);
    lead();
  }

  /** Starts a leadership with the committed reservations, and returns its log. */
  TestReservationLog lead() {
    TestReservationLog reservationLog = new TestReservationLog(reservations);
    ledger.credits().lead(reservations.toByteArray(), reservationLog);
    return reservationLog;
  }

  private Journal openJournal() throws IOException {
    return Journal.open(JournalFixture.environment(disk, random.nextLong()), identity, SETTINGS, 0);
  }

  private AccountStore emptyStore() {
    return new WriteBackAccountStore(new HeapAccountStore(epoch.entriesMax()), 4);
  }

  /** The salt is fixed, so that the stores of all replicas can be compared. */
  private Ledger open(AccountStore filled) {
    return Ledger.open(
        filled, epoch.committee(), epoch.carried(), EpochLedger.KEYS, () -> 7, shard);
  }

  public Ledger ledger() {
    return ledger;
  }

  AccountStore store() {
    return store;
  }

  public Journal journal() {
    return journal;
  }

  public LedgerState state() {
    return LedgerState.of(ledger, store);
  }

  public @Nullable ErrorCode vote(Order order) {
    UnsafeBuffer bytes = new UnsafeBuffer(order.toBytes());
    switch (order) {
      case ThawOrder thaw -> ledger.thaws().vote(thaw, verdict);
      case TransferOrder _ -> ledger.vote(new TransferOrderDecoder().wrap(bytes, 0), verdict);
      default -> ledger.withdrawals().vote(new WithdrawalOrderDecoder().wrap(bytes, 0), verdict);
    }
    return finish(batch -> batch.appendVote(order.kind(), bytes, 0, buffer(order.digest())));
  }

  public @Nullable ErrorCode execute(Order order) {
    UnsafeBuffer bytes = new UnsafeBuffer(order.toBytes());
    UnsafeBuffer digest = buffer(order.digest());
    switch (order) {
      case ThawOrder thaw -> ledger.thaws().execute(thaw, verdict);
      case TransferOrder _ -> ledger.execute(new TransferOrderDecoder().wrap(bytes, 0), verdict);
      default ->
          ledger
              .withdrawals()
              .execute(new WithdrawalOrderDecoder().wrap(bytes, 0), digest, verdict);
    }
    UnsafeBuffer certificate = new UnsafeBuffer(certificate(order).toBytes());
    return finish(
        batch ->
            batch.appendExecution(
                certificate, 0, certificate.capacity(), digest, ledger.credits().outgoing()));
  }

  /** Returns the certificate that {@link #execute} journals. Its vote is not signed. */
  public Certificate certificate(Order order) {
    return Certificate.of(epoch.committee(), order, List.of(VOTE), 0);
  }

  public @Nullable ErrorCode settle(Settlement receipt) {
    UnsafeBuffer block = new UnsafeBuffer(receipt.block());
    ledger
        .withdrawals()
        .settle(
            new SettlementDecoder()
                .wrap(block, 0, Settlement.BLOCK_BYTES, SettlementDecoder.SCHEMA_VERSION),
            verdict);
    return finish(
        batch ->
            batch.appendSettlement(
                block, 0, buffer(receipt.digest()), ledger.credits().outgoing()));
  }

  public CreditResult apply(byte[] encoded) {
    ShardCredit credit = new ShardCredit().wrap(new UnsafeBuffer(encoded), 0, encoded.length);
    CreditResult result = ledger.credits().apply(credit);
    if (result == CreditResult.APPLIED) {
      replicate(batch -> batch.appendCredit(credit));
    }
    return result;
  }

  private @Nullable ErrorCode finish(Consumer<ChangeBatch> change) {
    if (verdict.hasChanged()) {
      replicate(change);
    }
    assertEquals(journal.position(), ledger.journalPosition());
    return verdict.error();
  }

  private void replicate(Consumer<ChangeBatch> change) {
    ChangeBatch batch = new ChangeBatch(journal.position());
    change.accept(batch);
    ChangeBatch received = ChangeBatch.wrap(batch.encode(0), 0);
    received.replay(follower);
    received.appendTo(journal);
    journal.commit();
    if (copy != null) {
      copy.scan(1);
    }
  }

  /** Reads the credits for a shard from the journal, starting after a position. */
  public List<byte[]> outbox(int destination, long after) throws IOException {
    List<byte[]> credits = new ArrayList<>();
    ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    try (JournalReader reader = JournalReader.open(disk, identity)) {
      reader.forEach(
          after + 1,
          journal.position(),
          record -> {
            if ((record.destinations() >>> destination & 1) != 0) {
              int length = record.writeCredit(destination, buffer, 0);
              credits.add(Arrays.copyOf(buffer.byteArray(), length));
            }
          });
    }
    return credits;
  }

  /** Starts a snapshot, which stays open during further changes until the next one or a crash. */
  void snapshot() throws IOException {
    finishSnapshot();
    copy = new LedgerCopy(ledger, (WriteBackAccountStore) store, 1 << 10);
  }

  /** Writes the open snapshot, and compares it with a replay of the journal up to its position. */
  private void finishSnapshot() throws IOException {
    LedgerCopy open = copy;
    if (open == null) {
      return;
    }
    copy = null;
    StateRebuilder.RebuiltState replayed = rebuild(open.position());
    var _ = open.write(snapshots, () -> open.scan(16));
    AccountStore loaded = new HeapAccountStore(epoch.entriesMax());
    var _ = snapshots.load(open.position(), loaded, _ -> {});
    assertEquals(LedgerState.dump(replayed.store()), LedgerState.dump(loaded), "the snapshot");
  }

  private StateRebuilder.RebuiltState rebuild(long position) throws IOException {
    return new StateRebuilder(
            disk,
            identity,
            snapshots,
            this::open,
            () -> empty -> epoch.genesis().accept(empty, shard))
        .rebuildAt(position, this::emptyStore, new NoSkippedSnapshots());
  }

  /** Loses everything in memory, recovers, and asserts that the state and the tree are the same. */
  void crashAndRebuild() throws IOException {
    finishSnapshot();
    LedgerState before = state();
    assertEquals(before, LedgerState.of(follower, followerStore), "the follower");
    assertEquals(StateDigest.of(store), before.digest(), "the incremental digest");
    Digest root = journal.tree().root();
    disk.crash();
    shard = Shard.of(shard.map(), shard.index());
    journal = openJournal();
    StateRebuilder.RebuiltState rebuilt = rebuild(journal.position());
    store = rebuilt.store();
    ledger = rebuilt.ledger();
    lead();
    assertEquals(before, state(), "the rebuilt state");
    assertEquals(root, journal.tree().root());
  }

  private static UnsafeBuffer buffer(Digest digest) {
    return new UnsafeBuffer(digest.toBytes());
  }

  private static final class NoSkippedSnapshots implements StateRebuilder.Progress {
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

package io.meshpay.simulator.replica;

import io.meshpay.authority.maintenance.PruneGuard;
import io.meshpay.authority.peer.sync.ReplicationTracker;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.PrunableSegment;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalExpectation;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The simulated journal and snapshot directories of one authority, and the recovery of its state
 * from them.
 */
public final class SimulatedAuthorityStorage {
  private final EpochStart start;
  private final int authority;
  private final JournalIdentity identity;
  private final TokenSet tokens;

  /** By payer, the lowest sequence number whose certificate was not pruned; absent if none was. */
  private final Map<PublicKey, Long> firstKept = new HashMap<>();

  private final SplittableRandom salts;
  private final SimulatedDisk journal;
  private final SimulatedDisk snapshots;

  public SimulatedAuthorityStorage(EpochStart start, int authority, SplittableRandom random) {
    this(
        start,
        authority,
        random.split(),
        new SimulatedDisk(random.split()),
        new SimulatedDisk(random.split()));
  }

  private SimulatedAuthorityStorage(
      EpochStart start,
      int authority,
      SplittableRandom salts,
      SimulatedDisk journal,
      SimulatedDisk snapshots) {
    this.start = start;
    this.authority = authority;
    this.salts = salts;
    this.journal = journal;
    this.snapshots = snapshots;
    identity =
        new JournalIdentity(
                start.committee().epoch(),
                start.committee().id(),
                start.committee().members().get(authority).key())
            .ofShard(start.shard());
    tokens = TokenSet.of(start.committee());
  }

  public PruneGuard newPruneGuard(ReplicationTracker replicas, LongSupplier nanoClock) {
    return new PruneGuard(
        start.committee(), authority, List.of(), replicas, journal, identity, nanoClock);
  }

  /** Returns the account's lowest sequence number whose certificate was not pruned. */
  public long firstKeptSequenceNumber(PublicKey account) {
    return firstKept.getOrDefault(account, start.nextSequenceNumber(account));
  }

  EpochStart start() {
    return start;
  }

  public TokenSet tokens() {
    return tokens;
  }

  public SimulatedDisk journalDisk() {
    return journal;
  }

  /** Returns an independent copy of both directories. */
  public SimulatedAuthorityStorage copy(SplittableRandom random) {
    return new SimulatedAuthorityStorage(
        start,
        authority,
        random.split(),
        journal.copy(random.split()),
        snapshots.copy(random.split()));
  }

  /** Replaces the contents with a backup. */
  public void restore(SimulatedAuthorityStorage backup) {
    journal.restore(backup.journal);
    snapshots.restore(backup.snapshots);
  }

  /** Simulates a power loss: fsynced data survives, and a random part of the other data. */
  public void crash() {
    journal.crash();
    snapshots.crash();
  }

  /** Simulates a process crash on a machine that keeps running. */
  public void kill() {
    journal.kill();
    snapshots.kill();
  }

  public Journal openJournal(int certificateBytesMax) throws IOException {
    int bytes = JournalSettings.bytesMin(certificateBytesMax);
    return Journal.open(
        new JournalEnvironment(journal, () -> 0, salts::nextLong, Runnable::run),
        identity,
        new JournalSettings(bytes, bytes, JournalSync.COMMIT, certificateBytesMax),
        new JournalExpectation(0, newestSnapshotPosition()));
  }

  private long newestSnapshotPosition() throws IOException {
    return new SnapshotStore(snapshots, identity).positions().stream().findFirst().orElse(0L);
  }

  /** Opens a journal reader, which tolerates concurrent appends. */
  public JournalReader openReader() throws IOException {
    return JournalReader.open(journal, identity);
  }

  /** Rebuilds the state at a journal position from the newest snapshot and the journal. */
  public StateRebuilder.RebuiltState rebuild(long position) throws IOException {
    return new StateRebuilder(
            journal,
            identity,
            new SnapshotStore(snapshots, identity),
            store -> start.ledger(store, salts::nextLong),
            () -> start.funding())
        .rebuildAt(position, start::emptyStore, new SilentProgress());
  }

  public static UnsafeBuffer bytes(PublicKey account) {
    return new UnsafeBuffer(account.toBytes());
  }

  /** Writes a snapshot of the state at a durable journal position. */
  public void writeSnapshot(long position) throws IOException {
    StateRebuilder.RebuiltState built = rebuild(position);
    Digest digest = StateRebuilder.digestOf(built.ledger());
    SnapshotStore kept = new SnapshotStore(snapshots, identity);
    kept.deleteTempFile();
    kept.write(built.store(), position, digest);
    kept.prune(2);
  }

  /**
   * Writes a snapshot at the end of a segment, and deletes the segments that it covers.
   *
   * @param guard bounds what may be deleted
   * @return how many segments were deleted
   */
  public int prune(long durablePosition, PruneGuard guard) throws IOException {
    List<PrunableSegment> old = PrunableSegment.find(journal, identity, durablePosition, 0);
    if (old.isEmpty()) {
      return 0;
    }
    long deletable = guard.deletablePosition(old.getLast().lastPosition());
    old = old.stream().filter(segment -> segment.lastPosition() <= deletable).toList();
    if (!old.isEmpty()) {
      writeSnapshot(old.getLast().lastPosition());
    }
    for (PrunableSegment segment : old) {
      try (JournalReader reader = openReader()) {
        reader.forEach(segment.firstPosition(), segment.lastPosition(), this::notePruned);
      }
      journal.delete(segment.fileName());
    }
    return old.size();
  }

  private void notePruned(JournalRecord record) {
    if (record.kind() == ChangeKind.EXECUTION) {
      Order order = Order.read(record.orderKind(), record.order(), 0);
      firstKept.merge(order.payer(), order.sequenceNumber() + 1, Math::max);
    }
  }

  private static final class SilentProgress implements StateRebuilder.Progress {
    @Override
    public void skipped(long position, String why) {}

    @Override
    public void loaded(long entries) {}

    @Override
    public void replayed(long position, long to) {}
  }
}

package io.meshpay.simulator.replica;

import io.meshpay.authority.archive.PrunableSegment;
import io.meshpay.authority.maintenance.PruneGuard;
import io.meshpay.authority.peer.sync.ReplicationTracker;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.core.lifecycle.SimulatedLedgerHost;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentName;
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
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The data directory of one ledger on a {@link SimulatedMachine}. */
public final class SimulatedAuthorityStorage extends SimulatedLedgerHost {
  private static final int TAIL_BYTES = 256;

  private final SimulatedMachine machine;
  private final EpochStart start;
  private final int authority;
  private final int certificateBytesMax;
  private final JournalIdentity identity;
  private final TokenSet tokens;

  /** By payer, the lowest sequence number whose certificate was not pruned; absent if none was. */
  private final Map<PublicKey, Long> firstKept = new HashMap<>();

  private final SplittableRandom random;
  private final SimulatedDisk journal;
  private boolean hasVoted;

  /**
   * @param subdirectory below the epoch's directory; empty on a single machine
   */
  public SimulatedAuthorityStorage(
      SimulatedMachine machine,
      String subdirectory,
      EpochStart start,
      int authority,
      int certificateBytesMax,
      SplittableRandom random) {
    Committee committee = start.committee();
    JournalIdentity own =
        new JournalIdentity(
                committee.epoch(), committee.id(), committee.members().get(authority).key())
            .ofShard(start.shard());
    super(
        machine.files(),
        directories(machine, committee).folder(committee.epoch()).resolve(subdirectory),
        new Contents(
            own,
            start::emptyStore,
            store -> start.ledger(store, random::nextLong),
            start::funding,
            certificateBytesMax),
        random);
    this.machine = machine;
    this.start = start;
    this.authority = authority;
    this.certificateBytesMax = certificateBytesMax;
    this.random = random;
    identity = own;
    journal = machine.files().disk(folder().resolve(DataMarkerFiles.JOURNAL));
    tokens = TokenSet.of(committee);
  }

  public static EpochDirectories directories(SimulatedMachine machine, Committee committee) {
    return new EpochDirectories(machine.files(), SimulatedMachine.DATA, committee.genesisEpoch());
  }

  /** Returns the lifecycle of a new process. */
  public Lifecycle newLifecycle(Lifecycle.Mode mode, Lifecycle.Start kind) {
    AuthorityMember self = start.committee().members().get(authority);
    Supplier<UUID> ids = () -> new UUID(random.nextLong(), random.nextLong());
    return new Lifecycle(
        mode,
        kind,
        self.name(),
        directories(machine, start.committee()),
        start.committee(),
        new DataLossGuard(machine.files(), SimulatedMachine.KEY, self.key(), ids));
  }

  /** Starts a single machine, as far as it goes without a pipeline. */
  public OpenedStorage recover(Lifecycle lifecycle) throws IOException {
    lifecycle.checkForRollback(lifecycle.open(this::lock));
    return lifecycle.recover(this);
  }

  /** Stops a single machine whose pipeline has drained. */
  public void stop(Lifecycle lifecycle, OpenedStorage state, boolean hasFailed) throws IOException {
    hasVoted = lifecycle.phase() == Lifecycle.Phase.RUNNING;
    lifecycle.stop(this, state, hasFailed);
    lifecycle.close();
  }

  @Override
  public Journal openJournal(JournalExpectation expectation, boolean isReadOnly)
      throws IOException {
    if (isReadOnly || machine.segmentScale() == 1) {
      return super.openJournal(expectation, isReadOnly);
    }
    int bytes = JournalSettings.bytesMin(certificateBytesMax);
    return Journal.open(
        new JournalEnvironment(rebuilder().journal(), () -> 0, random::nextLong, Runnable::run),
        identity,
        new JournalSettings(
            machine.segmentScale() * bytes, bytes, JournalSync.COMMIT, certificateBytesMax),
        expectation);
  }

  @Override
  public void deleteAccounts() {
    hasVoted = false; // The key's epoch is over.
  }

  /** Saving a large map takes so long that a service manager may kill the process. */
  @Override
  public void forceAccounts() {
    if (hasVoted) {
      machine.outdateCopies();
    }
    machine.step();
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

  /** Returns a single machine's directory on an independent copy of the machine. */
  public SimulatedAuthorityStorage copy(boolean losesPower) {
    SimulatedMachine other = new SimulatedMachine(machine.image().files(), random.split());
    other.segmentScale(machine.segmentScale());
    if (losesPower) {
      other.files().crash();
    }
    return new SimulatedAuthorityStorage(
        other, "", start, authority, certificateBytesMax, random.split());
  }

  /** Has the disk of the journal or of the snapshots fail during the next start. */
  public void failDisk() {
    Path below = folder().resolve(random.nextBoolean() ? DataMarkerFiles.JOURNAL : "snapshots");
    machine.files().disk(below).failAfter(random.nextInt(8));
  }

  /**
   * Deletes one file of this directory or the key's marker, flips a bit in it, or adds a marker.
   */
  public String damage() throws IOException {
    Map<Path, ByteBuffer> contents = machine.files().contents();
    Path marker = SimulatedMachine.KEY.getParent();
    List<Path> paths =
        contents.keySet().stream()
            .filter(path -> path.startsWith(folder()) || path.startsWith(marker))
            .toList();
    Path file = paths.get(random.nextInt(paths.size()));
    long bits = Byte.SIZE * (long) Objects.requireNonNull(contents.get(file)).remaining();
    if (SeededRandom.oneIn(8, random)) {
      markers().write(DataMarkerFiles.NEW, "");
      return "a stray marker";
    } else if (bits == 0 || random.nextBoolean()) {
      machine.files().discard(file);
      return "the loss of " + file;
    }
    machine
        .files()
        .disk(Objects.requireNonNull(file.getParent()))
        .flip(String.valueOf(file.getFileName()), random.nextLong(bits));
    return "a flipped bit in " + file;
  }

  /** Flips a bit near the end of the journal, which is usually in its last commit. */
  public void corruptTail() throws IOException {
    String segment =
        journal.list().stream().filter(name -> !name.equals(SegmentName.SPARE)).toList().getLast();
    byte[] bytes = machine.files().read(folder().resolve(DataMarkerFiles.JOURNAL).resolve(segment));
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    journal.flip(
        segment,
        Byte.SIZE * (long) end - 1 - random.nextInt(Byte.SIZE * Math.min(end, TAIL_BYTES)));
  }

  /** Opens a journal reader, which tolerates concurrent appends. */
  public JournalReader openReader() throws IOException {
    return JournalReader.open(journal, identity);
  }

  /** Writes a snapshot of the state at a durable journal position. */
  public void writeSnapshot(long position) throws IOException {
    StateRebuilder.RebuiltState built = rebuildAt(position);
    Digest digest = StateRebuilder.digestOf(built.ledger());
    SnapshotStore kept = rebuilder().snapshots();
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
}

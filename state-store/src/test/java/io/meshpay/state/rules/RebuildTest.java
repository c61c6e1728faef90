package io.meshpay.state.rules;

import static io.meshpay.state.rules.TestOrder.EUR;
import static io.meshpay.state.rules.TestOrder.USD;
import static io.meshpay.state.rules.TestOrder.account;
import static io.meshpay.state.rules.TestOrder.pay;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.SegmentsMissingException;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.recovery.ReplayException;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests rebuilding the state at any journal position, from genesis and from snapshots. */
@Tag("slow")
final class RebuildTest {
  private static final int ACCOUNTS = 8;
  private static final long EPOCH = 1;
  private static final JournalIdentity IDENTITY =
      new JournalIdentity(EPOCH, Digest.of(new byte[Digest.BYTES]), account(1000));

  /** Records skipped snapshots and ignores other progress reports. */
  private static final class RecordingProgress implements StateRebuilder.Progress {
    final List<Long> skipped = new ArrayList<>();

    @Override
    public void skipped(long position, String why) {
      skipped.add(position);
    }

    @Override
    public void loaded(long entries) {}

    @Override
    public void replayed(long position, long to) {}
  }

  @TempDir private Path folder;
  private Path snapshotFolder;
  private FileDisk journalDisk;
  private SnapshotStore snapshots;
  private Journal journal;
  private LedgerFixture authority;

  @BeforeEach
  void open() throws IOException {
    journalDisk = FileDisk.open(folder.resolve("journal"));
    snapshotFolder = folder.resolve("snapshots");
    snapshots = new SnapshotStore(FileDisk.open(snapshotFolder), IDENTITY);
    journal =
        Journal.open(
            new JournalEnvironment(
                journalDisk, System::nanoTime, new SplittableRandom(1)::nextLong, Runnable::run),
            IDENTITY,
            new JournalSettings(
                JournalSettings.SEGMENT_BYTES_MIN,
                JournalSettings.GROUP_BYTES_MIN,
                JournalSync.COMMIT),
            0);
    authority = new LedgerFixture(genesis());
  }

  @AfterEach
  void close() throws IOException {
    journal.close();
  }

  private static AccountStore genesis() {
    HeapAccountStore store = new HeapAccountStore(1000);
    credit(store);
    return store;
  }

  private static void credit(AccountStore store) {
    LedgerFixture opening = new LedgerFixture(store);
    for (int i = 0; i < ACCOUNTS; i++) {
      opening.credit(account(i), i % 2 == 0 ? USD : EUR, 10_000);
    }
  }

  private StateRebuilder rebuild() {
    return new StateRebuilder(
        journalDisk, IDENTITY, snapshots, LedgerFixture::open, () -> RebuildTest::credit);
  }

  private StateRebuilder.RebuiltState at(long position, RecordingProgress progress)
      throws IOException {
    return rebuild().rebuildAt(position, () -> new HeapAccountStore(1000), progress);
  }

  @Test
  void withdrawalEndedUnderEarlierVersionCanBeSuperseded() throws IOException {
    SigningKey payer = TestCommittee.key(1);
    SigningKey gateway = TestCommittee.key(50);
    TestCommittee committee = TestCommittee.of(1, 1, 1, 1).withGateways(gateway.publicKey());
    Issuers issuers = Issuers.of(List.of(gateway.publicKey()));
    StateRebuilder rebuild =
        new StateRebuilder(
            journalDisk,
            IDENTITY,
            snapshots,
            store -> LedgerFixture.open(store, issuers),
            () -> store -> new LedgerFixture(store, issuers).credit(payer.publicKey(), USD, 1000));
    WithdrawalCertificate withdrawal =
        committee.certificate(committee.withdrawal(payer, 400, 0), 0, 1, 2);
    journal.appendExecution(new UnsafeBuffer(withdrawal.toBytes()), 0, withdrawal.encodedLength());
    for (Outcome outcome : List.of(Outcome.SETTLED, Outcome.VOIDED)) {
      Settlement receipt = Settlement.sign(gateway, committee.context(), 0, outcome, withdrawal, 7);
      journal.appendSettlement(
          new UnsafeBuffer(receipt.block()), 0, new UnsafeBuffer(receipt.digest().toBytes()));
    }
    journal.commit();
    StateRebuilder.RebuiltState expected =
        rebuild.rebuildAt(3, () -> new HeapAccountStore(1000), new RecordingProgress());

    StateRebuilder.RebuiltState settled =
        rebuild.rebuildAt(2, () -> new HeapAccountStore(1000), new RecordingProgress());
    AccountStore withoutReceipts = new HeapAccountStore(1000);
    settled
        .store()
        .forEach((account, offset, slot, record) -> {
          if (slot != AccountStore.RECEIPT_SLOT) {
            withoutReceipts.store(account, offset, slot, record);
          }
        });
    snapshots.write(withoutReceipts, 2, StateDigest.of(withoutReceipts));

    StateRebuilder.RebuiltState migrated =
        rebuild.rebuildAt(3, () -> new HeapAccountStore(1000), new RecordingProgress());
    assertEquals(2, migrated.snapshotPosition());
    assertEquals(1, migrated.ledger().withdrawals().conflicts());
    assertEquals(
        LedgerState.of(expected.ledger(), expected.store()),
        LedgerState.of(migrated.ledger(), migrated.store()));
  }

  private void vote(TestOrder order) {
    authority.vote(order);
    if (authority.verdict.hasChanged()) {
      long position = journal.appendVote(OrderKind.TRANSFER, new UnsafeBuffer(order.toBytes()), 0);
      assertEquals(authority.ledger.journalPosition(), position);
    }
  }

  private void execute(TestOrder order) {
    authority.execute(order);
    if (authority.verdict.hasChanged()) {
      byte[] certificate = certificate(order);
      long position = journal.appendExecution(new UnsafeBuffer(certificate), 0, certificate.length);
      assertEquals(authority.ledger.journalPosition(), position);
    }
  }

  /** Returns a certificate with one fake vote; the journal does not check the quorum. */
  private static byte[] certificate(TestOrder order) {
    TransferOrder transfer = TransferOrder.read(new UnsafeBuffer(order.toBytes()), 0);
    SignedLeaf vote = new SignedLeaf(0, 0, 1, Signature.of(new byte[Signature.BYTES]), List.of());
    return new TransferCertificate(EPOCH, transfer, List.of(vote)).toBytes();
  }

  private static TestOrder randomOrder(SplittableRandom random, LedgerFixture authority) {
    PublicKey sender = account(random.nextInt(ACCOUNTS));
    long next = authority.read(sender).nextSequenceNumber();
    int token = random.nextInt(4) == 0 ? EUR : USD;
    return new TestOrder(
        sender,
        account(random.nextInt(2 * ACCOUNTS)),
        token,
        random.nextInt(1, 300),
        next,
        TestOrder.NOW,
        random.nextInt(2));
  }

  @Test
  void rebuildsSameStateFromGenesisAndAnySnapshot() throws IOException {
    SplittableRandom random = Seed.splittable();
    List<LedgerState> states = new ArrayList<>();
    states.add(authority.state());
    for (int step = 0; step < 3_000; step++) {
      TestOrder order = randomOrder(random, authority);
      if (random.nextInt(3) > 0) {
        vote(order);
      } else {
        execute(order);
      }
      if (authority.verdict.hasChanged()) {
        states.add(authority.state());
      }
      if (random.nextInt(20) == 0) {
        journal.commit();
      }
      if (random.nextInt(300) == 0) {
        journal.rotate();
        journal.commit();
        snapshot(random.nextLong(journal.durablePosition() + 1));
      }
    }
    journal.commit();
    for (int round = 0; round < 50; round++) {
      int position = random.nextInt(states.size());
      RecordingProgress progress = new RecordingProgress();
      StateRebuilder.RebuiltState built = at(position, progress);
      assertEquals(states.get(position), LedgerState.of(built.ledger(), built.store()));
      assertTrue(built.snapshotPosition() <= position);
      assertEquals(List.of(), progress.skipped);
    }
  }

  private void snapshot(long position) throws IOException {
    StateRebuilder.RebuiltState built = at(position, new RecordingProgress());
    snapshots.write(built.store(), position, StateRebuilder.digestOf(built.ledger()));
  }

  @Test
  void fallsBackToOlderSnapshotWhenNewestIsCorrupt() throws IOException {
    for (int i = 0; i < 4; i++) {
      execute(pay(account(0), account(2), 1, i));
    }
    journal.commit();
    snapshot(1);
    snapshot(2);
    snapshot(3);
    corrupt(3, 300);
    RecordingProgress progress = new RecordingProgress();
    assertEquals(2, at(4, progress).snapshotPosition());
    assertEquals(List.of(3L), progress.skipped);
    corrupt(2, 0);
    corrupt(1, 0);
    StateRebuilder.RebuiltState built = at(4, new RecordingProgress());
    assertEquals(StateRebuilder.RebuiltState.FROM_GENESIS, built.snapshotPosition());
    assertEquals(authority.state(), LedgerState.of(built.ledger(), built.store()));
  }

  private void corrupt(long position, int offset) throws IOException {
    Path file = snapshotFolder.resolve("%020d.snapshot".formatted(position));
    byte[] bytes = Files.readAllBytes(file);
    bytes[offset] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void prunedJournalRequiresValidCoveringSnapshot() throws IOException {
    for (int i = 0; i < 4; i++) {
      execute(pay(account(0), account(2), 1, i));
      journal.rotate();
      journal.commit();
      snapshot(i + 1);
    }
    journalDisk.delete("%020d.journal".formatted(1));
    journalDisk.delete("%020d.journal".formatted(2));
    for (long position = 2; position <= 4; position++) {
      assertEquals(position, at(position, new RecordingProgress()).snapshotPosition());
    }
    corrupt(4, 300);
    corrupt(3, 300);
    RecordingProgress progress = new RecordingProgress();
    StateRebuilder.RebuiltState built = at(4, progress);
    assertEquals(2, built.snapshotPosition());
    assertEquals(List.of(4L, 3L), progress.skipped);
    assertEquals(authority.state(), LedgerState.of(built.ledger(), built.store()));
    corrupt(2, 300);
    assertMissing("no later snapshot is usable");
    for (long position = 2; position <= 4; position++) {
      Files.delete(snapshotFolder.resolve("%020d.snapshot".formatted(position)));
    }
    assertMissing("there is no snapshot at position 2 or later");
  }

  /** The snapshot at position 1 exists and is valid, but is too old. */
  private void assertMissing(String why) {
    SegmentsMissingException missing =
        assertThrows(SegmentsMissingException.class, () -> at(4, new RecordingProgress()));
    String message = String.valueOf(missing.getMessage());
    assertTrue(message.contains(why), message);
    assertTrue(message.contains("positions 1 to 2 of the journal are missing"), message);
  }

  @Test
  void rejectsSnapshotOfDifferentHistory() throws IOException {
    execute(pay(account(0), account(2), 1, 0));
    execute(pay(account(0), account(2), 1, 1));
    journal.commit();
    LedgerFixture other = new LedgerFixture(genesis());
    other.execute(pay(account(0), account(2), 5, 0));
    other.execute(pay(account(0), account(2), 5, 1));
    // Simulates a snapshot of a different journal before position 2.
    snapshots.write(other.store, 1, StateDigest.of(other.store));
    RecordingProgress progress = new RecordingProgress();
    assertEquals(StateRebuilder.RebuiltState.FROM_GENESIS, at(2, progress).snapshotPosition());
    assertEquals(List.of(1L), progress.skipped, "its records are of a later position");

    LedgerFixture third = new LedgerFixture(genesis());
    third.execute(pay(account(2), account(0), 5, 0));
    snapshots.write(third.store, 1, StateDigest.of(third.store));
    ReplayException refusal =
        assertThrows(ReplayException.class, () -> at(2, new RecordingProgress()));
    assertTrue(String.valueOf(refusal.getMessage()).contains("record 2"), refusal.getMessage());
  }
}

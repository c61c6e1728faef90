package io.meshpay.state.rules;

import static io.meshpay.state.rules.TestOrder.EUR;
import static io.meshpay.state.rules.TestOrder.USD;
import static io.meshpay.state.rules.TestOrder.account;
import static io.meshpay.state.rules.TestOrder.pay;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.snapshot.LedgerCopy;
import io.meshpay.state.snapshot.LedgerCorruptException;
import io.meshpay.state.snapshot.Snapshot;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares snapshots of a changing ledger, entry by entry, with a replay of its changes. {@link
 * TestShard} does the same for withdrawals, thaws and credits.
 */
final class LedgerCopyTest {
  private static final int FUNDED = 200;
  private static final int ENTRIES_MAX = 10_000;
  private static final JournalIdentity IDENTITY =
      new JournalIdentity(1, Digest.of(new byte[Digest.BYTES]), account(1000));

  private final SplittableRandom random = Seed.splittable();
  private final SimulatedDisk disk = new SimulatedDisk(random.split());
  private final SnapshotStore snapshots = new SnapshotStore(disk, IDENTITY);
  private final HeapAccountStore backing = new HeapAccountStore(ENTRIES_MAX);

  /** The cache holds a part of the entries, so that some are evicted during every copy. */
  private final WriteBackAccountStore store =
      new WriteBackAccountStore(backing, 64 << random.nextInt(4));

  private final LedgerFixture live = genesis(store);

  private final List<Consumer<Ledger>> journal = new ArrayList<>();

  private static LedgerFixture genesis(AccountStore store) {
    LedgerFixture opened = new LedgerFixture(store);
    for (int i = 0; i < FUNDED; i++) {
      opened.credit(account(i), i % 2 == 0 ? USD : EUR, 10_000);
    }
    return opened;
  }

  /** Votes for or executes a random order, which may create an account or a token's entry. */
  private void change() {
    PublicKey payer = account(random.nextInt(FUNDED));
    PublicKey payee = account(random.nextInt(random.nextInt(8) == 0 ? 3 * FUNDED : FUNDED));
    TestOrder order =
        pay(payer, payee, random.nextInt(1, 50), live.read(payer).nextSequenceNumber())
            .in(random.nextBoolean() ? USD : EUR);
    long position = live.ledger.journalPosition();
    boolean isVote = random.nextBoolean();
    if (isVote) {
      live.vote(order);
    } else {
      live.execute(order);
    }
    if (live.ledger.journalPosition() > position) {
      journal.add(
          isVote
              ? ledger -> ledger.restoreVote(order.decoder())
              : ledger -> ledger.restoreExecution(order.decoder()));
    }
  }

  private void change(int times) {
    for (int i = 0; i < times; i++) {
      change();
    }
  }

  private LedgerState replay(long position) {
    LedgerFixture replayed = genesis(new HeapAccountStore(ENTRIES_MAX));
    journal.subList(0, (int) position).forEach(change -> change.accept(replayed.ledger));
    return replayed.state();
  }

  private void assertEqualsReplay(Snapshot snapshot) throws IOException {
    AccountStore loaded = new HeapAccountStore(ENTRIES_MAX);
    assertEquals(snapshot, snapshots.load(snapshot.position(), loaded, _ -> {}));
    assertEquals(replay(snapshot.position()), new LedgerFixture(loaded).state());
    assertEquals(replay(journal.size()), live.state(), "the copy has changed the ledger");
    store.forEach((_, _, _, _) -> {});
    assertFalse(store.isCorrupt());
  }

  private void assertNoSnapshot(LedgerCopy copy, String reason) throws IOException {
    IOException failure =
        assertThrows(IOException.class, () -> copy.write(snapshots, () -> copy.scan(50)));
    assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure.getMessage());
    assertEquals(List.of(), disk.list());
  }

  @Test
  @Tag("slow")
  void snapshotEqualsReplayWhileChangesContinue() throws IOException {
    for (int round = 0; round < 12 * Seed.ROUNDS; round++) {
      change(random.nextInt(1, 200));
      // Half of the buffer takes the three entries of each of six changes.
      LedgerCopy copy = new LedgerCopy(live.ledger, store, random.nextInt(40, 100));
      assertEquals(journal.size(), copy.position());
      assertEqualsReplay(
          copy.write(
              snapshots,
              () -> {
                change(random.nextInt(4));
                copy.scan(random.nextInt(random.nextBoolean() ? 4 : 200));
                change(random.nextInt(4));
              }));
    }
  }

  @Test
  @Tag("slow")
  void anotherThreadWritesTheSnapshot() throws Exception {
    for (int round = 0; round < 5; round++) {
      change(100);
      LedgerCopy copy = new LedgerCopy(live.ledger, store, ENTRIES_MAX);
      FutureTask<Snapshot> written = new FutureTask<>(() -> copy.write(snapshots, Thread::yield));
      Thread.ofPlatform().start(written);
      for (int i = 0; i < 300; i++) {
        change();
        copy.scan(1);
      }
      copy.scan(ENTRIES_MAX);
      assertEqualsReplay(written.get());
    }
  }

  @Test
  void overflowPreventsTheSnapshotButNotTheChanges() throws IOException {
    LedgerCopy copy = new LedgerCopy(live.ledger, store, 8);
    change(200);
    assertNoSnapshot(copy, "changed faster");
    LedgerCopy next = new LedgerCopy(live.ledger, store, 8);
    assertEqualsReplay(next.write(snapshots, () -> next.scan(50)));
  }

  @Test
  void newCopyAbortsThePreviousOne() throws IOException {
    LedgerCopy abandoned = new LedgerCopy(live.ledger, store, ENTRIES_MAX);
    change(20);
    LedgerCopy copy = new LedgerCopy(live.ledger, store, ENTRIES_MAX);
    change(20);
    abandoned.scan(ENTRIES_MAX);
    assertEqualsReplay(copy.write(snapshots, () -> copy.scan(50)));
  }

  @Test
  void balanceThatTheLedgerDidNotWritePreventsTheSnapshot() throws IOException {
    AccountRecord emptied = new AccountRecord();
    emptied.reset(USD);
    store.store(TestOrder.buffer(account(0)), 0, AccountStore.HEAD_SLOT, emptied);
    assertNoSnapshot(new LedgerCopy(live.ledger, store, 64), "do not match");
  }

  /** The state digest covers neither a lost vote nor a vote for a different order. */
  @Test
  void corruptedVotePreventsTheSnapshot() throws IOException {
    WriteBackAccountStore oneCell = new WriteBackAccountStore(new HeapAccountStore(ENTRIES_MAX), 1);
    LedgerFixture voted = genesis(oneCell);
    voted.vote(pay(account(0), account(1), 5, 0).in(USD));
    HeapAccountStore memory = new HeapAccountStore(ENTRIES_MAX);
    oneCell.forEach(memory::store);
    WriteBackAccountStore reopened = new WriteBackAccountStore(memory, 1);
    Ledger ledger = new LedgerFixture(reopened).ledger;
    List<Consumer<AccountRecord>> faults =
        List.of(
            AccountRecord::clearPending,
            record -> record.buffer().putLong(AccountRecord.PENDING_AMOUNT_OFFSET, 4));
    for (Consumer<AccountRecord> fault : faults) {
      AccountRecord record = new AccountRecord();
      assertTrue(oneCell.load(TestOrder.buffer(account(0)), 0, AccountStore.HEAD_SLOT, record));
      assertTrue(record.hasPending());
      fault.accept(record);
      memory.store(TestOrder.buffer(account(0)), 0, AccountStore.HEAD_SLOT, record);
      assertNoSnapshot(new LedgerCopy(ledger, reopened, 64), "do not match");
    }
  }

  @Test
  void entryThatTheMapHasLostIsReportedAsCorruption() throws IOException {
    AtomicReference<AccountStore> memory = new AtomicReference<>(new HeapAccountStore(ENTRIES_MAX));
    AccountStore replaceable =
        (AccountStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {AccountStore.class},
                (_, method, arguments) -> method.invoke(memory.get(), arguments));
    WriteBackAccountStore oneCell = new WriteBackAccountStore(replaceable, 1);
    LedgerCopy copy = new LedgerCopy(genesis(oneCell).ledger, oneCell, 64);
    memory.set(new HeapAccountStore(ENTRIES_MAX));

    Exception corrupt =
        assertThrows(
            LedgerCorruptException.class, () -> copy.write(snapshots, () -> copy.scan(50)));
    assertTrue(String.valueOf(corrupt.getCause()).endsWith("has lost entry 0"));
    assertEquals(List.of(), disk.list());
  }

  @Test
  void entryThatTheCopyMissesPreventsTheSnapshot() throws IOException {
    backing.store(TestOrder.buffer(account(FUNDED)), 0, USD, new AccountRecord());
    assertNoSnapshot(new LedgerCopy(live.ledger, store, 64), "entries it counts");
  }
}

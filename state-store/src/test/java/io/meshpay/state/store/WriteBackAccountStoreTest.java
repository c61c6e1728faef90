package io.meshpay.state.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.sbe.OrderKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a tiny cache, so that entries are evicted constantly. */
@Tag("slow")
final class WriteBackAccountStoreTest extends AccountStoreContract {
  private static final DirectBuffer ACCOUNT = new UnsafeBuffer(new byte[32]);

  @TempDir Path folder;
  private int files;

  @Override
  AccountStore open(long entriesMax) throws IOException {
    Path file = folder.resolve(files++ + ".map");
    return new WriteBackAccountStore(ChronicleAccountStore.open(file.toFile(), entriesMax), 8);
  }

  private static AccountRecord record(long number) {
    AccountRecord record = new AccountRecord();
    record.nextSequenceNumber(number);
    return record;
  }

  private static long number(AccountStore store) {
    AccountRecord record = new AccountRecord();
    assertTrue(store.load(ACCOUNT, 0, 0, record));
    return record.nextSequenceNumber();
  }

  @Test
  void repeatedAccessHitsBackingStoreOnce() {
    CountingStore below = new CountingStore();
    WriteBackAccountStore store = new WriteBackAccountStore(below, 8);
    store.store(ACCOUNT, 0, 0, record(0));
    for (int i = 1; i <= 100; i++) {
      assertEquals(i - 1, number(store));
      store.store(ACCOUNT, 0, 0, record(i));
    }
    assertEquals(0, below.loads);
    assertEquals(1, below.stores);
    assertEquals(0, number(below));
    List<Long> visited = new ArrayList<>();
    store.forEach((account, offset, slot, record) -> visited.add(record.nextSequenceNumber()));
    assertEquals(List.of(100L), visited);
    assertEquals(1, below.stores);
  }

  /** The cache has more cells than one part scans. */
  @Test
  void visitsPendingOrdersInParts() {
    int accounts = 3000;
    WriteBackAccountStore store =
        new WriteBackAccountStore(new HeapAccountStore(accounts), 1 << 13);
    for (int i = 0; i < accounts; i++) {
      AccountRecord record = record(i);
      record.pendingKind(i % 2 == 0 ? OrderKind.TRANSFER : OrderKind.NONE);
      store.store(
          new UnsafeBuffer(ByteBuffer.allocate(32).putLong(0, new SplittableRandom(i).nextLong())),
          0,
          0,
          record);
    }
    Set<Long> seen = new HashSet<>();
    int parts = 0;
    int part = 0;
    do {
      part =
          store.forEachPending(
              part, (account, offset, slot, record) -> seen.add(record.nextSequenceNumber()));
      parts++;
    } while (part != 0);
    assertEquals(4, parts);
    assertTrue(seen.stream().allMatch(number -> number % 2 == 0));
    assertTrue(seen.size() > accounts / 2 * 9 / 10, "but for those displaced: " + seen.size());
  }

  @Test
  void closeWritesBackAndClosesBackingStore() {
    CountingStore below = new CountingStore();
    WriteBackAccountStore store = new WriteBackAccountStore(below, 8);
    store.store(ACCOUNT, 0, 0, record(0));
    store.store(ACCOUNT, 0, 0, record(7));
    assertEquals(0, number(below));
    store.close();
    assertEquals(7, number(below));
    assertEquals(1, below.closes);
  }

  @Test
  void cacheSizeMustBePowerOfTwo() {
    CountingStore below = new CountingStore();
    for (int places : new int[] {-8, 0, 3, 1 << 23}) {
      assertThrows(IllegalArgumentException.class, () -> new WriteBackAccountStore(below, places));
    }
  }

  private static final class CountingStore implements AccountStore {
    private final HeapAccountStore store = new HeapAccountStore(100);
    private int loads;
    private int stores;
    private int closes;

    @Override
    public boolean load(DirectBuffer account, int offset, int slot, AccountRecord into) {
      loads++;
      return store.load(account, offset, slot, into);
    }

    @Override
    public void store(DirectBuffer account, int offset, int slot, AccountRecord record) {
      stores++;
      store.store(account, offset, slot, record);
    }

    @Override
    public long entries() {
      return store.entries();
    }

    @Override
    public long entriesMax() {
      return store.entriesMax();
    }

    @Override
    public void forEach(Visitor visitor) {
      store.forEach(visitor);
    }

    @Override
    public int copyAccounts(byte[] keys) {
      return store.copyAccounts(keys);
    }

    @Override
    public void close() {
      closes++;
    }
  }
}

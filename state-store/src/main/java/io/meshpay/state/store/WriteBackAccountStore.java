package io.meshpay.state.store;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.memory.TableMemory;
import io.meshpay.protocol.value.PublicKey;
import java.security.SecureRandom;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A write-back cache of recently used entries in front of another account store. Entries are
 * written back on eviction or close. A payment uses each of its two accounts twice within
 * milliseconds, and busy accounts are used more often; the backing store sees one load and at most
 * one write.
 *
 * <p>Delayed writes add no risk: the backing store is an index that is reused only after a clean
 * stop, which closes this cache, and is otherwise rebuilt from the journal.
 *
 * <p>Each entry hashes to two cells and occupies at most one. If both are occupied, it evicts one
 * of them, alternating. At 50% load, 2% of accesses find their entry evicted, compared with 22% for
 * one cell per entry (simulated with uniform access). The hash is keyed with a secret, so an
 * attacker cannot choose keys that evict a particular account.
 *
 * <p>New entries are written through immediately, so the backing store's entry count is always
 * correct. Their keys are also listed in {@link EntryKeys}, so that scans and {@linkplain StoreCopy
 * copies} can read every entry where it is, without writing back or evicting any.
 *
 * <table>
 *  <caption>A cell</caption> <tr><th>offset</th><th>bytes</th><th>field</th></tr> <tr><td>0</td><td>32</td><td>account</td></tr> <tr><td>32</td><td>4</td><td>slot</td></tr> <tr><td>36</td><td>4</td><td>bits 0 and 1: 0 free, 1 clean, 2 dirty; the others: the ordinal plus 1, or 0 if it is not known yet</td></tr> <tr><td>40</td><td>192</td><td>record, as written by {@link AccountRecord#write}</td></tr> <tr><td>232</td><td>24</td><td>unused</td></tr>
 * </table>
 *
 * <p>An account without a pending order uses only the first 96 bytes: two CPU cache lines instead
 * of four.
 */
public final class WriteBackAccountStore implements AccountStore {
  /** The default number of cells: 16 MiB. */
  public static final int CACHE_CELLS_DEFAULT = 1 << 16;

  /** The maximum number of cells: 1 GiB. */
  public static final int CACHE_CELLS_MAX = 1 << 22;

  private static final int ACCOUNT_BYTES = 32;
  private static final int SLOT_OFFSET = 32;
  private static final int STATE_OFFSET = 36;
  private static final int RECORD_OFFSET = 40;
  private static final int CELL_BYTES = 256;
  private static final int LINE_BYTES = 64;

  /** Scanning one part takes about 30 µs. */
  private static final int CELLS_PER_PART = 1 << 11;

  /** How many entries are prefetched at once, so that their CPU cache misses overlap. */
  private static final int PREFETCH_ENTRIES_MAX = 128;

  /** The remaining 30 bits hold any ordinal, because a store has at most 200 million entries. */
  private static final int STATE_BITS = 2;

  private static final int STATE_MASK = (1 << STATE_BITS) - 1;
  private static final int FREE = 0;
  private static final int CLEAN = 1;
  private static final int DIRTY = 2;

  private final AccountStore backingStore;
  private final UnsafeBuffer cells;
  private final int mask;
  private final long secret = new SecureRandom().nextLong();
  private final AccountRecord evicted = new AccountRecord();
  private final AccountRecord pending = new AccountRecord();
  private final AccountRecord visited = new AccountRecord();
  private final AccountRecord replaced = new AccountRecord();
  private final EntryKeys keys;

  /** The sum of the {@link EntryChecksum}s of all entries. */
  private long checksum;

  private boolean isSecondNext;
  private boolean isCorrupt;
  private @Nullable StoreCopy copy;

  /** Allocated for the first copy and reused by later ones. */
  private @Nullable UnsafeBuffer copyBuffer;

  // The accounts to prefetch: their first eight bytes, their cells and the last line to read.
  private final long[] wantedPrefixes = new long[PREFETCH_ENTRIES_MAX];
  private final int[] wantedCells = new int[PREFETCH_ENTRIES_MAX];
  private final int[] wantedSecondCells = new int[PREFETCH_ENTRIES_MAX];
  private final int[] wantedLastLines = new int[PREFETCH_ENTRIES_MAX];
  private int wanted;

  /** Consumes the prefetch reads, so that the compiler does not eliminate them. */
  @SuppressWarnings("UnusedVariable")
  private long fetched;

  /**
   * @param backingStore the backing store, used only through this cache and closed with it
   * @param cells the number of cached entries, a power of two up to {@link #CACHE_CELLS_MAX}; each
   *     takes 256 bytes
   */
  public WriteBackAccountStore(AccountStore backingStore, int cells) {
    if (!BitUtil.isPowerOfTwo(cells) || cells > CACHE_CELLS_MAX) {
      throw new IllegalArgumentException(
          "invalid cache size " + cells + ": expected a power of two up to 2^22");
    }
    this.backingStore = backingStore;
    mask = cells - 1;
    this.cells = new UnsafeBuffer(TableMemory.allocate((long) cells * CELL_BYTES).asByteBuffer());
    SecureRandom random = new SecureRandom();
    keys =
        new EntryKeys(backingStore.entriesMax(), new SipHash(random.nextLong(), random.nextLong()));
    backingStore.forEach((account, offset, slot, record) -> {
      var _ = keys.add(account, offset, slot);
      checksum += EntryChecksum.of(account, offset, slot, record);
    });
  }

  @Override
  public boolean load(DirectBuffer account, int offset, int slot, AccountRecord into) {
    if (read(account, offset, slot, into)) {
      return true;
    }
    if (!backingStore.load(account, offset, slot, into)) {
      return false;
    }
    insert(account, offset, slot, into, EntryKeys.ABSENT);
    return true;
  }

  /**
   * Only notes the account. Java has no prefetch instruction, and ordinary reads overlap their
   * cache misses only in a tight loop, which therefore runs for all noted accounts before the next
   * lookup.
   */
  @Override
  public void prefetch(DirectBuffer account, int offset, boolean withPendingOrder) {
    if (wanted == PREFETCH_ENTRIES_MAX) {
      fetchWanted();
    }
    long hash = hash(account, offset, HEAD_SLOT);
    wantedPrefixes[wanted] = account.getLong(offset);
    wantedCells[wanted] = firstCell(hash);
    wantedSecondCells[wanted] = secondCell(hash);
    wantedLastLines[wanted] = withPendingOrder ? CELL_BYTES - LINE_BYTES : LINE_BYTES;
    wanted++;
  }

  /**
   * Reads the start of each first cell, and then the used lines of the cell that seems to match.
   */
  private void fetchWanted() {
    int count = wanted;
    wanted = 0;
    for (int i = 0; i < count; i++) {
      wantedPrefixes[i] ^= cells.getLong(wantedCells[i]);
    }
    long sum = 0;
    for (int i = 0; i < count; i++) {
      // Selects without a branch, because a misprediction would discard the reads in flight.
      int isSecond = (int) ((wantedPrefixes[i] | -wantedPrefixes[i]) >> (Long.SIZE - 1));
      int cell = wantedCells[i] ^ ((wantedCells[i] ^ wantedSecondCells[i]) & isSecond);
      int last = cell + wantedLastLines[i];
      sum += cells.getLong(cell) + cells.getLong(cell + LINE_BYTES);
      sum += cells.getLong(last - LINE_BYTES) + cells.getLong(last);
    }
    fetched = sum;
  }

  @Override
  public void store(DirectBuffer account, int offset, int slot, AccountRecord record) {
    StoreCopy active = activeCopy();
    if (active != null) {
      active.preserve(ordinal(account, offset, slot));
    }
    if (!replace(account, offset, slot, record)) {
      int known = keys.size();
      int ordinal = keys.add(account, offset, slot);
      if (ordinal < known && backingStore.load(account, offset, slot, replaced)) {
        checksum -= EntryChecksum.of(account, offset, slot, replaced);
      }
      checksum += EntryChecksum.of(account, offset, slot, record);
      backingStore.store(account, offset, slot, record);
      insert(account, offset, slot, record, ordinal);
    }
  }

  /** Replaces an entry if it is cached; returns whether it was. */
  private boolean replace(DirectBuffer account, int offset, int slot, AccountRecord record) {
    int cell = find(account, offset, slot);
    if (cell < 0) {
      return false;
    }
    checksum +=
        EntryChecksum.of(account, offset, slot, record)
            - EntryChecksum.of(account, offset, slot, cells, cell + RECORD_OFFSET);
    record.write(cells, cell + RECORD_OFFSET);
    putState(cell, DIRTY, cachedOrdinal(cell));
    return true;
  }

  /**
   * Returns an entry's ordinal, or {@link EntryKeys#ABSENT}. A copy needs it for every write, and a
   * lookup costs several CPU cache misses, so the entry's cell remembers it.
   */
  private int ordinal(DirectBuffer account, int offset, int slot) {
    int cell = find(account, offset, slot);
    if (cell < 0) {
      return keys.ordinal(account, offset, slot);
    }
    if (cachedOrdinal(cell) == EntryKeys.ABSENT) {
      putState(cell, state(cell), keys.ordinal(account, offset, slot));
    }
    return cachedOrdinal(cell);
  }

  private int state(int cell) {
    return cells.getInt(cell + STATE_OFFSET) & STATE_MASK;
  }

  private int cachedOrdinal(int cell) {
    return (cells.getInt(cell + STATE_OFFSET) >>> STATE_BITS) - 1;
  }

  private void putState(int cell, int state, int ordinal) {
    cells.putInt(cell + STATE_OFFSET, ((ordinal + 1) << STATE_BITS) | state);
  }

  /** Reads an entry if it is cached; returns whether it was. */
  private boolean read(DirectBuffer account, int offset, int slot, AccountRecord into) {
    int cell = find(account, offset, slot);
    if (cell < 0) {
      return false;
    }
    into.read(cells, cell + RECORD_OFFSET);
    return true;
  }

  /** Returns the offset of the entry's cell, or −1 if it is not cached. */
  private int find(DirectBuffer account, int offset, int slot) {
    if (wanted > 0) {
      fetchWanted();
    }
    long hash = hash(account, offset, slot);
    int first = firstCell(hash);
    if (holds(first, account, offset, slot)) {
      return first;
    }
    int second = secondCell(hash);
    return holds(second, account, offset, slot) ? second : -1;
  }

  private long hash(DirectBuffer account, int offset, int slot) {
    return (account.getLong(offset) ^ slot ^ secret) * 0x9E3779B97F4A7C15L;
  }

  private int firstCell(long hash) {
    return (int) (hash >>> 32 & mask) * CELL_BYTES;
  }

  /** Uses hash bits that are independent of the first cell for every cache size. */
  private int secondCell(long hash) {
    return (int) (hash >>> 10 & mask) * CELL_BYTES;
  }

  private boolean holds(int cell, DirectBuffer account, int offset, int slot) {
    return cells.getLong(cell) == account.getLong(offset)
        && !isFree(cell)
        && cells.getInt(cell + SLOT_OFFSET) == slot
        && ByteRanges.areEqual32(cells, cell, account, offset);
  }

  private int chooseCell(long hash) {
    int first = firstCell(hash);
    int second = secondCell(hash);
    if (isFree(first)) {
      return first;
    }
    if (isFree(second)) {
      return second;
    }
    isSecondNext = !isSecondNext;
    return isSecondNext ? second : first;
  }

  private boolean isFree(int cell) {
    return state(cell) == FREE;
  }

  private void insert(
      DirectBuffer account, int offset, int slot, AccountRecord record, int ordinal) {
    int cell = chooseCell(hash(account, offset, slot));
    writeBack(cell);
    cells.putBytes(cell, account, offset, ACCOUNT_BYTES);
    cells.putInt(cell + SLOT_OFFSET, slot);
    putState(cell, CLEAN, ordinal);
    record.write(cells, cell + RECORD_OFFSET);
  }

  private void writeBack(int cell) {
    if (state(cell) == DIRTY) {
      evicted.read(cells, cell + RECORD_OFFSET);
      backingStore.store(cells, cell, cells.getInt(cell + SLOT_OFFSET), evicted);
      putState(cell, CLEAN, cachedOrdinal(cell));
    }
  }

  private void writeBackAll() {
    for (int cell = 0; cell < cells.capacity(); cell += CELL_BYTES) {
      writeBack(cell);
    }
  }

  @Override
  public long entries() {
    return backingStore.entries();
  }

  @Override
  public long entriesMax() {
    return backingStore.entriesMax();
  }

  @Override
  public void forEach(Visitor visitor) {
    long sum = 0;
    for (int ordinal = 0; ordinal < keys.size(); ordinal++) {
      prefetchAfter(ordinal);
      visit(ordinal, visitor);
      sum +=
          EntryChecksum.of(keys.buffer(ordinal), keys.offset(ordinal), keys.slot(ordinal), visited);
    }
    isCorrupt |= sum != checksum;
  }

  @Override
  public boolean isCorrupt() {
    return isCorrupt;
  }

  /** Prefetches the next entries of a scan. Call it for every ordinal. */
  void prefetchAfter(int ordinal) {
    if (ordinal % PREFETCH_ENTRIES_MAX == 0) {
      for (int next = ordinal;
          next < Math.min(ordinal + PREFETCH_ENTRIES_MAX, keys.size());
          next++) {
        prefetch(keys.buffer(next), keys.offset(next), false);
      }
    }
  }

  /** Visits one entry without changing the cache. */
  void visit(int ordinal, Visitor visitor) {
    DirectBuffer account = keys.buffer(ordinal);
    int offset = keys.offset(ordinal);
    int slot = keys.slot(ordinal);
    if (!read(account, offset, slot, visited)
        && !backingStore.load(account, offset, slot, visited)) {
      throw new IllegalStateException("the account map has lost entry " + ordinal);
    }
    visitor.entry(account, offset, slot, visited);
  }

  /**
   * Starts a copy of the current entries, and aborts any earlier copy, whose reader must have
   * stopped.
   *
   * @param bufferEntries how many copied entries may wait for the reader
   */
  public StoreCopy startCopy(int bufferEntries) {
    if (copy != null) {
      copy.abort();
    }
    int bytes = Math.multiplyExact(bufferEntries, StoreCopy.ENTRY_BYTES);
    if (copyBuffer == null || copyBuffer.capacity() != bytes) {
      copyBuffer = new UnsafeBuffer(TableMemory.allocate(bytes).asByteBuffer());
    }
    copy = new StoreCopy(this, keys.size(), checksum, copyBuffer);
    return copy;
  }

  private @Nullable StoreCopy activeCopy() {
    return copy != null && copy.isActive() ? copy : null;
  }

  /**
   * Visits only cached entries, which include all recent votes. Reads one CPU cache line per cell.
   */
  @Override
  public int forEachPending(int part, Visitor visitor) {
    int first = part * CELLS_PER_PART;
    int end = Math.min(first + CELLS_PER_PART, mask + 1);
    for (int i = first; i < end; i++) {
      int cell = i * CELL_BYTES;
      if (!isFree(cell) && AccountRecord.hasPending(cells, cell + RECORD_OFFSET)) {
        pending.read(cells, cell + RECORD_OFFSET);
        visitor.entry(cells, cell, cells.getInt(cell + SLOT_OFFSET), pending);
      }
    }
    return end > mask ? 0 : part + 1;
  }

  @Override
  public int copyAccounts(byte[] into) {
    int copied = 0;
    for (int i = 0; i < keys.size() && copied < into.length / PublicKey.BYTES; i++) {
      if (keys.slot(i) == HEAD_SLOT) {
        keys.buffer(i).getBytes(keys.offset(i), into, copied++ * PublicKey.BYTES, PublicKey.BYTES);
      }
    }
    return copied;
  }

  @Override
  public void close() {
    writeBackAll();
    backingStore.close();
  }

  @Override
  public void discard() {
    backingStore.discard();
  }
}

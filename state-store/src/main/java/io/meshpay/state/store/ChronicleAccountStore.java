package io.meshpay.state.store;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.Preallocation;
import io.meshpay.state.disk.PrivateMapping;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.stream.Stream;
import net.openhft.chronicle.core.pool.ClassAliasPool;
import net.openhft.chronicle.hash.impl.VanillaChronicleHash;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An off-heap account store backed by a Chronicle Map. It is not durable: with a memory-mapped
 * file, its contents survive only a clean stop. Without a file, the contents are lost on close, but
 * the kernel has no dirty pages to write. Loads and stores do not allocate.
 *
 * <p>The file initially takes about entriesMax times 250 bytes. It grows in steps of that size when
 * the store needs reserve capacity beyond entriesMax.
 *
 * <p>The map has a single segment, because only one thread uses it. With many segments, an attacker
 * could craft account keys that all fall into one segment and fill the map long before it holds
 * entriesMax entries.
 *
 * <p>A reserved key, {@link #DESCRIPTION_SLOT} of the zero account, holds the file's layout version
 * and entriesMax.
 */
public final class ChronicleAccountStore implements AccountStore {
  /** The largest allowed entriesMax. */
  public static final long ENTRIES_MAX_LIMIT = 100_000_000;

  private static final int LAYOUT = 1;
  private static final int DESCRIPTION_SLOT = -1;
  private static final int DESCRIPTION_LAYOUT_OFFSET = 0;
  private static final int DESCRIPTION_ENTRIES_MAX_OFFSET = 8;

  /**
   * Allows growth to at least ten times entriesMax. The ledger needs twice; the rest is for an
   * authority configured with a lower limit than its peers, whose certificates it must still
   * execute. Unused capacity costs nothing.
   */
  private static final double BLOAT_FACTOR_MAX = 10;

  /** The marker that follows the checksum and length at the start of a Chronicle Map file. */
  private static final byte[] FILE_MARK =
      "!net.openhft.chronicle.map.".getBytes(StandardCharsets.US_ASCII);

  private static final int FILE_MARK_OFFSET = 12;

  static {
    // Map files refer to these classes by the names that they had in format version 1.
    Stream.of(
            AccountSlot.class,
            AccountRecord.class,
            AccountSlotMarshaller.class,
            AccountRecordMarshaller.class)
        .forEach(type ->
            ClassAliasPool.CLASS_ALIASES.addAlias(
                type, "io.meshpay.state." + type.getSimpleName()));
  }

  private final ChronicleMap<AccountSlot, AccountRecord> map;
  private final @Nullable StoreFileLock lock;
  private final long entriesMax;
  private final AccountSlot probe = new AccountSlot();
  private @Nullable PrivateMapping unsaved;

  private ChronicleAccountStore(
      ChronicleMap<AccountSlot, AccountRecord> map, @Nullable StoreFileLock lock, long entriesMax) {
    this.map = map;
    this.lock = lock;
    this.entriesMax = entriesMax;
  }

  /**
   * Opens a map file, or creates it if it is missing or empty.
   *
   * @param entriesMax from 1 to {@link #ENTRIES_MAX_LIMIT}; fixed when the file is created
   * @throws IOException if the file is in use, is not an account map, or was created with another
   *     entriesMax or layout version
   */
  public static ChronicleAccountStore open(File file, long entriesMax) throws IOException {
    checkSize(entriesMax);
    StoreFileLock lock = StoreFileLock.of(file);
    try {
      boolean isNew = file.length() == 0;
      requireMapOrEmptyFile(file);
      ChronicleMap<AccountSlot, AccountRecord> map = openMap(file, entriesMax);
      try {
        writeOrCheckMetadata(map, file, entriesMax);
        if (isNew) {
          allocate(file);
        }
        return new ChronicleAccountStore(map, lock, entriesMax);
      } catch (IOException | RuntimeException e) {
        map.close();
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Opens a map file like {@link #open}, but keeps changed pages in memory until the store is
   * closed, where the system supports it. The machine must have enough memory for all entries.
   */
  public static ChronicleAccountStore openWithoutWriteback(File file, long entriesMax)
      throws IOException {
    ChronicleAccountStore store = open(file, entriesMax);
    try {
      // Chronicle Map 2026.1 maps the file from its start in one piece, at an address that only
      // its implementation class reveals. Space that it adds later has separate, shared mappings.
      VanillaChronicleHash<?, ?, ?, ?> mapped = (VanillaChronicleHash<?, ?, ?, ?>) store.map;
      store.unsaved =
          PrivateMapping.replace(file, mapped.bsAddress(), mapped.sizeInBytesWithoutTiers());
      return store;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /**
   * Opens an empty store without a file. Most of its memory is committed as entries are added.
   *
   * @param entriesMax from 1 to {@link #ENTRIES_MAX_LIMIT}
   * @throws IOException if the memory cannot be reserved
   */
  public static ChronicleAccountStore inMemory(long entriesMax) throws IOException {
    checkSize(entriesMax);
    ChronicleMap<AccountSlot, AccountRecord> map;
    try {
      map = builder(entriesMax).name("accounts in memory").create();
    } catch (OutOfMemoryError e) {
      throw new IOException(
          "not enough memory for an account map of " + entriesMax + " entries", e);
    }
    map.put(descriptionKey(), description(entriesMax));
    return new ChronicleAccountStore(map, null, entriesMax);
  }

  private static void checkSize(long entriesMax) {
    if (entriesMax < 1 || entriesMax > ENTRIES_MAX_LIMIT) {
      throw new IllegalArgumentException(
          "entriesMax must be from 1 to " + ENTRIES_MAX_LIMIT + ", but is " + entriesMax);
    }
  }

  /**
   * Rejects other files up front, because Chronicle Map would wait a minute for them to be
   * initialised.
   */
  private static void requireMapOrEmptyFile(File file) throws IOException {
    if (!file.exists() || (file.isFile() && file.length() == 0)) {
      return;
    }
    byte[] start = new byte[0];
    if (file.isFile()) {
      try (InputStream in = Files.newInputStream(file.toPath())) {
        start = in.readNBytes(FILE_MARK_OFFSET + FILE_MARK.length);
      }
    }
    if (start.length < FILE_MARK_OFFSET
        || !Arrays.equals(start, FILE_MARK_OFFSET, start.length, FILE_MARK, 0, FILE_MARK.length)) {
      throw new IOException(file + " is not an account map, or its creation was interrupted");
    }
  }

  private static ChronicleMap<AccountSlot, AccountRecord> openMap(File file, long entriesMax)
      throws IOException {
    try {
      return builder(entriesMax).name(file.getName()).createPersistedTo(file);
    } catch (IOException | RuntimeException e) {
      throw new IOException(file + " cannot be opened as an account map: " + e.getMessage(), e);
    }
  }

  private static ChronicleMapBuilder<AccountSlot, AccountRecord> builder(long entriesMax) {
    return ChronicleMapBuilder.of(AccountSlot.class, AccountRecord.class)
        .entries(entriesMax + 1)
        .actualSegments(1)
        .maxBloatFactor(BLOAT_FACTOR_MAX)
        .constantKeySizeBySample(new AccountSlot())
        .keyMarshaller(new AccountSlotMarshaller())
        .constantValueSizeBySample(new AccountRecord())
        .valueMarshaller(new AccountRecordMarshaller())
        .putReturnsNull(true)
        // The owner closes the map after the last response; Chronicle's exit hook would close it
        // too early.
        .skipCloseOnExitHook(true);
  }

  private static AccountSlot descriptionKey() {
    return new AccountSlot().set(new UnsafeBuffer(new byte[32]), 0, DESCRIPTION_SLOT);
  }

  private static AccountRecord description(long entriesMax) {
    AccountRecord description = new AccountRecord();
    UnsafeBuffer buffer = description.buffer();
    buffer.putInt(DESCRIPTION_LAYOUT_OFFSET, LAYOUT, ByteOrder.LITTLE_ENDIAN);
    buffer.putLong(DESCRIPTION_ENTRIES_MAX_OFFSET, entriesMax, ByteOrder.LITTLE_ENDIAN);
    return description;
  }

  private static void allocate(File file) throws IOException {
    try {
      Preallocation.fill(file);
    } catch (IOException e) {
      throw new IOException(
          "cannot allocate an account map of "
              + file.length()
              + " bytes at "
              + file
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private static void writeOrCheckMetadata(
      ChronicleMap<AccountSlot, AccountRecord> map, File file, long entriesMax) throws IOException {
    if (map.longSize() == 0) {
      map.put(descriptionKey(), description(entriesMax));
      return;
    }
    AccountRecord description = new AccountRecord();
    UnsafeBuffer buffer = description.buffer();
    if (map.getUsing(descriptionKey(), description) == null) {
      throw new IOException(file + " is a Chronicle Map, but not an account map");
    }
    int layout = buffer.getInt(DESCRIPTION_LAYOUT_OFFSET, ByteOrder.LITTLE_ENDIAN);
    if (layout != LAYOUT) {
      throw new IOException(
          "%s was made by %s MeshPay: it has record layout %d, not %d"
              .formatted(file, layout > LAYOUT ? "a newer" : "an older", layout, LAYOUT));
    }
    long made = buffer.getLong(DESCRIPTION_ENTRIES_MAX_OFFSET, ByteOrder.LITTLE_ENDIAN);
    if (made != entriesMax) {
      throw new IOException(
          file
              + " was made for at most "
              + made
              + " entries, but "
              + entriesMax
              + " are configured; configure "
              + made
              + " or start with a new file");
    }
  }

  @Override
  public boolean load(DirectBuffer account, int offset, int slot, AccountRecord into) {
    return map.getUsing(probe.set(account, offset, slot), into) != null;
  }

  @Override
  public void store(DirectBuffer account, int offset, int slot, AccountRecord record) {
    map.put(probe.set(account, offset, slot), record);
  }

  @Override
  public long entries() {
    return map.longSize() - 1;
  }

  @Override
  public long entriesMax() {
    return entriesMax;
  }

  @Override
  public void forEach(Visitor visitor) {
    AccountSlot key = new AccountSlot();
    AccountRecord record = new AccountRecord();
    map.forEachEntry(entry -> {
      entry.key().getUsing(key);
      if (key.slot() != DESCRIPTION_SLOT) {
        entry.value().getUsing(record);
        visitor.entry(key.account(), 0, key.slot(), record);
      }
    });
  }

  @Override
  public int copyAccounts(byte[] keys) {
    AccountSlot key = new AccountSlot();
    int[] copied = new int[1];
    var _ =
        map.forEachEntryWhile(entry -> {
          entry.key().getUsing(key);
          copied[0] += key.copyHead(keys, copied[0]) ? 1 : 0;
          return copied[0] < keys.length / PublicKey.BYTES;
        });
    return copied[0];
  }

  @Override
  public void discard() {
    unsaved = null;
    close();
  }

  @Override
  public void close() {
    PrivateMapping changes = unsaved;
    unsaved = null; // Closing the map unmaps its memory.
    try (lock;
        map) {
      if (changes != null) {
        changes.save();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

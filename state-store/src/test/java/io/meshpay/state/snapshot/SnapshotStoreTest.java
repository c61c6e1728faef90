package io.meshpay.state.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.rules.StateDigest;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SnapshotStoreTest {
  private static final Digest STATE_DIGEST = Digest.of(new byte[Digest.BYTES]);
  private static final JournalIdentity IDENTITY = identity(1);

  @TempDir private Path folder;
  private SnapshotStore snapshots;

  @BeforeEach
  void open() throws IOException {
    snapshots = new SnapshotStore(FileDisk.open(folder), IDENTITY);
  }

  private static JournalIdentity identity(long epoch) {
    return new JournalIdentity(
        epoch, Digest.of(new byte[Digest.BYTES]), PublicKey.of(new byte[PublicKey.BYTES]));
  }

  /** Returns a store of random entries; snapshots treat entries as opaque bytes. */
  private static HeapAccountStore store(int entries) {
    SplittableRandom random = new SplittableRandom(entries);
    HeapAccountStore store = new HeapAccountStore(1_000_000);
    AccountRecord record = new AccountRecord();
    byte[] bytes = new byte[AccountRecord.BYTES];
    byte[] account = new byte[PublicKey.BYTES];
    for (int i = 0; i < entries; i++) {
      random.nextBytes(bytes);
      random.nextBytes(account);
      record.buffer().putBytes(0, bytes);
      store.store(new UnsafeBuffer(account), 0, random.nextInt(3), record);
    }
    return store;
  }

  private static Map<String, String> dump(AccountStore store) {
    Map<String, String> entries = new TreeMap<>();
    store.forEach((account, offset, slot, record) -> {
      byte[] key = new byte[PublicKey.BYTES];
      account.getBytes(offset, key);
      byte[] value = new byte[AccountRecord.BYTES];
      record.buffer().getBytes(0, value);
      entries.put(HexFormat.of().formatHex(key) + slot, HexFormat.of().formatHex(value));
    });
    return entries;
  }

  @Test
  void loadsWrittenSnapshot() throws IOException {
    for (int entries : new int[] {0, 1, 4095, 4096, 4097, 10_000}) {
      HeapAccountStore written = store(entries);
      Digest digest = StateDigest.of(written);
      Snapshot snapshot = snapshots.write(written, entries + 7, digest);
      HeapAccountStore loaded = new HeapAccountStore(1_000_000);
      List<Long> progress = new ArrayList<>();
      assertEquals(snapshot, snapshots.load(entries + 7, loaded, progress::add));
      assertEquals(new Snapshot(entries + 7, entries, digest), snapshot);
      assertEquals(dump(written), dump(loaded));
      assertEquals(entries == 0, progress.isEmpty());
    }
    assertEquals(List.of(10_007L, 4104L, 4103L, 4102L, 8L, 7L), snapshots.positions());
  }

  @Test
  void detectsCorruptionOfAnyByte() throws IOException {
    snapshots.write(store(3), 5, STATE_DIGEST);
    Path file = folder.resolve("00000000000000000005.snapshot");
    byte[] sound = Files.readAllBytes(file);
    for (int i = 0; i < sound.length; i++) {
      byte[] damaged = sound.clone();
      damaged[i] ^= 4;
      Files.write(file, damaged);
      assertThrows(SnapshotCorruptException.class, () -> load(5), "byte " + i);
    }
    for (int length : new int[] {0, 1, 255, 256, 300, sound.length - 1}) {
      Files.write(file, Arrays.copyOf(sound, length));
      assertThrows(SnapshotCorruptException.class, () -> load(5), "length " + length);
    }
    Files.write(file, Arrays.copyOf(sound, sound.length + 1));
    assertThrows(SnapshotCorruptException.class, () -> load(5));
    Files.write(folder.resolve("00000000000000000006.snapshot"), sound);
    assertThrows(SnapshotCorruptException.class, () -> load(6));
  }

  @Test
  void reportsNewerFormatVersion() throws IOException {
    snapshots.write(store(3), 5, STATE_DIGEST);
    Path file = folder.resolve("00000000000000000005.snapshot");
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putInt(8, SnapshotFormat.VERSION + 1);
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, 252));
    bytes.putInt(252, (int) crc.getValue());
    Files.write(file, bytes.array());
    IOException refusal = assertThrows(SnapshotCorruptException.class, () -> load(5));
    assertTrue(String.valueOf(refusal.getMessage()).contains("was made by a newer MeshPay"));
  }

  private void load(long position) throws IOException {
    snapshots.load(position, new HeapAccountStore(10), done -> {});
  }

  @Test
  void rejectsSnapshotOfAnotherAuthority() throws IOException {
    new SnapshotStore(FileDisk.open(folder), identity(2)).write(store(1), 5, STATE_DIGEST);
    IOException refusal = assertThrows(IOException.class, () -> load(5));
    assertFalse(refusal instanceof SnapshotCorruptException);
    assertTrue(String.valueOf(refusal.getMessage()).contains("another authority"));
  }

  @Test
  void prunesOldestSnapshotsAndTempFile() throws IOException {
    Files.write(folder.resolve("draft.part"), new byte[3]);
    Files.write(folder.resolve("notes.txt"), new byte[3]);
    for (int position = 1; position <= 4; position++) {
      snapshots.write(store(1), position, STATE_DIGEST);
    }
    Files.write(folder.resolve("draft.part"), new byte[3]);
    snapshots.prune(2);
    assertEquals(List.of(4L, 3L), snapshots.positions());
    assertTrue(Files.exists(folder.resolve("notes.txt")));
    assertFalse(Files.exists(folder.resolve("draft.part")));
  }

  @Test
  void listedSnapshotsAreCompleteAfterAnyDiskFailure() throws IOException {
    SplittableRandom random = Seed.splittable();
    HeapAccountStore store = store(50);
    for (int round = 0; round < 200; round++) {
      SimulatedDisk disk = new SimulatedDisk(random.split());
      SnapshotStore made = new SnapshotStore(disk, IDENTITY);
      for (int position = 1; position < 6; position++) {
        disk.failAfter(random.nextInt(12));
        try {
          made.write(store, position, STATE_DIGEST);
          made.prune(2);
        } catch (IOException failed) {
          disk.kill(); // A new process continues with the same page cache.
        }
      }
      disk.crash();
      for (long position : made.positions()) {
        assertEquals(50, made.load(position, new HeapAccountStore(100), done -> {}).entries());
      }
    }
  }

  @Test
  void deletesTempFileOnFullDisk() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    SnapshotStore full = new SnapshotStore(disk, IDENTITY);
    full.write(store(5), 1, STATE_DIGEST);
    List<String> before = disk.list();
    disk.limit(1_000_000);
    assertThrows(IOException.class, () -> full.write(store(10_000), 2, STATE_DIGEST));
    assertEquals(before, disk.list());
    disk.limit(10_000_000);
    full.write(store(10_000), 2, STATE_DIGEST);
    assertEquals(List.of(2L, 1L), full.positions());
    assertEquals(10_000, full.load(2, new HeapAccountStore(1_000_000), done -> {}).entries());
  }
}

package io.meshpay.state.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;

/**
 * The contents of a simulated file, in the page cache and on disk. A failed fsync loses the dirty
 * data, as on Linux, which marks the pages clean on every file system (Rebello et al., Can
 * Applications Recover from fsync Failures?, USENIX ATC 2020, table 1).
 */
final class SimulatedFile {
  private byte[] cached;
  private byte[] stored;

  /** Whether the disk is known to match the page cache. */
  private boolean isStored = true;

  /** The sectors written since their last fsync. */
  private final BitSet dirtySectors = new BitSet();

  SimulatedFile(int length) {
    cached = new byte[length];
    stored = new byte[length];
  }

  int length() {
    return cached.length;
  }

  /** Returns the disk space used. Truncated space is freed only by an fsync. */
  int usedBytes() {
    return Math.max(cached.length, stored.length);
  }

  /** Returns a copy, including dirty sectors. */
  SimulatedFile copy() {
    SimulatedFile copy = new SimulatedFile(0);
    copy.cached = cached.clone();
    copy.stored = stored.clone();
    copy.dirtySectors.or(dirtySectors);
    copy.isStored = isStored;
    return copy;
  }

  /** Returns a copy as a direct I/O read would see it, which writes out dirty sectors first. */
  SimulatedFile asStored() {
    SimulatedFile copy = new SimulatedFile(0);
    copy.cached = Arrays.copyOf(stored, cached.length);
    copy.stored = copy.cached;
    dirtySectors.stream()
        .forEach(sector -> {
          int at = sector * SimulatedDisk.SECTOR_BYTES;
          int bytes = Math.min(SimulatedDisk.SECTOR_BYTES, cached.length - at);
          System.arraycopy(cached, at, copy.cached, at, Math.max(0, bytes));
        });
    return copy;
  }

  void truncate(int bytes) {
    isStored = false;
    cached = Arrays.copyOf(cached, bytes);
  }

  int read(ByteBuffer into, int offset, int bytes) {
    into.put(cached, offset, bytes);
    return bytes;
  }

  void write(ByteBuffer from, int offset, int bytes) {
    isStored = false;
    if (offset + bytes > cached.length) {
      cached = Arrays.copyOf(cached, offset + bytes);
    }
    from.get(cached, offset, bytes);
    if (bytes > 0) {
      dirtySectors.set(
          offset / SimulatedDisk.SECTOR_BYTES,
          (offset + bytes - 1) / SimulatedDisk.SECTOR_BYTES + 1);
    }
  }

  void force() {
    if (stored.length != cached.length) {
      stored = Arrays.copyOf(stored, cached.length);
    }
    dirtySectors.stream()
        .filter(sector -> sector * SimulatedDisk.SECTOR_BYTES < stored.length)
        .forEach(sector -> store(sector, SimulatedDisk.SECTOR_BYTES));
    dirtySectors.clear();
  }

  /**
   * Simulates a failed writeback: some dirty sectors reach the disk, and all are marked clean. The
   * data remains readable, the next fsync succeeds without it, and a crash loses it.
   */
  void failWriteback(SplittableRandom random) {
    boolean isInPart = random.nextBoolean();
    dirtySectors.stream()
        .filter(sector -> sector * SimulatedDisk.SECTOR_BYTES < stored.length)
        .filter(_ -> isInPart && random.nextBoolean())
        .forEach(sector -> store(sector, SimulatedDisk.SECTOR_BYTES));
    dirtySectors.clear();
  }

  /** Writes the first bytes of a sector to disk, within both the cached and the stored length. */
  private void store(int sector, int bytes) {
    int at = sector * SimulatedDisk.SECTOR_BYTES;
    int there = Math.min(cached.length, stored.length) - at;
    if (there > 0) {
      System.arraycopy(cached, at, stored, at, Math.min(bytes, there));
    }
  }

  void flip(long bit) {
    int at = (int) (bit / Byte.SIZE);
    byte mask = (byte) (1 << (bit % Byte.SIZE));
    cached[at] ^= mask;
    if (at < stored.length) { // A file that has grown since its last fsync is shorter on disk.
      stored[at] ^= mask;
    }
  }

  void crash(SplittableRandom random) {
    if (isStored) {
      return;
    }
    if (cached.length != stored.length) {
      // A file that grew or was truncated may end up with any length between the old and the new.
      int shorter = Math.min(cached.length, stored.length);
      int length = shorter + random.nextInt(usedBytes() - shorter + 1);
      stored = Arrays.copyOf(stored, length);
      cached = Arrays.copyOf(cached, length);
    }
    int survival = random.nextInt(5);
    dirtySectors.stream()
        .filter(sector -> sector * SimulatedDisk.SECTOR_BYTES < stored.length)
        .forEach(sector -> crashSector(sector, survival, random));
    dirtySectors.clear();
    cached = stored.clone();
    isStored = true;
  }

  private void crashSector(int sector, int survival, SplittableRandom random) {
    // All sectors survive, none does, or each survives at random; one in eight survivors is torn.
    boolean survives = survival == 0 || (survival != 1 && random.nextInt(survival) != 0);
    if (survives) {
      boolean isTorn = survival > 1 && random.nextInt(8) == 0;
      int bytes = SimulatedDisk.SECTOR_BYTES;
      store(sector, isTorn ? random.nextInt(bytes) : bytes);
    }
  }
}

package io.meshpay.authority.index;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Manages the files of the history index: the {@code manifest} and the run files that it lists.
 * Files left over from a crash are deleted on open.
 *
 * <p>The manifest is replaced by an atomic rename after its runs are fsynced, so even after a crash
 * it lists only complete runs.
 */
final class HistoryDirectory {
  private static final String NEW_MANIFEST = "manifest.new";

  /**
   * A marker file, created when a read finds corruption, that makes the next open rebuild the
   * index.
   */
  private static final String DAMAGED = "damaged";

  private static final int DAMAGED_BYTES = 1;
  private static final int MANIFEST_BYTES_MAX = 1 << 20;

  private final Disk disk;
  private final JournalIdentity identity;
  private @Nullable String discarded;

  HistoryDirectory(Disk disk, JournalIdentity identity) {
    this.disk = disk;
    this.identity = identity;
  }

  /**
   * Opens the live runs, oldest first. Deletes the index and returns no runs if it is corrupt, has
   * a different identity, extends beyond the journal's last position, or ends before the journal's
   * first position.
   */
  List<SortedRun> open(long journalFirst, long journalPosition) throws IOException {
    List<SortedRun> runs = new ArrayList<>();
    try {
      for (RunRange range : readManifest(journalFirst, journalPosition)) {
        runs.add(SortedRun.open(disk, identity, range));
      }
    } catch (HistoryCorruptException e) {
      discarded = String.valueOf(e.getMessage());
      closeAll(runs);
      runs.clear();
      disk.delete(HistoryManifest.FILE_NAME);
    } catch (IOException | RuntimeException e) {
      closeAll(runs);
      throw e;
    }
    try {
      deleteLeftovers(runs);
    } catch (IOException | RuntimeException e) {
      closeAll(runs);
      throw e;
    }
    return runs;
  }

  /** Returns why {@link #open} deleted the existing index, or null if it did not. */
  @Nullable String discarded() {
    return discarded;
  }

  /** Writes a memtable as a level 0 run, with its entries in the given {@code order}. */
  SortedRun write(HistoryMemtable memory, int[] order, long firstPosition) throws IOException {
    RunRange range = new RunRange(firstPosition, memory.lastPosition(), memory.size(), 0);
    try (RunWriter writer = new RunWriter(disk, identity, range)) {
      writer.appendAll(memory.entries(), order, memory.size());
      writer.finish();
    }
    return SortedRun.open(disk, identity, range);
  }

  boolean hasRoom(long bytes) throws IOException {
    return disk.hasFreeSpace(bytes);
  }

  /** Starts merging adjacent runs, given oldest first. */
  RunMerge merge(List<SortedRun> runs) throws IOException {
    return RunMerge.start(disk, identity, runs);
  }

  /** Opens a newly written run. */
  SortedRun open(RunRange range) throws IOException {
    return SortedRun.open(disk, identity, range);
  }

  /** Atomically makes these the live runs. */
  void replaceManifest(List<SortedRun> runs) throws IOException {
    ByteBuffer manifest =
        HistoryManifest.write(identity, runs.stream().map(SortedRun::range).toList());
    disk.delete(NEW_MANIFEST);
    try (DiskFile file = disk.create(NEW_MANIFEST, manifest.remaining())) {
      file.writeFully(manifest, 0);
      file.force();
    }
    disk.rename(NEW_MANIFEST, HistoryManifest.FILE_NAME);
  }

  /** Deletes a run that is no longer live. */
  void delete(RunRange range) throws IOException {
    disk.delete(range.fileName());
  }

  /** Marks the index for a rebuild on the next open, if the disk is still writable. */
  synchronized void markCorrupt() {
    try {
      if (!disk.exists(DAMAGED)) {
        disk.create(DAMAGED, DAMAGED_BYTES).close();
      }
    } catch (IOException brokenDisk) {
      // Harmless: the corruption will be detected again.
    }
  }

  private List<RunRange> readManifest(long journalFirst, long journalPosition) throws IOException {
    if (disk.exists(DAMAGED)) {
      throw new HistoryCorruptException(
          DAMAGED, 0, "corruption was detected while the index was in use");
    }
    if (!disk.exists(HistoryManifest.FILE_NAME)) {
      return List.of();
    }
    List<RunRange> runs;
    try (ReadableFile file = disk.openToRead(HistoryManifest.FILE_NAME)) {
      long length = file.length();
      if (length > MANIFEST_BYTES_MAX) {
        throw new HistoryCorruptException(
            HistoryManifest.FILE_NAME, length, "the file is too long");
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) length);
      file.readFully(bytes, 0);
      runs = HistoryManifest.read(bytes.flip(), identity);
    }
    if (!runs.isEmpty() && runs.getLast().lastPosition() > journalPosition) {
      throw new HistoryCorruptException(
          HistoryManifest.FILE_NAME,
          0,
          "the index extends beyond the journal, which ends at " + journalPosition);
    }
    if (!runs.isEmpty() && runs.getLast().lastPosition() + 1 < journalFirst) {
      throw new HistoryCorruptException(
          HistoryManifest.FILE_NAME,
          0,
          "the index ends at %d, but the journal starts at %d"
              .formatted(runs.getLast().lastPosition(), journalFirst));
    }
    return runs;
  }

  /** Deletes the corruption marker last, so that it survives a crash during the cleanup. */
  private void deleteLeftovers(List<SortedRun> runs) throws IOException {
    Set<String> liveFiles = new HashSet<>();
    for (SortedRun run : runs) {
      liveFiles.add(run.range().fileName());
    }
    for (String name : disk.list()) {
      boolean isLeftover = name.endsWith(RunRange.NAME_END) && !liveFiles.contains(name);
      if (isLeftover || name.equals(NEW_MANIFEST)) {
        disk.delete(name);
      }
    }
    disk.delete(DAMAGED);
  }

  static void closeAll(List<SortedRun> runs) throws IOException {
    for (SortedRun run : runs) {
      run.close();
    }
  }
}

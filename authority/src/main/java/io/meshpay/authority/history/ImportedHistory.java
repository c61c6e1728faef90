package io.meshpay.authority.history;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalFailedException;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.Executors;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The certificates of all epochs before one opening, as downloaded from other members. They are
 * stored in {@code epochs/N/earlier-history/} as a journal of executions, which is served like that
 * of epoch N - 1. The file {@code complete} is written last.
 */
final class ImportedHistory {
  private static final String FOLDER = "earlier-history";
  private static final String DOWNLOAD = "download";
  private static final int SEGMENT_BYTES_MAX = 1 << 25;

  private final Committee opened;
  private final Path folder;

  /**
   * @param opened the committee of the epoch that follows the history
   */
  ImportedHistory(EpochDirectories directories, Committee opened) {
    this.opened = opened;
    folder = directories.folder(opened.epoch()).resolve(FOLDER);
  }

  boolean isComplete() {
    return Files.exists(folder.resolve(EpochDirectories.COMPLETE));
  }

  Path folder() {
    return folder;
  }

  /** The authority's own key changes with every epoch, so the journal names a fixed member. */
  private JournalIdentity identity() {
    return new JournalIdentity(opened.epoch(), opened.id(), opened.members().getFirst().key());
  }

  /**
   * Opens the complete history.
   *
   * @param index the directory of its index, which only one reader may use
   */
  HistoryReader open(Path index) throws IOException {
    StoredJournal stored = journal();
    return HistoryReader.openEnded(
        FileDisk.open(Files.createDirectories(index)),
        FileDisk.existing(folder.resolve(DataDirectory.JOURNAL)),
        null,
        stored.identity(),
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("earlier-history-index").factory()));
  }

  /** Returns the complete history's journal, and refuses one that has lost its start or its end. */
  StoredJournal journal() throws IOException {
    FileDisk journal = FileDisk.existing(folder.resolve(DataDirectory.JOURNAL));
    try (JournalReader reader = JournalReader.open(journal, identity())) {
      long end = reader.findEnd(0).position();
      // A journal that has lost a segment would otherwise pass for a shorter history.
      if (reader.firstPosition() != 1
          || !Arrays.equals(
              marker(end), Files.readAllBytes(folder.resolve(EpochDirectories.COMPLETE)))) {
        throw new IOException(folder + " is damaged: delete it, and restart the authority");
      }
      return new StoredJournal(folder, null, identity(), end);
    }
  }

  private static byte[] marker(long certificates) {
    return (certificates + " certificates\n").getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Begins or resumes the download. Its certificates are journaled by time, because the order in
   * which a peer executed them is not available, and differs between peers anyway.
   */
  ExternalSorter download() throws IOException {
    DataDirectory.deleteTree(folder.resolve(DataDirectory.JOURNAL));
    return new ExternalSorter(folder.resolve(DOWNLOAD));
  }

  void discard() throws IOException {
    DataDirectory.deleteTree(folder);
  }

  /** Writes the journal from the last checkpoint of a download, and marks it as complete. */
  void commit(ExternalSorter download) throws IOException {
    int segmentBytes =
        Math.clamp(
            Long.highestOneBit(download.bytes() / 8),
            JournalSettings.SEGMENT_BYTES_MIN,
            SEGMENT_BYTES_MAX);
    JournalEnvironment environment =
        new JournalEnvironment(
            FileDisk.open(folder.resolve(DataDirectory.JOURNAL)),
            () -> 0,
            new SecureRandom()::nextLong,
            Runnable::run);
    JournalSettings settings =
        new JournalSettings(
            segmentBytes, JournalSettings.DEFAULT.groupBytesMax(), JournalSync.COMMIT);
    long certificates;
    try (Journal journal = Journal.open(environment, identity(), settings, 0)) {
      download.drainTo(
          (_, each) -> journal.appendExecution(new UnsafeBuffer(each), 0, each.length));
      journal.commit();
      certificates = journal.durablePosition();
    } catch (JournalFailedException e) {
      throw new IOException(FailureText.describe(e), e);
    }
    // Before the marker, because nothing would delete it after a crash in between.
    DataDirectory.deleteTree(folder.resolve(DOWNLOAD));
    DurableFiles.replace(folder.resolve(EpochDirectories.COMPLETE), marker(certificates));
  }
}

package io.meshpay.authority.history;

import io.meshpay.authority.archive.FallbackDisk;
import io.meshpay.authority.data.ArchiveMount;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.ArchiveReader;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.journal.read.SegmentsMissingException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads records for the history service from the journal, falling back to the archive for old
 * segments when it is available. Not thread-safe.
 */
final class HistorySource implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(HistorySource.class);

  private final ReadableDisk journal;
  private final @Nullable Path archive;
  private final JournalIdentity identity;
  private final JournalReader reader;

  /** A separate reader for indexing, so that requests for old segments do not move its position. */
  private JournalReader indexingReader;

  private @Nullable ArchiveReader archived;
  private boolean isAbsenceLogged;

  private HistorySource(
      ReadableDisk journal,
      @Nullable Path archive,
      JournalIdentity identity,
      JournalReader reader,
      JournalReader indexingReader) {
    this.journal = journal;
    this.archive = archive;
    this.identity = identity;
    this.reader = reader;
    this.indexingReader = indexingReader;
  }

  /**
   * Opens the journal. The archive is opened on demand.
   *
   * @param archive null if there is none
   */
  static HistorySource open(ReadableDisk journal, @Nullable Path archive, JournalIdentity identity)
      throws IOException {
    JournalReader reader = JournalReader.open(journal, identity);
    try {
      return new HistorySource(
          journal, archive, identity, reader, JournalReader.open(journal, identity));
    } catch (IOException failure) {
      try (reader) {
        throw failure;
      }
    }
  }

  /** Opens an independent reader over the journal and the archive. */
  JournalReader openReader() throws IOException {
    ReadableDisk both;
    try {
      both = new FallbackDisk(journal, openArchive());
    } catch (IOException unavailable) {
      both = journal;
    }
    return JournalReader.open(both, identity);
  }

  /** Returns whether the journal and the archive reach back beyond a position, without a gap. */
  boolean startsBefore(long position) {
    try (JournalReader both = openReader()) {
      return both.firstPosition() < position;
    } catch (IOException e) {
      LOG.debug("cannot read archive {}", archive, e);
      return false;
    }
  }

  /** Returns the reader that feeds the index. */
  JournalReader indexingReader() {
    return indexingReader;
  }

  /** Makes indexing read from the archive as well as the journal. */
  void includeArchive() throws IOException {
    if (archive == null) {
      return;
    }
    try {
      JournalReader both = JournalReader.open(new FallbackDisk(journal, openArchive()), identity);
      indexingReader.close();
      indexingReader = both;
    } catch (IOException e) {
      LOG.error(
          "cannot build the history index from archive {}: {}", archive, FailureText.describe(e));
    }
  }

  /**
   * Reads a change.
   *
   * @return a record that is valid until the next call
   * @throws HistoryUnavailableException with a position, if the segment has left the journal and
   *     the archive is unavailable
   * @throws IOException if the record is corrupt or the disk fails
   */
  JournalRecord read(long position, long offset) throws IOException {
    try {
      return reader.read(position, offset);
    } catch (SegmentsMissingException gone) {
      return readArchived(position, offset, gone.firstPosition());
    }
  }

  private JournalRecord readArchived(long position, long offset, long begin)
      throws HistoryUnavailableException {
    ArchiveReader from = archived;
    try {
      if (from == null) {
        from = new ArchiveReader(openArchive(), identity);
        archived = from;
      }
      JournalRecord record = from.read(position, offset);
      isAbsenceLogged = false;
      return record;
    } catch (IOException e) {
      if (!isAbsenceLogged && archive != null) {
        LOG.warn("cannot serve history from archive {}: {}", archive, FailureText.describe(e));
        isAbsenceLogged = true;
      }
      throw new HistoryUnavailableException(begin, e);
    }
  }

  private ReadableDisk openArchive() throws IOException {
    if (archive == null) {
      throw new IOException("no archive is configured");
    }
    return ArchiveMount.foreground(archive).disk();
  }

  /** Closes any open archive file, so that the archive's disk can be unmounted. */
  void release() {
    try {
      if (archived != null) {
        archived.release();
      }
    } catch (IOException e) {
      LOG.warn("cannot close an archive file: {}", FailureText.describe(e));
    }
  }

  @Override
  public void close() throws IOException {
    release();
    try (reader) {
      indexingReader.close();
    }
  }
}

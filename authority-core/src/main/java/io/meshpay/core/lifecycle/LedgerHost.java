package io.meshpay.core.lifecycle;

import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalExpectation;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.recovery.StateRebuilder.RebuiltState;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The port to one ledger's locked data directory. It supplies what depends on the machine: the
 * journal's settings and threads, and the account map. It decides nothing about voting.
 */
public interface LedgerHost {
  /** Returns the directory's path as configured, for messages. */
  Path folder();

  DataMarkerFiles markers();

  /** Returns the directory of the mark of a replica whose changes bypass the Raft log, or null. */
  @Nullable Path replicaMarkFolder();

  /** Returns the journal's directory, the snapshots and the epoch's first state. */
  StateRebuilder rebuilder();

  /** Parses the clean-stop marker, and returns null if there is none. */
  @Nullable CleanStop cleanStop() throws IOException;

  /** Deletes the account map and every file of the journal, the snapshots and the history. */
  void clear() throws IOException;

  /** Opens the journal. A read-only journal leaves the data unchanged. */
  Journal openJournal(JournalExpectation expectation, boolean isReadOnly) throws IOException;

  /** Reads a range of the journal, and fails if a record is corrupt or missing. */
  void verify(JournalReader reader, long from, long to) throws IOException;

  /**
   * Returns the state at the end of the journal.
   *
   * @param cleanStop describes the saved account map; null if that map must not be reused
   */
  RebuiltState loadAccounts(Journal journal, @Nullable CleanStop cleanStop) throws IOException;

  /** Signals that loading has ended, so that the journal may preallocate its next segment. */
  void onLoaded();

  /** Fsyncs the closed account map, if it has a file. */
  void forceAccounts() throws IOException;

  void deleteAccounts() throws IOException;
}

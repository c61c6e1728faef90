package io.meshpay.core.lifecycle;

import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.DurableMark;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalExpectation;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.recovery.StateRebuilder.RebuiltState;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.snapshot.SnapshotCorruptException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The crash recovery of one ledger. It requires that the journal still has everything on which
 * earlier votes depend, and brings the ledger to the journal's last position.
 */
public final class StateLoader {
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

  private final LedgerHost host;
  private final DataMarkerFiles markers;
  private final StateRebuilder rebuild;

  /**
   * The directory of the {@link DurableMark}. Null if a Raft log covers the end of the journal, and
   * for a reader, which does without that end.
   */
  private final @Nullable Path markFolder;

  StateLoader(LedgerHost host, @Nullable Path markFolder) {
    this.host = host;
    this.markFolder = markFolder;
    markers = host.markers();
    rebuild = host.rebuilder();
  }

  /**
   * Requires that a directory marked as new has no votes, and that any other has a journal. The
   * marker may have been copied from elsewhere.
   */
  void requireConsistentNewMarker(boolean isReadOnly) throws IOException {
    if (markers.isNew() && hasVotes()) {
      throw new DataRefusedException(
          ("data directory %s contains votes, but also the file \"%s\", which marks a"
                  + " directory without votes. Was the file copied there? If this is the"
                  + " authority's newest data, remove that file")
              .formatted(host.folder(), DataMarkerFiles.NEW));
    }
    if (markers.isNew() && isReadOnly) {
      throw new DataRefusedException(
          "data directory %s has no votes yet: there is nothing to read".formatted(host.folder()));
    }
    if (!markers.isNew() && JournalReader.isEmpty(rebuild.journal())) {
      throw new DataRefusedException(
          "data directory %s has been used, but its journal is missing: restore it. %s"
              .formatted(host.folder(), DataLossGuard.DATA_LOSS_ADVICE));
    }
  }

  private boolean hasVotes() throws IOException {
    CleanStop cleanStop = host.cleanStop();
    if (newestSnapshot() > 0 || (cleanStop != null && cleanStop.journalPosition() > 0)) {
      return true;
    }
    try (JournalReader reader = JournalReader.open(rebuild.journal(), rebuild.identity())) {
      return reader.findEnd(0).position() > 0;
    } catch (JournalCorruptException damaged) {
      // A single corrupt segment can result from a first start that was killed while creating it.
      return !JournalReader.hasOnlyFirstSegment(rebuild.journal());
    }
  }

  /** Runs the checks of {@link #load} without changing anything, and returns the journal's end. */
  long verify() throws IOException {
    if (markers.isNew()) {
      return 0; // A start would discard the existing files.
    }
    try {
      long snapshot = newestSnapshot();
      long end =
          Journal.findEnd(
              rebuild.journal(), rebuild.identity(), expectation(host.cleanStop(), snapshot));
      requireReplayable(snapshot, end);
      return end;
    } catch (JournalCorruptException e) {
      throw withRemedy(e);
    }
  }

  /**
   * Opens the state. In read-only mode the data stays unchanged, and may lack its last segments.
   */
  OpenedStorage load(Committee committee, boolean isReadOnly) throws IOException {
    boolean isNew = markers.isNew();
    if (isNew) {
      // These are the leftovers of an aborted first start.
      markers.removeCleanStop();
      markers.disk().folder(markers.folder()).delete(DurableMark.FILE);
      host.clear();
    }
    try {
      CleanStop cleanStop = host.cleanStop();
      long snapshot = newestSnapshot();
      Journal journal = host.openJournal(expectation(cleanStop, snapshot), isReadOnly);
      try {
        RebuiltState built =
            isReadOnly
                ? host.loadAccounts(journal, null)
                : loadToVote(journal, cleanStop, snapshot);
        // A later epoch needs no snapshot: its state file loads as fast, and payments are waiting.
        if (isNew && committee.epoch() == committee.genesisEpoch()) {
          snapshotGenesis(built);
        }
        host.onLoaded();
        return new OpenedStorage(
            built.ledger(), built.store(), journal, TokenSet.of(committee), rebuild);
      } catch (IOException | RuntimeException failure) {
        host.onLoaded(); // Closing the journal waits for its pending tasks.
        try (journal) {
          throw failure;
        }
      }
    } catch (JournalCorruptException e) {
      throw withRemedy(e);
    }
  }

  private RebuiltState loadToVote(Journal journal, @Nullable CleanStop cleanStop, long snapshot)
      throws IOException {
    if (journal.recovery().clearedBytes() > 0) {
      LOG.warn(
          "discarded {} bytes after byte {} of {}: {}",
          journal.recovery().clearedBytes(),
          journal.recovery().offset(),
          journal.recovery().file(),
          cleanStop == null
              ? "a torn write from the last stop, which was never acknowledged"
              : "the last stop was clean, so these bytes are not an interrupted write;"
                  + " check the disk");
    }
    boolean wasClean = cleanStop != null && cleanStop.journalPosition() == journal.position();
    if (wasClean) {
      requireReplayable(snapshot, journal.position());
    }
    if (markFolder != null) {
      maintainDurableMark(journal, markFolder);
    }
    markers.removeCleanStop();
    return host.loadAccounts(journal, wasClean ? cleanStop : null);
  }

  /** Returns the position of the newest valid snapshot, or 0 if there is none. */
  private long newestSnapshot() throws IOException {
    for (long position : rebuild.snapshots().positions()) {
      try {
        return rebuild.snapshots().describe(position).position();
      } catch (SnapshotCorruptException e) {
        LOG.warn("{}", e.getMessage());
      }
    }
    return 0;
  }

  /**
   * Reads the changes that crash recovery would replay. A start after a clean stop does not need
   * them, but new votes would depend on them after a crash, so corruption must be detected before
   * voting.
   */
  private void requireReplayable(long snapshot, long end) throws IOException {
    if (snapshot != end) {
      try (JournalReader reader = JournalReader.open(rebuild.journal(), rebuild.identity())) {
        // Missing early segments are reported when a rebuild needs them.
        host.verify(reader, Math.max(snapshot + 1, reader.firstPosition()), end);
      }
    }
  }

  private JournalExpectation expectation(@Nullable CleanStop cleanStop, long snapshot)
      throws IOException {
    return new JournalExpectation(Math.max(snapshot, lastKnownPosition(cleanStop)), snapshot);
  }

  /** Returns the position that the journal had reached at the last stop, or 0 if it is unknown. */
  private long lastKnownPosition(@Nullable CleanStop cleanStop) throws IOException {
    return Math.max(
        cleanStop == null ? 0 : cleanStop.journalPosition(),
        markFolder == null ? 0 : DurableMark.read(markers.disk().folder(markFolder)));
  }

  private void maintainDurableMark(Journal journal, Path folder) throws IOException {
    try {
      markers.disk().createFolders(folder);
      journal.maintainMark(markers.disk().folder(folder));
    } catch (IOException e) {
      throw new IOException(
          "cannot write %s, without which a vote could be lost: %s. Free some space, or check the disk"
              .formatted(folder.resolve(DurableMark.FILE), FailureText.describe(e)),
          e);
    }
  }

  /** Saves later starts from parsing the genesis file and validating every key. */
  private void snapshotGenesis(RebuiltState built) throws IOException {
    try {
      rebuild.snapshots().write(built.store(), 0, StateRebuilder.digestOf(built.ledger()));
    } catch (IOException | RuntimeException failure) {
      built.store().close();
      throw failure;
    }
  }

  /** Says which backups have the whole of a corrupt segment, and what to do without one. */
  private DataRefusedException withRemedy(JournalCorruptException corrupt) throws IOException {
    OptionalLong next = JournalReader.segmentAfter(rebuild.journal(), corrupt.segment());
    CleanStop cleanStop = host.cleanStop();
    // After a crash, the end of the last segment is unknown.
    String backup =
        next.isEmpty() && cleanStop == null
            ? "taken after the last vote"
            : "that reaches position "
                + (next.isPresent() ? next.getAsLong() - 1 : lastKnownPosition(cleanStop));
    // A segment that a snapshot covers holds only history, so the authority can do without it.
    long covered = newestSnapshot();
    String lastResort =
        next.isPresent() && next.getAsLong() - 1 <= covered
            ? ("move it and all earlier segments out of %s. The snapshot at position %d covers them,"
                    + " so only their history is lost; see \"A corrupt segment\" in docs/operate/recovery.md")
                .formatted(markers.folder().resolve(DataMarkerFiles.JOURNAL), covered)
            : DataLossGuard.SEE_RECOVERY_DOC;
    return new DataRefusedException(
        "%s. Check the disk, and restore that file from a backup %s. If there is none, %s"
            .formatted(corrupt.getMessage(), backup, lastResort));
  }
}

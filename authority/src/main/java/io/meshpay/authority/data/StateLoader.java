package io.meshpay.authority.data;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.OpeningBalances;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalIdentityException;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.SegmentsMissingException;
import io.meshpay.state.journal.write.DurableMark;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalExpectation;
import io.meshpay.state.recovery.ReplayException;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.recovery.StoreTooSmallException;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads an authority's state at startup, with crash recovery: opens the journal, then has the
 * {@link AccountMapLoader} bring the ledger to the journal's last position.
 */
public final class StateLoader {
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

  private final DataDirectory directory;
  private final AuthorityFiles files;
  private final AuthorityConfig config;
  private final Shard shard;

  /** Null for a replica, because its machine has one guard for all of its replicas. */
  private final @Nullable DataLossGuard dataLossGuard;

  private final TokenSet tokens;
  private final JournalIdentity identity;
  private final int certificateBytesMax;
  private final AccountMapLoader accountMap;

  /** Null in the genesis epoch. */
  private final @Nullable EpochOpening opening;

  /** Defers preallocation of the next journal segment until the account map has its disk space. */
  private final DeferredExecutor segments;

  private StateLoader(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      @Nullable DataLossGuard dataLossGuard,
      Shard shard,
      Path epochFolder)
      throws OperatorException {
    opening = files.isGenesis() ? null : EpochOpening.read(epochFolder, files.committee(), shard);
    this.shard = shard;
    this.directory = directory;
    this.files = files;
    this.config = config;
    this.dataLossGuard = dataLossGuard;
    tokens = TokenSet.of(files.committee().tokens().stream().mapToInt(Token::id).toArray());
    identity =
        new JournalIdentity(
                files.committee().epoch(), files.committee().id(), files.key().publicKey())
            .ofShard(shard);
    certificateBytesMax = MessageLimits.of(files.committee()).certificateBytesMax();
    accountMap =
        new AccountMapLoader(directory, config, files.committee(), shard, identity, opening);
    segments =
        new DeferredExecutor(
            task -> Thread.ofPlatform().name(config.name() + "-segments").start(task));
  }

  /**
   * Opens the state. In read-only mode the journal's last segments may be missing.
   *
   * @param dataLossGuard the data-loss guard of the authority's key
   * @throws OperatorException if the journal or its derived files are unusable
   */
  public static OpenedStorage open(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      DataLossGuard dataLossGuard)
      throws OperatorException {
    return new StateLoader(directory, files, config, dataLossGuard, Shard.WHOLE, config.data())
        .load();
  }

  /**
   * Runs the checks of {@link #open} without changing anything.
   *
   * @param directory opened for inspection
   * @return the journal's last position
   * @throws OperatorException if opening would fail
   */
  static long preflight(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      DataLossGuard dataLossGuard)
      throws OperatorException {
    return new StateLoader(directory, files, config, dataLossGuard, Shard.WHOLE, config.data())
        .check();
  }

  /**
   * Returns the loader of one replica in a cluster. Use it for one call.
   *
   * @param config the configuration with the replica's directory
   * @param epochFolder the machine's epoch directory, which contains the opening
   */
  public static StateLoader ofReplica(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      Shard shard,
      Path epochFolder)
      throws OperatorException {
    return new StateLoader(directory, files, config, null, shard, epochFolder);
  }

  /** Opens the state. */
  public OpenedStorage load() throws OperatorException {
    return runReportingErrors(StateLoader::open);
  }

  /** Runs the checks of {@link #load}, and returns the journal's last position. */
  public long check() throws OperatorException {
    return runReportingErrors(StateLoader::preflight);
  }

  private interface Step<T> {
    T on(StateLoader loader) throws OperatorException, IOException;
  }

  /** Runs a step and converts its failures into messages for the operator. */
  private <T> T runReportingErrors(Step<T> step) throws OperatorException {
    try {
      return withRemedy(step);
    } catch (JournalIdentityException | SegmentsMissingException | ReplayException e) {
      throw OperatorException.configuration(String.valueOf(e.getMessage()));
    } catch (StoreTooSmallException e) {
      throw OperatorException.configuration(
          "limits.accountsMax = %d is too low: %s"
              .formatted(config.limits().accountsMax(), e.getMessage()));
    } catch (IOException e) {
      if (e.getCause() instanceof OperatorException genesis) {
        throw genesis;
      }
      LOG.debug("cannot open the state", e);
      throw OperatorException.refused(
          "data directory " + config.data() + ": " + FailureText.describe(e));
    }
  }

  private <T> T withRemedy(Step<T> step) throws OperatorException, IOException {
    try {
      return step.on(this);
    } catch (JournalCorruptException e) {
      throw OperatorException.configuration(
          "%s. Check the disk, and restore that file from a backup %s. If there is none, %s"
              .formatted(
                  e.getMessage(),
                  describeRequiredBackup(e.segment()),
                  describeLastResort(e.segment())));
    }
  }

  /** A segment that a snapshot covers holds only history, so the authority can do without it. */
  private String describeLastResort(long segment) throws IOException {
    OptionalLong next = JournalReader.segmentAfter(directory.journal(), segment);
    SnapshotStore snapshots = new SnapshotStore(directory.snapshots(), identity);
    long covered =
        new StartupDataChecks(directory, config.data(), identity, snapshots).newestSnapshot();
    return next.isPresent() && next.getAsLong() - 1 <= covered
        ? ("move it and all earlier segments out of %s. The snapshot at position %d covers them, so"
                + " only their history is lost; see \"A corrupt segment\" in docs/recovery.md")
            .formatted(directory.journalDirectory(), covered)
        : DataDirectory.SEE_RECOVERY_DOC;
  }

  private OpenedStorage open() throws OperatorException, IOException {
    SnapshotStore snapshots = new SnapshotStore(directory.snapshots(), identity);
    StartupDataChecks checks = new StartupDataChecks(directory, config.data(), identity, snapshots);
    checks.requireConsistentNewMarker();
    FileDisk journalDisk = directory.journal();
    StateRebuilder rebuild =
        new StateRebuilder(
            journalDisk,
            identity,
            snapshots,
            accountMap::openLedger,
            opening != null
                ? opening
                : new OpeningBalances(
                    config.genesis(),
                    files.committee(),
                    tokens,
                    config.limits().accountsMax(),
                    shard));
    return directory.isReadOnly() ? openToRead(checks, rebuild) : openToVote(checks, rebuild);
  }

  private long preflight() throws OperatorException, IOException {
    SnapshotStore snapshots = new SnapshotStore(directory.snapshots(), identity);
    StartupDataChecks checks = new StartupDataChecks(directory, config.data(), identity, snapshots);
    checks.requireConsistentNewMarker();
    if (!directory.isReadOnly()) {
      requireNewestData();
    }
    if (directory.isNew()) {
      return 0; // Startup would discard the existing files.
    }
    long newestSnapshot = checks.newestSnapshot();
    JournalExpectation expectation = expectation(directory.markers().cleanStop(), newestSnapshot);
    long end = Journal.findEnd(directory.journal(), identity, expectation);
    checks.requireReplayable(newestSnapshot, end);
    return end;
  }

  /** Requires the data to be the copy with which the key last voted. */
  private void requireNewestData() throws OperatorException, IOException {
    if (dataLossGuard == null) {
      return;
    }
    dataLossGuard.requireDataIfVoted(directory.isNew(), config.data());
    if (!directory.isNew()) {
      dataLossGuard.requireNewest(config.data());
    }
  }

  /**
   * Describes which backups contain a complete segment. After a crash, the end of the last segment
   * is unknown.
   */
  private String describeRequiredBackup(long segment) throws OperatorException, IOException {
    OptionalLong next = JournalReader.segmentAfter(directory.journal(), segment);
    if (next.isPresent()) {
      return "that reaches position " + (next.getAsLong() - 1);
    }
    CleanStop cleanStop = directory.markers().cleanStop();
    return cleanStop == null
        ? "taken after the last vote"
        : "that reaches position " + lastKnownPosition(cleanStop);
  }

  /** Rebuilds the state in a scratch directory, leaving the data unchanged. */
  private OpenedStorage openToRead(StartupDataChecks checks, StateRebuilder rebuild)
      throws OperatorException, IOException {
    segments.release();
    Journal journal =
        Journal.openToRead(
            rebuild.journal(),
            environment(directory.journalScratch()),
            identity,
            config.journal().toSettings(certificateBytesMax),
            expectation(directory.markers().cleanStop(), checks.newestSnapshot()));
    return opened(journal, rebuild, () -> accountMap.build(journal, rebuild));
  }

  private OpenedStorage openToVote(StartupDataChecks checks, StateRebuilder rebuild)
      throws OperatorException, IOException {
    String advice = FileSystemAdvice.of(directory.folder());
    if (advice != null) {
      LOG.warn("file system of data directory {}: {}", config.data(), advice);
    }
    requireNewestData();
    if (directory.isNew()) {
      directory.clear();
      segments.release(); // A new journal needs its first segment now.
    }
    CleanStop cleanStop = directory.markers().cleanStop();
    long newestSnapshot = checks.newestSnapshot();
    Journal journal = openJournal(rebuild.journal(), cleanStop, newestSnapshot);
    return opened(
        journal,
        rebuild,
        () -> {
          boolean wasClean = cleanStop != null && cleanStop.journalPosition() == journal.position();
          if (wasClean) {
            checks.requireReplayable(newestSnapshot, journal.position());
          }
          if (hasDurableMark()) {
            maintainDurableMark(journal);
          }
          directory.markers().removeCleanStop();
          StateRebuilder.RebuiltState built =
              accountMap.load(wasClean ? cleanStop : null, journal, rebuild);
          // A later epoch needs no snapshot: its state file loads as fast, and payments are
          // waiting.
          if (directory.isNew() && opening == null) {
            snapshotGenesis(rebuild.snapshots(), built);
          }
          return built;
        });
  }

  private interface StateSource {
    StateRebuilder.RebuiltState get() throws OperatorException, IOException;
  }

  /** Combines the state with its journal, and closes the journal if the state cannot be loaded. */
  private OpenedStorage opened(Journal journal, StateRebuilder rebuild, StateSource state)
      throws OperatorException, IOException {
    try {
      StateRebuilder.RebuiltState built = state.get();
      segments.release();
      return new OpenedStorage(built.ledger(), built.store(), journal, tokens, rebuild);
    } catch (OperatorException | IOException | RuntimeException failure) {
      segments.release(); // Closing the journal waits for its pending tasks.
      try (journal) {
        throw failure;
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
        hasDurableMark() ? DurableMark.read(FileDisk.forInspection(directory.folder())) : 0);
  }

  /** A replica's Raft log covers the end of its journal, and a reader does without that end. */
  private boolean hasDurableMark() {
    return dataLossGuard != null && !directory.isReadOnly();
  }

  private void maintainDurableMark(Journal journal) {
    try {
      journal.maintain(DurableMark.open(FileDisk.existing(directory.folder())));
    } catch (IOException e) {
      // A full disk must not prevent a start.
      LOG.warn(
          "cannot write {}: {}. Until the next start, corruption of the journal's last records"
              + " would go undetected after a crash. Free some space and restart the authority",
          directory.folder().resolve(DurableMark.FILE),
          FailureText.describe(e));
    }
  }

  private JournalEnvironment environment(Disk disk) {
    SecureRandom salts = new SecureRandom();
    return new JournalEnvironment(disk, System::nanoTime, salts::nextLong, segments);
  }

  private Journal openJournal(Disk disk, @Nullable CleanStop cleanStop, long newestSnapshot)
      throws IOException {
    Journal journal =
        Journal.open(
            environment(disk),
            identity,
            config.journal().toSettings(certificateBytesMax),
            expectation(cleanStop, newestSnapshot));
    if (journal.recovery().clearedBytes() > 0) {
      LOG.warn(
          "discarded {} bytes after byte {} of {}: {}",
          journal.recovery().clearedBytes(),
          journal.recovery().offset(),
          journal.recovery().file(),
          cleanStop == null
              ? "a torn write from the last stop, which was never acknowledged (unless"
                  + " the disk corrupted the end of the journal)"
              : "the last stop was clean, so these bytes are not an interrupted write;"
                  + " check the disk");
    }
    return journal;
  }

  /**
   * Writes a snapshot of genesis, so that later starts need not parse the file and validate every
   * key.
   */
  private static void snapshotGenesis(SnapshotStore snapshots, StateRebuilder.RebuiltState built)
      throws IOException {
    try {
      snapshots.write(built.store(), 0, StateRebuilder.digestOf(built.ledger()));
    } catch (IOException | RuntimeException failure) {
      built.store().close();
      throw failure;
    }
  }
}

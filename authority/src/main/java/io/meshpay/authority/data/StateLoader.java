package io.meshpay.authority.data;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.OpeningBalances;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalIdentityException;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.SegmentsMissingException;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalExpectation;
import io.meshpay.state.recovery.ReceiptMigration;
import io.meshpay.state.recovery.ReplayException;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.recovery.StoreTooSmallException;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads an authority's state at startup, with crash recovery: opens the journal, then brings the
 * ledger to the journal's last position. An on-disk account map is reused after a clean stop. After
 * any other stop it is rebuilt, because it is unknown which of its pages reached the disk.
 */
public final class StateLoader {
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

  private final DataDirectory directory;
  private final AuthorityFiles files;
  private final AuthorityConfig config;
  private final Shard shard;

  /** Null for a replica, whose machine guards the data of all its replicas together. */
  private final @Nullable DataLossGuard dataLossGuard;

  private final TokenSet tokens;
  private final JournalIdentity identity;
  private final int certificateBytesMax;

  /** Null in the genesis epoch. */
  private final @Nullable EpochOpening opening;

  /** Defers preallocation of the next journal segment until the account map has its disk space. */
  private final DeferredExecutor segments;

  private StateLoader(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      DataLossGuard dataLossGuard)
      throws OperatorException {
    this(directory, files, config, dataLossGuard, Shard.WHOLE, config.data());
  }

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
    return new StateLoader(directory, files, config, dataLossGuard)
        .runReportingErrors(StateLoader::open);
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
    return new StateLoader(directory, files, config, dataLossGuard)
        .runReportingErrors(StateLoader::preflight);
  }

  /**
   * Opens the state of one replica of a cluster's machine.
   *
   * @param config the configuration with the replica's directory
   * @param epochFolder the machine's directory of the epoch, which has the opening
   */
  public static OpenedStorage openReplica(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      Shard shard,
      Path epochFolder)
      throws OperatorException {
    return new StateLoader(directory, files, config, null, shard, epochFolder)
        .runReportingErrors(StateLoader::open);
  }

  /** Runs the checks of {@link #openReplica}, and returns the journal's last position. */
  public static long preflightReplica(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      Shard shard,
      Path epochFolder)
      throws OperatorException {
    return new StateLoader(directory, files, config, null, shard, epochFolder)
        .runReportingErrors(StateLoader::preflight);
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
          ("%s. Check the disk, and restore that file from a backup %s. If there is" + " none, %s")
              .formatted(
                  e.getMessage(),
                  describeRequiredBackup(e.segment()),
                  DataDirectory.SEE_RECOVERY_DOC));
    }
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
            this::ledger,
            opening != null
                ? opening
                : new OpeningBalances(
                    config.genesis(), files.committee(), tokens, accountsMax(), shard));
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
        : "that reaches position " + cleanStop.journalPosition();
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
    return opened(journal, rebuild, () -> build(journal, rebuild));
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
          directory.markers().removeCleanStop();
          StateRebuilder.RebuiltState built = state(wasClean ? cleanStop : null, journal, rebuild);
          // A later epoch's state file loads as fast as a snapshot, and payments are waiting.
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

  private static JournalExpectation expectation(@Nullable CleanStop cleanStop, long snapshot) {
    long stoppedAt = cleanStop == null ? 0 : cleanStop.journalPosition();
    return new JournalExpectation(Math.max(snapshot, stoppedAt), snapshot);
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

  /**
   * Returns the state at the end of the journal.
   *
   * @param cleanStop the clean-stop marker, or null after an unclean stop
   */
  private StateRebuilder.RebuiltState state(
      @Nullable CleanStop cleanStop, Journal journal, StateRebuilder rebuild) throws IOException {
    boolean wasInFile = Files.exists(directory.accounts());
    if (!config.limits().accountsOnDisk() || (cleanStop != null && !wasInFile)) {
      LOG.info("building the account map, because it is or was kept in memory only");
    } else if (cleanStop != null) {
      StateRebuilder.RebuiltState reused = reuseMap(cleanStop);
      if (reused != null) {
        return withReceipts(reused, rebuild);
      }
    } else if (!directory.isNew()) {
      LOG.info("the last stop was not clean: rebuilding the account map");
    }
    return build(journal, rebuild);
  }

  /** Migrates a reused map from an earlier version. A rebuild does this implicitly. */
  private StateRebuilder.RebuiltState withReceipts(
      StateRebuilder.RebuiltState reused, StateRebuilder rebuild) throws IOException {
    try (JournalReader reader = JournalReader.open(rebuild.journal(), identity)) {
      ReceiptMigration.run(reused.ledger(), reader);
      return reused;
    } catch (IOException | RuntimeException failure) {
      reused.store().close();
      throw failure;
    }
  }

  private StateRebuilder.RebuiltState build(Journal journal, StateRebuilder rebuild)
      throws IOException {
    long startedNanos = System.nanoTime();
    StateRebuilder.RebuiltState built =
        rebuild.rebuildAt(
            journal.position(),
            () -> AccountMap.openEmpty(directory, directory.accounts(), config.limits()),
            new RebuildLog());
    LOG.info(
        "built the account map from {} and the journal up to position {} in {} ms",
        built.snapshotPosition() == StateRebuilder.RebuiltState.FROM_GENESIS
            ? opening == null ? "genesis" : "the opening"
            : "the snapshot at position " + built.snapshotPosition(),
        journal.position(),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos));
    return built;
  }

  /**
   * Returns the existing map, or null if it does not match the clean-stop marker and must be
   * rebuilt.
   */
  private StateRebuilder.@Nullable RebuiltState reuseMap(CleanStop cleanStop) {
    AccountStore store;
    try {
      store = AccountMap.open(directory.accounts(), config.limits());
    } catch (IOException e) {
      // For example, limits.accountsMax was changed.
      LOG.info("rebuilding the account map: {}", e.getMessage());
      return null;
    }
    try {
      Ledger ledger = ledger(store);
      if (cleanStop.equals(CleanStop.of(ledger, store))) {
        LOG.info("reusing the account map from the last clean stop");
        return new StateRebuilder.RebuiltState(
            store, ledger, StateRebuilder.RebuiltState.FROM_GENESIS);
      }
      LOG.warn("rebuilding the account map: it does not match the last clean stop");
    } catch (RuntimeException e) {
      LOG.warn("rebuilding the account map: it is unusable", e);
    }
    store.close();
    return null;
  }

  private long accountsMax() {
    return config.limits().accountsMax();
  }

  private Ledger ledger(AccountStore store) {
    return Ledger.open(
        store,
        files.committee(),
        opening == null ? List.of() : opening.carried(),
        AccountKeys::isAcceptable,
        new SecureRandom()::nextLong,
        shard);
  }
}

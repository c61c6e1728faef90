package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.data.CleanStop;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.data.DataLossGuard;
import io.meshpay.authority.data.OpenedStorage;
import io.meshpay.authority.data.StateLoader;
import io.meshpay.authority.data.StoragePreflight;
import io.meshpay.authority.history.EarlierEpochs;
import io.meshpay.authority.history.HistoryReader;
import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.maintenance.SegmentRetention;
import io.meshpay.authority.maintenance.SegmentStats;
import io.meshpay.authority.status.ClockSkewMonitor;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Opens and closes an authority's persistent storage: the data directory with its state and
 * history, and the data-loss marker next to the key file.
 */
public final class StorageComponent {
  private final AuthorityConfig config;
  private final AuthorityFiles files;
  private final DataIdentity identity;
  private final DataLossGuard dataLossGuard;
  private final DataDirectory directory;
  private final long writtenMicros;
  private volatile boolean hasBegunVoting;

  private StorageComponent(
      AuthorityConfig config,
      AuthorityFiles files,
      DataIdentity identity,
      DataLossGuard dataLossGuard,
      DataDirectory directory) {
    this.config = config;
    this.files = files;
    this.identity = identity;
    this.dataLossGuard = dataLossGuard;
    this.directory = directory;
    writtenMicros = ClockSkewMonitor.writtenMicros(directory.journalDirectory());
  }

  /** Opens and locks the data directory. */
  public static StorageComponent openDirectory(
      AuthorityConfig config, AuthorityFiles files, boolean isReadOnly) throws OperatorException {
    DataIdentity identity = identity(config, files);
    DataLossGuard dataLossGuard = new DataLossGuard(config.key(), files.key().publicKey());
    DataDirectory directory =
        isReadOnly
            ? DataDirectory.openToRead(config.data(), identity)
            : openToVote(config, files, identity, dataLossGuard);
    return new StorageComponent(config, files, identity, dataLossGuard, directory);
  }

  /**
   * Runs the startup checks on the storage without modifying it.
   *
   * @param warnings receives problems that would not prevent a start
   * @return a human-readable description of the data
   */
  public static String preflight(
      AuthorityConfig config, AuthorityFiles files, Consumer<String> warnings)
      throws OperatorException {
    DataLossGuard dataLossGuard = new DataLossGuard(config.key(), files.key().publicKey());
    StoragePreflight storagePreflight = new StoragePreflight(config, files, warnings);
    return isVacant(config, files, dataLossGuard)
        ? storagePreflight.checkFirstStart()
        : storagePreflight.checkExistingData(identity(config, files), dataLossGuard);
  }

  public static DataIdentity identity(AuthorityConfig config, AuthorityFiles files) {
    return new DataIdentity(files.committee().id(), config.name(), files.key().publicKey());
  }

  private static DataDirectory openToVote(
      AuthorityConfig config,
      AuthorityFiles files,
      DataIdentity identity,
      DataLossGuard dataLossGuard)
      throws OperatorException {
    // Check before creating anything, because new files would obstruct a restore.
    var _ = isVacant(config, files, dataLossGuard);
    return DataDirectory.open(config.data(), identity);
  }

  /** Returns whether this is a first start, and if so checks its preconditions. */
  private static boolean isVacant(
      AuthorityConfig config, AuthorityFiles files, DataLossGuard dataLossGuard)
      throws OperatorException {
    boolean isVacant = DataDirectory.isUninitialised(config.data());
    dataLossGuard.requireDataIfVoted(isVacant, config.data());
    if (isVacant && files.isGenesis() && !Files.exists(config.genesis())) {
      throw OperatorException.configuration(
          "genesis " + config.genesis() + " does not exist; it is required for the first start");
    }
    return isVacant;
  }

  public void closeDirectory() throws IOException {
    directory.close();
  }

  /** Prevents other processes from voting with the key. Does nothing in read-only mode. */
  public void lockKey() throws OperatorException {
    if (!isReadOnly()) {
      dataLossGuard.lock();
    }
  }

  public void unlockKey() throws IOException {
    dataLossGuard.close();
  }

  public DataDirectory directory() {
    return directory;
  }

  public DataIdentity identity() {
    return identity;
  }

  /** Returns whether the data was opened read-only or is a backup. */
  public boolean isReadOnly() {
    return directory.isReadOnly();
  }

  /** Returns the time of the last journal write before this start; see {@link ClockSkewMonitor}. */
  public long writtenMicros() {
    return writtenMicros;
  }

  /** See {@link SegmentRetention#check}. */
  public void checkArchive(SegmentStats stats) throws OperatorException {
    if (!isReadOnly()) {
      SegmentRetention.check(config.journal().segments(), directory, identity, stats);
    }
  }

  public OpenedStorage openState() throws OperatorException {
    Authority.LOG.info("opening the state in {}", config.data());
    return StateLoader.open(directory, files, config, dataLossGuard);
  }

  /**
   * Closes the state, which must no longer be in use.
   *
   * @param hasFailed whether a bug or a hardware failure caused the shutdown; if so, the next start
   *     trusts only the journal
   * @param hasEnded whether the epoch is over, so that the account map is not needed again
   */
  public void closeState(OpenedStorage state, boolean hasFailed, boolean hasEnded)
      throws IOException, OperatorException {
    boolean isTrusted = !isReadOnly() && !hasFailed && state.isConsistent();
    try {
      state.journal().close();
      // An older copy that its peers stopped before it could vote must not displace the newest
      // data.
      if (isTrusted && !hasEnded && hasBegunVoting) {
        // Done first, because a service manager may kill the process while a large map is saved.
        renewDataId();
      }
    } catch (IOException | OperatorException | RuntimeException e) {
      state.store().discard();
      throw e;
    }
    CleanStop stop = state.closeStore(isTrusted, hasEnded);
    if (hasEnded) {
      directory.deleteMap(directory.accounts());
    }
    if (stop != null) {
      directory.markCleanStop(stop);
    }
  }

  /**
   * Creates the history service, which responds on the pipeline's threads. The caller starts it.
   */
  public HistoryService openHistory(
      OpenedStorage state, Pipeline pipeline, EarlierEpochs earlier, int messageBytesMax)
      throws OperatorException {
    return openHistory(config, directory, state, pipeline, earlier, messageBytesMax);
  }

  /** Creates the history service of any opened data directory. The caller starts it. */
  public static HistoryService openHistory(
      AuthorityConfig config,
      DataDirectory directory,
      OpenedStorage state,
      Pipeline pipeline,
      EarlierEpochs earlier,
      int messageBytesMax)
      throws OperatorException {
    try {
      return new HistoryService(
          config.name(),
          () -> openReader(config, directory, state),
          earlier,
          pipeline::readForResponse,
          pipeline::isStopped,
          state.tokens(),
          messageBytesMax,
          System::nanoTime);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private static HistoryReader openReader(
      AuthorityConfig config, DataDirectory directory, OpenedStorage state) throws IOException {
    return HistoryReader.open(
        directory.history(),
        state.rebuild().journal(),
        config.journal().segments().archive(),
        state.rebuild().identity(),
        state.journal(),
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name(config.name() + "-index").factory()));
  }

  /** Durably records that this data may contain votes from now on. */
  public void beginVoting() throws OperatorException {
    try {
      directory.beginVoting();
      // Done second, so that a crash between the two steps does not look like data loss.
      dataLossGuard.recordNextId(directory);
      hasBegunVoting = true;
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Gives the data a new id, so that no earlier copy of it can start; see {@link DataLossGuard}.
   */
  public void renewDataId() throws OperatorException {
    if (!directory.isNew()) {
      dataLossGuard.recordNextId(directory);
    }
  }

  public static OperatorException unusable(IOException failure) {
    return OperatorException.refused("data directory: " + FailureText.describe(failure));
  }
}

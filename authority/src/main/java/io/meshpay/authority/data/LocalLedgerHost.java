package io.meshpay.authority.data;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.GenesisFile;
import io.meshpay.authority.config.OpeningBalances;
import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.lifecycle.LedgerHost;
import io.meshpay.core.lifecycle.StateLoader;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalIdentityException;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.SegmentsMissingException;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalExpectation;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.recovery.ReceiptMigration;
import io.meshpay.state.recovery.ReplayException;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.recovery.StateRebuilder.RebuiltState;
import io.meshpay.state.recovery.StoreTooSmallException;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ledger's journal and account map in a {@link DataDirectory}. An on-disk map is reused after a
 * clean stop. After any other stop it is rebuilt, because it is unknown which of its pages reached
 * the disk. An instance opens the ledger once.
 */
public final class LocalLedgerHost implements LedgerHost {
  /** Operators find all messages about loading the state under one logger name. */
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

  /** The usual length of a line of the genesis file. */
  private static final int GENESIS_BYTES_PER_BALANCE = 120;

  private final DataDirectory directory;
  private final AuthorityConfig config;
  private final Committee committee;
  private final Shard shard;
  private final StateRebuilder rebuild;

  /** Null in the genesis epoch. */
  private final @Nullable EpochOpening opening;

  /** Defers preallocation of the next journal segment until the account map has its disk space. */
  private final DeferredExecutor segments;

  private LongConsumer onLoading = _ -> {};
  private @Nullable Path replicaMarkFolder;

  /**
   * @param config the configuration with the ledger's directory
   * @param epochFolder the machine's epoch directory, which contains the opening
   */
  public LocalLedgerHost(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      Shard shard,
      Path epochFolder)
      throws OperatorException, IOException {
    this(
        directory,
        files,
        config,
        shard,
        epochFolder,
        new GenesisFile(config.genesis(), files.committee()));
  }

  /** Creates the host of one of several replicas, which share their reading of the genesis file. */
  public LocalLedgerHost(
      DataDirectory directory,
      AuthorityFiles files,
      AuthorityConfig config,
      Shard shard,
      Path epochFolder,
      GenesisFile genesis)
      throws OperatorException, IOException {
    this.directory = directory;
    this.config = config;
    this.shard = shard;
    committee = files.committee();
    opening = files.isGenesis() ? null : EpochOpening.read(epochFolder, committee, shard);
    JournalIdentity identity =
        new JournalIdentity(committee.epoch(), committee.id(), files.key().publicKey())
            .ofShard(shard);
    SnapshotStore snapshots = new SnapshotStore(directory.snapshots(), identity);
    StateRebuilder.Genesis first =
        opening != null
            ? opening
            : new OpeningBalances(
                genesis, committee, TokenSet.of(committee), config.limits().accountsMax(), shard);
    rebuild = new StateRebuilder(directory.journal(), identity, snapshots, this::openLedger, first);
    segments =
        new DeferredExecutor(
            task -> Thread.ofPlatform().name(config.name() + "-segments").start(task));
  }

  /**
   * Sets the listener that learns the ledger's size before it is loaded: roughly the number of its
   * payments or of its opening balances, whichever is greater.
   */
  public void onLoading(LongConsumer listener) {
    onLoading = listener;
  }

  /** Converts a failure to check or recover a ledger into the error that the operator sees. */
  public static OperatorException explain(AuthorityConfig config, IOException failure) {
    return switch (failure) {
      case DataRefusedException _ -> DataDirectory.unusable(failure);
      case JournalIdentityException _, SegmentsMissingException _, ReplayException _ ->
          OperatorException.configuration(String.valueOf(failure.getMessage()));
      case StoreTooSmallException _ ->
          OperatorException.configuration(
              "limits.accountsMax = %d is too low: %s"
                  .formatted(config.limits().accountsMax(), failure.getMessage()));
      case IOException e when e.getCause() instanceof OperatorException genesis -> genesis;
      default -> {
        LOG.debug("cannot open the state", failure);
        yield OperatorException.refused(
            "data directory " + config.data() + ": " + FailureText.describe(failure));
      }
    };
  }

  /** Sets the result of {@link #replicaMarkFolder}. */
  public void keepMarkIn(@Nullable Path markFolder) {
    replicaMarkFolder = markFolder;
  }

  @Override
  public @Nullable Path replicaMarkFolder() {
    return replicaMarkFolder;
  }

  @Override
  public Path folder() {
    return config.data();
  }

  @Override
  public DataMarkerFiles markers() {
    return directory.markers();
  }

  @Override
  public StateRebuilder rebuilder() {
    return rebuild;
  }

  @Override
  public @Nullable CleanStop cleanStop() throws IOException {
    return DataDirectory.cleanStop(directory.folder());
  }

  @Override
  public void clear() throws IOException {
    directory.clear();
  }

  @Override
  public Journal openJournal(JournalExpectation expectation, boolean isReadOnly)
      throws IOException {
    String advice = isReadOnly ? null : FileSystemAdvice.of(directory.folder());
    if (advice != null) {
      LOG.warn("file system of data directory {}: {}", config.data(), advice);
    }
    if (isReadOnly || directory.isNew()) {
      segments.release(); // A new journal needs its first segment now.
    }
    JournalEnvironment environment =
        new JournalEnvironment(
            isReadOnly ? directory.journalScratch() : rebuild.journal(),
            System::nanoTime,
            new SecureRandom()::nextLong,
            segments);
    JournalSettings settings =
        config.journal().toSettings(MessageLimits.of(committee).certificateBytesMax());
    return isReadOnly
        ? Journal.openToRead(
            rebuild.journal(), environment, rebuild.identity(), settings, expectation)
        : Journal.open(environment, rebuild.identity(), settings, expectation);
  }

  @Override
  public void verify(JournalReader reader, long from, long to) throws IOException {
    long startedNanos = System.nanoTime();
    RebuildLog progress = new RebuildLog();
    reader.forEach(from, to, record -> progress.read(record.position(), to));
    LOG.info(
        "verified the journal from position {} to {} in {} ms",
        from,
        to,
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos));
  }

  @Override
  public void onLoaded() {
    segments.release();
  }

  @Override
  public void forceAccounts() throws IOException {
    if (Files.exists(directory.accounts())) {
      try (FileChannel map = FileChannel.open(directory.accounts(), StandardOpenOption.WRITE)) {
        map.force(true);
      }
    }
  }

  @Override
  public void deleteAccounts() throws IOException {
    directory.deleteMap(directory.accounts());
  }

  @Override
  public RebuiltState loadAccounts(Journal journal, @Nullable CleanStop cleanStop)
      throws IOException {
    long openingBalances = config.genesis().toFile().length() / GENESIS_BYTES_PER_BALANCE;
    onLoading.accept(Math.max(journal.position() / 2, openingBalances));
    if (directory.isReadOnly()) {
      return build(journal);
    }
    boolean wasInFile = Files.exists(directory.accounts());
    if (!config.limits().accountsOnDisk() || (cleanStop != null && !wasInFile)) {
      LOG.info("building the account map, because it is or was kept in memory only");
    } else if (cleanStop != null) {
      RebuiltState reused = reuseMap(cleanStop);
      if (reused != null) {
        return withReceipts(reused);
      }
    } else if (!directory.isNew()) {
      LOG.info("the last stop was not clean: rebuilding the account map");
    }
    return build(journal);
  }

  /** Migrates a reused map from an earlier version. A rebuild does this implicitly. */
  private RebuiltState withReceipts(RebuiltState reused) throws IOException {
    try (JournalReader reader = JournalReader.open(rebuild.journal(), rebuild.identity())) {
      ReceiptMigration.run(reused.ledger(), reader);
      return reused;
    } catch (IOException | RuntimeException failure) {
      reused.store().close();
      throw failure;
    }
  }

  /** Builds a new map from the newest snapshot and the journal. */
  private RebuiltState build(Journal journal) throws IOException {
    long startedNanos = System.nanoTime();
    RebuiltState built =
        rebuild.rebuildAt(
            journal.position(),
            () -> AccountMap.openEmpty(directory, config.limits(), shard),
            new RebuildLog());
    LOG.info(
        "built the account map from {} and the journal up to position {} in {} ms",
        built.snapshotPosition() == RebuiltState.FROM_GENESIS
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
  private @Nullable RebuiltState reuseMap(CleanStop cleanStop) {
    AccountStore store;
    try {
      store = AccountMap.open(directory, config.limits(), shard);
    } catch (IOException e) {
      // For example, limits.accountsMax was changed.
      LOG.info("rebuilding the account map: {}", e.getMessage());
      return null;
    }
    try {
      Ledger ledger = openLedger(store);
      if (cleanStop.equals(CleanStop.of(ledger, store))) {
        LOG.info("reusing the account map from the last clean stop");
        return new RebuiltState(store, ledger, RebuiltState.FROM_GENESIS);
      }
      LOG.warn("rebuilding the account map: it does not match the last clean stop");
    } catch (RuntimeException e) {
      LOG.warn("rebuilding the account map: it is unusable", e);
    }
    store.close();
    return null;
  }

  private Ledger openLedger(AccountStore store) {
    return Ledger.open(
        store,
        committee,
        opening == null ? List.of() : opening.carried(),
        AccountKeys::isAcceptable,
        new SecureRandom()::nextLong,
        shard);
  }
}

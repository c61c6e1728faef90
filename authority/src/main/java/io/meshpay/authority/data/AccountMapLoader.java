package io.meshpay.authority.data;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.recovery.ReceiptMigration;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.recovery.StateRebuilder.RebuiltState;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the account map to the journal's last position. An on-disk map is reused after a clean
 * stop. After any other stop it is rebuilt, because it is unknown which of its pages reached the
 * disk.
 */
final class AccountMapLoader {
  /** Operators find all messages about loading the state under one logger name. */
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

  private final DataDirectory directory;
  private final AuthorityConfig config;
  private final Committee committee;
  private final Shard shard;
  private final JournalIdentity identity;
  private final @Nullable EpochOpening opening;

  AccountMapLoader(
      DataDirectory directory,
      AuthorityConfig config,
      Committee committee,
      Shard shard,
      JournalIdentity identity,
      @Nullable EpochOpening opening) {
    this.directory = directory;
    this.config = config;
    this.committee = committee;
    this.shard = shard;
    this.identity = identity;
    this.opening = opening;
  }

  /**
   * Returns the state at the end of the journal.
   *
   * @param cleanStop the clean-stop marker, or null after an unclean stop
   */
  RebuiltState load(@Nullable CleanStop cleanStop, Journal journal, StateRebuilder rebuild)
      throws IOException {
    boolean wasInFile = Files.exists(directory.accounts());
    if (!config.limits().accountsOnDisk() || (cleanStop != null && !wasInFile)) {
      LOG.info("building the account map, because it is or was kept in memory only");
    } else if (cleanStop != null) {
      RebuiltState reused = reuseMap(cleanStop);
      if (reused != null) {
        return withReceipts(reused, rebuild);
      }
    } else if (!directory.isNew()) {
      LOG.info("the last stop was not clean: rebuilding the account map");
    }
    return build(journal, rebuild);
  }

  /** Migrates a reused map from an earlier version. A rebuild does this implicitly. */
  private RebuiltState withReceipts(RebuiltState reused, StateRebuilder rebuild)
      throws IOException {
    try (JournalReader reader = JournalReader.open(rebuild.journal(), identity)) {
      ReceiptMigration.run(reused.ledger(), reader);
      return reused;
    } catch (IOException | RuntimeException failure) {
      reused.store().close();
      throw failure;
    }
  }

  /** Builds a new map from the newest snapshot and the journal. */
  RebuiltState build(Journal journal, StateRebuilder rebuild) throws IOException {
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

  Ledger openLedger(AccountStore store) {
    return Ledger.open(
        store,
        committee,
        opening == null ? List.of() : opening.carried(),
        AccountKeys::isAcceptable,
        new SecureRandom()::nextLong,
        shard);
  }
}

package io.meshpay.core.data;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.store.AccountStore;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An authority's opened persistent state: the ledger, its account store and the journal.
 *
 * @param ledger used by one thread at a time, like the journal
 * @param store the ledger's account store
 * @param journal positioned at the ledger's last change
 * @param tokens the committee's tokens
 * @param rebuild rebuilds this state from snapshots and the journal
 */
public record OpenedStorage(
    Ledger ledger, AccountStore store, Journal journal, TokenSet tokens, StateRebuilder rebuild) {
  /**
   * Returns the keys of all accounts, 32 bytes each, or an empty array if there are more accounts
   * than the limit.
   */
  public byte[] accountKeys(int accountsMax) {
    if (ledger.accounts() > accountsMax) {
      return new byte[0];
    }
    byte[] keys = new byte[(int) ledger.accounts() * PublicKey.BYTES];
    return Arrays.copyOf(keys, store.copyAccounts(keys) * PublicKey.BYTES);
  }

  /**
   * Returns whether the journal contains every change that the ledger has applied. If the pipeline
   * was aborted, the last changes may be missing: they were never acknowledged, but the store no
   * longer matches the journal. Neither does a store that a scan has found to be corrupt.
   */
  public boolean isConsistent() {
    return !journal.isBroken()
        && journal.position() == ledger.journalPosition()
        && !store.isCorrupt();
  }

  /**
   * Closes the store. It is checked and saved only if the next start may reuse it, because that
   * takes time in proportion to the number of accounts.
   *
   * @param isTrusted whether the state {@linkplain #isConsistent was consistent} when the journal
   *     was closed, and nothing has failed
   * @param hasEnded whether the epoch is over, so that the account map is not needed again
   * @return the marker to write; null if the next start must trust only the journal
   */
  public @Nullable CleanStop closeStore(boolean isTrusted, boolean hasEnded) {
    if (!isTrusted || hasEnded) {
      CleanStop stop = isTrusted ? CleanStop.withoutMap(ledger) : null;
      store.discard();
      return stop;
    }
    try (store) {
      CleanStop stop = CleanStop.of(ledger, store);
      return store.isCorrupt() ? null : stop;
    }
  }
}

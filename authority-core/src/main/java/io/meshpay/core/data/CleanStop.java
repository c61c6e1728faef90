package io.meshpay.core.data;

import io.meshpay.protocol.value.Digest;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.AccountStoreChecksum;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.store.AccountStore;

/**
 * The clean-shutdown marker. It records the state of the account map at a shutdown with no requests
 * in flight. If the marker is present, the next start reuses the map; otherwise it rebuilds the map
 * from the journal.
 *
 * @param journalPosition the position of the last change, in both the map and the journal
 * @param records the map's {@link AccountStoreChecksum}, which also covers fields that the state
 *     digest omits
 */
public record CleanStop(long journalPosition, Digest stateDigest, long records) {
  public static CleanStop of(Ledger ledger, AccountStore store) {
    return new CleanStop(
        ledger.journalPosition(), StateRebuilder.digestOf(ledger), AccountStoreChecksum.of(store));
  }

  /** Describes the end of an epoch. Its map is not reused, so it needs no checksum. */
  public static CleanStop withoutMap(Ledger ledger) {
    return new CleanStop(ledger.journalPosition(), StateRebuilder.digestOf(ledger), 0);
  }

  String toToml() {
    return """
    # Marks a clean shutdown. Removed at the next start.
    journalPosition = %d
    stateDigest = "%s"
    records = "%016x"
    """
        .formatted(journalPosition, stateDigest.toHex(), records);
  }
}

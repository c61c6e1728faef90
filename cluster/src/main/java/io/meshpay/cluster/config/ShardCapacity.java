package io.meshpay.cluster.config;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.node.run.OperatorException;
import io.meshpay.state.store.EntryReservations;

/** Checks a shard count against the account limit, before the count is fixed for an epoch. */
public final class ShardCapacity {
  private ShardCapacity() {}

  /** Refuses a shard count that leaves the shards little or no room for new accounts. */
  public static void require(AuthorityConfig config, int shards) throws OperatorException {
    long accountsMin = EntryReservations.entriesMin(shards);
    if (config.limits().accountsMax() < accountsMin) {
      throw OperatorException.configuration(
          ("limits.accountsMax = %d is too small for %d shards, which would refuse new accounts and"
                  + " withdrawals. Raise it to at least %d on every machine, or use fewer shards")
              .formatted(config.limits().accountsMax(), shards, accountsMin));
    }
  }
}

package io.meshpay.state.rules;

/**
 * The rates of a {@link VoteLimiter}.
 *
 * @param ownOrders the orders that an account may make at once
 * @param ownOrderMicros the time in which an account regains one of them
 * @param sharedOrders the further orders that all accounts together may make at once, per lane
 * @param sharedOrderMicros the time in which a lane regains one of them
 * @param sharedEntries the entries that accounts without spare quota may create at once, per lane
 * @param sharedEntryMicros the time in which a lane regains one of them
 */
public record QuotaSettings(
    int ownOrders,
    long ownOrderMicros,
    long sharedOrders,
    long sharedOrderMicros,
    long sharedEntries,
    long sharedEntryMicros) {
  private static final long SECOND_MICROS = 1_000_000;
  private static final long YEAR_MICROS = 365 * 86_400 * SECOND_MICROS;
  private static final int LANES = 2;
  private static final int OWN_ORDERS = 256;
  private static final int SHARED_ORDERS = 4096;

  /** Enough for the largest thaw. */
  private static final int SHARED_ENTRIES_MIN = 9;

  /**
   * Returns the rates for one shard. The shared queues of all shards hand out 1% of the account map
   * at once, and would need a year to fill it.
   */
  public static QuotaSettings of(long entriesMax, int sharedOrdersPerSecond, int shards) {
    return new QuotaSettings(
        OWN_ORDERS,
        10 * SECOND_MICROS,
        SHARED_ORDERS,
        Math.max(1, SECOND_MICROS * shards / sharedOrdersPerSecond),
        Math.max(SHARED_ENTRIES_MIN, entriesMax / 100 / LANES / shards),
        YEAR_MICROS * LANES * shards / entriesMax);
  }
}

package io.meshpay.state.store;

import org.agrona.DirectBuffer;

/**
 * A key-value store for account records, used by one thread at a time.
 *
 * <p>An entry's key is an account (32 bytes) and a slot. {@link #HEAD_SLOT} holds the account's
 * head record, and {@link #WITHDRAWAL_SLOT} holds its last withdrawal. A slot whose number is a
 * token ID holds the balance in that token. The head record also holds the balance of the account's
 * first token, so a typical payment touches one entry per account.
 *
 * <p>A store knows nothing of the payment rules and never refuses a write. Instead, the ledger
 * refuses votes that could fill the store. An exception from a store indicates a machine failure,
 * and the store must not be used again.
 */
public interface AccountStore extends AutoCloseable {
  /** The slot of an account's head record. Token ids start at 1. */
  int HEAD_SLOT = 0;

  /**
   * The slot for the withdrawal data that does not fit in the head record. Slot -1 is reserved for
   * store implementations.
   */
  int WITHDRAWAL_SLOT = -2;

  /** The slot for the outcome of one withdrawal. Its key is a hash, not an account. */
  int RECEIPT_SLOT = -3;

  /** The slot for the secret key of order fingerprints. Its account is all zeros. */
  int SALT_SLOT = -4;

  /** The slot for an account's last executed thaw. */
  int EXECUTED_THAW_SLOT = -5;

  /**
   * The slot for an account's last thaw that received a vote. The slots below it hold the orders
   * that this thaw lists.
   */
  int THAW_VOTE_SLOT = -6;

  /** The slot for a sharded ledger's counters for one shard. Its key is the shard's index. */
  int SHARD_SLOT = -16;

  /**
   * Reads an entry into {@code into}.
   *
   * @param account a buffer with the 32 key bytes at {@code offset}
   * @return false, leaving {@code into} unchanged, if there is no such entry
   */
  boolean load(DirectBuffer account, int offset, int slot, AccountRecord into);

  /**
   * Hints that an account's head record will be loaded soon, so that the store can prefetch it into
   * the CPU cache.
   *
   * @param withPendingOrder whether its pending order will be read or written too
   */
  default void prefetch(DirectBuffer account, int offset, boolean withPendingOrder) {}

  /** Creates or replaces an entry with a copy of {@code record}. */
  void store(DirectBuffer account, int offset, int slot, AccountRecord record);

  /** Returns the number of entries: accounts and their additional tokens. */
  long entries();

  /**
   * Returns the limit beyond which no vote may create an entry. The physical capacity is twice this
   * limit; {@link EntryReservations} explains why that suffices.
   */
  long entriesMax();

  /** Visits every entry, in no particular order. The visitor must not use the store. */
  void forEach(Visitor visitor);

  /** Returns whether {@link #forEach} has found entries that differ from what was stored. */
  default boolean isCorrupt() {
    return false;
  }

  /**
   * Visits the readily available accounts that have a pending order, one short part per call. The
   * visitor must not use the store.
   *
   * @param part 0, or the result of the previous call
   * @return the next part, or 0 after the last
   */
  default int forEachPending(int part, Visitor visitor) {
    return 0;
  }

  /**
   * Copies as many 32-byte account keys as fit into {@code keys}, in no particular order.
   *
   * @return the number of keys copied
   */
  int copyAccounts(byte[] keys);

  @Override
  void close();

  /** Closes a store whose contents will not be used again, without saving them. */
  default void discard() {
    close();
  }

  /** Receives one entry; the arguments are valid only during the call. */
  @FunctionalInterface
  interface Visitor {
    void entry(DirectBuffer account, int offset, int slot, AccountRecord record);
  }
}

package io.meshpay.state.store;

import org.agrona.DirectBuffer;

/**
 * Where account records are kept. One thread uses it at a time.
 *
 * <p>An entry is found by an account's key (32 bytes) and a slot: {@link #HEAD_SLOT} is the
 * account's head, {@link #WITHDRAWAL_SLOT} has its last withdrawal, and every other slot is a
 * token's id and holds the account's balance in that token. The head also carries one balance, of
 * the first token that the account held, so that the usual payment touches one entry per account.
 *
 * <p>A store knows nothing of the rules of payment. It never refuses to store: what could fill it
 * up is refused by the ledger when it votes. An exception out of a store is a broken machine, after
 * which the store must not be used any more.
 */
public interface AccountStore extends AccountEntries, AutoCloseable {
  /** The slot of an account's head record. Token ids start at 1. */
  int HEAD_SLOT = 0;

  /**
   * The slot of the record with an account's withdrawal: what its head has no room for. Stores have
   * -1 for themselves.
   */
  int WITHDRAWAL_SLOT = -2;

  /** The slot of the record of how one withdrawal ended. Its key is a hash, not an account. */
  int RECEIPT_SLOT = -3;

  /** For another thread to use those entries that may be used side by side, if there are any. */
  default SharedEntries share() {
    return SharedEntries.NONE;
  }

  /** How many entries there are: accounts and their further tokens. */
  long entries();

  /**
   * Beyond this many entries no vote may create another; the store itself has room for twice as
   * many ({@link EntryReservations} says why that is enough).
   */
  long entriesMax();

  /** Visits every entry, in no particular order. The visitor doesn't use the store. */
  void forEach(Visitor visitor);

  /**
   * Visits accounts that have a pending order, as far as they are at hand, and of these a part with
   * each call: none takes long. The visitor doesn't use the store.
   *
   * @param part 0, or what the last call returned
   * @return the part that comes next; 0 after the last one
   */
  default int forEachPending(int part, Visitor visitor) {
    return 0;
  }

  /**
   * Copies the keys of accounts, 32 bytes each and in no particular order, as far as {@code keys}
   * has room.
   *
   * @return how many
   */
  int copyAccounts(byte[] keys);

  @Override
  void close();

  /** Sees one entry; the arguments are valid only during the call. */
  @FunctionalInterface
  interface Visitor {
    void entry(DirectBuffer account, int offset, int slot, AccountRecord record);
  }
}

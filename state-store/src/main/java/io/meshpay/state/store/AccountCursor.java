package io.meshpay.state.store;

import static io.meshpay.state.store.AccountStore.HEAD_SLOT;

import org.agrona.DirectBuffer;

/**
 * Loads and stores the account records that one payment needs. These are the account's head record
 * (sequence number and pending order) and the record that holds its balance in the payment's token,
 * which may be the head record itself. Missing records read as zero.
 */
public final class AccountCursor {
  private final AccountRecord head = new AccountRecord();
  private final AccountRecord further = new AccountRecord();
  private AccountRecord balance = head;
  private boolean isKnown;
  private boolean hasPair;

  public void load(AccountStore accounts, DirectBuffer account, int offset, int token) {
    isKnown = accounts.load(account, offset, HEAD_SLOT, head);
    if (!isKnown) {
      head.reset(token);
      head.quota(0);
    }
    if (head.token() == token) {
      balance = head;
      hasPair = isKnown;
      return;
    }
    balance = further;
    hasPair = accounts.load(account, offset, token, further);
    if (!hasPair) {
      further.reset(token);
      further.quota(0);
    }
  }

  /** Returns whether the account existed when it was loaded. */
  public boolean isKnown() {
    return isKnown;
  }

  /** Returns whether an entry existed for the account and token. */
  public boolean hasPair() {
    return hasPair;
  }

  public AccountRecord head() {
    return head;
  }

  /** Returns the record that holds the token's balance: the head or a separate record. */
  public AccountRecord balance() {
    return balance;
  }

  public void storeHead(
      AccountStore accounts, DirectBuffer account, int offset, long journalPosition) {
    head.journalPosition(journalPosition);
    accounts.store(account, offset, HEAD_SLOT, head);
  }

  /** Stores the head record and the balance record. */
  public void storeAll(
      AccountStore accounts, DirectBuffer account, int offset, long journalPosition) {
    if (balance != head) {
      storeHead(accounts, account, offset, journalPosition);
    }
    storeBalance(accounts, account, offset, journalPosition);
  }

  /** Stores the head record, and the balance record if it existed, so that no entry is added. */
  public void storeExisting(
      AccountStore accounts, DirectBuffer account, int offset, long journalPosition) {
    storeHead(accounts, account, offset, journalPosition);
    if (balance != head && hasPair) {
      storeBalance(accounts, account, offset, journalPosition);
    }
  }

  public void storeBalance(
      AccountStore accounts, DirectBuffer account, int offset, long journalPosition) {
    if (balance == head) {
      storeHead(accounts, account, offset, journalPosition);
      return;
    }
    further.journalPosition(journalPosition);
    accounts.store(account, offset, further.token(), further);
  }
}

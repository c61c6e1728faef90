package io.meshpay.state.rules;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.Int128;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reusable copy of one account's state in the {@link Ledger}, filled by {@link
 * Ledger#readAccount}.
 */
public final class AccountView {
  /** Marks the absence of a sequence number. */
  public static final long NONE = -1;

  private final UnsafeBuffer pendingOrder =
      new UnsafeBuffer(new byte[PendingOrderStorage.BYTES_MAX]);
  private final AccountRecord head = new AccountRecord();
  private final AccountRecord further = new AccountRecord();
  private final TokenSet tokensKnown;
  private final int[] tokens;
  private final Int128[] balances;
  private final Int128[] locked;
  private final Int128 scratch = new Int128();
  private boolean isKnown;

  private long nextSequenceNumber;
  private long openWithdrawal = NONE;
  private long journalPosition;
  private OrderKind pendingKind = OrderKind.NONE;
  private int size;

  /** Creates a view that can hold a balance in each of {@code tokens}. */
  public AccountView(TokenSet tokens) {
    this.tokensKnown = tokens;
    this.tokens = new int[tokens.size()];
    this.balances = new Int128[tokens.size()];
    this.locked = new Int128[tokens.size()];
    for (int i = 0; i < tokens.size(); i++) {
      balances[i] = new Int128();
      locked[i] = new Int128();
    }
  }

  /**
   * Returns whether the account exists at this authority. If not, all other fields are zero or
   * empty.
   */
  public boolean isKnown() {
    return isKnown;
  }

  /** Returns the sequence number of the account's next order, starting at 0. */
  public long nextSequenceNumber() {
    return nextSequenceNumber;
  }

  /**
   * Returns the sequence number of the certified withdrawal that has not ended, or {@link #NONE}.
   */
  public long openWithdrawal() {
    return openWithdrawal;
  }

  /** Returns the journal position of the account's last change; 0 for genesis. */
  public long journalPosition() {
    return journalPosition;
  }

  /**
   * Returns whether orders are carried under the next sequence number; see {@link
   * Ledger#carriedOrders}.
   */
  public boolean carriesOrders() {
    return isKnown && head.carriesOrders();
  }

  /** Returns the kind of the pending order, or NONE. */
  public OrderKind pendingKind() {
    return pendingKind;
  }

  /** Returns the signed bytes of the pending order, at offset 0. */
  public DirectBuffer pendingOrder() {
    return pendingOrder;
  }

  /** Returns the length of {@link #pendingOrder()}, or 0 if there is none. */
  public int pendingOrderBytes() {
    return Order.bytes(pendingKind);
  }

  /** Returns the number of tokens for which the account has an entry, including zero balances. */
  public int size() {
    return size;
  }

  /** Returns the token at {@code index}; tokens are in ascending order. */
  public int token(int index) {
    return tokens[requireIndex(index)];
  }

  /**
   * Returns the balance at {@code index}. Except for gateways, it is negative only while this
   * authority lags.
   */
  public Int128 balance(int index) {
    return balances[requireIndex(index)];
  }

  /** Returns the amount locked by certified withdrawals at {@code index}. */
  public Int128 locked(int index) {
    return locked[requireIndex(index)];
  }

  /**
   * Returns the balance in {@code token} minus the amount of the pending order. The next call
   * overwrites the result.
   */
  public Int128 available(int token) {
    scratch.set(0);
    for (int i = 0; i < size; i++) {
      if (tokens[i] == token) {
        scratch.set(balances[i]);
      }
    }
    boolean isReserved = pendingKind != OrderKind.NONE && PendingOrderStorage.token(head) == token;
    return isReserved ? scratch.subtract(PendingOrderStorage.amount(head)) : scratch;
  }

  boolean read(AccountStore store, DirectBuffer account, int offset) {
    size = 0;
    pendingKind = OrderKind.NONE;
    nextSequenceNumber = 0;
    openWithdrawal = NONE;
    journalPosition = 0;
    isKnown = store.load(account, offset, AccountStore.HEAD_SLOT, head);
    if (!isKnown) {
      return false;
    }
    nextSequenceNumber = head.nextSequenceNumber();
    journalPosition = head.journalPosition();
    pendingKind = head.pendingKind();
    if (head.hasPending()) {
      PendingOrderStorage.restore(store, account, offset, head, pendingOrder);
    }
    for (int i = 0; i < tokensKnown.size(); i++) {
      int token = tokensKnown.id(i);
      if (token == head.token()) {
        add(head);
      } else if (store.load(account, offset, token, further)) {
        add(further);
      }
    }
    readWithdrawal(store, account, offset);
    return true;
  }

  private void readWithdrawal(AccountStore store, DirectBuffer account, int offset) {
    for (int i = 0; i < size; i++) {
      if (!locked[i].isZero()) {
        WithdrawalEntry entry = new WithdrawalEntry();
        entry.load(store, account, offset);
        openWithdrawal = entry.sequenceNumber();
      }
    }
  }

  private void add(AccountRecord record) {
    tokens[size] = record.token();
    record.readBalance(balances[size]);
    record.readLocked(locked[size]);
    journalPosition = Math.max(journalPosition, record.journalPosition());
    size++;
  }

  private int requireIndex(int index) {
    if (index < 0 || index >= size) {
      throw new IndexOutOfBoundsException(index);
    }
    return index;
  }
}

package io.meshpay.state.rules;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.Int128;
import java.util.Collection;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state that a previous epoch left into an empty store, at journal position 0. Pass all
 * accounts first, then the ended withdrawals, and then call {@link #carry}. A shard gets the whole
 * state and keeps its own part.
 */
public final class LedgerImport {
  private final AccountStore store;
  private final TokenSet tokens;
  private final Shard shard;
  private final ShardEntries shardEntries;
  private final UnsafeBuffer key = new UnsafeBuffer(new byte[PublicKey.BYTES]);
  private final AccountCursor cursor = new AccountCursor();
  private final AccountRecord record = new AccountRecord();
  private final WithdrawalEntry withdrawal = new WithdrawalEntry();
  private final ReceiptEntry receipt = new ReceiptEntry();
  private final Int128 units = new Int128();

  /** An upper bound for the entries that all shards import. */
  private long memberEntries;

  private @Nullable PublicKey lastWithdrawer;

  /**
   * @throws IllegalArgumentException if the store is not empty
   */
  public LedgerImport(AccountStore store, TokenSet tokens, Shard shard) {
    if (store.entries() != 0) {
      throw new IllegalArgumentException("cannot import a state: the store is not empty");
    }
    this.store = store;
    this.tokens = tokens;
    this.shard = shard;
    shardEntries = new ShardEntries(store, shard);
  }

  /** Adds an account with its balances and its open withdrawal. */
  public void account(AccountState account) {
    account.account().copyTo(key, 0);
    AccountState.OpenWithdrawal open = account.withdrawal();
    List<AccountState.Balance> balances = account.balances();
    memberEntries += Math.max(1, balances.size()) + (open == null ? 0 : 2);
    if (!shard.owns(key, 0)) {
      return;
    }
    if (balances.isEmpty()) {
      balances =
          List.of(new AccountState.Balance(open == null ? tokens.id(0) : open.token(), 0, 0));
    }
    for (int i = 0; i < balances.size(); i++) {
      AccountState.Balance balance = balances.get(i);
      record.reset(known(balance.token()));
      record.nextSequenceNumber(i == 0 ? account.nextSequenceNumber() : 0);
      record.writeBalance(units.set(balance.high(), balance.low()));
      record.quota(EntryQuota.atOpening(units));
      store.store(key, 0, i == 0 ? AccountStore.HEAD_SLOT : balance.token(), record);
    }
    if (open != null) {
      lock(open);
    }
  }

  private void lock(AccountState.OpenWithdrawal open) {
    cursor.load(store, key, 0, known(open.token()));
    cursor.balance().writeLocked(units.set(open.amount()));
    cursor.balance().quota(Math.max(cursor.balance().quota(), EntryQuota.atOpening(units)));
    cursor.storeBalance(store, key, 0, 0);
    UnsafeBuffer digest = new UnsafeBuffer(open.orderDigest().toBytes());
    withdrawal.certify(open.sequenceNumber(), open.token(), open.amount(), digest);
    withdrawal.store(store, key, 0, 0);
  }

  /** Adds an ended withdrawal. */
  public void ended(EndedWithdrawal ended) {
    PublicKey payer = ended.receipt().account();
    memberEntries += payer.equals(lastWithdrawer) ? 1 : 2;
    lastWithdrawer = payer;
    if (!shard.owns(payer)) {
      return;
    }
    payer.copyTo(key, 0);
    receipt.load(store, key, 0, ended.receipt().sequenceNumber());
    receipt.end(ended.receipt(), ended.token(), ended.amount());
    if (ended.contested()) {
      receipt.markContested();
    }
    receipt.store(store, 0);
    // The next export looks for receipts only in accounts that have this entry.
    withdrawal.load(store, key, 0);
    withdrawal.store(store, key, 0, 0);
  }

  /**
   * Restricts each payer's next vote to its carried orders. A payer's only carried order becomes
   * the pending order.
   *
   * @throws IllegalArgumentException if an order does not have its payer's next sequence number
   */
  public void carry(Collection<? extends Order> orders) {
    CarriedOrders carried = new CarriedOrders(orders);
    for (Order order : orders) {
      memberEntries += order.kind() == OrderKind.WITHDRAWAL ? 2 : 0;
      if (!shard.owns(order.payer())) {
        continue;
      }
      order.payer().copyTo(key, 0);
      if (!store.load(key, 0, AccountStore.HEAD_SLOT, record)
          || record.nextSequenceNumber() != order.sequenceNumber()) {
        throw new IllegalArgumentException(
            "cannot carry order " + order.digest() + ": it does not have its payer's next number");
      }
      record.markCarriesOrders();
      if (carried.of(order.payer()).size() == 1) {
        makePending(order);
      }
      store.store(key, 0, AccountStore.HEAD_SLOT, record);
    }
    if (!shard.isWhole()) {
      shardEntries.addToGenesis(memberEntries);
    }
  }

  private void makePending(Order order) {
    UnsafeBuffer bytes = new UnsafeBuffer(order.toBytes());
    if (order.kind() == OrderKind.TRANSFER) {
      TransferOrderDecoder transfer = new TransferOrderDecoder().wrap(bytes, 0);
      PendingOrderStorage.put(transfer, record);
      int recipient = PaymentChange.recipientOffset(transfer);
      cursor.load(store, bytes, recipient, known(order.token()));
      record.reservesEntry(shard.owns(bytes, recipient) && !cursor.hasPair());
      return;
    }
    withdrawal.load(store, key, 0);
    if (order.kind() != OrderKind.WITHDRAWAL || withdrawal.isCertified()) {
      throw new IllegalArgumentException(
          "cannot carry order " + order.digest() + ": no authority could have voted for it");
    }
    WithdrawalOrderDecoder decoder = new WithdrawalOrderDecoder().wrap(bytes, 0);
    PendingOrderStorage.put(decoder, record);
    withdrawal.setPending(decoder);
    withdrawal.store(store, key, 0, 0);
    receipt.load(store, key, 0, order.sequenceNumber());
    receipt.store(store, 0);
  }

  private int known(int token) {
    if (!tokens.contains(token)) {
      throw new IllegalArgumentException(
          "cannot import a state: the committee lacks token " + token);
    }
    return token;
  }
}

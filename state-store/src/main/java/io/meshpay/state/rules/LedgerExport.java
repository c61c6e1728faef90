package io.meshpay.state.rules;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the part of a ledger that survives an epoch. The result depends only on the epoch's opening
 * and on the executed certificates and receipts. It omits votes, reservations, journal positions,
 * zero balances, and which token is in the head record.
 */
final class LedgerExport {
  private final AccountStore store;
  private final CarriedOrders carried;
  private final Set<PublicKey> withdrawers = new HashSet<>();
  private final List<Order> stillCarried = new ArrayList<>();
  private final WithdrawalEntry withdrawal = new WithdrawalEntry();
  private final ReceiptEntry receipt = new ReceiptEntry();
  private long receiptsLeft;

  LedgerExport(AccountStore store, CarriedOrders carried) {
    this.store = store;
    this.carried = carried;
  }

  void run(StateSink sink) {
    try (SortedBalances balances = new SortedBalances(store.entries())) {
      store.forEach(
          (account, offset, slot, record) -> scan(account, offset, slot, record, balances));
      balances.forEachAccount(account -> exportAccount(account, sink));
    }
    if (receiptsLeft != 0) {
      throw new IllegalStateException(receiptsLeft + " stored receipts belong to no account");
    }
    stillCarried.sort(CanonicalOrder.ORDERS);
    stillCarried.forEach(sink::carried);
  }

  private void scan(
      DirectBuffer account, int offset, int slot, AccountRecord record, SortedBalances balances) {
    if (slot >= AccountStore.HEAD_SLOT) {
      balances.add(account, offset, record);
      stillCarried.addAll(carried.of(account, offset, record));
    } else if (slot == AccountStore.WITHDRAWAL_SLOT) {
      withdrawers.add(PublicKey.read(account, offset));
    } else if (slot == AccountStore.RECEIPT_SLOT && record.hasPending()) {
      receiptsLeft++;
    }
  }

  private void exportAccount(AccountState state, StateSink sink) {
    PublicKey account = state.account();
    if (!withdrawers.contains(account)) {
      sink.account(state);
      return;
    }
    UnsafeBuffer key = new UnsafeBuffer(account.toBytes());
    withdrawal.load(store, key, 0);
    long next = state.nextSequenceNumber();
    sink.account(new AccountState(account, next, state.balances(), withdrawal.open()));
    // The key of a receipt is a hash, so its number is found by trying the spent numbers.
    for (long number = 0; number < next && receiptsLeft > 0; number++) {
      receipt.load(store, key, 0, number);
      if (receipt.isEnded()) {
        receiptsLeft--;
        sink.ended(
            new EndedWithdrawal(
                receipt.receipt(account, number),
                receipt.token(),
                receipt.amount(),
                receipt.hasConflict()));
      }
    }
  }
}

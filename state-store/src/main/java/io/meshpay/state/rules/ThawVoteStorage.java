package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountStore.THAW_VOTE_SLOT;

import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores an account's thaw for which this authority has voted, and restores it byte for byte. It is
 * valid while {@link AccountRecord#hasThawVote} is set in the head record; the next thaw reuses the
 * entries.
 *
 * <p>The record in {@link AccountStore#THAW_VOTE_SLOT} holds the thaw's sequence number (offset 0),
 * signature (120), number of orders (184) and whether it merges duplicates (185). The slots below
 * it hold one listed transfer each, in the layout of a head record's pending order.
 */
final class ThawVoteStorage {
  private static final int COUNT_OFFSET = AccountRecord.PENDING_TOKEN_OFFSET;

  private static final int MERGES_OFFSET = COUNT_OFFSET + 1;

  private ThawVoteStorage() {}

  static void store(AccountStore accounts, ThawOrder thaw, long journalPosition) {
    UnsafeBuffer bytes = new UnsafeBuffer(thaw.toBytes());
    AccountRecord record = newRecord(THAW_VOTE_SLOT, thaw.sequenceNumber(), journalPosition);
    record.pendingKind(OrderKind.THAW);
    thaw.signature().copyTo(record.buffer(), AccountRecord.PENDING_SIGNATURE_OFFSET);
    record.buffer().putByte(COUNT_OFFSET, (byte) thaw.orders().size());
    record.buffer().putByte(MERGES_OFFSET, (byte) (thaw.mergesDuplicates() ? 1 : 0));
    accounts.store(bytes, ThawOrder.PAYER_OFFSET, THAW_VOTE_SLOT, record);
    for (int i = 0; i < thaw.orders().size(); i++) {
      record = newRecord(slotOfOrder(i), thaw.thawedSequenceNumber(), journalPosition);
      PendingOrderStorage.put(
          new TransferOrderDecoder().wrap(bytes, ThawOrder.orderOffset(0, i)), record);
      accounts.store(bytes, ThawOrder.PAYER_OFFSET, slotOfOrder(i), record);
    }
  }

  /** Returns the thaw that has a vote, given the account's head record, or null. */
  static @Nullable ThawOrder load(
      AccountStore accounts, DirectBuffer account, int offset, AccountRecord head) {
    if (!head.hasThawVote()) {
      return null;
    }
    AccountRecord vote = require(accounts, account, offset, THAW_VOTE_SLOT);
    UnsafeBuffer order = new UnsafeBuffer(new byte[TransferOrder.BYTES]);
    List<TransferOrder> orders = new ArrayList<>();
    for (int i = 0; i < vote.buffer().getByte(COUNT_OFFSET); i++) {
      PendingOrderStorage.restore(
          account, offset, require(accounts, account, offset, slotOfOrder(i)), order, 0);
      orders.add(TransferOrder.read(order, 0));
    }
    return new ThawOrder(
        PublicKey.read(account, offset),
        vote.nextSequenceNumber(),
        orders,
        vote.buffer().getByte(MERGES_OFFSET) != 0,
        Signature.read(vote.buffer(), AccountRecord.PENDING_SIGNATURE_OFFSET));
  }

  /** Returns the number of entries that {@link #store} would create. */
  static int newEntries(AccountStore accounts, ThawOrder thaw) {
    UnsafeBuffer payer = new UnsafeBuffer(thaw.payer().toBytes());
    AccountRecord record = new AccountRecord();
    int missing = 0;
    for (int slot = THAW_VOTE_SLOT; slot >= slotOfOrder(thaw.orders().size() - 1); slot--) {
      missing += accounts.load(payer, 0, slot, record) ? 0 : 1;
    }
    return missing;
  }

  private static int slotOfOrder(int index) {
    return THAW_VOTE_SLOT - 1 - index;
  }

  private static AccountRecord newRecord(int slot, long sequenceNumber, long journalPosition) {
    AccountRecord record = new AccountRecord();
    record.reset(slot);
    record.nextSequenceNumber(sequenceNumber);
    record.journalPosition(journalPosition);
    return record;
  }

  private static AccountRecord require(
      AccountStore accounts, DirectBuffer account, int offset, int slot) {
    AccountRecord record = new AccountRecord();
    if (!accounts.load(account, offset, slot, record)) {
      throw new IllegalStateException("the store lacks slot " + slot + " of a thaw vote");
    }
    return record;
  }
}

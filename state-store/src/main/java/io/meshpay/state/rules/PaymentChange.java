package io.meshpay.state.rules;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.Int128;
import org.agrona.DirectBuffer;

/**
 * The working copy of the sender's and recipient's records for one vote or execution: loaded,
 * modified, and then stored.
 */
final class PaymentChange {
  private static final int SENDER_OFFSET = TransferOrderDecoder.senderEncodingOffset();
  private static final int RECIPIENT_OFFSET = TransferOrderDecoder.recipientEncodingOffset();

  private final AccountCursor sender = new AccountCursor();
  private final AccountCursor recipient = new AccountCursor();
  private final Int128 debited = new Int128();
  private final Int128 credited = new Int128();
  private int recipientShard = Shard.OWN;
  private boolean isVote;
  private boolean isToSelf;
  private boolean concernsReservation;
  private int reservationsEnded;
  private int quotaDebited;
  private int quotaCredited;
  private long fingerprint;
  private long journalPosition;

  static int senderOffset(TransferOrderDecoder order) {
    return order.offset() + SENDER_OFFSET;
  }

  static int recipientOffset(TransferOrderDecoder order) {
    return order.offset() + RECIPIENT_OFFSET;
  }

  void loadSender(AccountStore accounts, TransferOrderDecoder order) {
    sender.load(accounts, order.buffer(), senderOffset(order), (int) order.token());
  }

  void loadRecipient(AccountStore accounts, TransferOrderDecoder order) {
    recipientShard = Shard.OWN;
    recipient.load(accounts, order.buffer(), recipientOffset(order), (int) order.token());
  }

  /** Takes the place of {@link #loadRecipient} for a recipient in another shard. */
  void sendTo(int shard) {
    recipientShard = shard;
  }

  boolean isToOtherShard() {
    return recipientShard != Shard.OWN;
  }

  /** Returns the recipient's shard, or {@link Shard#OWN}. */
  int recipientShard() {
    return recipientShard;
  }

  AccountCursor sender() {
    return sender;
  }

  AccountCursor recipient() {
    return recipient;
  }

  /** Returns whether the sender's balance covers the amount. */
  boolean isCovered(TransferOrderDecoder order) {
    return available().compareTo(order.amount()) >= 0;
  }

  /**
   * Returns whether an issuer's total issued amount would stay within 2^63-1 after this payment.
   */
  boolean isIssuable(TransferOrderDecoder order) {
    return available().compareTo(order.amount() - Long.MAX_VALUE) >= 0;
  }

  /** Returns the balance of a sender without a pending order. Locked amounts are not part of it. */
  Int128 available() {
    sender.balance().readBalance(debited);
    return debited;
  }

  /** Marks this change as a vote. The order's accounts must be loaded. */
  void prepareVote() {
    isVote = true;
    isToSelf = false;
    concernsReservation = !isToOtherShard() && !recipient.hasPair();
  }

  /**
   * Marks this change as an execution and computes the new balances. The order's accounts must be
   * loaded.
   */
  void prepareExecution(TransferOrderDecoder order, long orderFingerprint, boolean isFromGateway) {
    fingerprint = orderFingerprint;
    DirectBuffer buffer = order.buffer();
    isVote = false;
    isToSelf = ByteRanges.areEqual32(buffer, senderOffset(order), buffer, recipientOffset(order));
    reservationsEnded = sender.head().reservationsOfNextNumber();
    concernsReservation = reservationsEnded > 0;
    if (!isToSelf) {
      sender.balance().readBalance(debited);
      debited.subtract(order.amount());
    }
    if (!isToSelf && !isToOtherShard()) {
      recipient.balance().readBalance(credited);
      credited.add(order.amount());
    }
    if (isFromGateway) {
      quotaDebited = 0;
      quotaCredited = EntryQuota.PER_CREDIT;
    } else if (!isToSelf) {
      quotaDebited =
          isToOtherShard()
              ? 1
              : EntryQuota.share(sender.balance(), order.amount(), debited, !recipient.hasPair());
      quotaCredited = quotaDebited;
    }
  }

  boolean isVote() {
    return isVote;
  }

  /** Returns whether a vote reserves an entry, or an execution releases such a reservation. */
  boolean concernsReservation() {
    return concernsReservation;
  }

  /** Returns the number of reservations that this execution ends. */
  int reservationsEnded() {
    return reservationsEnded;
  }

  /** Returns the number of accounts that this change creates. */
  int newAccounts() {
    if (isVote) {
      return 0;
    }
    return (sender.isKnown() ? 0 : 1)
        + (isToSelf || isToOtherShard() || recipient.isKnown() ? 0 : 1);
  }

  void journalPosition(long position) {
    journalPosition = position;
  }

  /** Updates the working records and the digest, ready to be stored. */
  void apply(TransferOrderDecoder order, StateDigest digest) {
    if (isVote) {
      PendingOrderStorage.put(order, sender.head());
      sender.head().reservesEntry(concernsReservation);
      return;
    }
    DirectBuffer buffer = order.buffer();
    advanceSequence(buffer, senderOffset(order), sender.head(), fingerprint, digest);
    if (!isToSelf) {
      replaceBalance(buffer, senderOffset(order), sender.balance(), debited, digest);
      EntryQuota.spend(sender.balance(), quotaDebited);
    }
    if (!isToSelf && !isToOtherShard()) {
      replaceBalance(buffer, recipientOffset(order), recipient.balance(), credited, digest);
      EntryQuota.add(recipient.balance(), quotaCredited);
    }
  }

  /** Increments the sender's sequence number and clears any pending order. */
  static void advanceSequence(
      DirectBuffer buffer,
      int senderOffset,
      AccountRecord head,
      long fingerprint,
      StateDigest digest) {
    long next = head.nextSequenceNumber();
    head.advance(fingerprint);
    digest.removeSequence(buffer, senderOffset, next);
    digest.addSequence(buffer, senderOffset, next + 1);
  }

  static void replaceBalance(
      DirectBuffer account, int offset, AccountRecord record, Int128 balance, StateDigest digest) {
    digest.removeBalances(account, offset, record);
    record.writeBalance(balance);
    digest.addBalances(account, offset, record);
  }

  /** Stores the debit and then the credit. Idempotent. */
  void store(TransferOrderDecoder order, AccountStore accounts) {
    DirectBuffer buffer = order.buffer();
    int senderOffset = senderOffset(order);
    if (isVote || isToSelf) {
      sender.storeHead(accounts, buffer, senderOffset, journalPosition);
      return;
    }
    sender.storeAll(accounts, buffer, senderOffset, journalPosition);
    if (!isToOtherShard()) {
      recipient.storeBalance(accounts, buffer, recipientOffset(order), journalPosition);
    }
  }
}

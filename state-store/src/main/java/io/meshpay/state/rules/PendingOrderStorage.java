package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountRecord.PENDING_AMOUNT_OFFSET;
import static io.meshpay.state.store.AccountRecord.PENDING_ORDER_ID_OFFSET;
import static io.meshpay.state.store.AccountRecord.PENDING_RECIPIENT_OFFSET;
import static io.meshpay.state.store.AccountRecord.PENDING_SIGNATURE_OFFSET;
import static io.meshpay.state.store.AccountRecord.PENDING_TIMESTAMP_OFFSET;
import static io.meshpay.state.store.AccountRecord.PENDING_TOKEN_OFFSET;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stores an account's pending order (voted for but not executed) in its head record, and restores
 * it byte for byte. Fields are copied between the wire layout and {@link AccountRecord} without
 * decoding, because both are little-endian.
 */
final class PendingOrderStorage {
  /** The length of the longest pending order. */
  static final int BYTES_MAX = WithdrawalOrderDecoder.ENCODED_LENGTH;

  /** A withdrawal has no recipient account, so its expiry reuses that field. */
  private static final int PENDING_EXPIRY_OFFSET = PENDING_RECIPIENT_OFFSET;

  private static final int ORDER_ID_BYTES = TransferOrderDecoder.orderIdLength();

  private PendingOrderStorage() {}

  /** Stores {@code order} as the pending order in its sender's head record. */
  static void put(TransferOrderDecoder order, AccountRecord head) {
    DirectBuffer from = order.buffer();
    int start = order.offset();
    UnsafeBuffer record = head.buffer();
    head.pendingKind(OrderKind.TRANSFER);
    copyLong(
        from, start + TransferOrderDecoder.amountEncodingOffset(), record, PENDING_AMOUNT_OFFSET);
    copyLong(
        from,
        start + TransferOrderDecoder.timestampMicrosEncodingOffset(),
        record,
        PENDING_TIMESTAMP_OFFSET);
    copyInt(from, start + TransferOrderDecoder.tokenEncodingOffset(), record, PENDING_TOKEN_OFFSET);
    record.putBytes(
        PENDING_ORDER_ID_OFFSET,
        from,
        start + TransferOrderDecoder.orderIdEncodingOffset(),
        ORDER_ID_BYTES);
    record.putBytes(
        PENDING_RECIPIENT_OFFSET,
        from,
        start + TransferOrderDecoder.recipientEncodingOffset(),
        PublicKey.BYTES);
    record.putBytes(
        PENDING_SIGNATURE_OFFSET,
        from,
        start + TransferOrderDecoder.signatureEncodingOffset(),
        Signature.BYTES);
  }

  /**
   * Stores a withdrawal as the pending order in its sender's head record. {@link WithdrawalEntry}
   * holds its external recipient.
   */
  static void put(WithdrawalOrderDecoder order, AccountRecord head) {
    DirectBuffer from = order.buffer();
    int start = order.offset();
    UnsafeBuffer record = head.buffer();
    head.pendingKind(OrderKind.WITHDRAWAL);
    copyLong(
        from, start + WithdrawalOrderDecoder.amountEncodingOffset(), record, PENDING_AMOUNT_OFFSET);
    copyLong(
        from,
        start + WithdrawalOrderDecoder.timestampMicrosEncodingOffset(),
        record,
        PENDING_TIMESTAMP_OFFSET);
    copyLong(
        from,
        start + WithdrawalOrderDecoder.expiryMicrosEncodingOffset(),
        record,
        PENDING_EXPIRY_OFFSET);
    copyInt(
        from, start + WithdrawalOrderDecoder.tokenEncodingOffset(), record, PENDING_TOKEN_OFFSET);
    record.putBytes(
        PENDING_ORDER_ID_OFFSET,
        from,
        start + WithdrawalOrderDecoder.orderIdEncodingOffset(),
        ORDER_ID_BYTES);
    record.putBytes(
        PENDING_SIGNATURE_OFFSET,
        from,
        start + WithdrawalOrderDecoder.signatureEncodingOffset(),
        Signature.BYTES);
  }

  /**
   * Writes an account's pending order of any kind at offset 0 of {@code into}.
   *
   * @param accounts holds the fields that do not fit in the head record
   * @param head the account's head record, which must have a pending order
   */
  static void restore(
      AccountStore accounts,
      DirectBuffer account,
      int accountOffset,
      AccountRecord head,
      MutableDirectBuffer into) {
    if (head.pendingKind() == OrderKind.WITHDRAWAL) {
      WithdrawalEntry rest = new WithdrawalEntry();
      rest.load(accounts, account, accountOffset);
      restoreWithdrawal(account, accountOffset, head, rest, into);
    } else {
      restore(account, accountOffset, head, into, 0);
    }
  }

  /** Returns the pending order of the account whose key is at offset 0. */
  static Order read(AccountStore accounts, DirectBuffer account, AccountRecord head) {
    UnsafeBuffer order = new UnsafeBuffer(new byte[BYTES_MAX]);
    restore(accounts, account, 0, head, order);
    return Order.read(head.pendingKind(), order, 0);
  }

  private static void restoreWithdrawal(
      DirectBuffer account,
      int accountOffset,
      AccountRecord head,
      WithdrawalEntry rest,
      MutableDirectBuffer into) {
    UnsafeBuffer record = head.buffer();
    into.putBytes(
        WithdrawalOrderDecoder.orderIdEncodingOffset(),
        record,
        PENDING_ORDER_ID_OFFSET,
        ORDER_ID_BYTES);
    into.putBytes(
        WithdrawalOrderDecoder.senderEncodingOffset(), account, accountOffset, PublicKey.BYTES);
    copyInt(record, PENDING_TOKEN_OFFSET, into, WithdrawalOrderDecoder.tokenEncodingOffset());
    copyLong(record, PENDING_AMOUNT_OFFSET, into, WithdrawalOrderDecoder.amountEncodingOffset());
    into.putLong(
        WithdrawalOrderDecoder.sequenceNumberEncodingOffset(),
        head.nextSequenceNumber(),
        ByteOrder.LITTLE_ENDIAN);
    copyLong(
        record,
        PENDING_TIMESTAMP_OFFSET,
        into,
        WithdrawalOrderDecoder.timestampMicrosEncodingOffset());
    copyLong(
        record, PENDING_EXPIRY_OFFSET, into, WithdrawalOrderDecoder.expiryMicrosEncodingOffset());
    rest.copyRecipient(into, WithdrawalOrderDecoder.externalRecipientBytesEncodingOffset());
    into.putBytes(
        WithdrawalOrderDecoder.signatureEncodingOffset(),
        record,
        PENDING_SIGNATURE_OFFSET,
        Signature.BYTES);
  }

  /**
   * Writes an account's pending transfer exactly as its sender signed it.
   *
   * @param account a buffer with the account's key at {@code accountOffset}
   * @param head the account's head record, which must have a pending transfer
   * @return the length written
   */
  static int restore(
      DirectBuffer account,
      int accountOffset,
      AccountRecord head,
      MutableDirectBuffer into,
      int offset) {
    requireTransfer(head);
    UnsafeBuffer record = head.buffer();
    into.putBytes(
        offset + TransferOrderDecoder.orderIdEncodingOffset(),
        record,
        PENDING_ORDER_ID_OFFSET,
        ORDER_ID_BYTES);
    into.putBytes(
        offset + TransferOrderDecoder.senderEncodingOffset(),
        account,
        accountOffset,
        PublicKey.BYTES);
    into.putBytes(
        offset + TransferOrderDecoder.recipientEncodingOffset(),
        record,
        PENDING_RECIPIENT_OFFSET,
        PublicKey.BYTES);
    copyInt(
        record, PENDING_TOKEN_OFFSET, into, offset + TransferOrderDecoder.tokenEncodingOffset());
    copyLong(
        record, PENDING_AMOUNT_OFFSET, into, offset + TransferOrderDecoder.amountEncodingOffset());
    into.putLong(
        offset + TransferOrderDecoder.sequenceNumberEncodingOffset(),
        head.nextSequenceNumber(),
        ByteOrder.LITTLE_ENDIAN);
    copyLong(
        record,
        PENDING_TIMESTAMP_OFFSET,
        into,
        offset + TransferOrderDecoder.timestampMicrosEncodingOffset());
    into.putBytes(
        offset + TransferOrderDecoder.signatureEncodingOffset(),
        record,
        PENDING_SIGNATURE_OFFSET,
        Signature.BYTES);
    return TransferOrderDecoder.ENCODED_LENGTH;
  }

  /** Returns whether {@code order} equals the bytes that {@link #restore} wrote at offset 0. */
  static boolean isSame(TransferOrderDecoder order, DirectBuffer restored) {
    return ByteRanges.areEqual(
        order.buffer(), order.offset(), restored, 0, TransferOrderDecoder.ENCODED_LENGTH);
  }

  /** Returns the amount of the pending order, which must exist. */
  static long amount(AccountRecord head) {
    requireOrder(head);
    return head.buffer().getLong(PENDING_AMOUNT_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the token of the pending order, which must exist. */
  static int token(AccountRecord head) {
    requireOrder(head);
    return head.buffer().getInt(PENDING_TOKEN_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  private static void requireOrder(AccountRecord head) {
    if (!head.hasPending()) {
      throw new IllegalStateException("no pending order");
    }
  }

  private static void requireTransfer(AccountRecord head) {
    if (head.pendingKind() != OrderKind.TRANSFER) {
      throw new IllegalStateException(
          "expected a pending transfer, but found " + head.pendingKind());
    }
  }

  private static void copyLong(
      DirectBuffer from, int fromOffset, MutableDirectBuffer into, int offset) {
    into.putLong(offset, from.getLong(fromOffset));
  }

  private static void copyInt(
      DirectBuffer from, int fromOffset, MutableDirectBuffer into, int offset) {
    into.putInt(offset, from.getInt(fromOffset));
  }
}

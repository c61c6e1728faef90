package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountStore.WITHDRAWAL_SLOT;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An account's current withdrawal, stored in {@link
 * io.meshpay.state.store.AccountStore#WITHDRAWAL_SLOT}. It holds either the fields of a pending
 * withdrawal that do not fit in the head record, or a certified withdrawal that has not ended. It
 * never holds both, because no withdrawal gets a vote while another is certified.
 *
 * <table>
 *  <caption>Layout of the {@link AccountRecord}, all little-endian</caption> <tr><th>offset</th><th>bytes</th><th>field</th></tr> <tr><td>0</td><td>8</td><td>certified: sequence number plus 1; otherwise 0</td></tr> <tr><td>8</td><td>8</td><td>journal position of the last change</td></tr> <tr><td>16</td><td>4</td><td>equal to the slot</td></tr> <tr><td>20</td><td>1</td><td>2, or 0 if the rest is zero</td></tr> <tr><td>56</td><td>128</td><td>pending: external recipient, zero-padded</td></tr> <tr><td>184</td><td>4</td><td>pending: length of the recipient in bytes</td></tr> <tr><td>56</td><td>8</td><td>certified: amount</td></tr> <tr><td>64</td><td>32</td><td>certified: digest of the order</td></tr> <tr><td>184</td><td>4</td><td>certified: token</td></tr>
 * </table>
 */
final class WithdrawalEntry {
  private static final int AMOUNT_OFFSET = AccountRecord.PENDING_AMOUNT_OFFSET;
  private static final int DIGEST_OFFSET = AMOUNT_OFFSET + Long.BYTES;
  private static final int RECIPIENT_OFFSET = AMOUNT_OFFSET;
  private static final int RECIPIENT_BYTES = WithdrawalOrder.EXTERNAL_RECIPIENT_BYTES_MAX;
  private static final int TOKEN_OFFSET = AccountRecord.PENDING_TOKEN_OFFSET;
  private static final int LENGTH_OFFSET = TOKEN_OFFSET;

  private final AccountRecord record = new AccountRecord();
  private boolean exists;

  /** Loads an account's entry, or an empty entry if there is none. */
  void load(AccountStore accounts, DirectBuffer account, int offset) {
    exists = accounts.load(account, offset, WITHDRAWAL_SLOT, record);
    if (!exists) {
      record.reset(WITHDRAWAL_SLOT);
    }
  }

  void store(AccountStore accounts, DirectBuffer account, int offset, long journalPosition) {
    record.journalPosition(journalPosition);
    accounts.store(account, offset, WITHDRAWAL_SLOT, record);
  }

  /** Returns whether the record existed when it was loaded. */
  boolean exists() {
    return exists;
  }

  /** Returns whether a withdrawal is certified and has not ended. */
  boolean isCertified() {
    return record.nextSequenceNumber() != 0;
  }

  /** Returns the sequence number of the certified withdrawal. */
  long sequenceNumber() {
    return record.nextSequenceNumber() - 1;
  }

  long amount() {
    return record.buffer().getLong(AMOUNT_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  int token() {
    return record.buffer().getInt(TOKEN_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the certified withdrawal, or null if there is none. */
  AccountState.@Nullable OpenWithdrawal open() {
    return isCertified()
        ? new AccountState.OpenWithdrawal(
            sequenceNumber(), token(), amount(), Digest.read(record.buffer(), DIGEST_OFFSET))
        : null;
  }

  /** Returns whether the certified order has this digest. */
  boolean isOf(DirectBuffer orderDigest, int offset) {
    return ByteRanges.areEqual(orderDigest, offset, record.buffer(), DIGEST_OFFSET, Digest.BYTES);
  }

  /** Saves the external recipient of a newly pending order. */
  void setPending(WithdrawalOrderDecoder order) {
    record.reset(WITHDRAWAL_SLOT);
    record.pendingKind(OrderKind.WITHDRAWAL);
    int recipient = order.offset() + WithdrawalOrderDecoder.externalRecipientEncodingOffset();
    record.buffer().putBytes(RECIPIENT_OFFSET, order.buffer(), recipient, RECIPIENT_BYTES);
    record.buffer().putInt(LENGTH_OFFSET, order.externalRecipientBytes(), ByteOrder.LITTLE_ENDIAN);
  }

  /** Writes the recipient's length as one byte, followed by the recipient field. */
  void copyRecipient(MutableDirectBuffer into, int offset) {
    int length = record.buffer().getInt(LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN);
    into.putByte(offset, (byte) length);
    into.putBytes(offset + 1, record.buffer(), RECIPIENT_OFFSET, RECIPIENT_BYTES);
  }

  /** Records that an order is certified. */
  void certify(long sequenceNumber, int token, long amount, DirectBuffer orderDigest) {
    record.reset(WITHDRAWAL_SLOT);
    record.pendingKind(OrderKind.WITHDRAWAL);
    record.nextSequenceNumber(Math.incrementExact(sequenceNumber));
    record.buffer().putLong(AMOUNT_OFFSET, amount, ByteOrder.LITTLE_ENDIAN);
    record.buffer().putBytes(DIGEST_OFFSET, orderDigest, 0, Digest.BYTES);
    record.buffer().putInt(TOKEN_OFFSET, token, ByteOrder.LITTLE_ENDIAN);
  }

  /** Clears the certified withdrawal after it has ended. */
  void end() {
    record.reset(WITHDRAWAL_SLOT);
  }
}

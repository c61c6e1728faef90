package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountStore.RECEIPT_SLOT;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The stored outcome of one withdrawal: a record in {@link
 * io.meshpay.state.store.AccountStore#RECEIPT_SLOT}, keyed by a hash of the account and sequence
 * number. It is kept permanently, because a contradicting receipt may arrive at any time. A vote
 * stores an empty record to reserve the capacity.
 *
 * <table>
 *  <caption>Layout of the {@link AccountRecord}, all little-endian</caption> <tr><th>offset</th><th>bytes</th><th>field</th></tr> <tr><td>8</td><td>8</td><td>journal position of the last change</td></tr> <tr><td>16</td><td>4</td><td>equal to the slot</td></tr> <tr><td>20</td><td>1</td><td>2, or 0 if the rest is zero</td></tr> <tr><td>56</td><td>8</td><td>amount</td></tr> <tr><td>64</td><td>115</td><td>the prevailing receipt: epoch, timestamp, order digest, signature, gateway, outcome</td></tr> <tr><td>179</td><td>1</td><td>1 if the journal holds contradicting receipts</td></tr> <tr><td>180</td><td>4</td><td>rank of the first receipt, the only rank that is acknowledged; -1 if contested in an earlier epoch</td></tr> <tr><td>184</td><td>4</td><td>token</td></tr>
 * </table>
 */
final class ReceiptEntry {
  private static final int AMOUNT_OFFSET = AccountRecord.PENDING_AMOUNT_OFFSET;
  private static final int EPOCH_OFFSET = AMOUNT_OFFSET + Long.BYTES;
  private static final int TIMESTAMP_OFFSET = EPOCH_OFFSET + Long.BYTES;
  private static final int DIGEST_OFFSET = TIMESTAMP_OFFSET + Long.BYTES;
  private static final int SIGNATURE_OFFSET = DIGEST_OFFSET + Digest.BYTES;
  private static final int GATEWAY_OFFSET = SIGNATURE_OFFSET + Signature.BYTES;
  private static final int OUTCOME_OFFSET = GATEWAY_OFFSET + Short.BYTES;
  private static final int CONFLICT_OFFSET = OUTCOME_OFFSET + 1;
  private static final int FIRST_RANK_OFFSET = CONFLICT_OFFSET + 1;
  private static final int TOKEN_OFFSET = AccountRecord.PENDING_TOKEN_OFFSET;

  /** No receipt has this rank. */
  private static final int NO_RANK = -1;

  private final MerkleHasher hasher = new MerkleHasher();
  private final UnsafeBuffer name = new UnsafeBuffer(new byte[PublicKey.BYTES + Long.BYTES]);
  private final UnsafeBuffer key = new UnsafeBuffer(new byte[Digest.BYTES]);
  private final AccountRecord record = new AccountRecord();
  private final UnsafeBuffer bytes = record.buffer();

  /** Returns whether a record in this slot belongs to a withdrawal with contradicting receipts. */
  static boolean hasConflict(AccountRecord record) {
    return record.buffer().getByte(CONFLICT_OFFSET) != 0;
  }

  /** Loads the entry of a withdrawal, or an empty entry if there is none. */
  void load(AccountStore accounts, DirectBuffer account, int offset, long sequenceNumber) {
    name.putBytes(0, account, offset, PublicKey.BYTES);
    name.putLong(PublicKey.BYTES, sequenceNumber, LITTLE_ENDIAN);
    hasher.leaf(name, 0, name.capacity(), key, 0);
    if (!accounts.load(key, 0, RECEIPT_SLOT, record)) {
      record.reset(RECEIPT_SLOT);
    }
  }

  /** Stores the most recently loaded entry. */
  void store(AccountStore accounts, long journalPosition) {
    record.journalPosition(journalPosition);
    accounts.store(key, 0, RECEIPT_SLOT, record);
  }

  boolean isEnded() {
    return record.hasPending();
  }

  boolean hasConflict() {
    return hasConflict(record);
  }

  long amount() {
    return bytes.getLong(AMOUNT_OFFSET, LITTLE_ENDIAN);
  }

  int token() {
    return bytes.getInt(TOKEN_OFFSET, LITTLE_ENDIAN);
  }

  /** Returns the {@link Settlement#rank} of the first receipt that this authority applied. */
  int firstRank() {
    return bytes.getInt(FIRST_RANK_OFFSET, LITTLE_ENDIAN);
  }

  /** Returns the prevailing receipt. Pass the arguments with which the entry was loaded. */
  Settlement receipt(PublicKey account, long sequenceNumber) {
    return new Settlement(
        0,
        bytes.getLong(EPOCH_OFFSET, LITTLE_ENDIAN),
        Short.toUnsignedInt(bytes.getShort(GATEWAY_OFFSET, LITTLE_ENDIAN)),
        Outcome.get(bytes.getByte(OUTCOME_OFFSET)),
        Digest.read(bytes, DIGEST_OFFSET),
        account,
        sequenceNumber,
        bytes.getLong(TIMESTAMP_OFFSET, LITTLE_ENDIAN),
        Signature.read(bytes, SIGNATURE_OFFSET));
  }

  /** Records the first receipt. */
  void end(Settlement receipt, int token, long amount) {
    record.pendingKind(OrderKind.WITHDRAWAL);
    bytes.putLong(AMOUNT_OFFSET, amount, LITTLE_ENDIAN);
    bytes.putInt(TOKEN_OFFSET, token, LITTLE_ENDIAN);
    bytes.putInt(FIRST_RANK_OFFSET, receipt.rank(), LITTLE_ENDIAN);
    setPrevailingReceipt(receipt);
  }

  /** Replaces the prevailing receipt. */
  void setPrevailingReceipt(Settlement receipt) {
    bytes.putLong(EPOCH_OFFSET, receipt.epoch(), LITTLE_ENDIAN);
    bytes.putLong(TIMESTAMP_OFFSET, receipt.timestampMicros(), LITTLE_ENDIAN);
    receipt.orderDigest().copyTo(bytes, DIGEST_OFFSET);
    receipt.signature().copyTo(bytes, SIGNATURE_OFFSET);
    bytes.putShort(GATEWAY_OFFSET, (short) receipt.gateway(), LITTLE_ENDIAN);
    bytes.putByte(OUTCOME_OFFSET, (byte) receipt.outcome().value());
  }

  /**
   * Marks a withdrawal that had different receipts in an earlier epoch. Members may have
   * acknowledged any of them, so acknowledging one now could give a second receipt a quorum.
   */
  void markContested() {
    markConflict();
    bytes.putInt(FIRST_RANK_OFFSET, NO_RANK, LITTLE_ENDIAN);
  }

  void markConflict() {
    bytes.putByte(CONFLICT_OFFSET, (byte) 1);
  }
}

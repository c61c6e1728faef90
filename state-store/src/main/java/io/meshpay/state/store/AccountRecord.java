package io.meshpay.state.store;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.sbe.OrderKind;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The fixed-size value of an account store entry: a flyweight over its own {@link #BYTES} bytes,
 * all little-endian.
 *
 * <table>
 *  <caption>Layout</caption> <tr><th>offset</th><th>bytes</th><th>field</th><th>in a token's record</th></tr> <tr><td>0</td><td>8</td><td>next sequence number</td><td>0</td></tr> <tr><td>8</td><td>8</td><td>journal position of the last change</td><td>the same</td></tr> <tr><td>16</td><td>4</td><td>token of this record's balance</td><td>equal to the slot</td></tr> <tr><td>20</td><td>1</td><td>kind of the pending order, 0 for none</td><td>0</td></tr> <tr><td>21</td><td>1</td><td>flags: bit 0, the pending order's vote reserves an entry; 1, orders are carried under the next number; 2 and 3, a thaw has the vote of the next number or of the one after it; 4, an executed thaw awaits certificates</td><td>0</td></tr> <tr><td>22</td><td>1</td><td>entries reserved by the vote for a thaw</td><td>0</td></tr> <tr><td>23</td><td>1</td><td>quota plus 1; 0 stands for the initial quota</td><td>the same</td></tr> <tr><td>24</td><td>16</td><td>balance, 128-bit two's complement</td><td>the same</td></tr> <tr><td>40</td><td>8</td><td>locked by the open withdrawal</td><td>the same</td></tr> <tr><td>48</td><td>8</td><td>fingerprint of the last executed transfer, 0 if unknown</td><td>0</td></tr> <tr><td>56</td><td>8</td><td>pending order: amount</td><td>0</td></tr> <tr><td>64</td><td>8</td><td>pending order: timestamp</td><td>0</td></tr> <tr><td>72</td><td>16</td><td>pending order: order id</td><td>0</td></tr> <tr><td>88</td><td>32</td><td>pending order: recipient</td><td>0</td></tr> <tr><td>120</td><td>64</td><td>pending order: signature</td><td>0</td></tr> <tr><td>184</td><td>4</td><td>pending order: token</td><td>0</td></tr> <tr><td>188</td><td>4</td><td>zero</td><td>0</td></tr>
 * </table>
 *
 * <p>The pending order's sender and sequence number are not stored: they are the entry's account
 * and its next sequence number. Without a pending order, those fields are zero. A token's record
 * has its own journal position, so that a replay can determine for each record whether it already
 * includes a change.
 */
public final class AccountRecord {
  /** Length of a record. */
  public static final int BYTES = 192;

  /** The quota of an opening balance, and of a balance from a version without quotas. */
  public static final int QUOTA_INITIAL = 64;

  public static final int QUOTA_MAX = 254;

  public static final int PENDING_AMOUNT_OFFSET = 56;
  public static final int PENDING_TIMESTAMP_OFFSET = 64;
  public static final int PENDING_ORDER_ID_OFFSET = 72;
  public static final int PENDING_RECIPIENT_OFFSET = 88;
  public static final int PENDING_SIGNATURE_OFFSET = 120;
  public static final int PENDING_TOKEN_OFFSET = 184;

  private static final int NEXT_SEQUENCE_OFFSET = 0;
  private static final int JOURNAL_POSITION_OFFSET = 8;
  private static final int TOKEN_OFFSET = 16;
  private static final int PENDING_KIND_OFFSET = 20;
  private static final int FLAGS_OFFSET = 21;
  private static final int THAW_RESERVATIONS_OFFSET = 22;
  private static final int QUOTA_OFFSET = 23;
  private static final int BALANCE_OFFSET = 24;
  private static final int LOCKED_OFFSET = 40;
  public static final int FINGERPRINT_OFFSET = 48;
  private static final int PENDING_OFFSET = PENDING_AMOUNT_OFFSET;

  private static final int RESERVES_ENTRY = 1;
  private static final int CARRIES_ORDERS = 1 << 1;
  private static final int THAW_AT_NEXT = 1 << 2;
  private static final int THAW_AFTER_NEXT = 1 << 3;
  private static final int AWAITS_CERTIFICATES = 1 << 4;

  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[BYTES]);

  /** Returns the record's mutable bytes. */
  public UnsafeBuffer buffer() {
    return buffer;
  }

  public void copy(AccountRecord other) {
    buffer.putBytes(0, other.buffer, 0, BYTES);
  }

  /**
   * Writes the record, skipping the pending order's fields if there is none, which avoids touching
   * those cache lines.
   */
  void write(UnsafeBuffer into, int offset) {
    ByteRanges.copyWords(buffer, 0, into, offset, writtenBytes(buffer, 0));
  }

  /** Returns how many bytes of a record {@link #write} writes. */
  static int writtenBytes(UnsafeBuffer record, int offset) {
    return hasPending(record, offset) ? BYTES : PENDING_OFFSET;
  }

  /** Reads a record written by {@link #write}. */
  void read(UnsafeBuffer from, int offset) {
    boolean isPending = hasPending(from, offset);
    if (!isPending && hasPending()) {
      clearPending();
    }
    ByteRanges.copyWords(from, offset, buffer, 0, isPending ? BYTES : PENDING_OFFSET);
  }

  /** Returns whether a record written by {@link #write} has a pending order. */
  static boolean hasPending(UnsafeBuffer written, int offset) {
    return written.getByte(offset + PENDING_KIND_OFFSET) != 0;
  }

  /** Zeroes the record and sets the token of its balance. */
  public void reset(int token) {
    buffer.setMemory(0, BYTES, (byte) 0);
    buffer.putInt(TOKEN_OFFSET, token, ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Returns the sequence number of the account's next order, starting at 0; always 0 in a token's
   * record.
   */
  public long nextSequenceNumber() {
    return buffer.getLong(NEXT_SEQUENCE_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  public void nextSequenceNumber(long sequenceNumber) {
    buffer.putLong(NEXT_SEQUENCE_OFFSET, sequenceNumber, ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the journal position of this record's last change; 0 for genesis. */
  public long journalPosition() {
    return buffer.getLong(JOURNAL_POSITION_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  public void journalPosition(long position) {
    buffer.putLong(JOURNAL_POSITION_OFFSET, position, ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the token of this record's balance. */
  public int token() {
    return buffer.getInt(TOKEN_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  /** Reads the balance. A negative balance is normal at a lagging authority. */
  public void readBalance(Int128 into) {
    into.read(buffer, BALANCE_OFFSET);
  }

  public void writeBalance(Int128 balance) {
    balance.write(buffer, BALANCE_OFFSET);
  }

  /** Reads the amount that certified withdrawals lock until they are settled or voided. */
  public void readLocked(Int128 into) {
    into.set(buffer.getLong(LOCKED_OFFSET, ByteOrder.LITTLE_ENDIAN));
  }

  /** Sets the locked amount. It fits in 64 bits, because at most one withdrawal is open. */
  public void writeLocked(Int128 locked) {
    if (locked.compareTo(locked.low()) != 0) {
      throw new ArithmeticException("the locked amount " + locked + " exceeds 64 bits");
    }
    buffer.putLong(LOCKED_OFFSET, locked.low(), ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the units with which this balance pays for new entries, 0 to {@value #QUOTA_MAX}. */
  public int quota() {
    int stored = Byte.toUnsignedInt(buffer.getByte(QUOTA_OFFSET));
    return stored == 0 ? QUOTA_INITIAL : stored - 1;
  }

  /** Copies the quota exactly as it is stored. */
  public void copyQuota(AccountRecord other) {
    buffer.putByte(QUOTA_OFFSET, other.buffer.getByte(QUOTA_OFFSET));
  }

  public void quota(int units) {
    buffer.putByte(QUOTA_OFFSET, (byte) (units + 1));
  }

  /** Returns the fingerprint of the transfer executed under the previous number, or 0. */
  public long fingerprint() {
    return buffer.getLong(FINGERPRINT_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Spends the next sequence number, which ends its pending order, carried orders and thaw vote.
   *
   * @param fingerprint of the executed transfer; 0 for any other order, or if thaws are not allowed
   */
  public void advance(long fingerprint) {
    if (hasPending()) {
      clearPending();
    }
    nextSequenceNumber(Math.incrementExact(nextSequenceNumber()));
    buffer.putLong(FINGERPRINT_OFFSET, fingerprint, ByteOrder.LITTLE_ENDIAN);
    if (isRestricted()) {
      if (hasFlag(THAW_AT_NEXT)) {
        buffer.putByte(THAW_RESERVATIONS_OFFSET, (byte) 0);
      }
      setFlag(THAW_AT_NEXT, hasFlag(THAW_AFTER_NEXT));
      setFlag(THAW_AFTER_NEXT | CARRIES_ORDERS, false);
    }
  }

  /** Returns whether carried orders or a thaw vote restrict which orders can get a vote. */
  public boolean isRestricted() {
    return hasFlag(CARRIES_ORDERS | THAW_AT_NEXT | THAW_AFTER_NEXT);
  }

  /** Returns whether the opening carries orders under the next sequence number. */
  public boolean carriesOrders() {
    return hasFlag(CARRIES_ORDERS);
  }

  public void markCarriesOrders() {
    setFlag(CARRIES_ORDERS, true);
  }

  /** Returns whether a thaw has the vote of the next sequence number or of the one after it. */
  public boolean hasThawVote() {
    return hasFlag(THAW_AT_NEXT | THAW_AFTER_NEXT);
  }

  /** Returns whether {@link #advance} ends the vote for a thaw. */
  public boolean hasThawVoteAtNextNumber() {
    return hasFlag(THAW_AT_NEXT);
  }

  /**
   * Records a vote for a thaw.
   *
   * @param sequenceNumber the thaw's: the next sequence number or the one after it
   * @param reservations the entries that stay reserved until that number is spent
   */
  public void markThawVote(long sequenceNumber, int reservations) {
    setFlag(sequenceNumber == nextSequenceNumber() ? THAW_AT_NEXT : THAW_AFTER_NEXT, true);
    buffer.putByte(THAW_RESERVATIONS_OFFSET, (byte) reservations);
  }

  /** Returns the number of entries that this account's votes reserve. */
  public int reservations() {
    return (reservesEntry() ? 1 : 0) + buffer.getByte(THAW_RESERVATIONS_OFFSET);
  }

  /** Returns the number of reservations that {@link #advance} ends. */
  public int reservationsOfNextNumber() {
    return hasFlag(THAW_AFTER_NEXT) ? (reservesEntry() ? 1 : 0) : reservations();
  }

  /** Returns whether an executed thaw has paid orders whose certificates are not journaled yet. */
  public boolean awaitsCertificates() {
    return hasFlag(AWAITS_CERTIFICATES);
  }

  public void awaitsCertificates(boolean awaits) {
    setFlag(AWAITS_CERTIFICATES, awaits);
  }

  private boolean hasFlag(int anyOf) {
    return (buffer.getByte(FLAGS_OFFSET) & anyOf) != 0;
  }

  private void setFlag(int flag, boolean isSet) {
    int flags = buffer.getByte(FLAGS_OFFSET);
    buffer.putByte(FLAGS_OFFSET, (byte) (isSet ? flags | flag : flags & ~flag));
  }

  /** Returns whether the account has a pending order. */
  public boolean hasPending() {
    return buffer.getByte(PENDING_KIND_OFFSET) != 0;
  }

  /** Returns the kind of the pending order, or NONE. */
  public OrderKind pendingKind() {
    return OrderKind.get(buffer.getByte(PENDING_KIND_OFFSET));
  }

  public void pendingKind(OrderKind kind) {
    buffer.putByte(PENDING_KIND_OFFSET, (byte) kind.value());
  }

  /** Returns whether executing the pending order may create an entry. */
  public boolean reservesEntry() {
    return hasFlag(RESERVES_ENTRY);
  }

  public void reservesEntry(boolean reserves) {
    setFlag(RESERVES_ENTRY, reserves);
  }

  public void clearPending() {
    pendingKind(OrderKind.NONE);
    reservesEntry(false);
    buffer.setMemory(PENDING_OFFSET, BYTES - PENDING_OFFSET, (byte) 0);
  }

  /**
   * Returns whether the balance and locked amount are both zero. The state digest omits such
   * records.
   */
  public boolean isEmpty() {
    long bits = 0;
    for (int i = BALANCE_OFFSET; i < FINGERPRINT_OFFSET; i += BitUtil.SIZE_OF_LONG) {
      bits |= buffer.getLong(i);
    }
    return bits == 0;
  }

  /** Copies the balance and locked amount, 16 bytes each, into {@code into} at {@code offset}. */
  public void copyBalances(UnsafeBuffer into, int offset) {
    ByteRanges.copyWords(buffer, BALANCE_OFFSET, into, offset, FINGERPRINT_OFFSET - BALANCE_OFFSET);
    into.putLong(offset + FINGERPRINT_OFFSET - BALANCE_OFFSET, 0);
  }
}

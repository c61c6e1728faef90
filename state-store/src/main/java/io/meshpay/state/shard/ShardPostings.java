package io.meshpay.state.shard;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reusable list of the balance changes that one journal position causes in other shards. A
 * posting, little-endian:
 *
 * <pre>
 *  0  u8   destination shard
 *  1  i64  the source's previous position with a posting for that shard, or 0
 *  9       account, 32 bytes
 * 41  i32  token
 * 45  i64  amount: negative if a receipt is superseded; 0 if a thaw has already paid the transfer
 * </pre>
 */
public final class ShardPostings {
  /** A thaw has the most postings: one for each transfer. */
  public static final int COUNT_MAX = ThawOrder.ORDERS_MAX;

  public static final int POSTING_BYTES = 53;
  public static final int BYTES_MAX = COUNT_MAX * POSTING_BYTES;

  /** The empty list. It cannot be modified. */
  public static final ShardPostings NONE = new ShardPostings(0);

  private static final int PREVIOUS = 1;
  private static final int ACCOUNT = 9;
  private static final int TOKEN = 41;
  private static final int AMOUNT = 45;

  private final byte[] bytes;
  private final UnsafeBuffer buffer;
  private int count;

  public ShardPostings() {
    this(BYTES_MAX);
  }

  private ShardPostings(int capacity) {
    bytes = new byte[capacity];
    buffer = new UnsafeBuffer(bytes);
  }

  public void clear() {
    count = 0;
  }

  public void add(
      int destination, long previous, DirectBuffer account, int offset, int token, long amount) {
    if (length() == bytes.length) {
      throw new IllegalStateException("the list is full with " + count + " postings");
    }
    int at = length();
    buffer.putByte(at, (byte) destination);
    buffer.putLong(at + PREVIOUS, previous, LITTLE_ENDIAN);
    buffer.putBytes(at + ACCOUNT, account, offset, PublicKey.BYTES);
    buffer.putInt(at + TOKEN, token, LITTLE_ENDIAN);
    buffer.putLong(at + AMOUNT, amount, LITTLE_ENDIAN);
    count++;
  }

  /** Replaces the list with a copy of another. */
  public void copy(ShardPostings other) {
    System.arraycopy(other.bytes, 0, bytes, 0, other.length());
    count = other.count;
  }

  /**
   * Replaces the list with encoded postings.
   *
   * @param limit the end of the readable bytes
   * @return false, leaving the list empty, if the postings are malformed or exceed the limit
   */
  public boolean read(DirectBuffer from, int offset, int limit, int postings) {
    count = 0;
    if (postings < 0 || postings > COUNT_MAX || limit - offset < postings * POSTING_BYTES) {
      return false;
    }
    from.getBytes(offset, bytes, 0, postings * POSTING_BYTES);
    for (int i = 0; i < postings; i++) {
      if (destination(i) >= ShardMap.SHARDS_MAX || previous(i) < 0 || token(i) < 1) {
        return false;
      }
    }
    count = postings;
    return true;
  }

  /** Writes the postings without their count, and returns {@link #length()}. */
  public int write(MutableDirectBuffer into, int offset) {
    into.putBytes(offset, bytes, 0, length());
    return length();
  }

  /** Writes the postings for one shard, and returns their count. */
  int writeFor(int destination, MutableDirectBuffer into, int offset) {
    int written = 0;
    for (int i = 0; i < count; i++) {
      if (destination(i) == destination) {
        into.putBytes(offset + written++ * POSTING_BYTES, bytes, i * POSTING_BYTES, POSTING_BYTES);
      }
    }
    return written;
  }

  public int count() {
    return count;
  }

  /** Returns the length of the encoded postings. */
  public int length() {
    return count * POSTING_BYTES;
  }

  /** Returns a mask in which bit d is set if there is a posting for shard d. */
  public long destinations() {
    long mask = 0;
    for (int i = 0; i < count; i++) {
      mask |= 1L << destination(i);
    }
    return mask;
  }

  public int destination(int index) {
    return Byte.toUnsignedInt(bytes[index * POSTING_BYTES]);
  }

  public long previous(int index) {
    return buffer.getLong(index * POSTING_BYTES + PREVIOUS, LITTLE_ENDIAN);
  }

  /** Returns the buffer to which {@link #accountOffset} refers. */
  public DirectBuffer buffer() {
    return buffer;
  }

  public int accountOffset(int index) {
    return index * POSTING_BYTES + ACCOUNT;
  }

  public int token(int index) {
    return buffer.getInt(index * POSTING_BYTES + TOKEN, LITTLE_ENDIAN);
  }

  public long amount(int index) {
    return buffer.getLong(index * POSTING_BYTES + AMOUNT, LITTLE_ENDIAN);
  }

  /** Returns whether both lists hold the same postings in the same order. */
  public boolean matches(ShardPostings other) {
    return Arrays.equals(bytes, 0, length(), other.bytes, 0, other.length());
  }
}

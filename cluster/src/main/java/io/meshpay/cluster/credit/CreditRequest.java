package io.meshpay.cluster.credit;

import io.meshpay.state.shard.ShardCredit;
import java.nio.ByteOrder;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A batch of credits from one shard to another. Layout: destination u8, source u8, the length of
 * the capacity query i32 (little-endian), the query, and the credits up to the end.
 */
public final class CreditRequest {
  private static final int SOURCE_OFFSET = 1;
  private static final int QUERY_LENGTH_OFFSET = 2;
  private static final int QUERY_OFFSET = 6;

  private final UnsafeBuffer buffer;
  private final int queryBytes;
  private int credits;

  private CreditRequest(byte[] bytes) {
    buffer = new UnsafeBuffer(bytes);
    queryBytes = buffer.getInt(QUERY_LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  static byte[] encode(int source, int destination, byte[] query, CreditQueue.Batch batch) {
    byte[] bytes = new byte[QUERY_OFFSET + query.length + batch.bytes()];
    UnsafeBuffer out = new UnsafeBuffer(bytes);
    out.putByte(0, (byte) destination);
    out.putByte(SOURCE_OFFSET, (byte) source);
    out.putInt(QUERY_LENGTH_OFFSET, query.length, ByteOrder.LITTLE_ENDIAN);
    out.putBytes(QUERY_OFFSET, query);
    out.putBytes(QUERY_OFFSET + query.length, batch.credits(), 0, batch.bytes());
    return bytes;
  }

  /**
   * Checks a request, which then refers to {@code bytes}.
   *
   * @throws IllegalArgumentException if it is malformed, or a credit is for another pair of shards
   */
  public static CreditRequest parse(byte[] bytes, int shards) {
    require(bytes.length >= QUERY_OFFSET, "it is truncated");
    CreditRequest request = new CreditRequest(bytes);
    int source = request.source();
    int destination = request.destination();
    require(source < shards && destination < shards && source != destination, "invalid shards");
    require(
        request.queryBytes >= 0 && request.queryBytes <= bytes.length - QUERY_OFFSET,
        "the capacity query is truncated");
    request.forEachWhile(
        credit -> {
          require(
              credit.source() == source && credit.destination() == destination,
              "a credit is for another pair of shards");
          request.credits++;
          return true;
        });
    return request;
  }

  private static void require(boolean holds, String reason) {
    if (!holds) {
      throw new IllegalArgumentException("malformed credit request: " + reason);
    }
  }

  public int destination() {
    return Byte.toUnsignedInt(buffer.getByte(0));
  }

  int source() {
    return Byte.toUnsignedInt(buffer.getByte(SOURCE_OFFSET));
  }

  public int credits() {
    return credits;
  }

  int bytes() {
    return buffer.capacity();
  }

  byte[] query() {
    byte[] query = new byte[queryBytes];
    buffer.getBytes(QUERY_OFFSET, query);
    return query;
  }

  /** Visits the credits in order, until the visitor returns false. */
  void forEachWhile(Predicate<ShardCredit> visitor) {
    ShardCredit credit = new ShardCredit();
    for (int at = QUERY_OFFSET + queryBytes; at < buffer.capacity(); at += credit.length()) {
      credit.wrap(buffer, at, buffer.capacity());
      if (!visitor.test(credit)) {
        return;
      }
    }
  }
}

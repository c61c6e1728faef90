package io.meshpay.cluster.credit;

import io.meshpay.state.journal.format.BatchedCertificate;
import io.meshpay.state.recovery.SuffixCompressor;
import io.meshpay.state.shard.ShardCredit;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A batch of credits from one shard to another. Layout: destination u8, source u8, the length of
 * the capacity query i32 (little-endian), the query, and the credits up to the end. A credit with a
 * batched certificate is the byte 255, which is no shard, and the credit as packed by a {@link
 * SuffixCompressor}.
 */
public final class CreditRequest {
  private static final int SOURCE_OFFSET = 1;
  private static final int QUERY_LENGTH_OFFSET = 2;
  private static final int QUERY_OFFSET = 6;
  private static final byte PACKED = -1;

  private final UnsafeBuffer buffer;
  private final int queryBytes;
  private int credits;

  private CreditRequest(byte[] bytes) {
    buffer = new UnsafeBuffer(bytes);
    queryBytes = buffer.getInt(QUERY_LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  static byte[] encode(int source, int destination, byte[] query, CreditQueue.Batch batch) {
    byte[] bytes =
        new byte
            [QUERY_OFFSET
                + query.length
                + batch.bytes()
                + batch.count() * (1 + SuffixCompressor.HEADER_BYTES)];
    UnsafeBuffer out = new UnsafeBuffer(bytes);
    out.putByte(0, (byte) destination);
    out.putByte(SOURCE_OFFSET, (byte) source);
    out.putInt(QUERY_LENGTH_OFFSET, query.length, ByteOrder.LITTLE_ENDIAN);
    out.putBytes(QUERY_OFFSET, query);
    return Arrays.copyOf(bytes, putCredits(batch, out, QUERY_OFFSET + query.length));
  }

  /** Returns the offset after the credits. */
  private static int putCredits(CreditQueue.Batch batch, UnsafeBuffer out, int start) {
    SuffixCompressor packer = new SuffixCompressor();
    int end = start;
    for (int at = 0; at < batch.bytes(); ) {
      int length = ShardCredit.lengthAt(batch.credits(), at);
      if (ShardCredit.isBatchedAt(batch.credits(), at)) {
        out.putByte(end++, PACKED);
        end += packer.pack(batch.credits(), at, length, out, end);
      } else {
        out.putBytes(end, batch.credits(), at, length);
        end += length;
      }
      at += length;
    }
    return end;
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
    request.forEachWhile(credit -> {
      require(
          credit.source() == source && credit.destination() == destination,
          "a credit is for another pair of shards");
      require(
          !credit.isBatched() || BatchedCertificate.isWellFormed(credit.certificate()),
          "a batched certificate is invalid");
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
    SuffixCompressor unpacker = new SuffixCompressor();
    for (int at = QUERY_OFFSET + queryBytes; at < buffer.capacity(); ) {
      if (buffer.getByte(at) == PACKED) {
        DirectBuffer item = unpacker.unpack(buffer, at + 1, buffer.capacity());
        require(
            credit.wrap(item, 0, item.capacity()).length() == item.capacity(),
            "a credit has trailing bytes");
        at += 1 + SuffixCompressor.packedLength(buffer, at + 1);
      } else {
        at += credit.wrap(buffer, at, buffer.capacity()).length();
      }
      if (!visitor.test(credit)) {
        return;
      }
    }
  }
}

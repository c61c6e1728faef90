package io.meshpay.cluster.credit;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The committed outcome of a {@link CreditRequest}. Layout: the watermark i64 (little-endian), and
 * the capacity report up to the end.
 *
 * @param watermark the source position of the last credit that the destination has from the source
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
record CreditResponse(long watermark, byte[] report) {
  byte[] encode() {
    return ByteBuffer.allocate(Long.BYTES + report.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(watermark)
        .put(report)
        .array();
  }

  /**
   * Decodes a response.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static CreditResponse parse(byte[] bytes) {
    long watermark =
        bytes.length < Long.BYTES
            ? -1
            : ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong();
    if (watermark < 0) {
      throw new IllegalArgumentException("malformed credit response: it has no valid watermark");
    }
    return new CreditResponse(watermark, Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
  }
}

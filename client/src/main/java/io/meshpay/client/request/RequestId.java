package io.meshpay.client.request;

import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The id of a payment request, which contains the time of its creation. Every device that pays the
 * request signs that time, and therefore the same bytes. The layout is in {@code
 * docs/spec/orders.md}. The id is a version 8 UUID, which is reserved for custom formats (RFC 9562,
 * section 5.8).
 */
public final class RequestId {
  private static final int VERSION = 8;
  private static final long VERSION_MASK = 0xF000L;
  private static final long VERSION_BITS = 0x8000L;
  private static final long RANDOM_MASK = 0xFF00_0000_0000_0000L;

  /** Bytes 9 and 10 are "ts". Byte 15 is zero, unlike that of a {@link RefundId}. */
  private static final long MARK_MASK = 0x00FF_FF00_0000_00FFL;

  private static final long MARK_BITS = 0x0074_7300_0000_0000L;
  private static final long SECONDS_MASK = 0xFFFF_FFFFL;

  /** The offsets of all current time zones are multiples of it, so rounding keeps the local day. */
  private static final long ROUNDING_MICROS = TimeUnit.MINUTES.toMicros(15);

  private RequestId() {}

  /** Puts a time, in microseconds since 1970, into a random UUID. */
  public static UUID of(UUID random, long createdMicros) {
    long seconds = TimeUnit.MICROSECONDS.toSeconds(createdMicros) & SECONDS_MASK;
    return new UUID(
        (random.getMostSignificantBits() & ~VERSION_MASK) | VERSION_BITS,
        (random.getLeastSignificantBits() & RANDOM_MASK) | MARK_BITS | seconds << Byte.SIZE);
  }

  /**
   * Returns the timestamp of the order that pays a request. An id without a time gets the payer's,
   * rounded down so that devices usually agree, because its payee dates the sale by it.
   */
  public static long timestampMicros(UUID id, long nowMicros) {
    long bits = id.getLeastSignificantBits();
    return id.version() == VERSION && (bits & MARK_MASK) == MARK_BITS
        ? TimeUnit.SECONDS.toMicros((bits >>> Byte.SIZE) & SECONDS_MASK)
        : nowMicros - Math.floorMod(nowMicros, ROUNDING_MICROS);
  }
}

package io.meshpay.load.target;

/**
 * Encodes the id of a load test request. The id holds the order's corpus index (42 bits), its slot
 * (20 bits), and whether the request asks for a vote or a confirmation (1 bit). If a response's id
 * names an order that is not currently in that slot, the response is late or wrong.
 *
 * <p>The id of a batch is negative, and holds its first order and the batch's own slot.
 */
final class LoadRequestId {
  /** The maximum number of slots. */
  static final int SLOTS_MAX = 1 << 20;

  /** The id of an empty batch. */
  static final long PROBE = -1;

  /** The id of the read that establishes an encrypted session. */
  static final long HANDSHAKE = -2;

  private static final int SLOT_BITS = 20;
  private static final int ROUND_BITS = 1;

  private LoadRequestId() {}

  static long of(long order, int slot, boolean isConfirmation) {
    return (((order << SLOT_BITS) | slot) << ROUND_BITS) | (isConfirmation ? 1 : 0);
  }

  static long ofBatch(long firstOrder, int slot, boolean isConfirmation) {
    return Long.MIN_VALUE | of(firstOrder, slot, isConfirmation);
  }

  static long order(long id) {
    return (id & Long.MAX_VALUE) >>> (SLOT_BITS + ROUND_BITS);
  }

  static boolean isBatch(long id) {
    return id < 0;
  }

  static int slot(long id) {
    return (int) (id >>> ROUND_BITS) & (SLOTS_MAX - 1);
  }

  static boolean isConfirmation(long id) {
    return (id & 1) == 1;
  }
}

package io.meshpay.pipeline.request;

/**
 * The pipeline's bounded input queue, a ring of reusable slots. A producer claims a position, fills
 * its slot, and publishes it.
 */
public interface SlotQueue {
  /** Returned by {@link #claim} when the queue is full. */
  long FULL = -1;

  /**
   * Claims consecutive free positions, which the caller owns until they are published. Returns the
   * first, or {@link #FULL} if there are too few.
   */
  long claim(int count);

  /**
   * One slot in this many is reserved and unavailable to clients. Catch-up may use half of the
   * reserve; tasks, such as the ledger read for a heartbeat, may use all of it.
   */
  int SLOTS_PER_RESERVED = 16;

  /** Returns whether slots are free beyond a reserve of one in {@code slotsPerReserved}. */
  boolean hasUnreservedSlots(int count, int slotsPerReserved);

  /** Returns the slot at a claimed position. */
  Slot slot(long place);

  /** Makes the filled slots of one claim visible to the stages, all at once. */
  void publish(long first, int count);
}

package io.meshpay.pipeline.request;

/**
 * The queue before the stages, of a fixed number of places that are used again and again. Whoever
 * has something to be done claims a place, fills its slot, and publishes it.
 */
public interface SlotQueue {
  /** Instead of a place. */
  long FULL = -1;

  /** The next free place, which is then the caller's until he publishes it; or {@link #FULL}. */
  long claim();

  /**
   * One slot in this many is kept from clients. Catch-up may use half of these, and tasks, such as
   * the read that a heartbeat needs, all.
   */
  int SLOTS_PER_RESERVED = 16;

  /** Whether a slot is free beyond one in every {@code slotsPerReserved}. */
  boolean hasUnreservedSlot(int slotsPerReserved);

  /** The slot of a place that was claimed. */
  Slot slot(long place);

  /** Lets the stages have a slot that is filled. */
  void publish(long place);
}

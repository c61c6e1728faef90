package io.meshpay.pipeline;

import io.meshpay.pipeline.admission.Ingress;
import io.meshpay.protocol.batch.BatchShape;

/**
 * Capacity limits and thread counts of a pipeline.
 *
 * @param slots the maximum number of requests in flight, a power of two; further requests are
 *     rejected with OVERLOADED
 * @param messageBytesMax the maximum message size in bytes, which is also the size of a slot
 * @param batchSlotsMax the maximum number of requests in a batch
 * @param leavesMax the maximum number of Merkle leaves under one root signature, at least 1
 * @param journalHasThread whether a dedicated thread appends to the journal; for machines with many
 *     cores
 */
public record PipelineLimits(
    int slots, int messageBytesMax, int batchSlotsMax, int leavesMax, boolean journalHasThread) {

  public PipelineLimits {
    if (Integer.bitCount(slots) != 1) {
      throw new IllegalArgumentException("slots must be a power of two, not " + slots);
    }
    if (messageBytesMax < 1 || batchSlotsMax < 1 || leavesMax < 1) {
      throw new IllegalArgumentException("limits must be positive");
    }
  }

  /**
   * Returns the largest order batch that one signature covers and that the stages handle at once.
   */
  public int batchOrdersMax() {
    int treeMax = Math.min(BatchShape.ORDERS_MAX, leavesMax);
    return Math.min(treeMax, Math.min(batchSlotsMax, slots / Ingress.SLOTS_PER_UNBATCHED));
  }
}

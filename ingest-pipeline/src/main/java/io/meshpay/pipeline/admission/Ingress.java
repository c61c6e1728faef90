package io.meshpay.pipeline.admission;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.pipeline.request.SlotQueue;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.MessageShape;
import io.meshpay.protocol.transport.Link;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The thread-safe entry point of the pipeline queue, which sheds load with OVERLOADED when the
 * queue is full. A message is copied once, from the transport's buffer into its slot.
 */
public final class Ingress {
  /** Batches leave one in this many slots free, so that they cannot starve single requests. */
  public static final int SLOTS_PER_UNBATCHED = 4;

  private final SlotQueue queue;
  private final PipelineCounters counters;
  private final PipelineTimings timings;
  private volatile boolean open = true;

  public Ingress(SlotQueue queue, PipelineCounters counters, PipelineTimings timings) {
    this.queue = queue;
    this.counters = counters;
    this.timings = timings;
  }

  /** Rejects all further messages. */
  public void close() {
    open = false;
  }

  /**
   * Enqueues a request.
   *
   * @return the reason for rejection, or null if the request was enqueued
   */
  @Nullable ErrorCode admit(
      RequestKind kind,
      Link link,
      DirectBuffer buffer,
      int offset,
      int length,
      RequestOrigin origin) {
    if (!open) {
      return ErrorCode.NOT_VOTING;
    }
    long place =
        queue.hasUnreservedSlots(1, origin.slotsPerReserved()) ? queue.claim(1) : SlotQueue.FULL;
    if (place == SlotQueue.FULL) {
      return ErrorCode.OVERLOADED;
    }
    Slot slot = queue.slot(place);
    slot.kind = kind;
    slot.link = link;
    slot.isFromCoordinator = origin == RequestOrigin.COORDINATOR;
    slot.requestId = requestId(buffer, offset);
    slot.message.putBytes(0, buffer, offset, length);
    slot.messageBytes = length;
    slot.arrivedNanos = timings.now();
    queue.publish(place, 1);
    counters.countAccepted(1);
    return null;
  }

  /**
   * Enqueues each order of a well-formed batch request in a slot of its own, or none of them.
   *
   * @param ordersMax the largest batch that this link may submit
   * @param weight the number of requests that it counts as on the link, at least its size
   * @return the reason for rejection, or null if the batch was enqueued
   */
  @Nullable ErrorCode admit(OrderBatchReader batch, Link link, int ordersMax, int weight) {
    if (!open) {
      return ErrorCode.NOT_VOTING;
    }
    int size = batch.size();
    long first =
        queue.hasUnreservedSlots(size, SLOTS_PER_UNBATCHED) ? queue.claim(size) : SlotQueue.FULL;
    if (first == SlotQueue.FULL) {
      return ErrorCode.OVERLOADED;
    }
    link.countAs(weight);
    long arrivedNanos = timings.now();
    for (int i = 0; i < size; i++) {
      Slot slot = queue.slot(first + i);
      batch.fill(slot, i);
      slot.link = link;
      slot.arrivedNanos = arrivedNanos;
    }
    queue.slot(first).batchHeader.ordersMax = ordersMax;
    queue.slot(first).batchHeader.weight = weight;
    queue.publish(first, size);
    counters.countAccepted(size);
    return null;
  }

  /**
   * Returns the request ID, which is the first field of every request and is echoed in the
   * response.
   */
  static long requestId(DirectBuffer buffer, int offset) {
    return buffer.getLong(offset + MessageShape.REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  /** Enqueues a task; returns false if the queue is full. */
  public boolean publish(PipelineTask task) {
    long place = queue.claim(1);
    if (place == SlotQueue.FULL) {
      return false;
    }
    queue.slot(place).task = task;
    queue.publish(place, 1);
    return true;
  }
}

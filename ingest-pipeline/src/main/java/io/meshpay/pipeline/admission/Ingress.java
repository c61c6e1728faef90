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
        queue.hasUnreservedSlot(origin.slotsPerReserved()) ? queue.claim() : SlotQueue.FULL;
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
    queue.publish(place);
    counters.countAccepted();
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
    long place = queue.claim();
    if (place == SlotQueue.FULL) {
      return false;
    }
    queue.slot(place).task = task;
    queue.publish(place);
    return true;
  }
}

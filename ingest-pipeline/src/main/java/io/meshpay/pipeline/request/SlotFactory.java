package io.meshpay.pipeline.request;

import io.meshpay.protocol.memory.TableMemory;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Preallocates the slots of a pipeline queue from shared off-heap slabs, so that receiving a
 * message never allocates.
 */
public final class SlotFactory implements Supplier<Slot> {
  /** Keeps a slab far below the 2 GiB buffer limit, regardless of the number of slots. */
  private static final int SLAB_BYTES = 1 << 24;

  /** From this size on, a slab is aligned and in huge pages, which saves a TLB miss per request. */
  private static final int HUGE_SLAB_BYTES_MIN = 1 << 21;

  private final int slotBytes;
  private final int slabBytes;
  private ByteBuffer slab = ByteBuffer.allocateDirect(0);

  /**
   * Creates a factory.
   *
   * @param slots the number of slots that it will create
   */
  public SlotFactory(int messageBytesMax, int slots) {
    // Align to cache lines to avoid false sharing between adjacent slots.
    slotBytes = BitUtil.align(messageBytesMax, BitUtil.CACHE_LINE_LENGTH);
    slabBytes = (int) Math.max(slotBytes, Math.min(SLAB_BYTES, (long) slots * slotBytes));
  }

  @Override
  public Slot get() {
    if (slab.remaining() < slotBytes) {
      slab =
          slabBytes < HUGE_SLAB_BYTES_MIN
              ? ByteBuffer.allocateDirect(slabBytes)
              : TableMemory.allocate(slabBytes).asByteBuffer();
    }
    UnsafeBuffer message = new UnsafeBuffer(slab, slab.position(), slotBytes);
    slab.position(slab.position() + slotBytes);
    return new Slot(message);
  }
}

package io.meshpay.pipeline.lanes;

import io.meshpay.protocol.memory.TableMemory;
import java.lang.foreign.MemorySegment;

/**
 * The off-heap memory that holds all precomputed tables of curve points. A table is a sequence of
 * rows, and a row is one point on cache lines of its own; see {@link TableRows}.
 *
 * <p>Off-heap memory keeps rows aligned with cache lines and out of the garbage collector's way.
 * All of it is reserved at startup.
 */
final class Tables {
  /** The size of a full row. */
  static final long ROW_BYTES = 128;

  private final MemorySegment memory;
  private long allocated;

  Tables(long bytes) {
    memory = TableMemory.allocate(bytes);
  }

  MemorySegment memory() {
    return memory;
  }

  /** Allocates the given number of bytes and returns their address. */
  long allocate(long bytes) {
    long address = allocated;
    allocated += bytes;
    if (allocated > memory.byteSize()) {
      throw new IllegalStateException(
          "table memory of " + memory.byteSize() + " bytes is exhausted");
    }
    return address;
  }
}

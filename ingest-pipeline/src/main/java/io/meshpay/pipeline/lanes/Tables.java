package io.meshpay.pipeline.lanes;

import io.meshpay.protocol.memory.TableMemory;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Objects;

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

  /** Reads a byte, to load its cache line. The few instructions let many such reads overlap. */
  byte touch(long address) {
    long at = memory.address() + Objects.checkIndex(address, memory.byteSize());
    return LaneField.ALL.get(ValueLayout.JAVA_BYTE, at & LaneField.ADDRESSES);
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

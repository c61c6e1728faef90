package io.meshpay.protocol.memory;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Allocates off-heap memory for large, randomly accessed tables, in huge pages where the system
 * supports them. Huge pages avoid the TLB miss and the uncached page table walk that a lookup in a
 * large table incurs with 4 KiB pages.
 *
 * <p>The memory comes from the C library rather than the JVM, for two reasons. The JVM would zero
 * all of it up front, which commits every page. It would also count the memory against the direct
 * memory limit, leaving less for network buffers.
 */
public final class TableMemory {
  private static final long HUGE_PAGE_BYTES = 1 << 21;

  /** Linux {@code madvise(2)} flag: back pages that are touched from now on with huge pages. */
  private static final int MADV_HUGEPAGE = 14;

  /** The opposite, for the small profile: a sparsely used table then takes little memory. */
  private static final int MADV_NOHUGEPAGE = 15;

  private static final MethodHandle CALLOC =
      function(
          "calloc",
          FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG));

  private static final MethodHandle FREE =
      function("free", FunctionDescriptor.ofVoid(ValueLayout.ADDRESS));

  private TableMemory() {}

  /**
   * Allocates zeroed memory aligned to a huge page. Pages are committed on first write, and the
   * memory is freed when the segment becomes unreachable.
   *
   * @throws OutOfMemoryError if the system refuses the allocation
   */
  public static MemorySegment allocate(long bytes) {
    long withMargin = bytes + HUGE_PAGE_BYTES;
    MemorySegment memory;
    try {
      memory = (MemorySegment) CALLOC.invokeExact(1L, withMargin);
    } catch (Throwable failure) {
      throw new IllegalStateException("cannot call calloc", failure);
    }
    if (memory.equals(MemorySegment.NULL)) {
      throw new OutOfMemoryError(
          "cannot allocate " + bytes + " bytes of off-heap memory for a table");
    }
    long margin = -memory.address() & (HUGE_PAGE_BYTES - 1);
    MemorySegment aligned =
        memory.reinterpret(withMargin, Arena.ofAuto(), TableMemory::free).asSlice(margin, bytes);
    if (System.getProperty("os.name").equals("Linux")) {
      adviseHugePages(aligned);
    }
    return aligned;
  }

  private static void free(MemorySegment memory) {
    try {
      FREE.invokeExact(memory);
    } catch (Throwable failure) {
      throw new IllegalStateException("cannot call free", failure);
    }
  }

  /** Best effort: if the system does not provide huge pages, nothing changes. */
  private static void adviseHugePages(MemorySegment memory) {
    MethodHandle madvise =
        function(
            "madvise",
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.ADDRESS,
                ValueLayout.JAVA_LONG,
                ValueLayout.JAVA_INT));
    try {
      int advice = MemoryProfile.isSmall() ? MADV_NOHUGEPAGE : MADV_HUGEPAGE;
      int _ = (int) madvise.invokeExact(memory, memory.byteSize(), advice);
    } catch (Throwable failure) {
      throw new IllegalStateException("cannot call madvise", failure);
    }
  }

  private static MethodHandle function(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
  }
}

package io.meshpay.load.machine;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.BitSet;
import java.util.List;

/**
 * Pins processes to cores on Linux. The affinity belongs to a thread, and new threads and processes
 * inherit it (sched_setaffinity(2)).
 */
public final class CpuAffinity {
  private static final int CALLING_THREAD = 0;

  /** A mask for 8,192 cores. */
  private static final int MASK_WORDS = 128;

  private static final MethodHandle GET = function("sched_getaffinity");
  private static final MethodHandle SET = function("sched_setaffinity");

  private CpuAffinity() {}

  /** Returns the cores that the calling thread may use, in ascending order. */
  public static List<Integer> allowedCores() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment mask = arena.allocate(JAVA_LONG, MASK_WORDS);
      return call(GET, CALLING_THREAD, mask)
          ? BitSet.valueOf(mask.toArray(JAVA_LONG)).stream().boxed().toList()
          : List.of();
    }
  }

  /** Starts a process that is pinned from its first instruction, so that a JVM sees one core. */
  public static Process start(ProcessBuilder builder, int core) throws IOException {
    List<Integer> allowed = allowedCores();
    if (!set(CALLING_THREAD, List.of(core))) {
      throw new IOException("cannot pin a process to core " + core + ": sched_setaffinity failed");
    }
    try {
      return builder.start();
    } finally {
      var _ = set(CALLING_THREAD, allowed);
    }
  }

  /** Moves all threads of a process to a core. Skips those that have ended or cannot be moved. */
  public static void move(ProcessHandle process, int core) {
    String[] threads = new File("/proc/" + process.pid() + "/task").list();
    for (String thread : threads == null ? new String[0] : threads) {
      var _ = set(Integer.parseInt(thread), List.of(core));
    }
  }

  private static boolean set(int thread, List<Integer> cores) {
    BitSet mask = new BitSet();
    cores.forEach(mask::set);
    try (Arena arena = Arena.ofConfined()) {
      return call(SET, thread, arena.allocateFrom(JAVA_LONG, mask.toLongArray()));
    }
  }

  private static boolean call(MethodHandle function, int thread, MemorySegment mask) {
    try {
      return (int) function.invokeExact(thread, mask.byteSize(), mask) == 0;
    } catch (Throwable failure) {
      throw new IllegalStateException("cannot access the CPU affinity", failure);
    }
  }

  private static MethodHandle function(String name) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS));
  }
}

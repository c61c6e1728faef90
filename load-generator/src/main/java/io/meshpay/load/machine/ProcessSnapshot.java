package io.meshpay.load.machine;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The counters of a process at one moment, from {@code /proc} (proc(5)); all 0 where that is
 * unavailable.
 *
 * <p>The kernel keeps a process's CPU time when a thread ends, but shows context switches only for
 * live threads. These are therefore compared thread by thread, and a thread that ends between two
 * snapshots counts only towards the CPU time.
 *
 * @param residentBytes -1 for a process on another machine
 * @param threads by thread id
 */
public record ProcessSnapshot(long cpuMicros, long residentBytes, Map<String, Counters> threads) {
  /**
   * The fields comm, utime and stime of proc_pid_stat(5). HotSpot names its threads "C2
   * CompilerThread0" and so on (compileBroker.cpp), and Linux keeps 15 characters of a name.
   */
  private static final Pattern COMPILER =
      Pattern.compile("\\d+ \\(C[12] Compiler[^)]*\\)(?: \\S+){11} (\\d+) (\\d+) ");

  private static final Counters NEW_THREAD = new Counters(0, 0, 0);

  /** The counters of one thread. */
  record Counters(long compilerTicks, long voluntarySwitches, long involuntarySwitches) {}

  /** Returns the snapshot of a process on another machine, of which only the CPU time is known. */
  public static ProcessSnapshot ofRemote(long cpuMicros) {
    return new ProcessSnapshot(cpuMicros, -1, Map.of());
  }

  public static ProcessSnapshot read(ProcessHandle process) {
    long cpuMicros = process.info().totalCpuDuration().map(cpu -> cpu.toNanos() / 1000).orElse(0L);
    String directory = "/proc/" + process.pid();
    Map<String, Counters> threads = new HashMap<>();
    String[] ids = new File(directory, "task").list();
    for (String id : ids == null ? new String[0] : ids) {
      Matcher compiler = COMPILER.matcher(text(Path.of(directory, "task", id, "stat")));
      String status = text(Path.of(directory, "task", id, "status"));
      threads.put(
          id,
          new Counters(
              compiler.lookingAt()
                  ? Long.parseLong(compiler.group(1)) + Long.parseLong(compiler.group(2))
                  : 0,
              value(status, "voluntary_ctxt_switches"),
              value(status, "nonvoluntary_ctxt_switches")));
    }
    return new ProcessSnapshot(cpuMicros, memoryBytes(process, "VmRSS"), threads);
  }

  /** Returns a process's peak resident memory in bytes; 0 if unknown. */
  public static long peakBytes(ProcessHandle process) {
    return memoryBytes(process, "VmHWM");
  }

  /** Returns the usage since an earlier snapshot; zero if the process has exited or restarted. */
  public ProcessUsage since(ProcessSnapshot earlier) {
    if (cpuMicros < earlier.cpuMicros) {
      return new ProcessUsage(0, 0, 0, 0, Math.min(0, residentBytes));
    }
    long compilerTicks = 0;
    long voluntary = 0;
    long involuntary = 0;
    for (Map.Entry<String, Counters> thread : threads.entrySet()) {
      Counters to = thread.getValue();
      Counters from = earlier.threads.getOrDefault(thread.getKey(), NEW_THREAD);
      // A counter falls if its thread ended while it was read, or if the id was reused.
      compilerTicks += Math.max(0, to.compilerTicks - from.compilerTicks);
      voluntary += Math.max(0, to.voluntarySwitches - from.voluntarySwitches);
      involuntary += Math.max(0, to.involuntarySwitches - from.involuntarySwitches);
    }
    long usedMicros = cpuMicros - earlier.cpuMicros;
    long compilerMicros = Math.round(compilerTicks * 1e6 / ProcessorTime.TICKS_PER_SECOND);
    return new ProcessUsage(
        usedMicros, Math.min(usedMicros, compilerMicros), voluntary, involuntary, residentBytes);
  }

  private static long memoryBytes(ProcessHandle process, String key) {
    return value(text(Path.of("/proc", Long.toString(process.pid()), "status")), key) * 1024;
  }

  /** The kernel may cut a thread's name within a character, so this is not read as UTF-8. */
  private static String text(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException notLinuxOrEnded) {
      return "";
    }
  }

  private static long value(String status, String key) {
    Matcher line = Pattern.compile("(?m)^" + key + ":\\s+(\\d+)").matcher(status);
    return line.find() ? Long.parseLong(line.group(1)) : 0;
  }
}

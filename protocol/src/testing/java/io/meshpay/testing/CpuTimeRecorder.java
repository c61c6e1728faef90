package io.meshpay.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Appends the CPU time and the wall time of each test class to the file that the environment
 * variable {@code MESHPAY_TEST_TIMES} names. The CPU time is that of the whole JVM and of the
 * processes below it, so the Maven profile {@code timed}, which loads this extension, runs one
 * class at a time.
 */
public final class CpuTimeRecorder implements BeforeAllCallback, AfterAllCallback {
  /** USER_HZ, which is 100 on x86-64 and aarch64 (time(7)). */
  private static final double TICKS_PER_SECOND = 100;

  private long startTicks;
  private long startNanos;

  @Override
  public void beforeAll(ExtensionContext context) {
    if (isTopLevel(context)) {
      startTicks = processTreeTicks();
      startNanos = System.nanoTime();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (isTopLevel(context)) {
      String line =
          String.format(
              Locale.ROOT,
              "%.1f\t%.1f\t%s%n",
              (processTreeTicks() - startTicks) / TICKS_PER_SECOND,
              (System.nanoTime() - startNanos) / 1e9,
              context.getRequiredTestClass().getName());
      Files.writeString(Path.of(System.getenv("MESHPAY_TEST_TIMES")), line, CREATE, APPEND);
    }
  }

  private static boolean isTopLevel(ExtensionContext context) {
    return context.getRequiredTestClass().getEnclosingClass() == null;
  }

  private static long processTreeTicks() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.descendants())
        .mapToLong(CpuTimeRecorder::ticks)
        .sum();
  }

  /**
   * Adds the fields 14 to 17 of proc_pid_stat(5): the user and system time of a process, and of the
   * children whose end it has awaited. The second field may contain spaces.
   */
  private static long ticks(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
      String[] fromThirdField = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      return Stream.of(fromThirdField).skip(11).limit(4).mapToLong(Long::parseLong).sum();
    } catch (IOException ended) {
      return 0;
    }
  }
}

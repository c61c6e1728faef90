package io.meshpay.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends the CPU time and the wall time of each test class and method to the file that the
 * environment variable {@code MESHPAY_TEST_TIMES} names. The CPU time is that of the whole JVM and
 * of the processes below it, so with that variable, Maven runs one class at a time.
 */
public final class CpuTimeRecorder implements TestExecutionListener {
  /** USER_HZ, which is 100 on x86-64 and aarch64 (time(7)). */
  private static final double TICKS_PER_SECOND = 100;

  private record Start(TestIdentifier test, long ticks, long nanos) {}

  private final @Nullable String log = System.getenv("MESHPAY_TEST_TIMES");

  /** The running classes and methods. The invocations of a method count towards that method. */
  private final Map<String, Start> running = new HashMap<>();

  @Override
  public synchronized void executionStarted(TestIdentifier test) {
    String name = name(test);
    if (log != null && name != null) {
      running.computeIfAbsent(name, _ -> new Start(test, processTreeTicks(), System.nanoTime()));
    }
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String name = name(test);
    Start start = running.get(name);
    if (log == null || start == null || !start.test().equals(test)) {
      return;
    }
    running.remove(name);
    String line =
        String.format(
            Locale.ROOT,
            "%.2f\t%.2f\t%s%n",
            (processTreeTicks() - start.ticks()) / TICKS_PER_SECOND,
            (System.nanoTime() - start.nanos()) / 1e9,
            name);
    try {
      Files.writeString(Path.of(log), line, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable String name(TestIdentifier test) {
    TestSource source = test.getSource().orElse(null);
    if (source instanceof MethodSource method) {
      return method.getClassName() + "#" + method.getMethodName();
    }
    return source instanceof ClassSource type ? type.getClassName() : null;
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

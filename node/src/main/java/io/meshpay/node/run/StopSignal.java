package io.meshpay.node.run;

import io.meshpay.protocol.error.ExitCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Turns SIGTERM and Ctrl-C into an orderly stop with exit code 0. The JVM would otherwise exit with
 * the signal's code, which a supervisor treats as a failure. Open it before the server, and close
 * it after the server has stopped.
 */
public final class StopSignal implements AutoCloseable {
  private static final long STOP_TIMEOUT_SECONDS = 15;

  /** The open signals, by the thread that runs the server. */
  private static final Map<Thread, StopSignal> OPEN = new ConcurrentHashMap<>();

  private final Thread owner = Thread.currentThread();
  private final CountDownLatch requested = new CountDownLatch(1);
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Thread hook = new Thread(this::stop, "stop-on-signal");

  public StopSignal() {
    Runtime.getRuntime().addShutdownHook(hook);
    OPEN.put(owner, this);
  }

  /**
   * Stops a server that runs on a thread of this process, and leaves the process running. An
   * interrupt would also abort the server's file operations, which no signal does.
   *
   * @return false if that thread has no open signal
   */
  public static boolean requestFor(Thread server) {
    StopSignal signal = OPEN.get(server);
    if (signal != null) {
      signal.request();
    }
    return signal != null;
  }

  /** Ends the waits, as a signal does. */
  public void request() {
    requested.countDown();
  }

  /** Waits for a signal, and returns false after the timeout. */
  public boolean await(long timeout, TimeUnit unit) throws InterruptedException {
    return requested.await(timeout, unit);
  }

  /** Waits for a signal. */
  public void await() throws InterruptedException {
    requested.await();
  }

  private void stop() {
    request();
    boolean isInTime = false;
    try {
      isInTime = stopped.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(isInTime ? ExitCode.DONE : ExitCode.REFUSED);
  }

  /** Removes the hook, which would otherwise override the exit code of a failed start. */
  @Override
  public void close() {
    OPEN.remove(owner, this);
    stopped.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException signalled) {
      // The hook is running, and ends the process.
    }
  }
}

package io.meshpay.system.harness;

import io.meshpay.testing.Await;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Like {@link Await}, with pauses that suit a condition that costs the servers a request. */
public final class Poll {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /** Reads the current value of something. */
  @FunctionalInterface
  public interface Source<T, E extends Exception> {
    T read() throws E;
  }

  private Poll() {}

  public static <E extends Exception> void until(Source<Boolean, E> condition) throws E {
    until(condition, holds -> holds);
  }

  /** Returns the first value that is wanted. A time-out reports the last value. */
  public static <T, E extends Exception> T until(Source<T, E> source, Predicate<T> isWanted)
      throws E {
    AtomicReference<T> last = new AtomicReference<>(source.read());
    Await.<E>until(
        () -> {
          if (isWanted.test(Objects.requireNonNull(last.get()))) {
            return true;
          }
          LockSupport.parkNanos(PAUSE_NANOS);
          last.set(source.read());
          return false;
        },
        () -> String.valueOf(last.get()));
    return Objects.requireNonNull(last.get());
  }
}

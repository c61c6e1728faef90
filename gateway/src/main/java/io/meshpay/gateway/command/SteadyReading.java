package io.meshpay.gateway.command;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.ledger.LedgerException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares figures that cannot be read at one instant. A payment between the reads makes them
 * differ, so a difference counts only if nothing has moved for a while.
 */
final class SteadyReading {
  static final int READINGS_MAX = 40;

  /**
   * After a difference, a verdict must survive this many pauses, which outlast a payment that is
   * being recorded.
   */
  static final int CONFIRMATIONS = 4;

  private static final Duration PAUSE = Duration.ofMillis(250);

  /** Reads the figures once. */
  interface Source<T> {
    T read() throws IOException, LedgerException, NotPaidException, CommandFailure;
  }

  private SteadyReading() {}

  /** Returns a reading that agrees or whose difference lasts, or null if there is neither. */
  static <T> @Nullable T of(Source<T> source, Predicate<T> agrees)
      throws IOException, LedgerException, NotPaidException, CommandFailure, InterruptedException {
    return of(source, agrees, PAUSE);
  }

  static <T> @Nullable T of(Source<T> source, Predicate<T> agrees, Duration pause)
      throws IOException, LedgerException, NotPaidException, CommandFailure, InterruptedException {
    T reading = source.read();
    if (agrees.test(reading)) {
      return reading;
    }
    int confirmations = 0;
    for (int count = 1; count < READINGS_MAX; count++) {
      Thread.sleep(pause);
      T next = source.read();
      // A payment between the reads can also cancel a real difference out.
      boolean isConfirmed = agrees.test(next) ? agrees.test(reading) : next.equals(reading);
      confirmations = isConfirmed ? confirmations + 1 : 0;
      reading = next;
      if (confirmations == CONFIRMATIONS) {
        return reading;
      }
    }
    return null;
  }
}

package io.meshpay.gateway.replication;

import io.meshpay.client.session.Waiting;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A ledger's log, with all that a process needs to use it.
 *
 * @param presence asks the machines without their witnesses
 * @param random must be thread-safe, and must not repeat its numbers on a copied machine
 */
public record LogAccess(
    LedgerLog log,
    Supplier<LogPresence> presence,
    PayloadCipher cipher,
    Waiting waiting,
    LongSupplier nanoClock,
    RandomGenerator random) {
  /** An attempt takes six seconds, so a snapshot's transfer resumes after up to five minutes. */
  static final int TRANSFER_ATTEMPTS_MAX = 50;

  /** A request that can be repeated. */
  @FunctionalInterface
  interface Call<T> {
    T run(LedgerLog log) throws IOException;
  }

  /** Uses the machine's clock, threads and randomness. */
  public static LogAccess of(LedgerLog log, Supplier<LogPresence> presence, PayloadCipher cipher) {
    return new LogAccess(
        log, presence, cipher, Waiting.ASLEEP, System::nanoTime, new SecureRandom());
  }

  /** Returns a random number other than 0. */
  long newId() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  /** Repeats a request while the log is unavailable. */
  <T> T retry(int attemptsMax, Call<T> call) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.run(log);
      } catch (LogUnavailableException e) {
        if (attempt == attemptsMax) {
          throw e;
        }
      }
    }
  }
}

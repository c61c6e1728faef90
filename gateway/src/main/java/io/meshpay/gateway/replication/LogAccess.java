package io.meshpay.gateway.replication;

import io.meshpay.client.session.Waiting;
import java.security.SecureRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * A ledger's log, with all that a process needs to use it.
 *
 * @param random must be thread-safe, and must not repeat its numbers on a copied machine
 */
public record LogAccess(
    LedgerLog log,
    PayloadCipher cipher,
    Waiting waiting,
    LongSupplier nanoClock,
    RandomGenerator random) {
  /** Uses the machine's clock, threads and randomness. */
  public static LogAccess of(LedgerLog log, PayloadCipher cipher) {
    return new LogAccess(log, cipher, Waiting.ASLEEP, System::nanoTime, new SecureRandom());
  }

  /** Returns a random number other than 0. */
  long newId() {
    return random.nextLong(1, Long.MAX_VALUE);
  }
}

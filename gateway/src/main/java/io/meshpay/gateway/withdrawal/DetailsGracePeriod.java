package io.meshpay.gateway.withdrawal;

import io.meshpay.protocol.value.Digest;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Delays the voiding of a withdrawal that arrives without its payout details. Anyone who has seen
 * the certificate can present it, and must not win a race against the payer. Not thread-safe.
 */
final class DetailsGracePeriod {
  static final long MICROS = 2_000_000;

  /** Each entry takes a certified withdrawal. One that is evicted starts its period again. */
  static final int WAITING_MAX = 10_000;

  private final SequencedMap<Digest, Long> sinceMicros = new LinkedHashMap<>();

  /** Starts the period of an order unless it has started, and returns whether it is over. */
  boolean isOver(Digest order, long nowMicros) {
    long since = sinceMicros.computeIfAbsent(order, _ -> nowMicros);
    if (sinceMicros.size() > WAITING_MAX) {
      sinceMicros.pollFirstEntry();
    }
    return Math.abs(nowMicros - since) >= MICROS; // The clock may have been set back.
  }
}

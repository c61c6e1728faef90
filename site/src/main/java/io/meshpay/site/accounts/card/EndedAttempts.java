package io.meshpay.site.accounts.card;

import io.meshpay.gateway.site.SiteRefusal;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Fences the payment requests that a till has been told did not pay, in case one is still under
 * way. Memory suffices, because a restart ends all connections. Thread-safe.
 */
final class EndedAttempts {
  private static final int ATTEMPTS_MAX = 20_000;

  private final SequencedSet<String> ended = new LinkedHashSet<>();

  /**
   * @param attempt empty if the request names none
   */
  synchronized void end(String attempt) {
    if (!attempt.isEmpty() && ended.add(attempt) && ended.size() > ATTEMPTS_MAX) {
      ended.removeFirst();
    }
  }

  synchronized void requireOpen(String attempt) throws SiteRefusal {
    if (ended.contains(attempt)) {
      throw new SiteRefusal(
          "ATTEMPT_ENDED", "this request came too late and was not paid; show the card again");
    }
  }
}

package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.delivery.Backoff;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * What a client has seen of each authority, to choose where a payment's chain begins: at the
 * nearest one whose chains come back. Nearest is who has answered the latest question first, which
 * follows a payer who walks and passes over who is dead or busy. For one thread.
 */
public final class AuthorityHealth {
  /** No authority: all are to be asked. */
  static final int NOBODY = -1;

  /** The votes and acknowledgements of a larger committee's quorum don't fit into a datagram. */
  private static final int MEMBERS_MAX = 10;

  private static final long REST_MICROS_MIN = TimeUnit.SECONDS.toMicros(1);
  private static final long REST_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);

  /** A mesh takes so long now and then to find a path anew. */
  private static final long PATIENCE_MICROS_MIN = TimeUnit.MILLISECONDS.toMicros(250);

  /** A chain is given up when it takes so many times as long as usual. */
  private static final int PATIENCE_TIMES = 4;

  /** A new time counts for an eighth, as in RFC 6298, section 2. */
  private static final int SMOOTHING = 8;

  private static final long NOT_YET = Long.MIN_VALUE;

  private static final class Seen {
    long askedMicros = NOT_YET;
    long answeredMicros;
    int brokenChains;
    long restsUntilMicros = NOT_YET;

    boolean isNearerThan(Seen other) {
      return askedMicros == other.askedMicros
          ? answeredMicros < other.answeredMicros
          : askedMicros > other.askedMicros;
    }
  }

  private final Seen[] seen;

  /** How long chains usually take; 0 before the first. */
  private long chainMicros;

  public AuthorityHealth(Committee committee) {
    seen = new Seen[committee.members().size()];
    Arrays.setAll(seen, _ -> new Seen());
  }

  /** An authority has said something to a flow that began at {@code askedMicros}. */
  public void answered(int authority, long askedMicros, long nowMicros) {
    Seen one = seen[authority];
    if (askedMicros > one.askedMicros) {
      one.askedMicros = askedMicros;
      one.answeredMicros = nowMicros;
    }
  }

  /** Where the next chain begins, or {@link #NOBODY}. */
  int choose(long nowMicros) {
    if (seen.length > MEMBERS_MAX) {
      return NOBODY;
    }
    int best = NOBODY;
    for (int i = 0; i < seen.length; i++) {
      boolean isFit = seen[i].askedMicros != NOT_YET && seen[i].restsUntilMicros <= nowMicros;
      if (isFit && (best == NOBODY || seen[i].isNearerThan(seen[best]))) {
        best = i;
      }
    }
    return best;
  }

  /** How long a chain is waited for; most of the time is left for asking all. */
  long patienceMicros(FlowSettings settings) {
    long most = Math.min(settings.retryMicros(), settings.deadlineMicros() / PATIENCE_TIMES);
    return chainMicros == 0
        ? most
        : Math.min(most, Math.max(PATIENCE_MICROS_MIN, PATIENCE_TIMES * chainMicros));
  }

  void chainReturned(int authority, long afterMicros) {
    seen[authority].brokenChains = 0;
    chainMicros += (afterMicros - chainMicros) / (chainMicros == 0 ? 1 : SMOOTHING);
  }

  /** The authority isn't chosen for a while, the longer the more often in a row. */
  void chainBroke(int authority, long nowMicros) {
    Seen one = seen[authority];
    // Chains that were under way together count once.
    if (one.restsUntilMicros <= nowMicros) {
      one.restsUntilMicros =
          nowMicros + Backoff.doubled(REST_MICROS_MIN, REST_MICROS_MAX, one.brokenChains++);
      // It may only have been slow (RFC 6298, 5.5).
      chainMicros = Math.min(2 * chainMicros, REST_MICROS_MIN);
    }
  }
}

package io.meshpay.authority.peer;

import java.util.concurrent.TimeUnit;

/**
 * How often authorities hear of each other.
 *
 * @param beatMicros between two heartbeats
 * @param silenceMicros after so long without one an authority counts as out of reach
 * @param retryMicros until a request that wasn't answered is sent again; doubles from one time to
 *     the next
 * @param firstVoteMicros so long at most an authority waits for what others know of it before it
 *     votes
 * @param isOnRadio if so, payments go in chains, and heartbeats get rarer while nothing happens, to
 *     save air
 */
public record PeerSettings(
    long beatMicros,
    long silenceMicros,
    long retryMicros,
    long firstVoteMicros,
    boolean isOnRadio) {
  /** How many heartbeats may get lost before an authority counts as out of reach. */
  static final int BEATS_MISSED_MAX = 4;

  /** Longer than a connection takes on a bad mesh. */
  private static final long FIRST_VOTE_MICROS_MAX = TimeUnit.SECONDS.toMicros(5);

  private static final int BEATS_BEFORE_VOTE_MAX = 20;

  /** Settings that follow from how often heartbeats are sent. */
  public static PeerSettings of(long beatMicros, boolean isOnRadio) {
    return new PeerSettings(
        beatMicros,
        BEATS_MISSED_MAX * beatMicros,
        2 * beatMicros,
        Math.min(BEATS_BEFORE_VOTE_MAX * beatMicros, FIRST_VOTE_MICROS_MAX),
        isOnRadio);
  }
}

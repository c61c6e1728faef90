package io.meshpay.client.net;

import java.util.concurrent.TimeUnit;

/**
 * How many requests that it hasn't answered an authority is sent again: as many as it has answered
 * others, and a few each second on top. So who is alive behind a bad link is asked until it has
 * heard; who is away or can't keep up isn't kept busy, nor the air, by what it has been sent
 * already.
 *
 * <p>The idea, and the ten a second, are Finagle's
 * (https://finagle.github.io/blog/2016/02/08/retry-budgets). That lets a fifth of all requests be
 * repeated, which is too few where a tenth of all datagrams gets lost.
 */
final class RepeatBudget {
  static final int PER_SECOND = 10;
  static final int KEPT_MAX = 1_000;

  /** What may be repeated before there was any answer. */
  static final int FIRST = 100;

  private static final long ONE = TimeUnit.SECONDS.toMicros(1);
  private static final long SILENCE_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** In millionths of a request. */
  private long left = FIRST * ONE;

  private long filledMicros;
  private long answeredMicros;
  private boolean isHoldingBack;

  RepeatBudget(long nowMicros) {
    filledMicros = nowMicros;
    answeredMicros = nowMicros;
  }

  /** Takes one from it; returns false if there is none left. */
  boolean take(long nowMicros) {
    fill((nowMicros - filledMicros) * PER_SECOND);
    filledMicros = nowMicros;
    isHoldingBack = left < ONE;
    left -= isHoldingBack ? 0 : ONE;
    return !isHoldingBack;
  }

  /**
   * The authority has answered something.
   *
   * @return whether it is back after a silence in which requests to it were held back
   */
  boolean answered(long nowMicros) {
    fill(ONE);
    boolean isBack = isHoldingBack && nowMicros - answeredMicros >= SILENCE_MICROS;
    answeredMicros = nowMicros;
    isHoldingBack = isHoldingBack && !isBack;
    return isBack;
  }

  private void fill(long more) {
    left = Math.min(left + more, KEPT_MAX * ONE);
  }
}

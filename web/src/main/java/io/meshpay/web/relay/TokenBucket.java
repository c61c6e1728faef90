package io.meshpay.web.relay;

/**
 * A rate limit that starts full. It counts in thousandths of a token, to refill without rounding.
 */
public final class TokenBucket {
  private static final long TOKEN = 1_000;

  private final long perSecond;
  private final long capacity;
  private long level;
  private long refilledAtMillis;

  public TokenBucket(long perSecond, long burst, long nowMillis) {
    this.perSecond = perSecond;
    capacity = burst * TOKEN;
    level = capacity;
    refilledAtMillis = nowMillis;
  }

  public boolean tryTake(long nowMillis) {
    level = Math.min(capacity, level + (nowMillis - refilledAtMillis) * perSecond);
    refilledAtMillis = nowMillis;
    if (level < TOKEN) {
      return false;
    }
    level -= TOKEN;
    return true;
  }
}

package io.meshpay.site.accounts.plan;

import io.meshpay.protocol.committee.Token;
import java.math.BigInteger;

/**
 * The most that one card pays at tills, which bounds what a copy of its code can spend.
 *
 * @param saleUnits for one sale
 * @param dayUnits in one business day
 */
public record CardLimits(long saleUnits, long dayUnits) {
  private static final int DEFAULT_SALE = 50;
  private static final int DEFAULT_DAY = 150;

  public CardLimits {
    if (saleUnits < 1 || dayUnits < saleUnits) {
      throw new IllegalArgumentException(
          "invalid card limits: the limit per sale must be greater than zero, and the limit per"
              + " day must be at least as high");
    }
  }

  /** Returns 50 per sale and 150 per day, in whole units of the currency. */
  public static CardLimits defaults(Token token) {
    return defaults(token.decimals());
  }

  public static CardLimits defaults(int decimals) {
    return new CardLimits(units(DEFAULT_SALE, decimals), units(DEFAULT_DAY, decimals));
  }

  private static long units(int whole, int decimals) {
    return BigInteger.TEN
        .pow(decimals)
        .multiply(BigInteger.valueOf(whole))
        .min(BigInteger.valueOf(Long.MAX_VALUE))
        .longValueExact();
  }
}

package io.meshpay.site.accounts.payout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.testing.Seed;
import java.math.BigInteger;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class StallStatementTest {
  @Test
  void theFeeIsRoundedDownForAmountsOfAnySize() {
    Random random = Seed.random();
    for (int i = 0; i < 10_000; i++) {
      long units = random.nextLong() >>> random.nextInt(1, Long.SIZE);
      int basisPoints = random.nextInt(10_001);
      BigInteger exact = BigInteger.valueOf(units).multiply(BigInteger.valueOf(basisPoints));
      assertEquals(
          exact.divide(BigInteger.valueOf(10_000)).longValueExact(),
          StallStatement.fee(units, basisPoints));
    }
  }
}

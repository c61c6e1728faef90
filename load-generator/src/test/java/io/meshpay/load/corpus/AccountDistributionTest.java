package io.meshpay.load.corpus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.testing.Seed;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class AccountDistributionTest {
  private static final int PICKS = 1_000_000;
  private static final long SEED = Seed.printed();

  private static double[] shares(AccountDistribution model, int accounts) {
    AccountSampler picker = model.picker(accounts, new SplittableRandom(SEED));
    double[] shares = new double[accounts];
    for (int i = 0; i < PICKS; i++) {
      shares[picker.next()] += 1.0 / PICKS;
    }
    return shares;
  }

  /** Asserts that a share is within five standard deviations of its expected value. */
  private static void assertShare(double expected, double share) {
    double deviation = Math.sqrt(expected * (1 - expected) / PICKS);
    assertEquals(expected, share, 5 * deviation, "seed " + SEED);
  }

  @Test
  void uniformSelectsAllAccountsEqually() {
    for (double share : shares(new AccountDistribution.Uniform(), 100)) {
      assertShare(0.01, share);
    }
  }

  @Test
  void zipfFollowsItsLaw() {
    int accounts = 1_000;
    double[] shares = shares(new AccountDistribution.Zipf(0.99), accounts);
    double sum = 0;
    for (int k = 1; k <= accounts; k++) {
      sum += Math.pow(k, -0.99);
    }
    for (int k : new int[] {1, 2, 3, 10, 100, 500, 1_000}) {
      assertShare(Math.pow(k, -0.99) / sum, shares[k - 1]);
    }
  }

  @Test
  void zipfWithoutExponentIsUniform() {
    for (double share : shares(new AccountDistribution.Zipf(0), 50)) {
      assertShare(0.02, share);
    }
  }

  @Test
  void hotAccountsGetTheirShare() {
    double[] shares = shares(new AccountDistribution.Hot(4, 0.6), 100);
    for (int account = 0; account < 100; account++) {
      assertShare(account < 4 ? 0.15 : 0.4 / 96, shares[account]);
    }
  }

  @Test
  void followsWeightsAndNeverSelectsZeroWeight() {
    double[] shares =
        shares(new AccountDistribution.Weights("w", new double[] {0, 1, 0, 3, 0, 0, 4, 0}), 10);
    double[] expected = {0, 0.125, 0, 0.375, 0, 0, 0.5, 0, 0, 0};
    for (int account = 0; account < 10; account++) {
      assertShare(expected[account], shares[account]);
    }
  }

  @Test
  void theSameSeedPicksTheSame() {
    AccountSampler one = new AccountDistribution.Zipf(1).picker(1_000, new SplittableRandom(SEED));
    AccountSampler other =
        new AccountDistribution.Zipf(1).picker(1_000, new SplittableRandom(SEED));
    for (int i = 0; i < 1_000; i++) {
      assertEquals(one.next(), other.next());
    }
  }

  @Test
  void rejectsInvalidParameters() {
    assertThrows(IllegalArgumentException.class, () -> new AccountDistribution.Zipf(-1));
    assertThrows(IllegalArgumentException.class, () -> new AccountDistribution.Hot(0, 0.5));
    assertThrows(IllegalArgumentException.class, () -> new AccountDistribution.Hot(1, 1.5));
    assertThrows(
        IllegalArgumentException.class,
        () -> new AccountDistribution.Weights("w", new double[] {0, 0}));
    assertThrows(
        IllegalArgumentException.class,
        () -> new AccountDistribution.Weights("w", new double[] {1, -1}));
    assertThrows(
        IllegalArgumentException.class,
        () ->
            new AccountDistribution.Weights("w", new double[] {1, 1, 1})
                .picker(2, new SplittableRandom(SEED)));
  }
}

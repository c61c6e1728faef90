package io.meshpay.simulator.world;

import io.meshpay.protocol.committee.Token;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A withdrawal that a simulated wallet will make.
 *
 * @param amount in the token's smallest unit
 * @param validMicros the length of the period in which a gateway may pay out the withdrawal
 * @param isCancelled whether the wallet's owner later tries to cancel the withdrawal
 */
public record PlannedWithdrawal(Token token, long amount, long validMicros, boolean isCancelled) {
  private static final int CANCELLED_ONE_IN = 4;

  /** Returns the withdrawals of one wallet, in order. A gateway's own wallet makes none. */
  static Deque<PlannedWithdrawal> of(SimulatedWorld world, int wallet) {
    Deque<PlannedWithdrawal> all = new ArrayDeque<>();
    if (wallet > 0 && !world.genesis().committee().gateways().isEmpty()) {
      SplittableRandom random = world.seededRandom().streamFor("withdrawals-" + (wallet + 1));
      List<Token> tokens = world.genesis().committee().tokens();
      long validMicrosMax = 4 * world.pauseMicrosMax();
      for (int left = random.nextInt(SimulatedGenesis.WITHDRAWALS_PER_WALLET_MAX + 1);
          left > 0;
          left--) {
        all.add(
            new PlannedWithdrawal(
                tokens.get(random.nextInt(tokens.size())),
                SeededRandom.logUniform(1, PlannedPayment.AMOUNT_MAX, random),
                // Most short periods expire, and only a settled withdrawal is paid out.
                random.nextBoolean()
                    ? validMicrosMax
                    : SeededRandom.logUniform(1, validMicrosMax, random),
                SeededRandom.oneIn(CANCELLED_ONE_IN, random)));
      }
    }
    return all;
  }
}

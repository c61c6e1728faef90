package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * A dummy withdrawal from a nonexistent account, used to test whether a quorum would vote for a
 * real one. A signed order cannot be revoked, so a wallet probes before it signs.
 *
 * <p>An authority that does not currently accept withdrawals responds with PARTITIONED before it
 * looks at the account, whatever its version ({@code docs/spec/withdrawals.md},
 * WITHDRAWAL_REQUEST). A final rejection, which PARTITIONED is not, therefore shows that the
 * authority accepts withdrawals. A successful probe ends as {@link PaymentOutcome.Refused}, once a
 * quorum has rejected it.
 */
public final class WithdrawalProbe {
  /** Users cannot enter a control character, so no real withdrawal has this recipient. */
  private static final String RECIPIENT = "probe\t";

  private WithdrawalProbe() {}

  /** Creates a probe, signed with a throwaway key that is derived from the arguments. */
  public static WithdrawalOrder create(
      Committee committee, PublicKey account, int token, long nowMicros) {
    byte[] seed = ByteBuffer.wrap(account.toBytes()).putLong(nowMicros).array();
    return WithdrawalOrder.sign(
        SigningKey.fromSeed(seed),
        committee.signingContext(),
        new UUID(0, nowMicros),
        token,
        Long.MAX_VALUE,
        0,
        nowMicros,
        nowMicros + 1,
        RECIPIENT);
  }

  /** Returns whether the order is a probe. */
  public static boolean isProbe(Order order) {
    return order instanceof WithdrawalOrder withdrawal
        && withdrawal.externalRecipient().equals(RECIPIENT);
  }
}

package io.meshpay.state.rules;

import io.meshpay.protocol.value.PublicKey;
import java.util.HashMap;
import java.util.Map;

/**
 * Each account's share of the account map's reserve. Every withdrawal takes an entry, so without a
 * share one account could fill the reserve by withdrawing and cancelling the same cent.
 *
 * <p>The counts are no part of the replicated state, and start at zero with the process. There are
 * no more of them than entries in the reserve.
 */
final class ReserveShares {
  static final int WITHDRAWALS_MAX = 8;

  private final Map<PublicKey, Integer> used = new HashMap<>();

  boolean isLeft(PublicKey account) {
    return used.getOrDefault(account, 0) < WITHDRAWALS_MAX;
  }

  void use(PublicKey account) {
    used.merge(account, 1, Integer::sum);
  }
}

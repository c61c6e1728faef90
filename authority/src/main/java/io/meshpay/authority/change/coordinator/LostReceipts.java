package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.Amendment;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.AccountState;
import io.meshpay.state.rules.EndedWithdrawal;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Restores receipts in the reported states of members that ended a withdrawal without storing its
 * receipt, as early versions did. No delivery can repair that, so an amendment adds the entry. The
 * receipt does not cover the token and the amount, so these are taken from other members.
 */
final class LostReceipts {
  private static final int WITHDRAWALS_MAX = 200_000;

  private record Withdrawal(PublicKey account, long sequenceNumber) {}

  private final Committee base;

  /** The members that have lost each receipt. Their amended states are no evidence about it. */
  private final Map<Withdrawal, BitSet> losers = new LinkedHashMap<>();

  private final Map<Withdrawal, Amendment> amendments = new LinkedHashMap<>();

  LostReceipts(Committee base) {
    this.base = base;
  }

  /** Notes a withdrawal without a receipt in a member's state, unless the member merely lags. */
  void addIfLost(int member, EpochState state, PublicKey account, long sequenceNumber) {
    AccountState payer = state.account(account);
    if (payer == null || losers.size() >= WITHDRAWALS_MAX) {
      return;
    }
    AccountState.OpenWithdrawal open = payer.withdrawal();
    if (sequenceNumber < (open == null ? payer.nextSequenceNumber() : open.sequenceNumber())) {
      losers
          .computeIfAbsent(new Withdrawal(account, sequenceNumber), _ -> new BitSet())
          .set(member);
    }
  }

  /**
   * Chooses the entries to restore: those that at least one honest member is known to hold.
   *
   * @param turn if not negative, selects among entries that too few members hold, so that an honest
   *     member's entry is tried in one of the following rounds
   */
  void choose(Map<Integer, EpochState> states, Predicate<Settlement> isGenuine, int turn) {
    losers.forEach((withdrawal, lacking) -> {
      Map<EndedWithdrawal, BitSet> holders = new LinkedHashMap<>();
      states.forEach((member, state) -> {
        EndedWithdrawal ended = state.ended(withdrawal.account, withdrawal.sequenceNumber);
        if (ended != null
            && !lacking.get(member)
            && base.token(ended.token()) != null
            && isGenuine.test(ended.receipt())) {
          holders.computeIfAbsent(ended, _ -> new BitSet()).set(member);
        }
      });
      EndedWithdrawal chosen = choose(holders, turn);
      if (chosen != null) {
        amendments.put(
            withdrawal, new Amendment(chosen.receipt(), false, chosen.token(), chosen.amount()));
      }
    });
  }

  private @Nullable EndedWithdrawal choose(Map<EndedWithdrawal, BitSet> holders, int turn) {
    for (Map.Entry<EndedWithdrawal, BitSet> entry : holders.entrySet()) {
      if (VotingPower.exceedsFaulty(base, entry.getValue()::get)) {
        return entry.getKey();
      }
    }
    return turn < 0 || holders.isEmpty()
        ? null
        : List.copyOf(holders.keySet()).get(turn % holders.size());
  }

  Collection<Amendment> amendments() {
    return amendments.values();
  }
}

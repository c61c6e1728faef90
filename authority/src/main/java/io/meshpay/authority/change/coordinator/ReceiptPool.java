package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementCheck;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.Amendment;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.epoch.StateDifferences;
import io.meshpay.state.rules.EndedWithdrawal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The verified settlement receipts in which the members' states differ.
 *
 * <p>Receipts of different rank are delivered to the ledgers, which keep the one that prevails.
 * Receipts of equal rank have the same effect, but may differ in their bytes, and members may
 * disagree on whether a withdrawal is contested. Amendments remove these differences from the
 * reported states.
 */
final class ReceiptPool {
  /** Bounds the amendments, which every later round repeats. */
  private static final int AMENDMENTS_MAX = 200_000;

  /** The receipts that replace each other in an amendment. */
  private record Group(PublicKey account, long sequenceNumber, Digest order, int rank) {
    static Group of(Settlement receipt) {
      return new Group(
          receipt.account(), receipt.sequenceNumber(), receipt.orderDigest(), receipt.rank());
    }
  }

  private final Committee base;
  private final SettlementCheck check;
  private final LostReceipts lost;
  private final Map<Group, Amendment> amendments = new LinkedHashMap<>();
  private final Map<Group, Settlement> receipts = new LinkedHashMap<>();
  private final Map<Settlement, Boolean> verdicts = new HashMap<>();
  private final Set<Integer> forgers = new HashSet<>();
  private Map<Integer, EpochState> states = Map.of();
  private boolean acceptsSingleClaims;

  ReceiptPool(ChangeSignatures signatures) {
    base = signatures.committee();
    lost = new LostReceipts(base);
    check = new SettlementCheck(base, signatures.verifier());
  }

  /**
   * Forgets the previous round's receipts, but not its amendments.
   *
   * @param acceptsSingleClaims whether a single member's claim suffices to mark a withdrawal as
   *     contested. A ledger does not keep the receipt that lost, so the mark cannot be proved. It
   *     moves no money, but it delays a payout, so it is first accepted only from more than f
   *     voting power.
   */
  void startRound(Map<Integer, EpochState> known, boolean acceptsSingleClaims) {
    this.acceptsSingleClaims = acceptsSingleClaims;
    states = known;
    receipts.clear();
    verdicts.clear();
  }

  /** Adds a member's receipts for the withdrawals in which it differs from another state. */
  void add(int member, List<StateDifferences.ReceiptDifference> differences) {
    for (StateDifferences.ReceiptDifference difference : differences) {
      EndedWithdrawal own = difference.own();
      if (forgers.contains(member)) {
        return;
      }
      if (own == null) {
        EpochState state = Objects.requireNonNull(states.get(member));
        lost.addIfLost(member, state, difference.account(), difference.sequenceNumber());
        continue;
      }
      if (!isGenuine(own.receipt())) {
        forgers.add(member);
        continue;
      }
      Settlement receipt = own.receipt();
      receipts.putIfAbsent(Group.of(receipt), receipt);
      EndedWithdrawal other = difference.other();
      boolean isContested = own.contested() && isContestCredible(receipt);
      if (other != null && isForSameOrder(receipt, other.receipt()) && isGenuine(other.receipt())) {
        boolean differs = !Arrays.equals(receipt.block(), other.receipt().block());
        if (differs || isContested) {
          amend(receipt, isContested || (differs && conflict(receipt, other.receipt())));
        }
      } else if (isContested) {
        amend(receipt, true);
      }
    }
  }

  /** Completes the amendments after all differences have been added. */
  void finishRound(int round) {
    lost.choose(states, this::isGenuine, acceptsSingleClaims ? round : -1);
    states = Map.of();
  }

  private boolean isGenuine(Settlement receipt) {
    return verdicts.computeIfAbsent(receipt, check::isReceipt);
  }

  private static boolean isForSameOrder(Settlement one, Settlement other) {
    return one.orderDigest().equals(other.orderDigest());
  }

  /** Two different receipts conflict unless both void the withdrawal. */
  private static boolean conflict(Settlement one, Settlement other) {
    return one.outcome() == Outcome.SETTLED || other.outcome() == Outcome.SETTLED;
  }

  private boolean isContestCredible(Settlement receipt) {
    return acceptsSingleClaims
        || VotingPower.exceedsFaulty(
            base,
            index -> {
              EpochState state = states.get(index);
              EndedWithdrawal ended =
                  state == null ? null : state.ended(receipt.account(), receipt.sequenceNumber());
              return ended != null && ended.contested();
            });
  }

  private void amend(Settlement receipt, boolean isContested) {
    Group group = Group.of(receipt);
    if (amendments.size() < AMENDMENTS_MAX || amendments.containsKey(group)) {
      amendments.merge(group, new Amendment(receipt, isContested), ReceiptPool::merge);
    }
  }

  private static Amendment merge(Amendment one, Amendment other) {
    int order = Arrays.compareUnsigned(one.receipt().block(), other.receipt().block());
    return new Amendment(
        order <= 0 ? one.receipt() : other.receipt(),
        one.contested()
            || other.contested()
            || (order != 0 && conflict(one.receipt(), other.receipt())));
  }

  int size() {
    return receipts.size();
  }

  List<Amendment> amendments() {
    return Stream.concat(lost.amendments().stream(), amendments.values().stream()).toList();
  }

  /** Returns the receipts that a state does not reflect, or all if the state is unknown. */
  List<Settlement> missingFrom(@Nullable EpochState state) {
    return receipts.values().stream()
        .filter(receipt -> {
          EndedWithdrawal ended =
              state == null ? null : state.ended(receipt.account(), receipt.sequenceNumber());
          return ended == null || receipt.supersedes(ended.receipt());
        })
        .toList();
  }
}

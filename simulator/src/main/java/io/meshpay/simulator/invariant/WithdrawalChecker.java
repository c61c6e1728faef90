package io.meshpay.simulator.invariant;

import static java.util.Objects.requireNonNull;

import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks the invariants of withdrawals: their receipts, acknowledgements and payouts. */
public final class WithdrawalChecker {
  /** The recipient of withdrawals that their signer never takes to a gateway. */
  public static final String ABANDONED = "nobody";

  /** Everything observed about one withdrawal. */
  private static final class Observed {
    final List<Settlement> receipts = new ArrayList<>();

    /** The first receipt that each honest authority acknowledged, by epoch and authority. */
    final Map<EpochChecker, Map<Integer, Settlement>> acknowledged = new LinkedHashMap<>();

    /** The receipt in the newest opening. */
    @Nullable Settlement carried;

    /** Whether an opening has superseded a receipt that a quorum had acknowledged. */
    boolean isContested;

    boolean isPaidOut;
  }

  private final List<EpochChecker> epochs;
  private final Map<OrderNumber, Observed> withdrawals = new HashMap<>();
  private final Map<Digest, Settlement> byDigest = new HashMap<>();
  private boolean areGatewaysReliable = true;

  /**
   * @param epochs a view of the epochs so far
   */
  WithdrawalChecker(List<EpochChecker> epochs) {
    this.epochs = epochs;
  }

  /**
   * Relaxes the checks: a withdrawal may now have several receipts, and its payout may be withheld.
   */
  public void distrustGateways() {
    areGatewaysReliable = false;
  }

  /** Returns whether a withdrawal may stay open at the end of the run. */
  public static boolean isAbandoned(Order order) {
    return order instanceof WithdrawalOrder withdrawal
        && withdrawal.externalRecipient().equals(ABANDONED);
  }

  private Observed observed(Settlement receipt) {
    return withdrawals.computeIfAbsent(
        new OrderNumber(receipt.account(), receipt.sequenceNumber()), _ -> new Observed());
  }

  /** Records a receipt that a gateway has sent. */
  public void issued(Settlement sent) {
    Settlement receipt = sent.withRequestId(0);
    List<Settlement> receipts = observed(receipt).receipts;
    if (receipts.contains(receipt)) {
      return;
    }
    if (areGatewaysReliable
        && !isRefused(receipt)
        && !receipts.stream().allMatch(this::isRefused)) {
      throw Invariant.ONE_END.violation(
          "the gateways have issued two receipts: " + both(receipts.getFirst(), receipt));
    }
    receipts.add(receipt);
    byDigest.put(receipt.digest(), receipt);
  }

  /** Returns whether the receipt's gateway was revoked before an opening included the receipt. */
  private boolean isRefused(Settlement receipt) {
    Settlement carried = observed(receipt).carried;
    return epochs.getLast().committee().isRetired(receipt.gateway())
        && (carried == null || rank(carried) != rank(receipt));
  }

  /** Returns whether a conflicting receipt has been issued for the same withdrawal. */
  public boolean hasRival(Settlement receipt) {
    return observed(receipt).receipts.stream()
        .anyMatch(other -> !other.equals(receipt) && !isRefused(other));
  }

  boolean isReceipt(Digest digest) {
    return byDigest.containsKey(digest);
  }

  /**
   * Records that an honest authority acknowledged the {@linkplain #isReceipt receipt} with this
   * digest.
   */
  void acknowledged(EpochChecker epoch, int authority, Digest digest) {
    Settlement receipt = requireNonNull(byDigest.get(digest));
    Settlement first =
        observed(receipt)
            .acknowledged
            .computeIfAbsent(epoch, _ -> new TreeMap<>())
            .putIfAbsent(authority, receipt);
    if (first != null && rank(first) != rank(receipt)) {
      throw Invariant.ONE_ACKNOWLEDGEMENT.violation(
          epoch.name(authority) + " has acknowledged " + both(first, receipt));
    }
    if (epoch == epochs.getLast() && receipt.outcome() == Outcome.SETTLED && isRefused(receipt)) {
      throw Invariant.REVOKED.violation(
          epoch.name(authority) + " acknowledges that " + SimulatorMessages.describe(receipt));
    }
    Settlement carried = observed(receipt).carried;
    if (epoch == epochs.getLast() && carried != null && rank(carried) != rank(receipt)) {
      throw Invariant.ONE_ACKNOWLEDGEMENT.violation(
          epoch.name(authority) + " contradicts its opening: " + both(carried, receipt));
    }
    if (epoch == epochs.getLast() && observed(receipt).isContested) {
      throw Invariant.ONE_ACKNOWLEDGEMENT.violation(
          epoch.name(authority)
              + " acknowledges a receipt that superseded an acknowledged one: "
              + SimulatorMessages.describe(receipt));
    }
  }

  /** Returns whether a quorum of some epoch can have acknowledged a receipt like this one. */
  private boolean isFinal(Settlement receipt) {
    return observed(receipt).acknowledged.entrySet().stream()
        .anyMatch(epoch ->
            epoch
                .getKey()
                .isQuorumWithFaulty(authority -> {
                  Settlement given = epoch.getValue().get(authority);
                  return given != null && rank(given) == rank(receipt);
                }));
  }

  /**
   * Checks and returns the receipt with which an opening lists an executed withdrawal.
   *
   * @param listed null if the opening lists the withdrawal as open
   */
  @Nullable Settlement carriedOver(Order order, @Nullable Settlement listed) {
    if (listed != null && !receipts(order).contains(listed.withRequestId(0))) {
      throw Invariant.CARRIED_OVER.violation(
          "no gateway has sent that " + SimulatorMessages.describe(listed));
    }
    for (Settlement receipt : receipts(order)) {
      Observed withdrawal = observed(receipt);
      boolean isKept = isFinal(receipt) || receipt.equals(withdrawal.carried);
      if (isKept && (listed == null || rank(listed) > rank(receipt))) {
        throw Invariant.CARRIED_OVER.violation(
            "an opening has lost that " + SimulatorMessages.describe(receipt));
      }
      withdrawal.isContested |= listed != null && isFinal(receipt) && rank(listed) != rank(receipt);
    }
    if (listed != null) {
      observed(listed).carried = listed.withRequestId(0);
    }
    return listed;
  }

  /** Records that a treasurer paid the recipient based on this receipt. */
  public void paidOut(Settlement receipt) {
    Observed withdrawal = observed(receipt);
    if (withdrawal.isPaidOut) {
      throw Invariant.ONE_PAYOUT.violation(
          "paid out twice: " + SimulatorMessages.describe(receipt));
    }
    withdrawal.isPaidOut = true;
    if (!isFinal(receipt)) {
      throw Invariant.ONE_PAYOUT.violation(
          "paid out before a quorum has acknowledged it: " + SimulatorMessages.describe(receipt));
    }
  }

  /** Records that the bank has returned a payout, which is then owed again. */
  public void payoutReturned(Settlement receipt) {
    observed(receipt).isPaidOut = false;
  }

  public boolean isPaidOut(Settlement receipt) {
    return observed(receipt).isPaidOut;
  }

  /** Returns whether a quorum can have acknowledged a receipt, and no other has been issued. */
  public boolean isUndisputed(Settlement receipt) {
    return isFinal(receipt) && !hasRival(receipt);
  }

  /** Returns whether a gateway has issued a receipt that settles an order. */
  public boolean isSettledBy(int gateway, Order order) {
    return receipts(order).stream().anyMatch(each -> rank(each) == gateway);
  }

  public boolean areGatewaysReliable() {
    return areGatewaysReliable;
  }

  /** Returns all receipts of a withdrawal, in order of issue. */
  public List<Settlement> receipts(Order order) {
    Observed withdrawal = withdrawals.get(OrderNumber.of(order));
    return withdrawal == null ? List.of() : List.copyOf(withdrawal.receipts);
  }

  /**
   * Returns the receipt that decides a withdrawal once every authority has seen all receipts, and
   * checks that the payout matches it.
   */
  public @Nullable Settlement decisive(Order order) {
    if (isAbandoned(order) && receipts(order).stream().allMatch(this::isRefused)) {
      return null;
    }
    Settlement receipt =
        receipts(order).stream()
            .filter(each -> !isRefused(each))
            .min(Comparator.comparingInt(WithdrawalChecker::rank))
            .orElseThrow(() ->
                Invariant.ONE_END.violation(
                    SimulatorMessages.describe(order) + " is still open at the end of the run"));
    boolean isSettled = receipt.outcome() == Outcome.SETTLED;
    // The receipts of a revoked gateway are left to the operator.
    boolean isRevoked = isSettled && epochs.getLast().committee().isRetired(receipt.gateway());
    if (areGatewaysReliable && !isRevoked && isSettled != observed(receipt).isPaidOut) {
      throw Invariant.ONE_PAYOUT.violation(
          SimulatorMessages.describe(receipt)
              + (isSettled ? ", but was never" : ", but was")
              + " paid out");
    }
    return receipt;
  }

  /**
   * Implements the specified precedence independently of production code: VOIDED first, then the
   * lowest gateway index.
   */
  private static int rank(Settlement receipt) {
    return receipt.outcome() == Outcome.VOIDED ? -1 : receipt.gateway();
  }

  private static String both(Settlement first, Settlement second) {
    return SimulatorMessages.describe(first) + ", and " + SimulatorMessages.describe(second);
  }
}

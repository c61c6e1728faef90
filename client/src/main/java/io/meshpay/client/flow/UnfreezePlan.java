package io.meshpay.client.flow;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.math.BigInteger;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What unfreezing an account will pay. Every conflicting transfer is paid, because any of them may
 * have a certificate that a payee has accepted.
 *
 * @param sequenceNumber the number that the transfers share
 * @param orders the transfers to list; empty if only withdrawals conflict
 * @param adopted a thaw that is already under way and must be sent instead of a new one, or null
 * @param obstacle why the account cannot be unfrozen, or null if it can
 */
public record UnfreezePlan(
    long sequenceNumber,
    List<TransferOrder> orders,
    @Nullable ThawOrder adopted,
    @Nullable Obstacle obstacle) {
  /** Why a thaw is not possible. */
  public enum Obstacle {
    /** There is at most one order, so finish that one instead. */
    NO_CONFLICT,
    /** Too many authorities have voted for a withdrawal. A committee change clears those votes. */
    NOT_TRANSFERS,
    /** There are more than {@link ThawOrder#ORDERS_MAX} conflicting transfers. */
    TOO_MANY_ORDERS
  }

  public UnfreezePlan {
    orders = List.copyOf(orders);
  }

  /**
   * Plans the thaw of the conflicts that a query has found.
   *
   * @param ownPending the wallet's pending order, for which an unreachable authority may have voted
   */
  public static UnfreezePlan of(ConflictOutcome.Found found, @Nullable Order ownPending) {
    long number = found.sequenceNumber();
    if (!found.thaws().isEmpty()) {
      ThawOrder adopted = found.thaws().getFirst();
      return new UnfreezePlan(number, adopted.orders(), adopted, null);
    }
    Set<Order> all = new LinkedHashSet<>(found.orders());
    // An order that no authority has reported is omitted if it would make the thaw impossible.
    boolean fits = ownPending instanceof TransferOrder && all.size() < ThawOrder.ORDERS_MAX;
    if (ownPending != null && ownPending.sequenceNumber() == number && fits) {
      all.add(ownPending);
    }
    List<TransferOrder> transfers =
        all.stream()
            .filter(TransferOrder.class::isInstance)
            .map(TransferOrder.class::cast)
            .toList();
    return new UnfreezePlan(number, transfers, null, obstacle(found, all.size(), transfers.size()));
  }

  private static @Nullable Obstacle obstacle(
      ConflictOutcome.Found found, int orders, int transfers) {
    if (orders < 2) {
      return Obstacle.NO_CONFLICT;
    }
    if (transfers < orders && !found.hasQuorumWithout(WithdrawalOrder.class::isInstance)) {
      return Obstacle.NOT_TRANSFERS;
    }
    return transfers > ThawOrder.ORDERS_MAX ? Obstacle.TOO_MANY_ORDERS : null;
  }

  /** Returns the sum of the payments to other accounts, by token. */
  public SortedMap<Integer, BigInteger> totals() {
    SortedMap<Integer, BigInteger> totals = new TreeMap<>();
    for (TransferOrder order : adopted == null ? ThawOrder.merge(orders) : adopted.payments()) {
      if (order.recipient().equals(order.sender())) {
        continue;
      }
      totals.merge(order.token(), BigInteger.valueOf(order.amount()), BigInteger::add);
    }
    return totals;
  }

  /**
   * Returns the top-up that the account needs first, by token; empty if it needs none. It is also
   * empty if one of the transfers has been executed, because the state does not tell which one.
   */
  public SortedMap<Integer, BigInteger> shortfall(QueryOutcome.Answered state) {
    SortedMap<Integer, BigInteger> missing = totals();
    missing.replaceAll((token, total) -> total.subtract(state.balance(token)));
    boolean isPartlyPaid = state.nextSequenceNumber() > sequenceNumber;
    missing.values().removeIf(amount -> isPartlyPaid || amount.signum() <= 0);
    return missing;
  }
}

package io.meshpay.client.flow;

import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;

/**
 * The parameters of a history query.
 *
 * @param roles whether to return sent payments, received payments or both
 * @param authority the authority to query; {@link #ANY} for the first to respond
 * @param beforePosition the cursor from this authority's previous page; 0 for the newest payments
 * @param paymentsMax the maximum number of payments, 1..{@link #PAYMENTS_MAX}
 */
public record HistoryQuestion(
    PublicKey account, HistoryRoles roles, int authority, long beforePosition, int paymentsMax) {
  /** Selects the first authority to respond. */
  public static final int ANY = -1;

  /** The maximum page size, because all results are held in memory. */
  public static final int PAYMENTS_MAX = 1_000;

  public HistoryQuestion {
    if (paymentsMax < 1 || paymentsMax > PAYMENTS_MAX) {
      throw new IllegalArgumentException(
          "paymentsMax is " + paymentsMax + ", but must be 1.." + PAYMENTS_MAX);
    }
    if (beforePosition < 0 || (beforePosition > 0 && authority == ANY)) {
      throw new IllegalArgumentException(
          "beforePosition must not be negative, and a position requires a specific authority");
    }
  }

  /** Returns whether the order matches the query. */
  public boolean includes(Order order) {
    return switch (roles) {
      case SENT -> isSent(order);
      case RECEIVED -> isReceived(order);
      case BOTH -> isSent(order) || isReceived(order);
      case THAWED ->
          order instanceof ThawOrder thaw && thaw.orders().stream().anyMatch(this::isReceived);
      case NULL_VAL -> false;
    };
  }

  /** Returns whether the account is the order's payer. */
  public boolean isSent(Order order) {
    return order.payer().equals(account);
  }

  /** Returns whether the account is the order's payee. */
  public boolean isReceived(Order order) {
    return switch (order) {
      case TransferOrder transfer -> transfer.recipient().equals(account);
      case DepositOrder deposit -> deposit.recipient().equals(account);
      case WithdrawalOrder _, ThawOrder _ -> false;
    };
  }

  /** Returns whether the query covers all payments that the account sent. */
  boolean includesAllSent() {
    return roles == HistoryRoles.SENT || roles == HistoryRoles.BOTH;
  }
}

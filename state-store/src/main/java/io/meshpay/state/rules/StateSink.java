package io.meshpay.state.rules;

import io.meshpay.protocol.order.Order;

/** Receives everything that survives an epoch, each kind of item in {@link CanonicalOrder}. */
public interface StateSink {
  void account(AccountState account);

  void ended(EndedWithdrawal withdrawal);

  /** Receives an order that was carried into the epoch and whose number is still unspent. */
  void carried(Order order);
}

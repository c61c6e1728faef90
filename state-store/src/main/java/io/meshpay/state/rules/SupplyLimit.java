package io.meshpay.state.rules;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.Int128;
import org.agrona.DirectBuffer;

/**
 * Limits the total amount of a token issued by all gateways to 2^63-1. Pending orders, carried
 * orders and thaws with a vote count as issued. Because any two quorums share an honest authority,
 * two gateways cannot exceed the limit by issuing the remaining amount at the same time.
 */
final class SupplyLimit {
  private final AccountStore store;
  private final Issuers issuers;
  private final CarriedOrders carried;
  private final Int128 requested = new Int128();
  private final AccountCursor issuer = new AccountCursor();
  private final Int128 balance = new Int128();
  private final Int128 remaining = new Int128();

  SupplyLimit(AccountStore store, Issuers issuers, CarriedOrders carried) {
    this.store = store;
    this.issuers = issuers;
    this.carried = carried;
  }

  /**
   * Returns whether the limit would hold after this order, from a gateway with no pending order.
   */
  boolean allows(TransferOrderDecoder order) {
    return allows(
        order.buffer(),
        PaymentChange.senderOffset(order),
        (int) order.token(),
        requested.set(order.amount()));
  }

  /** Returns whether the limit would hold after a gateway has paid {@code amount}. */
  boolean allows(DirectBuffer payer, int offset, int token, Int128 amount) {
    remaining.set(Long.MAX_VALUE);
    for (int i = 0; i < issuers.size(); i++) {
      DirectBuffer account = issuers.account(i);
      issuer.load(store, account, 0, token);
      issuer.balance().readBalance(balance);
      if (ByteRanges.areEqual(payer, offset, account, 0, PublicKey.BYTES)) {
        balance.subtract(amount);
      } else {
        subtractPromised(account, issuer.head(), token);
      }
      if (balance.compareTo(0) < 0) {
        remaining.add(balance);
      }
    }
    return remaining.compareTo(0) >= 0;
  }

  /** Subtracts what a gateway may still pay without another check of this limit. */
  private void subtractPromised(DirectBuffer account, AccountRecord head, int token) {
    if (head.pendingKind() == OrderKind.TRANSFER && PendingOrderStorage.token(head) == token) {
      balance.subtract(PendingOrderStorage.amount(head));
    } else if (head.carriesOrders()) {
      balance.subtract(ThawRules.total(carried.of(account, 0, head), token));
    }
    ThawOrder thaw = ThawVoteStorage.load(store, account, 0, head);
    if (thaw != null) {
      balance.subtract(ThawRules.total(thaw.orders(), token));
    }
  }
}

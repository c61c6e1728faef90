package io.meshpay.pipeline.apply;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.AccountInfoEncoder;
import io.meshpay.protocol.sbe.AccountInfoEncoder.BalancesEncoder;
import io.meshpay.protocol.sbe.Int128Encoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.store.Int128;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes an authority's view of an account as an AccountInfo document. */
final class AccountInfoWriter {
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final AccountInfoEncoder info = new AccountInfoEncoder();

  /**
   * Writes the document at offset 0.
   *
   * @param account the account's 32-byte key at offset 0; must not overlap {@code into}
   * @param carried an order to report in place of the view's pending order, or null
   * @return the document's length in bytes
   */
  int write(
      long requestId,
      DirectBuffer account,
      AccountView view,
      @Nullable Order carried,
      MutableDirectBuffer into) {
    info.wrapAndApplyHeader(into, 0, header)
        .requestId(requestId)
        .putAccount(account, 0, PublicKey.BYTES)
        .nextSequenceNumber(view.nextSequenceNumber())
        .pendingKind(carried == null ? view.pendingKind() : carried.kind());
    BalancesEncoder balances = info.balancesCount(view.size());
    for (int i = 0; i < view.size(); i++) {
      balances.next().token(view.token(i));
      put(balances.balance(), view.balance(i));
      put(balances.locked(), view.locked(i));
    }
    if (carried == null) {
      info.putPendingOrder(view.pendingOrder(), 0, view.pendingOrderBytes());
    } else {
      info.putPendingOrder(carried.toBytes(), 0, Order.bytes(carried.kind()));
    }
    return MessageHeaderEncoder.ENCODED_LENGTH + info.encodedLength();
  }

  private static void put(Int128Encoder into, Int128 value) {
    into.low(value.low()).high(value.high());
  }
}

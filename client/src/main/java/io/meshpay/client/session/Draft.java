package io.meshpay.client.session;

import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.UUID;

/** An unsigned order, to be signed once the account's next sequence number is known. */
sealed interface Draft {
  /** The amount that stands for the entire available balance. */
  long EVERYTHING = 0;

  int token();

  /** Returns the amount in the token's smallest unit, or {@link #EVERYTHING}. */
  long amount();

  /** Returns whether an already signed order matches this draft. */
  boolean isSame(Order signed);

  /** A payment that several devices may sign, with everything that determines its bytes. */
  record Intent(Transfer transfer, UUID orderId, long timestampMicros) {}

  /** A payment to another account. */
  record Transfer(PublicKey recipient, int token, long amount) implements Draft {
    @Override
    public boolean isSame(Order signed) {
      return signed instanceof TransferOrder order
          && order.recipient().equals(recipient)
          && order.token() == token
          && order.amount() == amount;
    }
  }

  /**
   * A withdrawal through a gateway.
   *
   * @param recipient the payout destination, in the gateway's format
   * @param validMicros the time until the withdrawal expires
   * @param known the details of earlier withdrawals
   */
  record Withdrawal(
      String recipient, int token, long amount, long validMicros, PaymentReferences known)
      implements Draft {
    @Override
    public boolean isSame(Order signed) {
      return signed instanceof WithdrawalOrder order
          && known.recipient(order).equals(recipient)
          && order.token() == token
          && (amount == EVERYTHING || order.amount() == amount);
    }
  }
}

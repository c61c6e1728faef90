package io.meshpay.load.flow;

import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A payer in a load test, with its pre-signed orders. Sequence numbers allow only one payment in
 * flight, and the thread that drives that payment owns the account until it ends.
 */
final class PayingAccount {

  private final Signer signer;
  private final PublicKey payee;
  private long nextSequenceNumber;
  private long affordable;
  private List<TransferOrder> orders = List.of();
  private int nextOrder;

  /**
   * @param payee the next wallet in the ring
   * @param nextSequenceNumber the sequence number of its next order
   * @param affordable the number of orders that its balance covers
   */
  PayingAccount(Signer signer, PublicKey payee, long nextSequenceNumber, long affordable) {

    this.signer = signer;
    this.payee = payee;
    this.nextSequenceNumber = nextSequenceNumber;
    this.affordable = affordable;
  }

  PublicKey key() {
    return signer.publicKey();
  }

  PublicKey payee() {
    return payee;
  }

  /** Signs up to {@code count} orders, limited by the balance. */
  void sign(RingOrders bench, int count) {
    int left = orders.size() - nextOrder;
    int wanted = (int) Math.min(count, affordable);
    if (wanted <= left) {
      return;
    }
    TransferOrder[] signed = new TransferOrder[wanted];
    for (int i = 0; i < wanted; i++) {
      signed[i] =
          i < left ? orders.get(nextOrder + i) : bench.order(signer, payee, nextSequenceNumber + i);
    }
    orders = List.of(signed);
    nextOrder = 0;
  }

  /** Returns the number of orders that the balance covers. */
  long affordable() {
    return affordable;
  }

  /** Whether this many signed orders are left, or as many as the balance covers. */
  boolean has(long count) {
    return signedOrders() >= Math.min(count, affordable);
  }

  /** How many signed orders are left. */
  int signedOrders() {
    return orders.size() - nextOrder;
  }

  /** Returns the next order to pay; null if none is signed. */
  @Nullable TransferOrder nextOrder() {
    return nextOrder == orders.size() ? null : orders.get(nextOrder);
  }

  /** Whether the balance covers no further order. */
  boolean isOutOfFunds() {
    return affordable == 0;
  }

  /** Advances to the next order after a confirmed payment. */
  void paid() {
    nextOrder++;
    nextSequenceNumber++;
    affordable--;
  }
}

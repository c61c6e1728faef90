package io.meshpay.client.wallet;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import org.jspecify.annotations.Nullable;

/**
 * A signed payment or withdrawal whose success has not been reported to the user yet.
 *
 * @param committeeId the genesis committee that it was signed for; only that committee and its
 *     successors can accept it
 * @param order the exact order that may already have been sent
 * @param certificate its certificate, once there is one
 */
public record PendingOrder(Digest committeeId, Order order, @Nullable Certificate certificate) {
  PendingOrder withCertificate(Certificate made) {
    return new PendingOrder(committeeId, order, made);
  }

  /** Returns this order as a pending payment, or null if it is a withdrawal. */
  @Nullable PendingPayment payment() {
    return order instanceof TransferOrder transfer
        ? new PendingPayment(committeeId, transfer, (TransferCertificate) certificate)
        : null;
  }
}

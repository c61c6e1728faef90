package io.meshpay.client.wallet;

import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import org.jspecify.annotations.Nullable;

/**
 * A signed payment whose success has not been reported to the user yet.
 *
 * @param committeeId the genesis committee that it was signed for; only that committee and its
 *     successors can accept it
 * @param order the exact order that may already have been sent
 * @param certificate its certificate, once there is one
 */
public record PendingPayment(
    Digest committeeId, TransferOrder order, @Nullable TransferCertificate certificate) {}

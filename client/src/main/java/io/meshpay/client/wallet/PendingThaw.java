package io.meshpay.client.wallet;

import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.order.ThawOrder;
import org.jspecify.annotations.Nullable;

/**
 * A signed thaw, which unfreezes the account, that the wallet has not finished. No other order is
 * signed meanwhile.
 *
 * @param certificate its certificate, once there is one. It does not make the thaw final
 */
public record PendingThaw(ThawOrder order, @Nullable ThawCertificate certificate) {}

package io.meshpay.client.net;

import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.protocol.certificate.Certificate;
import java.io.IOException;

/** Receives the certificate and the outcome of a payment. */
public interface PaymentListener extends FlowListener {
  /**
   * Called when the payment is certified. The certificate is not sent until this method returns, so
   * a wallet makes it durable here. After a committee change, it may be called again with a newer
   * certificate of the same order.
   *
   * @throws IOException if that fails; the payment then stops before its confirmation phase
   */
  default void onCertified(Certificate certificate) throws IOException {}

  /**
   * Called with the outcome. Delivery to the remaining authorities continues for a limited time.
   */
  void onOutcome(PaymentOutcome outcome);
}

package io.meshpay.client;

import io.meshpay.client.session.Wording;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.order.Order;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Objects;

/**
 * A certified, and therefore final, payment.
 *
 * @param payer the payer's address
 * @param payee the payee's address
 * @param token the token's symbol, such as {@code USD}
 * @param signedAt when the order was signed, by the payer's clock
 * @param receipt proof of payment, which anyone with the committee file can check with {@link
 *     MeshPay#verify}. If unfreezing paid it and no receipt was issued, this is the certificate of
 *     the unfreeze, which payees do not accept
 */
public record Payment(
    String payer, String payee, BigDecimal amount, String token, Instant signedAt, String receipt) {
  static Payment of(Committee committee, Certificate certificate) {
    return of(committee, certificate.order(), certificate);
  }

  Payment withPayee(String other) {
    return new Payment(payer, other, amount, token, signedAt, receipt);
  }

  /** Creates a payment with its own certificate, or that of the thaw which paid it. */
  static Payment of(Committee committee, Order order, Certificate certificate) {
    Token token =
        Objects.requireNonNull(
            committee.token(order.token()), "a verified order must have a known token");
    return new Payment(
        Address.format(order.payer()),
        Wording.recipient(order),
        BigDecimal.valueOf(order.amount(), token.decimals()),
        token.symbol(),
        Wording.time(order.timestampMicros()),
        new Receipt(certificate).text());
  }
}

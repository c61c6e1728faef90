package io.meshpay.client;

import io.meshpay.client.session.Wording;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.order.TransferOrder;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Objects;

/**
 * One of the payments that have frozen an account. {@link MeshPay#unfreeze} pays all of them.
 *
 * @param payee the payee's address
 * @param token the token's symbol, such as {@code USD}
 * @param signedAt when the order was signed, by the payer's clock
 */
public record ConflictingPayment(String payee, BigDecimal amount, String token, Instant signedAt) {
  static ConflictingPayment of(Committee committee, TransferOrder order) {
    Token token =
        Objects.requireNonNull(
            committee.token(order.token()), "a verified order must have a known token");
    return new ConflictingPayment(
        Address.format(order.recipient()),
        BigDecimal.valueOf(order.amount(), token.decimals()),
        token.symbol(),
        Wording.time(order.timestampMicros()));
  }
}

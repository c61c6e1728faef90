package io.meshpay.gateway.ledger;

import java.util.UUID;

/**
 * A certified transfer from a gateway's account.
 *
 * @param gateway the payer's address
 * @param number the order's sequence number
 * @param account the payee's address
 * @param amount in the token's smallest unit
 * @param signedMillis the order's timestamp, in milliseconds since 1970
 */
public record MeshPayment(
    String gateway,
    long number,
    UUID orderId,
    String account,
    String token,
    long amount,
    long signedMillis,
    String receipt) {
  /** Whether this payment can be the one that paid a credit. */
  boolean pays(Credit credit) {
    return account.equals(credit.account())
        && token.equals(credit.token())
        && amount == credit.amount()
        && (!CreditOrderId.isDerived(orderId)
            || orderId.equals(CreditOrderId.of(credit.requestId())));
  }
}

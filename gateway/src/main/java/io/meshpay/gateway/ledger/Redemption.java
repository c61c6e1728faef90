package io.meshpay.gateway.ledger;

/**
 * A payment to a gateway's account on the mesh, which takes money out of circulation.
 *
 * @param orderDigest identifies the payment, in hex
 * @param payer the payer's address
 * @param token the token's symbol
 * @param amount in the token's smallest unit
 */
public record Redemption(String orderDigest, String payer, String token, long amount) {}

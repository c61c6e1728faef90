package io.meshpay.gateway.ledger;

import java.math.BigInteger;

/**
 * The totals of a gateway's ledger for one token and period. Amounts are in the token's smallest
 * unit.
 *
 * @param token the token's symbol
 * @param received the money received outside the mesh
 * @param credits the number of credits booked
 * @param issued the amount paid on the mesh for credits
 * @param topUps the number of those payments
 * @param returned the amount paid to the gateway on the mesh
 * @param redemptions the number of redemptions
 * @param withdrawn the amount withdrawn, to be paid outside the mesh
 * @param withdrawals the number of withdrawals
 */
public record Turnover(
    String token,
    BigInteger received,
    long credits,
    BigInteger issued,
    long topUps,
    BigInteger returned,
    long redemptions,
    BigInteger withdrawn,
    long withdrawals) {
  /** Returns a turnover of zero. */
  public static Turnover none(String token) {
    BigInteger none = BigInteger.ZERO;
    return new Turnover(token, none, 0, none, 0, none, 0, none, 0);
  }

  /** Returns the amount received but not yet paid on the mesh. */
  public BigInteger owed() {
    return received.subtract(issued);
  }

  /** Returns the net increase of the amount in circulation on the mesh. */
  public BigInteger circulating() {
    return issued.subtract(returned).subtract(withdrawn);
  }

  /** Returns the net increase of the money outside the mesh, in the till or at the bank. */
  public BigInteger left() {
    return received.subtract(returned).subtract(withdrawn);
  }
}

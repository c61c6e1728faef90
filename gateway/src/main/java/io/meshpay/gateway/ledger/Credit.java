package io.meshpay.gateway.ledger;

/**
 * A deposit: money received outside the mesh, which the gateway must pay to an account on the mesh.
 *
 * @param requestId the permanent idempotency key; at most {@value #TEXT_MAX} characters
 * @param account the address to credit
 * @param token the token's symbol
 * @param amount in the token's smallest unit, at least 1
 * @param name the recipient's name, for display; may be empty; at most {@value #TEXT_MAX}
 *     characters
 */
public record Credit(String requestId, String account, String token, long amount, String name) {
  public static final int TEXT_MAX = 250;

  /** Starts the key of every {@link #reversal}. */
  public static final String REVERSAL_PREFIX = "desk:reversal:";

  /** Rejects values that the ledger cannot store. */
  public Credit {
    if (requestId.isEmpty() || requestId.length() > TEXT_MAX || name.length() > TEXT_MAX) {
      throw new IllegalArgumentException(
          "the id must not be empty, and id and name can have at most " + TEXT_MAX + " characters");
    }
    if (amount < 1) {
      throw new IllegalArgumentException("the amount must be greater than 0");
    }
  }

  /**
   * Returns the credit that puts a withdrawal back on its account. It depends only on the
   * withdrawal, so that a restore recognizes it on the mesh without any desk entry.
   */
  public static Credit reversal(String account, long sequenceNumber, String token, long amount) {
    String key = REVERSAL_PREFIX + account + ":" + sequenceNumber;
    return new Credit(key, account, token, amount, "declined refund");
  }

  /** Compares the payments, and not the names, because the command has no option for a name. */
  boolean paysSameAs(Credit other) {
    return account.equals(other.account) && token.equals(other.token) && amount == other.amount;
  }
}

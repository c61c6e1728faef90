package io.meshpay.gateway.ledger;

import java.util.List;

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

  /** What {@code gateway credit} puts before its {@code --id}, and the HTTP API does not. */
  private static final String COMMAND_PREFIX = "desk: ";

  /** Returns a key, and then the spelling that it has when it comes by the other route. */
  static List<String> spellings(String key) {
    return List.of(
        key,
        key.startsWith(COMMAND_PREFIX)
            ? key.substring(COMMAND_PREFIX.length())
            : COMMAND_PREFIX + key);
  }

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
}

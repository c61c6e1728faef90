package io.meshpay.state.rules;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.util.Arrays;

/** The token ids of a committee: fixed, distinct, each from 1 to 2^31-1. */
public final class TokenSet {
  private final int[] ascending;

  private TokenSet(int[] ascending) {
    this.ascending = ascending;
  }

  /**
   * Creates a set from IDs in any order.
   *
   * @throws IllegalArgumentException if an ID is below 1 or duplicated
   */
  public static TokenSet of(int... ids) {
    int[] ascending = ids.clone();
    Arrays.sort(ascending);
    for (int i = 0; i < ascending.length; i++) {
      if (ascending[i] < 1 || (i > 0 && ascending[i] == ascending[i - 1])) {
        throw new IllegalArgumentException("invalid or duplicate token id " + ascending[i]);
      }
    }
    return new TokenSet(ascending);
  }

  /** Returns the tokens of a committee. */
  public static TokenSet of(Committee committee) {
    return of(committee.tokens().stream().mapToInt(Token::id).toArray());
  }

  /** Returns whether the set contains {@code id}, an unsigned 32-bit value from the wire. */
  public boolean contains(long id) {
    for (int known : ascending) {
      if (known == id) {
        return true;
      }
    }
    return false;
  }

  /** Returns the number of tokens. */
  public int size() {
    return ascending.length;
  }

  /** Returns the ID at {@code index} in ascending order. */
  public int id(int index) {
    return ascending[index];
  }
}

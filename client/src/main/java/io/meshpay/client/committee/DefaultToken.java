package io.meshpay.client.committee;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the token of an amount that names none. */
public final class DefaultToken {
  private DefaultToken() {}

  /**
   * Returns the token of a committee that was created with only one, and otherwise null. Tokens
   * that were added later do not count, so that a change does not break existing tills and scripts.
   */
  public static @Nullable Token of(Committee committee) {
    List<Token> tokens = committee.chain().genesis().tokens();
    return tokens.size() == 1 ? tokens.getFirst() : null;
  }
}

package io.meshpay.state.rules;

import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.Int128;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of an account that survives an epoch.
 *
 * @param balances in ascending order of token, without zero balances
 * @param withdrawal the certified withdrawal that has not ended; its amount is the locked amount
 */
public record AccountState(
    PublicKey account,
    long nextSequenceNumber,
    List<Balance> balances,
    @Nullable OpenWithdrawal withdrawal) {
  /** A balance as the two halves of an {@link Int128}. */
  public record Balance(int token, long high, long low) {
    public BigInteger amount() {
      return new Int128().set(high, low).toBigInteger();
    }
  }

  /** A certified withdrawal that awaits a gateway's receipt. */
  public record OpenWithdrawal(long sequenceNumber, int token, long amount, Digest orderDigest) {}

  /** Returns the balance in a token, excluding the locked amount. */
  public BigInteger balance(int token) {
    for (Balance balance : balances) {
      if (balance.token() == token) {
        return balance.amount();
      }
    }
    return BigInteger.ZERO;
  }
}

package io.meshpay.client.flow;

import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.math.BigInteger;
import java.util.List;

/** The outcome of an account query. */
public sealed interface QueryOutcome {
  /**
   * The account's state, after a quorum has responded.
   *
   * @param isAgreed whether a quorum reported exactly this state; if not, {@link AccountQuery}
   *     derived it from differing responses
   * @param nextSequenceNumber the sequence number of the next order
   * @param balances the non-zero balances, by ascending token id
   * @param pendingOrders orders signed by the account that some authority has voted for but not
   *     executed, by ascending sequence number; among conflicting orders, the one to complete comes
   *     first
   * @param answeredPower the voting power that responded
   * @param isFrozen whether the votes for the next sequence number are split between orders so that
   *     none can reach a quorum, or a committee change has carried several orders with that number;
   *     of those, only one with a certificate of an earlier epoch can be completed
   */
  record Answered(
      PublicKey account,
      boolean isAgreed,
      long nextSequenceNumber,
      List<Balance> balances,
      List<Order> pendingOrders,
      long answeredPower,
      boolean isFrozen)
      implements QueryOutcome {
    /** Creates the state of an account that is not frozen. */
    public Answered(
        PublicKey account,
        boolean isAgreed,
        long nextSequenceNumber,
        List<Balance> balances,
        List<Order> pendingOrders,
        long answeredPower) {
      this(account, isAgreed, nextSequenceNumber, balances, pendingOrders, answeredPower, false);
    }

    public Answered {
      balances = List.copyOf(balances);
      pendingOrders = List.copyOf(pendingOrders);
    }

    /** Returns the balance of a token, excluding locked amounts. */
    public BigInteger balance(int token) {
      for (Balance balance : balances) {
        if (balance.token() == token) {
          return balance.balance();
        }
      }
      return BigInteger.ZERO;
    }
  }

  /** The deadline passed before a quorum sent valid responses. */
  record NoQuorum(long answeredPower, long quorum, List<AuthorityAnswer> answers)
      implements QueryOutcome {
    public NoQuorum {
      answers = List.copyOf(answers);
    }
  }
}

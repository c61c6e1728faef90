package io.meshpay.client.flow;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import java.util.List;

/** The outcome of asking the committee which orders block an account. */
public sealed interface ConflictOutcome {
  /**
   * The orders that authorities have voted for or carry. The account has signed each of them.
   *
   * @param sequenceNumber the number of the orders: the requested one, or the one before it if an
   *     unfinished thaw has the requested number
   * @param thaws the thaws under way that should be finished rather than replaced, the one with the
   *     most votes first
   */
  record Found(long sequenceNumber, List<Order> orders, List<ThawOrder> thaws)
      implements ConflictOutcome {
    public Found {
      orders = List.copyOf(orders);
      thaws = List.copyOf(thaws);
    }
  }

  /** The sequence number has been used in the meantime. Query the account again. */
  record Spent() implements ConflictOutcome {}

  /** The deadline passed before a quorum sent valid responses. */
  record NoQuorum(long answeredPower, long quorum, List<AuthorityAnswer> answers)
      implements ConflictOutcome {
    public NoQuorum {
      answers = List.copyOf(answers);
    }
  }
}

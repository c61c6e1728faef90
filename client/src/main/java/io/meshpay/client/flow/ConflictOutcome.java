package io.meshpay.client.flow;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The outcome of asking the committee which orders block an account. */
public sealed interface ConflictOutcome {
  /**
   * The orders that authorities have voted for or carry. The account has signed each of them.
   *
   * @param sequenceNumber the number of the orders: the requested one, or the one before it if an
   *     unfinished thaw has the requested number
   * @param thaws the thaws under way that should be finished rather than replaced, the one with the
   *     most votes first
   * @param votes for each order, the voting power of the authorities that hold no other
   * @param sparePower by how much the responding voting power exceeds a quorum
   */
  record Found(
      long sequenceNumber,
      List<Order> orders,
      List<ThawOrder> thaws,
      Map<Order, Long> votes,
      long sparePower)
      implements ConflictOutcome {
    public Found {
      orders = List.copyOf(orders);
      thaws = List.copyOf(thaws);
      votes = Map.copyOf(votes);
    }

    /** Creates an outcome whose votes are unknown. */
    public Found(long sequenceNumber, List<Order> orders, List<ThawOrder> thaws) {
      this(sequenceNumber, orders, thaws, Map.of(), -1);
    }

    /** Returns whether a quorum has responded that has voted for none of these orders. */
    public boolean hasQuorumWithout(Predicate<Order> excluded) {
      return votes.entrySet().stream()
              .filter(each -> excluded.test(each.getKey()))
              .mapToLong(Map.Entry::getValue)
              .sum()
          <= sparePower;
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

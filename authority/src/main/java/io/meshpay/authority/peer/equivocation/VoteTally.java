package io.meshpay.authority.peer.equivocation;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tallies the votes for one account's next sequence number: which authority has voted for which of
 * the account's orders. Usually there is only one order, which its payer has abandoned.
 */
final class VoteTally {
  /** Further orders have no votes, so they cannot affect which order is preferred. */
  private static final int ORDERS_MAX = 8;

  private static final int NONE = -1;

  private final Committee committee;
  private final PublicKey payer;
  private final long sequenceNumber;
  private final List<Order> orders = new ArrayList<>();

  /** For each authority, the index of the order that it reports having voted for. */
  private final int[] votes;

  /** The earliest time of the next query to the peers. */
  long queryAtMicros;

  /** The number of queries so far. */
  int attempts;

  /** The id of the latest query. */
  private long requestId;

  private final boolean[] hasResponded;

  VoteTally(Committee committee, Order order, long queryAtMicros) {
    this.committee = committee;
    this.queryAtMicros = queryAtMicros;
    payer = order.payer();
    sequenceNumber = order.sequenceNumber();
    votes = new int[committee.members().size()];
    hasResponded = new boolean[votes.length];
    Arrays.fill(votes, NONE);
    orders.add(order);
  }

  PublicKey payer() {
    return payer;
  }

  long sequenceNumber() {
    return sequenceNumber;
  }

  boolean matches(Order order) {
    return order.payer().equals(payer) && order.sequenceNumber() == sequenceNumber;
  }

  /** Returns whether there are conflicting orders. */
  boolean hasConflict() {
    return orders.size() > 1;
  }

  boolean knows(Order order) {
    return orders.contains(order);
  }

  /** Adds an order whose signature has been verified. */
  void add(Order order) {
    if (!knows(order) && orders.size() < ORDERS_MAX) {
      orders.add(order);
    }
  }

  /** Returns two conflicting orders, or null if there is only one. */
  Equivocation.@Nullable Pair conflict() {
    return hasConflict() ? Equivocation.Pair.of(orders.get(0), orders.get(1)) : null;
  }

  void recordQuery(long id) {
    requestId = id;
    attempts++;
    Arrays.fill(hasResponded, false);
  }

  /**
   * Records a response, and returns whether it is this authority's first response to the latest
   * query.
   */
  boolean recordResponse(int authority, long id) {
    boolean isFirst = attempts > 0 && id == requestId && !hasResponded[authority];
    hasResponded[authority] |= isFirst;
    return isFirst;
  }

  /** Records an authority's reported vote for a {@linkplain #knows known} order. */
  void recordVote(int authority, Order order) {
    votes[authority] = orders.indexOf(order);
  }

  boolean hasVoted(int authority) {
    return votes[authority] != NONE;
  }

  /**
   * Returns the order that undecided authorities should vote for, so that one order reaches a
   * quorum: the one with the most votes, then the earliest. Copies of a wallet resolve their
   * conflicts by the same rule.
   *
   * @return null if there is no conflict, or no order has a vote
   */
  @Nullable Order preferredOrder() {
    if (!hasConflict()) {
      return null;
    }
    return orders.stream()
        .filter(order -> power(order) > 0)
        .min(Comparator.comparingLong(this::power).reversed().thenComparing(Equivocation.BY_AGE))
        .orElse(null);
  }

  private long power(Order order) {
    int index = orders.indexOf(order);
    return committee.power(authority -> votes[authority] == index);
  }
}

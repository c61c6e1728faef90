package io.meshpay.client.flow;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Detects duplicates and omissions in the history of a committee that allows thaws. A thawed
 * sequence number has any number of certificates, and they may be journaled long after the thaw, so
 * the numbers need not decrease from one payment to the next.
 */
final class ThawedSequenceCheck {
  private final HistoryQuestion question;
  private final Set<Digest> seen = new HashSet<>();

  /**
   * The account's own numbers, highest first, and whether only transfers have used them. Only a
   * transfer can be journaled late.
   */
  private final NavigableMap<Long, Boolean> sent = new TreeMap<>(Comparator.reverseOrder());

  ThawedSequenceCheck(HistoryQuestion question) {
    this.question = question;
  }

  /** Records the next older order. Returns false if it is a duplicate. */
  boolean add(Order order) {
    if (question.includesAllSent() && question.isSent(order)) {
      sent.merge(order.sequenceNumber(), order instanceof TransferOrder, Boolean::logicalAnd);
      if (order instanceof ThawOrder) {
        sent.put(order.sequenceNumber() - 1, false);
      }
    }
    return order.sequenceNumber() >= 0 && seen.add(order.digest());
  }

  /**
   * Returns whether a sent payment is missing. Below a gap, there can only be late certificates
   * whose thaws are on later pages. No two of those are adjacent, because a thaw follows each.
   *
   * @param isLastPage whether the history has no older payments
   */
  boolean hasOmission(boolean isLastPage) {
    boolean isBelowGap = false;
    long above = sent.isEmpty() ? 0 : sent.firstKey() + 1;
    for (Map.Entry<Long, Boolean> entry : sent.entrySet()) {
      boolean isAdjacent = entry.getKey() == above - 1;
      isBelowGap |= !isAdjacent;
      if (isBelowGap && (isAdjacent || isLastPage || !entry.getValue())) {
        return true;
      }
      above = entry.getKey();
    }
    return false;
  }
}

package io.meshpay.system.fault;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The payments and balance reads that clients observed, checked for consistency as in Jepsen's bank
 * test, without querying any authority. All times are from one clock.
 *
 * @param opening each account's opening balance
 */
record ClientHistory(long opening, List<CompletedPayment> payments, List<BalanceRead> balances) {
  /**
   * A payment that reached finality.
   *
   * @param sequenceNumber its sequence number
   * @param startNanos a time before it was requested
   * @param endNanos a time after it was known to be final
   */
  record CompletedPayment(
      int payer, long sequenceNumber, int payee, long amount, long startNanos, long endNanos) {}

  /** A balance reported by a quorum. */
  record BalanceRead(int account, long balance, long startNanos, long endNanos) {}

  /**
   * Describes each inconsistency: a reused sequence number, or a balance that the payments cannot
   * explain.
   */
  List<String> contradictions() {
    List<String> found = new ArrayList<>();
    Set<List<Long>> numbers = new HashSet<>();
    for (CompletedPayment paid : payments) {
      if (!numbers.add(List.of((long) paid.payer(), paid.sequenceNumber()))) {
        found.add("two payments have one number: " + paid);
      }
    }
    for (BalanceRead seen : balances) {
      long least = opening;
      long most = opening;
      for (CompletedPayment paid : payments) {
        boolean isBefore = paid.endNanos() < seen.startNanos();
        boolean mayBeBefore = paid.startNanos() < seen.endNanos();
        if (paid.payee() == seen.account()) {
          least += isBefore ? paid.amount() : 0;
          most += mayBeBefore ? paid.amount() : 0;
        }
        if (paid.payer() == seen.account()) {
          least -= mayBeBefore ? paid.amount() : 0;
          most -= isBefore ? paid.amount() : 0;
        }
      }
      if (seen.balance() < least || seen.balance() > most) {
        found.add("its payments leave %d to %d: %s".formatted(least, most, seen));
      }
    }
    return found;
  }
}

package io.meshpay.gateway.ledger;

import java.time.LocalDate;
import java.util.List;

/**
 * A bank statement entry for a withdrawal: a debit, or the bank's return of one.
 *
 * @param number the {@linkplain Payout#number number} in its EndToEndId
 * @param key the idempotency key among the entries with that number; a booking has the same key on
 *     every statement
 * @param references all that the bank calls it, of which the first is displayed
 */
public record BankEntry(
    boolean isReturn, long number, String key, List<String> references, LocalDate bookingDay) {
  String reference() {
    return references.getFirst();
  }

  boolean hasReference(String reference) {
    return !reference.isEmpty() && references.stream().anyMatch(reference::equalsIgnoreCase);
  }
}

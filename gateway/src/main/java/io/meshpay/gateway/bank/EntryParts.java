package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.list.ShortHash;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;

/**
 * Derives the parts of split entries from their bookings. A part is identified by its entry, its
 * amount and its occurrence among equal amounts, so the same split after an undoing or a restore
 * gives the same idempotency keys, in whatever order the amounts are typed.
 */
final class EntryParts {
  static final int PARTS_MAX = 100;
  private static final int HASH_DIGITS = 32;

  /** Includes the parts of undone splits. */
  final Map<String, StatementEntry> byLine = new HashMap<>();

  /** Ends the idempotency key of a part's top-up, and must never change. */
  static String suffix(BigDecimal amount, int occurrence) {
    return "/part-" + amount.stripTrailingZeros().toPlainString() + "-" + occurrence;
  }

  void add(StatementEntry whole, BankBooking split) {
    Map<BigDecimal, Integer> occurrences = new HashMap<>();
    for (String text : split.decision().parts()) {
      BigDecimal amount = new BigDecimal(text).stripTrailingZeros();
      String suffix = suffix(amount, occurrences.merge(amount, 1, Integer::sum));
      String report = ShortHash.of(split.line() + suffix, HASH_DIGITS);
      StatementEntry fresh = new StatementEntry(whole);
      whole.lines.forEach(each -> fresh.lines.add(each.with(report, 0, amount)));
      whole.creditKeys.forEach(each -> fresh.creditKeys.add(each + suffix));
      StatementEntry part = byLine.computeIfAbsent(fresh.line().key(), _ -> fresh);
      if (part.equals(fresh)) {
        whole.allParts.add(part);
      }
      if (!split.isUndone()) {
        whole.parts.add(part);
      }
    }
  }
}

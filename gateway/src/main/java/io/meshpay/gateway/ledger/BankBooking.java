package io.meshpay.gateway.ledger;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A treasurer's stored decision about a statement entry. A wrong one is undone, and never edited.
 *
 * @param line the {@linkplain BankLine#key key} of a line that describes the entry
 * @param link what undoing it must know: a top-up's idempotency key, a transfer's state before, or
 *     {@link #LINKED}
 */
public record BankBooking(
    long number, String line, Decision decision, String link, long atMillis, boolean isUndone) {
  /** The link of a bank deposit that was already recorded, and is therefore not posted again. */
  public static final String LINKED = "linked";

  /**
   * What an entry is, and who says so.
   *
   * @param subject the address of a top-up, the id of a transfer, or the amounts of a split, as in
   *     {@code 100.00+30.00}; otherwise empty
   * @param chargeUnits what the bank or the terminal's provider has kept of a transfer or deposit
   */
  public record Decision(Choice choice, String subject, long chargeUnits, String caller) {
    /** Returns the amounts of a split. */
    public List<String> parts() {
      return List.of(subject.split("\\+", -1));
    }
  }

  /** What an entry can be. The ledger stores these names. */
  public enum Choice {
    TOP_UP,
    FAILED_PAYOUT,
    PAYOUT,
    SAFE_DEPOSIT,
    TERMINAL_DEPOSIT,
    CHARGE,
    /** A debit that must be reclaimed, or the credit that repays one. */
    OVERPAYMENT,
    /** The ledger already has this money, or the entry repeats another. */
    RECORDED,
    NOT_OURS,
    /** Its parts are booked in its place. Format level 2 cannot store it. */
    SPLIT;

    /** Returns its name in commands and in JSON. */
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Choice parse(String text) {
      List<String> texts = Stream.of(values()).map(Choice::text).toList();
      if (!texts.contains(text)) {
        throw new IllegalArgumentException("invalid kind of booking: expected one of " + texts);
      }
      return values()[texts.indexOf(text)];
    }

    /** Returns where a bank deposit comes from; null for other choices. */
    public @Nullable Channel source() {
      return this == SAFE_DEPOSIT
          ? Channel.SAFE
          : this == TERMINAL_DEPOSIT ? Channel.TERMINAL : null;
    }

    public boolean namesTransfer() {
      return this == PAYOUT || this == FAILED_PAYOUT;
    }
  }
}

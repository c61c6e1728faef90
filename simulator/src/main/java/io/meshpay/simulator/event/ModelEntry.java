package io.meshpay.simulator.event;

import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** An entry of the {@link ModelBank}: what its statement shows, and what it really is. */
final class ModelEntry {
  /** The choices of {@code console/book-entries}. */
  enum Meaning {
    TOP_UP,
    PAYOUT,
    FAILED_PAYOUT,
    SAFE_DEPOSIT,
    TERMINAL_DEPOSIT,
    CHARGE,
    OVERPAYMENT,
    RECORDED,
    NOT_OURS,
    SPLIT;

    boolean isDeposit() {
      return this == SAFE_DEPOSIT || this == TERMINAL_DEPOSIT;
    }

    String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Negative for a debit. */
  final long units;

  String iban = "";
  String reference = "";
  String endToEndId = "";
  String partyIban = "";
  String text = "";
  boolean hasReturnReason;

  final Meaning meaning;
  long chargeUnits;
  Claim.@Nullable Transfer transfer;
  @Nullable PublicKey address;

  /**
   * Whether the statement or a recorded deposit can prove its meaning, so that the gateway may book
   * it unasked.
   */
  boolean isCertain;

  boolean isImported;

  /** The treasurer's current choice, right or wrong. */
  @Nullable Meaning bookedAs;

  /** The payments that the statement shows only as this total. */
  final List<ModelEntry> parts = new ArrayList<>();

  @Nullable ModelEntry whole;

  ModelEntry(Meaning meaning, long units) {
    this.meaning = meaning;
    this.units = units;
  }

  void setBookedAs(@Nullable Meaning choice) {
    bookedAs = choice;
    parts.forEach(each -> each.bookedAs = choice == Meaning.SPLIT ? null : choice);
  }

  /** Whether the statement shows that it is the debit or the return of a transfer. */
  boolean showsPayout() {
    return whole == null && transfer != null && (hasReturnReason || !endToEndId.isEmpty());
  }

  @Override
  public String toString() {
    return "%s (%s of %d)".formatted(reference, meaning.text(), units);
  }
}

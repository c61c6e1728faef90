package io.meshpay.site.accounts.desk;

import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.CashierRequest.EntryState;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link DeskEntry} that has no time yet. An empty organiser or serial and a false flag
 * become null, so that equal requests make equal entries.
 */
final class EntryDraft {
  private final EntryKind kind;
  private final String key;
  private final CashierLogin cashier;
  private String address = "";
  private long units;
  private long sequenceNumber;
  private @Nullable String topUp;
  private @Nullable String organiser;
  private @Nullable String serial;
  private @Nullable Long countedUnits;
  private @Nullable Boolean onTerminal;
  private @Nullable Long terminalUnits;

  EntryDraft(EntryKind kind, String key, CashierLogin cashier) {
    this.kind = kind;
    this.key = key;
    this.cashier = cashier;
  }

  EntryDraft address(String value) {
    address = value;
    return this;
  }

  EntryDraft units(long value) {
    units = value;
    return this;
  }

  EntryDraft sequenceNumber(long value) {
    sequenceNumber = value;
    return this;
  }

  EntryDraft corrects(DeskEntry.TopUpKey value) {
    topUp = value.text();
    return this;
  }

  EntryDraft reverses(DeskEntry.RefundKey value) {
    topUp = value.text();
    return this;
  }

  EntryDraft organiser(@Nullable String value) {
    organiser = DeskRecord.present(value);
    return this;
  }

  EntryDraft serial(@Nullable String value) {
    serial = DeskRecord.present(value);
    return this;
  }

  EntryDraft countedUnits(@Nullable Long value) {
    countedUnits = value;
    return this;
  }

  EntryDraft onTerminal(@Nullable Boolean value) {
    onTerminal = Objects.equals(value, true) ? true : null;
    return this;
  }

  /** The total is negative if the terminal has refunded more than it has charged. */
  EntryDraft terminalUnits(@Nullable Long charged, @Nullable Long refunded) {
    terminalUnits = charged;
    if (refunded != null) {
      terminalUnits = Objects.requireNonNullElse(charged, 0L) - refunded;
    }
    return this;
  }

  DeskEntry build() {
    return new DeskEntry(
        kind,
        key,
        cashier.name(),
        address,
        cashier.token(),
        units,
        sequenceNumber,
        EntryState.DONE,
        0,
        topUp,
        organiser,
        serial,
        countedUnits,
        onTerminal,
        terminalUnits);
  }
}

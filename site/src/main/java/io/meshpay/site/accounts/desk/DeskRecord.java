package io.meshpay.site.accounts.desk;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.site.Requests;
import io.meshpay.site.accounts.custody.LogCopy;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.CashierRequest.EntryState;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An entry as the ledger and the {@link LogCopy} store it.
 *
 * @param shift the cashier's shift to which it belongs
 * @param steadyMillis its time for the cashier's limit
 * @param login the cashier's login afterwards, if it has changed that
 * @param isPlanned whether that login is the one of the site's plan
 */
record DeskRecord(
    DeskEntry entry,
    long shift,
    long steadyMillis,
    @Nullable CashierLogin login,
    boolean isPlanned) {
  /** Starts the idempotency key of a top-up's credit. */
  static final String CREDIT_PREFIX = "desk:";

  /** Returns an entry that has no time yet. Empty texts stand for absent ones. */
  static DeskEntry draft(
      EntryKind kind,
      String key,
      CashierLogin cashier,
      String address,
      long units,
      long sequenceNumber,
      @Nullable String topUp,
      @Nullable String organiser,
      @Nullable String serial,
      @Nullable Long countedUnits) {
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
        present(organiser),
        present(serial),
        countedUnits,
        null,
        null);
  }

  /** Returns a draft with what it says about the card terminal. */
  static DeskEntry withTerminal(
      DeskEntry draft, @Nullable Boolean onTerminal, @Nullable Long terminalUnits) {
    return copy(
        draft, draft.atMillis(), Objects.equals(onTerminal, true) ? true : null, terminalUnits);
  }

  static @Nullable String present(@Nullable String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  /** Returns an entry that is done at this time. */
  static DeskEntry at(DeskEntry entry, long atMillis) {
    return copy(entry, atMillis, entry.onTerminal(), entry.terminalUnits());
  }

  private static DeskEntry copy(
      DeskEntry entry, long atMillis, @Nullable Boolean onTerminal, @Nullable Long terminalUnits) {
    return new DeskEntry(
        entry.kind(),
        entry.key(),
        entry.cashier(),
        entry.address(),
        entry.token(),
        entry.units(),
        entry.sequenceNumber(),
        EntryState.DONE,
        atMillis,
        entry.topUp(),
        entry.organiser(),
        entry.serial(),
        entry.countedUnits(),
        onTerminal,
        terminalUnits);
  }

  /** Two requests are the same if they would make the same entry. */
  static Requests.Key keyOf(DeskEntry entry) {
    return Requests.Key.of(
        entry.key(), Objects.requireNonNullElse(entry.organiser(), entry.cashier()), at(entry, 0));
  }

  String drawer() {
    return Posting.drawer(entry.cashier(), shift);
  }

  Channel channel() {
    return entry.onTerminal() == null ? Channel.DESK : Channel.TERMINAL;
  }

  /** Returns the account of the journal that a visitor's money enters or leaves. */
  String account() {
    return channel() == Channel.DESK ? drawer() : Posting.terminal(entry.cashier(), shift);
  }

  Credit credit() {
    return new Credit(
        CREDIT_PREFIX + entry.key(),
        entry.address(),
        entry.token(),
        entry.units(),
        "cashier " + entry.cashier());
  }

  Payer payer() {
    return new Payer(
        channel(),
        account(),
        entry.cashier(),
        CREDIT_PREFIX + entry.key() + " cashier " + entry.cashier());
  }

  boolean isPayout() {
    return entry.kind() == EntryKind.CASH_OUT || entry.kind() == EntryKind.CORRECTION;
  }
}

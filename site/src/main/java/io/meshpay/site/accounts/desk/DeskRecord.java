package io.meshpay.site.accounts.desk;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.site.Requests;
import io.meshpay.site.accounts.action.LogCopy;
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

  static @Nullable String present(@Nullable String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  /** Returns an entry that is done at this time. */
  static DeskEntry at(DeskEntry entry, long atMillis) {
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
        entry.onTerminal(),
        entry.terminalUnits());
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

  /** Returns the credit of a top-up, which may reverse a refund. */
  Credit credit() {
    if (entry.reversedRefund() != null) {
      return Credit.reversal(entry.address(), entry.sequenceNumber(), entry.token(), entry.units());
    }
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

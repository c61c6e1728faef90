package io.meshpay.site.accounts.desk;

import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.LogCopy;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes each operation of the desk one transaction: its outcome, its entry, its credit or payout,
 * and its postings. The entry is then appended to the {@link LogCopy}, before the caller gets a
 * reply.
 */
record DeskLedger(SiteLedger site, LogCopy copy) {
  /** A cashier's limit bounds their top-ups in any period of this length. */
  static final long LIMIT_MILLIS = TimeUnit.HOURS.toMillis(24);

  DeskTables tables() {
    return new DeskTables(site.transactions());
  }

  Drawers drawers() {
    return new Drawers(tables(), site.ledger().journal());
  }

  <T> T atomically(TransactionRunner.Decision<T, RuntimeException> decision)
      throws LedgerException {
    return site.transactions().atomically(decision);
  }

  /** Appends to the action log, which a gateway without a site has too. */
  void log(ActionTable.Action action, long atMillis) throws LedgerException {
    new ActionTable(site.transactions()).append(action, atMillis);
  }

  /** Returns the cashier who has this login code. Comparing hashes reveals nothing about a code. */
  CashierLogin authenticate(String code) throws SiteRefusal, LedgerException {
    String hash = LoginCodes.hash(code);
    return tables().cashiers().stream()
        .filter(each -> each.codeHash().equals(hash))
        .findAny()
        .orElseThrow(() ->
            new SiteRefusal(
                SiteRefusal.UNAUTHORIZED,
                "the login is unknown or revoked; ask the operator for a new link"));
  }

  /** Returns what a cashier's limit still allows. */
  long remainingUnits(CashierLogin cashier) throws LedgerException {
    return Math.max(
        0,
        cashier.limitUnits()
            - tables().toppedUpUnits(cashier.name(), site.clock().steadyMillis() - LIMIT_MILLIS));
  }

  /** Returns the outcome of a request; see {@link Requests#prepareAndDecide}. */
  Requests.Outcome<DeskRecord> perform(
      DeskEntry draft, Requests.Preparation<DeskRecord> preparation)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Outcome<DeskRecord> outcome =
        site.requests().prepareAndDecide(DeskRecord.keyOf(draft), DeskRecord.class, preparation);
    // Also for a repeat, because a crash may have come between the commit and the copy.
    copy(List.of(outcome.reply()));
    return outcome;
  }

  void copy(List<DeskRecord> records) throws IOException {
    copy.append(LogCopy.Kind.DESK_ENTRY, records.stream().map(SiteJson::write).toList());
  }

  /** Adds an entry to the cashier's open shift. */
  DeskRecord add(DeskEntry draft) throws LedgerException {
    return add(draft, tables().openShift(draft.cashier()), null, false);
  }

  DeskRecord add(DeskEntry draft, long shift, @Nullable CashierLogin login, boolean isPlanned)
      throws LedgerException {
    DeskRecord record =
        new DeskRecord(
            DeskRecord.at(draft, site.clock().wallMillis()),
            shift,
            site.clock().stamp(),
            login,
            isPlanned);
    tables().add(record);
    drawers().post(record);
    return record;
  }

  /** Moves the posting of a top-up's booked credit to the drawer or terminal of its entry. */
  void reassign(DeskRecord topUp) throws LedgerException {
    long credit = Objects.requireNonNull(site.ledger().find(topUp.credit().requestId())).id();
    site.ledger().journal().reassign(credit, topUp.channel(), topUp.account());
  }
}

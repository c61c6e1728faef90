package io.meshpay.site.accounts.desk;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.CreditRefusedException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.action.LogCopy;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.CashierRequest.EntryState;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.site.contract.DrawerRequest.DeskReplay;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adopts entries that the ledger lacks: those of a web node's files, and after a restore those of
 * the {@link LogCopy}. Each is adopted once, by its key.
 *
 * <p>Adopting issues no money. A top-up whose credit is unknown stays <i>missing</i> until an
 * operator asks for a {@link #replay}, because this may be another ledger than the one that has
 * paid it. A provisional posting keeps its drawer right meanwhile, and likewise that of a cash-out
 * whose withdrawal is unknown.
 */
record DeskImport(DeskLedger desk) {
  private PrimaryLedger ledger() {
    return desk.site().ledger();
  }

  /** Gives the ledger and the copy each the entries that only the other has. */
  void recover() throws LedgerException, IOException {
    Set<String> keys = desk.tables().keys();
    Set<String> copied = new HashSet<>();
    List<DeskRecord> lost = new ArrayList<>();
    desk.copy()
        .read(
            LogCopy.Kind.DESK_ENTRY,
            json -> {
              DeskRecord record = SiteJson.read(json, DeskRecord.class);
              if (copied.add(record.entry().key()) && !keys.contains(record.entry().key())) {
                lost.add(record);
              }
            });
    // The copy has concurrent entries in any order.
    lost.sort(Comparator.comparingLong(DeskRecord::steadyMillis));
    var _ =
        desk.atomically(() -> {
          for (DeskRecord each : lost) {
            // Gateways that share a ledger may start together.
            if (desk.tables().find(each.entry().key()) == null) {
              adopt(each, false);
              desk.site().clock().advanceTo(each.steadyMillis());
            }
          }
          return lost;
        });
    if (!copied.containsAll(keys)) {
      desk.copy(
          desk.tables().all().stream()
              .filter(each -> !copied.contains(each.entry().key()))
              .toList());
    }
  }

  Request.Done receive(DeskNodeRequest.Import files) throws LedgerException, IOException {
    desk.copy(desk.atomically(() -> adoptFiles(files)));
    return new Request.Done();
  }

  /** Returns the entries that were new. */
  private List<DeskRecord> adoptFiles(DeskNodeRequest.Import files) throws LedgerException {
    List<DeskRecord> added = new ArrayList<>();
    if (files.planned() != null) {
      plan(files.planned(), added);
    }
    for (DeskNodeRequest.KeyedLogin each : files.logins()) {
      // The hash covers the contents, so an entry that was edited by hand counts as new.
      String key = LoginCodes.hash(SiteJson.write(each));
      if (desk.tables().find(key) == null) {
        added.add(setLogin(key, each.login(), false));
      }
    }
    for (DeskEntry each : files.entries()) {
      adoptReleased(each, added);
    }
    for (DeskNodeRequest.NodeAction each : files.actions()) {
      String subject = each.subject().isEmpty() ? "" : SiteAction.cashierSubject(each.subject());
      desk.log(
          new ActionTable.Action(
              ActionKind.OTHER.key(each.action(), each.key()),
              each.caller(),
              each.action(),
              subject,
              each.units().isEmpty() ? 0 : Long.parseLong(each.units()),
              each.details()),
          each.atMillis());
    }
    return added;
  }

  /** A cashier whom the plan has dropped stays as revoked, because their drawer may hold cash. */
  private void plan(List<CashierLogin> planned, List<DeskRecord> added) throws LedgerException {
    List<CashierLogin> known = desk.tables().logins(true);
    for (CashierLogin each :
        CashierLogin.merge(known.stream().map(login -> login.withHash("")).toList(), planned)) {
      if (!known.contains(each)) {
        added.add(setLogin(LoginCodes.newCode(), each, true));
      }
    }
  }

  private DeskRecord setLogin(String key, CashierLogin login, boolean isPlanned)
      throws LedgerException {
    return desk.add(
        new EntryDraft(EntryKind.IMPORT_CASHIER, key, login).units(login.limitUnits()).build(),
        0,
        login,
        isPlanned);
  }

  /** Version 1.0 booked a started top-up when it was repeated, and closed no shift before that. */
  private void adoptReleased(DeskEntry entry, List<DeskRecord> added) throws LedgerException {
    if (desk.tables().find(entry.key()) != null) {
      return;
    }
    long open = desk.tables().openShift(entry.cashier());
    long shift = entry.kind() == EntryKind.COUNT ? Math.min(entry.sequenceNumber(), open) : open;
    DeskRecord record =
        new DeskRecord(
            DeskRecord.at(entry, entry.atMillis()),
            shift,
            Math.min(entry.atMillis(), desk.site().clock().stamp()),
            null,
            false);
    boolean isStarted = entry.state() == EntryState.STARTED;
    if (entry.state() == EntryState.REFUSED) {
      String code =
          entry.kind() == EntryKind.TOP_UP
              ? "CREDIT_REJECTED"
              : record.isPayout() ? "NOT_PAYABLE" : "CARD_REFUSED";
      desk.site()
          .requests()
          .adoptRefusal(
              DeskRecord.keyOf(entry),
              new SiteRefusal(code, "the gateway has already refused this operation"));
    } else if (isStarted && entry.kind() != EntryKind.TOP_UP) {
      desk.site().requests().adopt(DeskRecord.keyOf(entry), null);
    } else {
      adopt(record, isStarted);
      added.add(record);
    }
  }

  private void adopt(DeskRecord record, boolean mayIssue) throws LedgerException {
    desk.tables().add(record);
    desk.site().requests().adopt(DeskRecord.keyOf(record.entry()), record);
    if (record.entry().kind() == EntryKind.TOP_UP || record.isPayout()) {
      var _ = match(record, mayIssue);
    }
    desk.drawers().post(record);
  }

  DeskNodeRequest.MissingTopUps missingTopUps() throws LedgerException {
    return new DeskNodeRequest.MissingTopUps(
        (int) desk.tables().missing().stream().filter(each -> !each.isPayout()).count());
  }

  /**
   * Books the missing top-ups, and records the missing cash-outs whose withdrawals have turned up.
   */
  DeskReplay replay(String caller) throws LedgerException {
    return desk.atomically(() -> {
      int cashOuts = 0;
      List<String> problems = new ArrayList<>();
      for (DeskRecord each : desk.tables().missing()) {
        String problem = match(each, true);
        desk.drawers().empty(each);
        if (problem != null) {
          problems.add(problem);
        } else if (each.isPayout()) {
          cashOuts++;
        }
      }
      desk.log(
          new ActionTable.Action(LoginCodes.newCode(), caller, ActionKind.REPLAY_DESK, "", 0),
          desk.site().clock().wallMillis());
      return new DeskReplay(Math.toIntExact(desk.tables().countTopUps()), cashOuts, problems);
    });
  }

  /** Connects an entry with its credit or payout. Returns why that is impossible, or null. */
  private @Nullable String match(DeskRecord record, boolean mayIssue) throws LedgerException {
    String problem = record.isPayout() ? matchPayout(record) : matchTopUp(record, mayIssue);
    if (desk.tables().setMissing(record, problem != null)) {
      DeskEntry entry = record.entry();
      long units = problem == null ? -entry.units() : entry.units();
      ledger()
          .journal()
          .post(
              record.isPayout()
                  ? new Posting(
                      Posting.Kind.OVERPAYMENT,
                      record.channel(),
                      Posting.OVERPAYMENTS,
                      record.account(),
                      entry.token(),
                      units,
                      entry.atMillis())
                  : new Posting(
                      Posting.Kind.TOP_UP,
                      record.channel(),
                      record.account(),
                      Posting.TOP_UPS_DUE,
                      entry.token(),
                      units,
                      entry.atMillis()));
    }
    return problem;
  }

  private @Nullable String matchTopUp(DeskRecord record, boolean mayIssue) throws LedgerException {
    List<Credit> credit = List.of(record.credit());
    String refusal = "The gateway refused the top-up " + record.credit().requestId() + ": ";
    try {
      CreditBooking known = ledger().preview(credit).getFirst();
      if (known.isNew() && !mayIssue) {
        return refusal + "it needs a replay";
      }
      if (!known.credit().equals(record.credit())) {
        return refusal + "its key belongs to another credit";
      }
    } catch (CreditRefusedException e) {
      return refusal + FailureText.describe(e);
    }
    var _ = ledger().book(credit, record.channel(), record.account());
    desk.reassign(record);
    return null;
  }

  /** The cash has left the drawer, so a hold must not prevent its record. */
  private @Nullable String matchPayout(DeskRecord record) throws LedgerException {
    DeskEntry entry = record.entry();
    BookedWithdrawal found = ledger().withdrawals().find(entry.address(), entry.sequenceNumber());
    if (found == null) {
      return "The ledger lacks a withdrawal that was paid in cash. Stop the gateway, and run this with its --config: meshpay gateway restore --payer "
          + entry.address();
    }
    Payout live = ledger().payouts().live(found.id());
    // An organiser who has recorded a held cash-out as paid could not know by whom.
    if (live != null
        && Set.of(Channel.DESK.account(), Channel.TERMINAL.account())
            .contains(live.payer().source())
        && Set.of("", record.payer().reference()).contains(live.payer().reference())) {
      ledger().payouts().reassign(found.id(), record.payer());
      return null;
    }
    if (live != null) {
      return "Withdrawal %d may have been paid twice: %s handed out cash for it, but the ledger has a payout with the reference '%s'. Find out whether money left for that too, and reclaim it from %s if so."
          .formatted(found.id(), entry.cashier(), found.reference(), entry.address());
    }
    return ledger().payouts().record(found.id(), record.payer())
        ? null
        : "Withdrawal %d was paid in cash but is %s. See \"meshpay gateway withdrawals\" with the gateway's --config, and then repeat the replay."
            .formatted(found.id(), found.state().text());
  }
}

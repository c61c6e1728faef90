package io.meshpay.site.accounts.desk;

import static io.meshpay.gateway.ledger.ActionKind.COUNT_DRAWER;
import static io.meshpay.gateway.ledger.ActionKind.MOVE_CASH;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.CashierRequest.ShiftTotals;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.site.contract.DrawerRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The console's operations on cashiers and drawers. Each change commits with its key and its entry
 * in the action log, so a late repeat cannot undo a later change.
 *
 * @param token the currency of the console
 */
record DeskConsole(DeskLedger desk, String token) {
  /** Bounds the list of each cashier; the totals cover all shifts. */
  private static final int CLOSED_LISTED_MAX = 50;

  DrawerRequest.CashierList cashiers() throws LedgerException {
    List<DrawerRequest.CashierLimit> listed = new ArrayList<>();
    for (CashierLogin each : desk.tables().cashiers()) {
      listed.add(
          new DrawerRequest.CashierLimit(
              each.name(), each.limitUnits(), desk.remainingUnits(each), each.isRevoked()));
    }
    return new DrawerRequest.CashierList(listed);
  }

  DrawerRequest.NewCashier add(String caller, DrawerRequest.AddCashier request)
      throws SiteRefusal, LedgerException, IOException {
    String code = request.code();
    if (code == null) {
      throw new IllegalArgumentException("code is required");
    }
    CashierLogin added =
        new CashierLogin(request.name(), token, request.limitUnits(), LoginCodes.hash(code));
    change(
        EntryKind.ADD_CASHIER,
        request.key(),
        caller,
        added,
        request.limitUnits(),
        () -> {
          added.requireAddableTo(desk.tables().cashiers());
          return added;
        });
    return new DrawerRequest.NewCashier(added.name(), code);
  }

  DrawerRequest.ChangedCashier limit(String caller, DrawerRequest.LimitCashier request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = CashierLogin.named(request.name(), desk.tables().cashiers());
    change(
        EntryKind.LIMIT_CASHIER,
        request.key(),
        caller,
        cashier,
        request.limitUnits(),
        () -> {
          String hash =
              desk.tables().logins(false).stream()
                  .filter(each -> each.name().equals(cashier.name()))
                  .map(CashierLogin::codeHash)
                  .findAny()
                  .orElse(CashierLogin.PLANNED);
          return new CashierLogin(cashier.name(), cashier.token(), request.limitUnits(), hash);
        });
    return new DrawerRequest.ChangedCashier(cashier.name());
  }

  DrawerRequest.ChangedCashier revoke(String caller, DrawerRequest.RevokeCashier request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = CashierLogin.named(request.name(), desk.tables().cashiers());
    change(EntryKind.REVOKE_CASHIER, request.key(), caller, cashier, 0, () -> cashier.withHash(""));
    return new DrawerRequest.ChangedCashier(cashier.name());
  }

  private void change(
      EntryKind kind,
      String key,
      String caller,
      CashierLogin cashier,
      long units,
      TransactionRunner.Decision<CashierLogin, SiteRefusal> login)
      throws SiteRefusal, LedgerException, IOException {
    DeskEntry draft = new EntryDraft(kind, key, cashier).units(units).organiser(caller).build();
    ActionKind action = ActionKind.valueOf(kind.name());
    var _ = desk.perform(draft, _ -> () -> log(desk.add(draft, 0, login.run(), false), action));
  }

  ShiftTotals moveCash(String caller, DrawerRequest.MoveCash request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = owner(request.cashier());
    EntryKind kind = EntryKind.valueOf(request.direction().name());
    DeskEntry draft =
        new EntryDraft(kind, request.key(), cashier)
            .units(request.units())
            .sequenceNumber(Objects.requireNonNullElse(request.shift(), 0L))
            .organiser(caller)
            .build();

    return changeDrawer(
        draft,
        () -> {
          long shift = shift(cashier, request.shift());
          long expectedUnits = desk.drawers().totals(cashier.name(), token, shift).expectedUnits();
          if (kind == EntryKind.TO_SAFE && request.units() > expectedUnits) {
            throw new SiteRefusal(
                "EXCEEDS_DRAWER",
                "the drawer should hold less than that; check the amount, or record its float first");
          }
          return log(desk.add(draft, shift, null, false), MOVE_CASH, request.direction());
        });
  }

  ShiftTotals count(String caller, DrawerRequest.CountDrawer request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = owner(request.cashier());
    DeskEntry draft =
        new EntryDraft(EntryKind.COUNT, request.key(), cashier)
            .sequenceNumber(request.shift())
            .organiser(caller)
            .countedUnits(request.countedUnits())
            .terminalUnits(request.terminalUnits(), request.terminalRefundUnits())
            .build();
    return changeDrawer(
        draft,
        () -> log(desk.add(draft, shift(cashier, request.shift()), null, false), COUNT_DRAWER));
  }

  /** Returns the shift that a request names, or else the open one. */
  private long shift(CashierLogin cashier, @Nullable Long named)
      throws SiteRefusal, LedgerException {
    long open = desk.tables().openShift(cashier.name());
    if (named != null && named > open) {
      throw new SiteRefusal(
          "UNKNOWN_SHIFT",
          "cashier %s has no shift %d; load the drawers again".formatted(cashier.name(), named));
    }
    return named == null ? open : named;
  }

  private ShiftTotals changeDrawer(
      DeskEntry draft, TransactionRunner.Decision<DeskRecord, SiteRefusal> change)
      throws SiteRefusal, LedgerException, IOException {
    DeskRecord record = desk.perform(draft, _ -> change).reply();
    return desk.drawers().totals(record.entry().cashier(), token, record.shift());
  }

  private DeskRecord log(DeskRecord record, ActionKind kind, Object... details)
      throws LedgerException {
    DeskEntry entry = record.entry();
    long units = Objects.requireNonNullElse(entry.countedUnits(), entry.units());
    String key = kind.key(entry.key());
    String caller = Objects.requireNonNullElse(entry.organiser(), "");
    String subject = SiteAction.cashierSubject(entry.cashier());
    desk.log(new ActionTable.Action(key, caller, kind, subject, units, details), entry.atMillis());
    return record;
  }

  private CashierLogin owner(String name) throws SiteRefusal, LedgerException {
    return CashierLogin.named(name, owners());
  }

  private List<CashierLogin> owners() throws LedgerException {
    return desk.tables().drawerOwners().stream()
        .filter(each -> each.token().equals(token))
        .toList();
  }

  DrawerRequest.DrawerList drawers() throws LedgerException {
    List<DrawerRequest.Drawer> drawers = new ArrayList<>();
    long takenUnits = 0;
    for (CashierLogin cashier : owners()) {
      List<ShiftTotals> shifts = desk.atomically(() -> desk.drawers().all(cashier));
      takenUnits += shifts.stream().mapToLong(ShiftTotals::takenUnits).sum();
      long differenceUnits =
          shifts.stream()
              .mapToLong(each -> Objects.requireNonNullElse(each.differenceUnits(), 0L))
              .sum();
      drawers.add(
          new DrawerRequest.Drawer(
              cashier.name(),
              cashier.isRevoked(),
              differenceUnits,
              shifts.getLast(),
              shifts.reversed().stream().skip(1).limit(CLOSED_LISTED_MAX).toList()));
    }
    long inDrawersUnits = drawers.stream().mapToLong(each -> each.open().expectedUnits()).sum();
    long differenceUnits = drawers.stream().mapToLong(DrawerRequest.Drawer::differenceUnits).sum();
    return new DrawerRequest.DrawerList(
        drawers,
        takenUnits,
        inDrawersUnits,
        takenUnits + differenceUnits - inDrawersUnits,
        desk.site().ledger().journal().movements(Channel.SAFE.account(), token).values().stream()
            .mapToLong(Long::longValue)
            .sum(),
        differenceUnits);
  }

  /** Returns the shifts of the console's currency. */
  DeskNodeRequest.AllShifts ownShifts() throws LedgerException {
    return shifts(owners());
  }

  DeskNodeRequest.AllShifts shifts() throws LedgerException {
    return shifts(desk.tables().cashiers());
  }

  private DeskNodeRequest.AllShifts shifts(List<CashierLogin> cashiers) throws LedgerException {
    List<DeskNodeRequest.CashierShifts> all = new ArrayList<>();
    for (CashierLogin cashier : cashiers) {
      all.add(
          new DeskNodeRequest.CashierShifts(
              cashier, desk.atomically(() -> desk.drawers().all(cashier))));
    }
    return new DeskNodeRequest.AllShifts(all);
  }
}

package io.meshpay.site.accounts.desk;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerSchema;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.action.LogCopy;
import io.meshpay.site.accounts.card.CrewCards;
import io.meshpay.site.accounts.card.DeskCards;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.site.contract.DrawerRequest;
import io.meshpay.site.contract.DrawerRequest.DeskReplay;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Serves the cash desk in a gateway, with or without a site. */
public final class DeskOperations {
  /** The pages of version 1.0 take any other code for an unknown outcome. */
  private static final Set<String> CARD_REFUSALS =
      Set.of(
          SiteRefusal.UNAUTHORIZED,
          "NOT_CORRECTABLE",
          "NOT_PAYABLE",
          "NOT_REFUNDABLE",
          "PAYOUTS_PAUSED",
          "KEY_REUSED",
          "HOLDER_UNPROVEN",
          "OTHER_CURRENCY",
          "CARD_MISREAD",
          "UNKNOWN_CARD",
          "CARD_BLOCKED",
          "CARD_REPLACED",
          "CARD_IN_USE",
          "CARD_EMPTY",
          "WRONG_PIN",
          "PIN_LOCKED",
          "WRONG_STUB_CODE",
          "STUB_CODE_LOCKED",
          "INSUFFICIENT_BALANCE",
          "NOT_A_VISITOR",
          "NOT_SIGNED",
          "RESTORE_UNCONFIRMED");

  /**
   * What the gateway lends to the desk.
   *
   * @param site null if it has none, and therefore no cards and no end of sales
   */
  public record Host(
      SiteLedger ledger,
      LogCopy copy,
      ClientCalls calls,
      GatewaySite.LedgerCheck ledgerCheck,
      Runnable onCreditBooked,
      @Nullable Custody site,
      boolean hasTerminal) {
    boolean hasSalesEnded() throws LedgerException {
      return site != null && site.actions().refresh().hasSalesEnded();
    }
  }

  private DeskOperations() {}

  /** Returns the shifts of every cashier. */
  public static DeskNodeRequest.AllShifts shifts(SiteLedger ledger, LogCopy copy, String token)
      throws LedgerException {
    return new DeskConsole(new DeskLedger(ledger, copy), token).ownShifts();
  }

  /** Registers the operations, after it has adopted the entries that a restore has lost. */
  public static void register(SiteOperations operations, Host host)
      throws LedgerException, IOException {
    Custody site = host.site();
    DeskLedger ledger = new DeskLedger(host.ledger(), host.copy());
    CardCounter cards = new CardCounter(host.ledger(), site == null ? null : DeskCards.of(site));
    DeskQueries queries =
        new DeskQueries(ledger, host, cards, LedgerSchema.levelOf(host.ledger().ledger()));
    Desk desk = new Desk(ledger, host, queries, cards);
    Token token = site == null ? host.calls().committee().tokens().getFirst() : site.token();
    DeskConsole console = new DeskConsole(ledger, token.symbol());
    DeskImport imports = new DeskImport(ledger);
    imports.recover();
    operations
        .serve(CashierRequest.Login.class, (login, _) -> session(ledger.authenticate(login)))
        .serve(CashierRequest.Shift.class, (login, _) -> queries.standing(login))
        .serve(CashierRequest.Visitor.class, queries::visitor)
        .serve(CashierRequest.TopUps.class, queries::pastTopUps)
        .serve(CashierRequest.TopUp.class, desk::topUp)
        .serve(CashierRequest.CashOut.class, onCards(desk::cashOut))
        .serve(CashierRequest.Correct.class, onCards(desk::correct))
        .serve(CashierRequest.ReverseRefund.class, desk::reverseRefund)
        .serve(CashierRequest.Card.class, onCards(queries::card))
        .serve(CashierRequest.ChangeCard.class, onCards(desk::changeCard))
        .serve(CashierRequest.CloseShift.class, desk::closeShift)
        .serve(DrawerRequest.Cashiers.class, (_, _) -> console.cashiers())
        .serve(DrawerRequest.AddCashier.class, console::add)
        .serve(DrawerRequest.LimitCashier.class, console::limit)
        .serve(DrawerRequest.RevokeCashier.class, console::revoke)
        .serve(DrawerRequest.Drawers.class, (_, _) -> console.drawers())
        .serve(DrawerRequest.MoveCash.class, console::moveCash)
        .serve(DrawerRequest.CountDrawer.class, console::count)
        .serve(DrawerRequest.ReplayDesk.class, (caller, _) -> replay(host, imports, caller))
        .serve(DeskNodeRequest.Import.class, (_, files) -> imports.receive(files))
        .serve(DeskNodeRequest.Shifts.class, (_, _) -> console.shifts())
        .serve(DeskNodeRequest.Missing.class, (_, _) -> imports.missingTopUps())
        .serve(DeskNodeRequest.Replay.class, (caller, _) -> replay(host, imports, caller));
  }

  private static CashierRequest.CashierSession session(CashierLogin cashier) {
    return new CashierRequest.CashierSession(cashier.name(), cashier.token());
  }

  private static DeskReplay replay(Host host, DeskImport imports, String caller)
      throws LedgerException, IOException {
    host.ledgerCheck().requireVerified();
    DeskReplay replay = imports.replay(caller);
    Custody site = host.site();
    if (site != null) {
      new CrewCards(site, host.ledgerCheck()::requireVerified, host.onCreditBooked()).replay();
    }
    host.onCreditBooked().run();
    return replay;
  }

  private static <Q, R> SiteOperations.Handler<Q, R> onCards(SiteOperations.Handler<Q, R> handler) {
    return (login, request) -> {
      try {
        return handler.handle(login, request);
      } catch (SiteRefusal e) {
        throw CARD_REFUSALS.contains(e.code())
            ? e
            : new SiteRefusal("CARD_REFUSED", String.valueOf(e.getMessage()));
      }
    };
  }
}

package io.meshpay.site.accounts.card;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.access.CardRegistry;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.withdrawal.VisitorWithdrawals;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.DeskCard;
import io.meshpay.site.contract.DeskCardRequest.MovedBalance;
import java.io.IOException;

/** What the desk does with cards, and the operations of {@link DeskCardRequest}. */
public record DeskCards(CardDesk desk, CardMoves moves) {
  public static DeskCards of(Custody site) {
    CardFunds funds = new CardFunds(site);
    return new DeskCards(
        new CardDesk(site, site.cards(), funds, site.ledger().transactions()),
        new CardMoves(site, funds));
  }

  public CardRegistry registry() {
    return desk.cards();
  }

  void register(SiteOperations operations, VisitorWithdrawals withdrawals) {
    operations
        .serve(DeskCardRequest.Card.class, desk::lookUp)
        .serve(
            DeskCardRequest.CardAddress.class,
            (_, request) -> desk.describe(registry().cashable(request.serial())))
        .serve(
            DeskCardRequest.CardPin.class,
            (caller, request) ->
                change(
                    Requests.Key.of(request.key(), caller, "card-pin", request.serial()),
                    () ->
                        registry().setPin(request.key(), caller, request.serial(), request.pin())))
        .serve(
            DeskCardRequest.CardBlock.class,
            (caller, request) -> setBlocked(request.key(), caller, request.serial(), true))
        .serve(
            DeskCardRequest.CardUnblock.class,
            (caller, request) -> setBlocked(request.key(), caller, request.serial(), false))
        .serve(DeskCardRequest.CardReplace.class, desk::replace)
        .serve(DeskCardRequest.CardMove.class, this::move)
        .serve(DeskCardRequest.CardWithdraw.class, moves::withdraw)
        .serve(DeskCardRequest.Holder.CardMove.class, (_, request) -> moves.moveForHolder(request))
        .serve(
            DeskCardRequest.Holder.CardPayout.class, (_, request) -> moves.payOutForHolder(request))
        .serve(
            DeskCardRequest.Holder.CardDonate.class, (_, request) -> moves.donateForHolder(request))
        .serve(
            DeskCardRequest.Holder.CardRedirect.class,
            (_, request) -> moves.redirectForHolder(request, withdrawals));
  }

  private DeskCard setBlocked(String key, String caller, String serial, boolean isBlocked)
      throws SiteRefusal, LedgerException, IOException {
    return change(
        Requests.Key.of(key, caller, "card-block", serial, isBlocked),
        () -> registry().setBlocked(key, caller, serial, isBlocked));
  }

  private DeskCard change(
      Requests.Key key, TransactionRunner.Decision<CustodialCard, SiteRefusal> change)
      throws SiteRefusal, LedgerException, IOException {
    return desk.site()
        .requests()
        .decide(key, DeskCard.class, () -> desk.describe(change.run()))
        .reply();
  }

  private MovedBalance move(String caller, DeskCardRequest.CardMove request)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Outcome<MovedBalance> outcome =
        desk.site()
            .requests()
            .prepareAndDecide(
                Requests.Key.of(request.key(), caller, "card-move", request),
                MovedBalance.class,
                _ -> {
                  MovedBalance moved = moves.moveAtDesk(caller, request);
                  return () -> moved;
                });
    return new MovedBalance(
        outcome.reply().units(), outcome.isRepeat() || outcome.reply().repeated());
  }
}

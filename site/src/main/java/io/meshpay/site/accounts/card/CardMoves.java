package io.meshpay.site.accounts.card;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.KeptWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialAccounts;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.withdrawal.VisitorWithdrawals;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.MovedBalance;
import java.io.IOException;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Takes money off a card other than at a stall. Every till sees a card's code and PIN, so this
 * needs a cashier or the stub code. Each move is in the action log before its order is signed,
 * because the gateway finishes an interrupted order by itself.
 */
public record CardMoves(Custody site, CardFunds funds) {
  private static final String HOLDER = "holder";

  @FunctionalInterface
  private interface Authorization {
    void check(CustodialCard card) throws SiteRefusal, LedgerException, IOException;
  }

  @FunctionalInterface
  private interface Precondition {
    void check() throws SiteRefusal, LedgerException;
  }

  MovedBalance moveForHolder(DeskCardRequest.Holder.CardMove request)
      throws SiteRefusal, LedgerException, IOException {
    String serial = site.cards().register(request.card()).serial();
    Requests.Key attempt = attempt(serial, request.attempt(), request.key());
    Authorization authorization =
        card -> authorizeHolder(attempt, card, request.stubCode(), request.pin());
    return site.requests()
        .unlessRefused(
            attempt, () -> move(request.key(), serial, request.address(), HOLDER, authorization));
  }

  /** Withdraws a card's whole balance to a bank account. The next bank file pays it. */
  MovedBalance payOutForHolder(DeskCardRequest.Holder.CardPayout request)
      throws SiteRefusal, LedgerException, IOException {
    return withdrawAll(
        request,
        ActionKind.PAY_OUT_CARD,
        () -> VisitorWithdrawals.requirePayable(site, request.recipient()));
  }

  /** Leaves a card's whole balance to the organiser. */
  MovedBalance donateForHolder(DeskCardRequest.Holder.CardDonate request)
      throws SiteRefusal, LedgerException, IOException {
    return withdrawAll(
        new DeskCardRequest.Holder.CardPayout(
            request.key(),
            request.card(),
            request.stubCode(),
            request.pin(),
            KeptWithdrawal.DONATION.recipient(),
            request.attempt()),
        ActionKind.DONATE_CARD,
        site::requireFinalized);
  }

  private MovedBalance withdrawAll(
      DeskCardRequest.Holder.CardPayout request, ActionKind action, Precondition precondition)
      throws SiteRefusal, LedgerException, IOException {
    String serial = site.cards().register(request.card()).serial();
    String key = action.key(serial, request.key());
    // With the recipient in the order's id, a repeat cannot confirm a payout to another account.
    String requestId = key + ":" + request.recipient();
    Requests.Key attempt = attempt(serial, request.attempt(), request.key());
    CustodialAccounts.Work<MovedBalance> work =
        account -> {
          Order earlier = account.find(account.orderId(requestId));
          if (earlier != null) {
            return settled(account, earlier, /* isRepeat= */ true);
          }
          precondition.check();
          authorizeHolder(
              attempt, site.cards().cashable(serial), request.stubCode(), request.pin());
          long units = wholeBalance(account);
          site.cards().record(key, HOLDER, action, serial, units);
          return settled(
              account,
              account.withdraw(requestId, units, request.recipient()),
              /* isRepeat= */ false);
        };
    return site.requests()
        .unlessRefused(attempt, () -> signOrRefuse(serial, requestId, null, work));
  }

  private static MovedBalance settled(CustodialAccount account, Order order, boolean isRepeat)
      throws SiteRefusal, LedgerException, IOException {
    if (!account.isSettled((WithdrawalOrder) order)) {
      throw new SiteRefusal(
          "PAYOUT_VOIDED", "the withdrawal was voided, and the money is on the card; start again");
    }
    return new MovedBalance(order.amount(), isRepeat);
  }

  /** Sends a returned withdrawal to another account, with the proof that it needed itself. */
  Request.Done redirectForHolder(
      DeskCardRequest.Holder.CardRedirect request, VisitorWithdrawals withdrawals)
      throws SiteRefusal, LedgerException, IOException {
    CardCode code = site.cards().verify(request.card());
    Requests.Key key = VisitorWithdrawals.keyOf(code.account(), request.to());
    Requests.ProofCheck proof =
        () ->
            authorizeHolder(
                key, site.cards().cashable(code.serial()), request.stubCode(), request.pin());
    return withdrawals.redirect(code.account(), request.to(), proof);
  }

  private static Requests.@Nullable Key attempt(
      String serial, @Nullable String attempt, String key) {
    return attempt == null
        ? null
        : Requests.Key.of("move-attempt:" + serial + ":" + attempt, HOLDER, key);
  }

  private void authorizeHolder(
      Requests.@Nullable Key attempt, CustodialCard card, String stubCode, @Nullable String pin)
      throws SiteRefusal, LedgerException, IOException {
    site.requests()
        .checkProof(
            attempt,
            site.keys().proofHasher(stubCode, pin),
            () -> {
              site.cards().checkStubCode(card, HOLDER, stubCode);
              site.cards().checkPin(card, HOLDER, Objects.requireNonNullElse(pin, ""));
            });
  }

  private static long wholeBalance(CustodialAccount account) throws SiteRefusal {
    if (account.balanceUnits() == 0) {
      throw new SiteRefusal("CARD_EMPTY", "there is no money on this card");
    }
    return account.balanceUnits();
  }

  /** Moves a card's whole balance to a wallet, once for its key. */
  public MovedBalance moveAtDesk(String caller, DeskCardRequest.CardMove request)
      throws SiteRefusal, LedgerException, IOException {
    return move(request.key(), serial(request.serial()), request.address(), caller, _ -> {});
  }

  private MovedBalance move(
      String requestKey,
      String serial,
      PublicKey wallet,
      String caller,
      Authorization authorization)
      throws SiteRefusal, LedgerException, IOException {
    String key = ActionKind.MOVE_CARD.key(serial, requestKey);
    return signOrRefuse(
        serial,
        key,
        null,
        account -> {
          UUID orderId = account.orderId(key);
          Order earlier = account.find(orderId);
          if (earlier != null) {
            if (!(earlier instanceof TransferOrder transfer
                && transfer.recipient().equals(wallet))) {
              throw SiteRefusal.keyReused();
            }
            return new MovedBalance(earlier.amount(), true);
          }
          authorization.check(site.cards().cashable(serial));
          if (wallet.equals(account.address()) || !site.isVisitor(wallet)) {
            throw new SiteRefusal(
                "NOT_A_VISITOR", "this is not the address of a visitor's wallet; scan the wallet");
          }
          long units = wholeBalance(account);
          site.cards().record(key, caller, ActionKind.MOVE_CARD, serial, units);
          return new MovedBalance(account.transfer(orderId, caller, wallet, units).amount(), false);
        });
  }

  /**
   * Makes the withdrawal that the desk then pays like a wallet's, unless its sequence number is
   * used.
   */
  public Request.Done withdraw(String caller, DeskCardRequest.CardWithdraw request)
      throws SiteRefusal, LedgerException, IOException {
    String serial = serial(request.serial());
    long number = request.sequenceNumber();
    long units = request.units();
    String recipient = request.recipient();
    String key = ActionKind.WITHDRAW_CARD.key(serial, number, units, recipient);
    return signOrRefuse(
        serial,
        key,
        number,
        account -> {
          if (number > account.nextSequenceNumber()) {
            throw new IllegalArgumentException(
                "sequenceNumber is ahead of the card's account; look the card up again");
          }
          if (number == account.nextSequenceNumber()) {
            var _ = site.cards().cashable(serial);
            funds.requireBalance(account, units);
            site.cards().record(key, caller, ActionKind.WITHDRAW_CARD, serial, units);
            var _ = account.withdrawInClear(key, units, recipient);
          }
          return new Request.Done();
        });
  }

  /**
   * Turns a failure into a refusal if nothing was signed. The caller would otherwise repeat the
   * request, and debit the card when its holder has left.
   */
  private <T> T signOrRefuse(
      String serial, String key, @Nullable Long number, CustodialAccounts.Work<T> work)
      throws SiteRefusal, LedgerException, IOException {
    try {
      return funds.withCard(serial, work);
    } catch (IOException e) {
      // A commit that seemed to fail may still store the order.
      boolean isUnsigned =
          e instanceof CustodialAccount.NotSignedException
              || (!(e.getCause() instanceof LedgerException)
                  && site.accounts().isProvablyUnsigned(serial, key, number));
      if (isUnsigned) {
        throw CardFunds.notSigned(e);
      }
      throw e;
    }
  }

  private String serial(String typed) {
    return CardCode.of(site.keys(), typed).serial();
  }
}

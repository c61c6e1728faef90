package io.meshpay.site.accounts.card;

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
    String serial = site.cards().register(request.card()).serial();
    String key = "pay-out-card:" + serial + ":" + request.key();
    // With the recipient in the order's id, a repeat cannot confirm a payout to another account.
    String requestId = key + ":" + request.recipient();
    return site.requests()
        .unlessRefused(
            attempt(serial, request.attempt(), request.key()),
            () ->
                signOrRefuse(
                    serial,
                    requestId,
                    null,
                    account -> payOut(account, serial, key, requestId, request)));
  }

  private MovedBalance payOut(
      CustodialAccount account,
      String serial,
      String key,
      String requestId,
      DeskCardRequest.Holder.CardPayout request)
      throws SiteRefusal, LedgerException, IOException {
    Order order = account.find(account.orderId(requestId));
    boolean isRepeat = order != null;
    if (order == null) {
      VisitorWithdrawals.requirePayable(site, request.recipient());
      authorizeHolder(
          attempt(serial, request.attempt(), request.key()),
          site.cards().usable(serial),
          request.stubCode(),
          request.pin());
      long units = wholeBalance(account);
      site.cards().record(key, HOLDER, "pay-out-card", serial, units);
      order = account.withdraw(requestId, units, request.recipient());
    }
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
                key, site.cards().usable(code.serial()), request.stubCode(), request.pin());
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
    String key = "move-card:" + serial + ":" + requestKey;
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
          authorization.check(site.cards().usable(serial));
          if (wallet.equals(account.address()) || !site.isVisitor(wallet)) {
            throw new SiteRefusal(
                "NOT_A_VISITOR", "this is not the address of a visitor's wallet; scan the wallet");
          }
          long units = wholeBalance(account);
          site.cards().record(key, caller, "move-card", serial, units);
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
    String key = "withdraw-card:%s:%d:%d:%s".formatted(serial, number, units, recipient);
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
            var _ = site.cards().usable(serial);
            funds.requireBalance(account, units);
            site.cards().record(key, caller, "withdraw-card", serial, units);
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

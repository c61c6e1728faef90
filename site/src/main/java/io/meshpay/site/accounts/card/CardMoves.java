package io.meshpay.site.accounts.card;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.CardCode;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialAccounts;
import io.meshpay.site.accounts.custody.CustodialCard;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.MovedBalance;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes money off a card other than at a stall. Every till sees a card's code and PIN, so this
 * needs a cashier or the stub code. Each move is in the action log before its order is signed,
 * because the gateway finishes an interrupted order by itself.
 *
 * @param gateways the accounts of the committee's gateways
 */
public record CardMoves(Custody site, CardFunds funds, Supplier<List<PublicKey>> gateways) {
  private static final String HOLDER = "holder";

  @FunctionalInterface
  private interface Authorization {
    void check(CustodialCard card) throws SiteRefusal, LedgerException;
  }

  MovedBalance moveForHolder(DeskCardRequest.Holder.CardMove request)
      throws SiteRefusal, LedgerException, IOException {
    String serial = site.cards().register(request.card()).serial();
    String stubCode = request.stubCode();
    String pin = Objects.requireNonNullElse(request.pin(), "");
    Authorization authorization =
        card -> {
          site.cards().checkStubCode(card, HOLDER, stubCode);
          site.cards().checkPin(card, HOLDER, pin);
        };
    Requests.Key attempt =
        request.attempt() == null
            ? null
            : Requests.Key.of(
                "move-attempt:" + serial + ":" + request.attempt(), HOLDER, request.key());
    return site.ledger()
        .requests()
        .unlessRefused(
            attempt, () -> move(request.key(), serial, request.address(), HOLDER, authorization));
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
          if (wallet.equals(account.address()) || !isVisitor(wallet)) {
            throw new SiteRefusal(
                "NOT_A_VISITOR", "this is not the address of a visitor's wallet; scan the wallet");
          }
          long units = account.balanceUnits();
          if (units == 0) {
            throw new SiteRefusal("CARD_EMPTY", "there is no money on this card");
          }
          site.cards().record(key, caller, "move-card", serial, units);
          return new MovedBalance(account.transfer(orderId, caller, wallet, units).amount(), false);
        });
  }

  private boolean isVisitor(PublicKey account) {
    return funds.stallOf(account) == null
        && !account.equals(site.feeAccount())
        && !gateways.get().contains(account);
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

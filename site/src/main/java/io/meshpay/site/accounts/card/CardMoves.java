package io.meshpay.site.accounts.card;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.CardCode;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialAccounts;
import io.meshpay.site.accounts.custody.CustodialCard;
import io.meshpay.site.accounts.custody.Custody;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes money off a card other than at a stall. Every till sees a card's code and PIN, so this
 * needs a cashier or the stub code. Each move is in the action log before its order is signed,
 * because the gateway finishes an interrupted order by itself.
 *
 * @param gateways the accounts of the committee's gateways
 */
record CardMoves(Custody site, CardFunds funds, Supplier<List<PublicKey>> gateways) {
  private static final String HOLDER = "holder";

  /** Only the desk pays such a withdrawal, and it names no person. */
  private static final Pattern CASH = Pattern.compile("cash:[0-9a-f]{32}");

  @FunctionalInterface
  private interface Authorization {
    void check(CustodialCard card) throws SiteRefusal, LedgerException;
  }

  ObjectNode moveForHolder(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    String serial = site.cards().register(request.text("card")).serial();
    String stubCode = request.text("stubCode");
    String pin = request.textOrEmpty("pin");
    return move(
        request,
        serial,
        HOLDER,
        card -> {
          site.cards().checkStubCode(card, HOLDER, stubCode);
          site.cards().checkPin(card, HOLDER, pin);
        });
  }

  ObjectNode moveAtDesk(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    return move(request, serial(request), request.caller(), _ -> {});
  }

  private ObjectNode move(
      SiteRequest request, String serial, String caller, Authorization authorization)
      throws SiteRefusal, LedgerException, IOException {
    String key = "move-card:" + serial + ":" + request.key();
    PublicKey wallet = request.address("address");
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
            return moved(earlier, true);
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
          return moved(account.transfer(orderId, caller, wallet, units), false);
        });
  }

  private boolean isVisitor(PublicKey account) {
    return funds.stallOf(account) == null
        && !account.equals(site.feeAccount())
        && !gateways.get().contains(account);
  }

  private static ObjectNode moved(Order order, boolean isRepeat) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("units", Long.toString(order.amount()))
        .put("repeated", isRepeat);
  }

  /**
   * Makes the withdrawal that the desk then pays like a wallet's. Its idempotency key is its
   * sequence number, so two cashiers who have read the same balance withdraw it once.
   */
  ObjectNode withdraw(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    String serial = serial(request);
    long number = request.units("sequenceNumber");
    long units = request.positiveUnits("units");
    String recipient = request.text("recipient");
    if (!CASH.matcher(recipient).matches()) {
      throw new IllegalArgumentException("recipient must be cash: and 32 hexadecimal digits");
    }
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
            site.cards().record(key, request.caller(), "withdraw-card", serial, units);
            var _ = account.withdrawInClear(key, units, recipient);
          }
          return JsonNodeFactory.instance.objectNode();
        });
  }

  /**
   * Turns a failure into a refusal if nothing was signed. The caller would otherwise repeat the
   * request, and debit the card when its holder has left.
   */
  private ObjectNode signOrRefuse(
      String serial, String key, @Nullable Long number, CustodialAccounts.Work<ObjectNode> work)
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

  private String serial(SiteRequest request) {
    return CardCode.of(site.keys(), request.text("serial")).serial();
  }
}

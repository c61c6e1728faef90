package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.desk.DeskRefusal.Code;
import io.meshpay.site.desk.GatewayClient.Withdrawal;
import io.meshpay.site.desk.Operation.Kind;
import io.meshpay.site.forwarding.GatewayConnection.Reply;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A blocking client for the gateway's card operations under {@code /desk/}. Thread-safe. */
record CardClient(GatewayClient gateway) {
  private static final String PENDING = "pending";

  /** Describes a card. Without a quorum, it has no balance, so that it can still be blocked. */
  ObjectNode find(Cashier cashier, CardHolder holder) throws DeskRefusal, GatewayException {
    ObjectNode card;
    try {
      card = call("card", cashier.name(), holder.toLookup());
    } catch (GatewayException _) {
      card = call("card", cashier.name(), holder.toLookup().put("withoutBalance", true));
    }
    requireToken(card, cashier.token());
    return card;
  }

  /** Refuses an operation unless the visitor owns its card. Blocking needs no proof. */
  void authorize(Operation operation, CardHolder holder) throws DeskRefusal, GatewayException {
    JsonNode card =
        call("card", operation.cashier(), holder.toLookup().put("withoutBalance", true));
    requireToken(card, operation.token());
    boolean isOwner =
        holder.owns(text(card, "state").equals("active"), card.required("hasPin").asBoolean());
    if (!text(card, "serial").equals(operation.serial())
        || !(isOwner || operation.kind() == Kind.CARD_BLOCK)) {
      throw new DeskRefusal(
          Code.HOLDER_UNPROVEN,
          "this needs the unblocked card with its PIN, the code on its stub, or its recipient id");
    }
    if (operation.kind().drawerSign != 0) {
      requireAccount(card, operation);
    }
  }

  /** Refuses a top-up that the card could not spend. */
  void checkTopUp(Operation topUp) throws DeskRefusal, GatewayException {
    JsonNode card = call("card-address", topUp.cashier(), about(topUp));
    requireToken(card, topUp.token());
    requireAccount(card, topUp);
  }

  /**
   * Has the card make the withdrawal that a cash-out or a correction pays, and waits until it has
   * ended. The sequence number is its idempotency key: if the card has used that number, for
   * whatever order, nothing happens.
   */
  void withdraw(Operation payout, String recipient) throws DeskRefusal, GatewayException {
    // Once the withdrawal exists, it may have been claimed, so only the ledger may refuse it.
    if (statusesOf(payout).stream().anyMatch(Predicate.not(PENDING::equals))) {
      return;
    }
    var _ =
        call(
            "card-withdraw",
            payout.cashier(),
            about(payout)
                .put("sequenceNumber", Long.toString(payout.sequenceNumber()))
                .put("units", Long.toString(payout.amount()))
                .put("recipient", recipient));
    if (!GatewayClient.await(() -> !statusesOf(payout).contains(PENDING))) {
      throw new GatewayException(
          "the authorities have not acknowledged a card's withdrawal; check the network", null);
    }
  }

  private List<String> statusesOf(Operation payout) throws GatewayException {
    return gateway.withdrawalsOf(payout.address()).stream()
        .filter(each -> each.sequenceNumber() == payout.sequenceNumber())
        .map(Withdrawal::status)
        .toList();
  }

  /**
   * Carries out a change of a card, once for its key.
   *
   * @param secret the new PIN, or the code of the new card
   */
  void change(Operation change, String secret) throws DeskRefusal, GatewayException {
    ObjectNode body = about(change).put("key", change.key());
    String cashier = change.cashier();
    var _ =
        switch (change.kind()) {
          case CARD_PIN -> call("card-pin", cashier, body.put("pin", secret));
          case CARD_BLOCK -> call("card-block", cashier, body);
          case CARD_UNBLOCK -> call("card-unblock", cashier, body);
          case CARD_REPLACE -> call("card-replace", cashier, body.put("newCard", secret));
          case CARD_MOVE -> call("card-move", cashier, body.put("address", change.address()));
          default -> throw new IllegalArgumentException(change.kind() + " changes no card");
        };
  }

  private static ObjectNode about(Operation operation) {
    return Output.object().put("serial", operation.serial());
  }

  private static void requireToken(JsonNode card, Token token) throws DeskRefusal {
    if (!text(card, "token").equals(token.symbol())) {
      throw new DeskRefusal(
          Code.OTHER_CURRENCY, "cards hold " + text(card, "token") + "; ask another cashier");
    }
  }

  private static void requireAccount(JsonNode card, Operation operation) throws DeskRefusal {
    if (!text(card, "address").equals(operation.address())) {
      throw new DeskRefusal(Code.UNKNOWN_CARD, "this card has another address; scan it again");
    }
  }

  private static String text(JsonNode json, String field) {
    return json.required(field).asString();
  }

  private ObjectNode call(String name, String cashier, ObjectNode body)
      throws DeskRefusal, GatewayException {
    try {
      Reply reply = gateway.connection().call("/desk/" + name, cashier, body.toString());
      JsonNode json = reply.json();
      return switch (reply.status()) {
        case 200 -> (ObjectNode) json;
        case 400, 409 -> throw DeskRefusal.ofCard(text(json, "code"), text(json, "message"));
        default -> throw gateway.connection().unexpected(reply);
      };
    } catch (IOException e) {
      throw new GatewayException(String.valueOf(e.getMessage()), e);
    }
  }
}

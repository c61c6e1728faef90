package io.meshpay.site.desk;

import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One card behind the {@code /desk/} operations of a {@link FakeGateway}. */
final class FakeCard {
  static final String SERIAL = "123456789012";
  static final String CODE = SERIAL + "7".repeat(32);
  static final String STUB_CODE = "5550001111";
  static final String ADDRESS = TestNode.address(3);

  volatile String pin = "";
  volatile boolean isBlocked;
  volatile boolean hasQuorum = true;
  final AtomicLong nextSequenceNumber = new AtomicLong();

  /** The status in which the ledger shows a new withdrawal. */
  volatile String withdrawalStatus = "payable";

  /** Fills in the response, and returns the HTTP status. */
  int serve(FakeGateway gateway, String operation, JsonNode request, ObjectNode response) {
    String refusal = "";
    if (operation.equals("card")) {
      if (!request.path("pin").asString(pin).equals(pin)) {
        refusal = "WRONG_PIN";
      } else if (!request.path("stubCode").asString(STUB_CODE).equals(STUB_CODE)) {
        refusal = "WRONG_STUB_CODE";
      }
    } else if (operation.equals("card-pin")) {
      pin = request.path("pin").asString();
    } else if (operation.endsWith("block")) {
      isBlocked = operation.equals("card-block");
    } else if (isBlocked) {
      refusal = "CARD_BLOCKED";
    } else if (!hasQuorum) {
      refusal = "NOT_SIGNED";
    } else if (request.path("sequenceNumber").asLong(-1) == nextSequenceNumber.get()) {
      gateway
          .withdraw(
              ADDRESS,
              nextSequenceNumber.getAndIncrement(),
              request.path("recipient").asString(),
              withdrawalStatus)
          .put("amount", TestNode.USD.format(request.path("units").asLong()));
    }
    if (!refusal.isEmpty()) {
      response.put("code", refusal).put("message", "refused");
      return 409;
    }
    response
        .put("serial", SERIAL)
        .put("address", ADDRESS)
        .put("token", "USD")
        .put("state", isBlocked ? "blocked" : "active")
        .put("hasPin", !pin.isEmpty());
    return 200;
  }
}

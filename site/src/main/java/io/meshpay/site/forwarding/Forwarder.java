package io.meshpay.site.forwarding;

import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.forwarding.GatewayConnection.Reply;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Forwards a page's request to an operation under the gateway's {@code /till/}. Thread-safe. */
final class Forwarder {
  private static final int TURNS_MAX = 4;

  private final GatewayConnection gateway;
  private final Semaphore turns = new Semaphore(TURNS_MAX, /* fair= */ true);

  Forwarder(GatewayConnection gateway) {
    this.gateway = gateway;
  }

  /** Returns the result, or throws the gateway's refusal. */
  JsonNode forward(String operation, String login, String body) throws ApiRefusal, IOException {
    Reply reply = gateway.call("/till/" + operation, login, body);
    JsonNode json = reply.json();
    return switch (reply.status()) {
      case 200 -> json;
      case 401 -> throw ApiRefusal.unauthorized();
      case 400, 409 ->
          throw new ApiRefusal(
              reply.status(), json.path("code").asString(""), json.path("message").asString(""));
      default -> throw gateway.unexpected(reply);
    };
  }

  /**
   * Forwards a request that any phone could have sent. These take turns at a few slots, which
   * leaves the rest of the gateway's to working tills.
   */
  JsonNode forwardInTurn(String operation, String login, String body)
      throws ApiRefusal, IOException, InterruptedException {
    if (!turns.tryAcquire(GatewayConnection.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new ApiRefusal(
          429, "OVERLOADED", "too many requests are waiting; repeat this one later");
    }
    try {
      return forward(operation, login, body);
    } finally {
      turns.release();
    }
  }
}

package io.meshpay.site.forwarding;

import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.forwarding.GatewayConnection.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Forwards a page's request to an operation of the gateway. Thread-safe. */
public final class Forwarder {
  private static final int TURNS_MAX = 4;

  private final GatewayConnection gateway;
  private final String api;
  private final Duration usualTimeout;
  private final Semaphore turns = new Semaphore(TURNS_MAX, /* fair= */ true);

  /**
   * @param api the first segment of the path at the gateway
   */
  public Forwarder(GatewayConnection gateway, String api) {
    this(gateway, api, GatewayConnection.TIMEOUT);
  }

  public Forwarder(GatewayConnection gateway, String api, Duration usualTimeout) {
    this.usualTimeout = usualTimeout;
    this.api = api;
    this.gateway = gateway;
  }

  /** Returns the result, or throws the gateway's refusal. */
  public JsonNode forward(String operation, String caller, String body)
      throws ApiRefusal, IOException {
    return forward(operation, caller, body, usualTimeout);
  }

  public JsonNode forward(String operation, String caller, String body, Duration timeout)
      throws ApiRefusal, IOException {
    Reply reply = gateway.call("/" + api + "/" + operation, caller, body, timeout);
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

  /** Sends a request of the node's own, on behalf of a caller. */
  public JsonNode call(Request<?> request, String caller, Duration timeout)
      throws ApiRefusal, IOException {
    String operation = new Operation(request.getClass()).name();
    return forward(operation, caller, SiteJson.write(request), timeout);
  }

  /** Returns a request with a field that the node sets, whatever the page has sent. */
  public static String withField(String body, String field, Function<JsonNode, JsonNode> value)
      throws ApiRefusal {
    try {
      if (JsonMapper.shared()
              .reader()
              .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .readTree(body)
          instanceof ObjectNode request) {
        return request.set(field, value.apply(request)).toString();
      }
    } catch (JacksonException _) {
      // Reported below, like JSON that is not an object.
    }
    throw ApiRefusal.invalid("the request body must be a JSON object");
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

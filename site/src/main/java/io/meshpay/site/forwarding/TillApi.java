package io.meshpay.site.forwarding;

import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.ApiServer;
import io.meshpay.site.api.ApiServer.Call;
import io.meshpay.site.api.LoginCodes;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Forwards {@code POST /api/till/*} to the gateway, which alone decides whether a login is valid.
 *
 * <p>Any phone can send a made-up login, so there are two queues. Logins that the gateway has
 * accepted before are limited one by one. All others are limited by source address and take turns
 * at a few slots, so they crowd out working tills neither here nor at the gateway.
 */
public final class TillApi implements AutoCloseable {
  private static final List<String> OPERATIONS =
      List.of(
          "login", "refund", "basket", "return", "card", "card-pay", "card-sale", "cancel-sale");
  private static final Pattern LOGIN_CODE = Pattern.compile("[0-9a-f]{32}");

  /** A basket of 50 lines fits. The gateway has the same limit. */
  private static final int BODY_BYTES_MAX = 16 << 10;

  private static final int CONFIRMED_LOGINS_MAX = 10_000;

  private final Forwarder forwarder;
  private final ApiServer confirmed;
  private final ApiServer unconfirmed;

  /** The hashes of the logins that the gateway has accepted, least recently used first. */
  private final SequencedSet<String> confirmedLogins = new LinkedHashSet<>();

  public TillApi(GatewayConnection gateway, MeterRegistry registry) {
    forwarder = new Forwarder(gateway);
    confirmed =
        new ApiServer(
            "till", OPERATIONS, BODY_BYTES_MAX, LoginCodes::hash, this::forward, registry);
    unconfirmed =
        new ApiServer(
            "till", OPERATIONS, BODY_BYTES_MAX, _ -> null, this::forwardUnconfirmed, registry);
  }

  /** Serves a request. Call it on the event loop, before the body is read. */
  public void serve(HttpServerRequest request) {
    if (isConfirmed(ApiServer.loginCodeOf(request))) {
      confirmed.serve(request);
    } else {
      String source = NodeHttpServer.source(request);
      unconfirmed.serve(request, code -> LOGIN_CODE.matcher(code).matches() ? source : null);
    }
  }

  private JsonNode forwardUnconfirmed(Call call)
      throws ApiRefusal, IOException, InterruptedException {
    JsonNode result = forwarder.forwardInTurn(call.operation(), call.loginCode(), call.body());
    confirm(call.loginCode());
    return result;
  }

  private JsonNode forward(Call call) throws ApiRefusal, IOException {
    try {
      JsonNode result = forwarder.forward(call.operation(), call.loginCode(), call.body());
      confirm(call.loginCode());
      return result;
    } catch (ApiRefusal e) {
      if (e.status() == 401) {
        forget(call.loginCode());
      }
      throw e;
    }
  }

  private synchronized boolean isConfirmed(String code) {
    return confirmedLogins.contains(LoginCodes.hash(code));
  }

  private synchronized void confirm(String code) {
    confirmedLogins.addLast(LoginCodes.hash(code));
    if (confirmedLogins.size() > CONFIRMED_LOGINS_MAX) {
      confirmedLogins.removeFirst();
    }
  }

  private synchronized void forget(String code) {
    confirmedLogins.remove(LoginCodes.hash(code));
  }

  /** Lets running requests finish. The connection stays open. */
  @Override
  public void close() {
    unconfirmed.close();
    confirmed.close();
  }
}

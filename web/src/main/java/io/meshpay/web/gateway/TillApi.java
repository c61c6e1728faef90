package io.meshpay.web.gateway;

import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.web.api.ApiRefusal;
import io.meshpay.web.api.ApiServer;
import io.meshpay.web.api.ApiServer.Call;
import io.meshpay.web.api.LoginCodes;
import io.meshpay.web.gateway.GatewayConnection.Reply;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
  private static final int UNCONFIRMED_AT_GATEWAY_MAX = 4;
  private static final List<String> OPERATIONS = List.of("login", "refund");
  private static final Pattern LOGIN_CODE = Pattern.compile("[0-9a-f]{32}");
  private static final int BODY_BYTES_MAX = 1_024;
  private static final int CONFIRMED_LOGINS_MAX = 10_000;

  private final GatewayConnection gateway;
  private final ApiServer confirmed;
  private final ApiServer unconfirmed;
  private final Semaphore turns = new Semaphore(UNCONFIRMED_AT_GATEWAY_MAX, /* fair= */ true);

  /** The hashes of the logins that the gateway has accepted, least recently used first. */
  private final SequencedSet<String> confirmedLogins = new LinkedHashSet<>();

  public TillApi(GatewayConnection gateway, MeterRegistry registry) {
    this.gateway = gateway;
    confirmed =
        new ApiServer(
            "till", OPERATIONS, BODY_BYTES_MAX, LoginCodes::hash, this::forward, registry);
    unconfirmed =
        new ApiServer("till", OPERATIONS, BODY_BYTES_MAX, _ -> null, this::forwardInTurn, registry);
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

  private JsonNode forwardInTurn(Call call) throws ApiRefusal, IOException, InterruptedException {
    if (!turns.tryAcquire(GatewayConnection.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new ApiRefusal(429, "OVERLOADED", "too many logins are waiting; repeat this one later");
    }
    try {
      return forward(call);
    } finally {
      turns.release();
    }
  }

  private JsonNode forward(Call call) throws ApiRefusal, IOException {
    Reply reply = gateway.call("/till/" + call.operation(), call.loginCode(), call.body());
    JsonNode body = reply.json();
    return switch (reply.status()) {
      case 200 -> {
        confirm(call.loginCode());
        yield body;
      }
      case 401 -> {
        forget(call.loginCode());
        throw ApiRefusal.unauthorized();
      }
      case 400, 409 ->
          throw new ApiRefusal(
              reply.status(), body.path("code").asString(""), body.path("message").asString(""));
      default -> throw gateway.unexpected(reply);
    };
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

package io.meshpay.site.forwarding;

import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.ApiServer;
import io.meshpay.site.api.ApiServer.Call;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.Operations;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Forwards the requests of tills or of staff to the gateway or the desk's node, which alone decides
 * whether a login is valid.
 *
 * <p>Any phone can send a made-up login, so there are two queues. Logins that the gateway has
 * accepted before are limited one by one. All others are limited by source address and take turns
 * at a few slots, so they crowd out working logins neither here nor at the gateway.
 */
public final class LoginApi implements AutoCloseable {
  private static final Pattern LOGIN_CODE = Pattern.compile("[0-9a-f]{32}");

  private static final int CONFIRMED_LOGINS_MAX = 10_000;

  /** A basket of 50 lines fits. */
  private static final int TILL_BODY_BYTES_MAX = 16 << 10;

  /** Prepares an admitted request, and returns the body to forward. */
  @FunctionalInterface
  public interface Preparation {
    String bodyOf(Call call) throws ApiRefusal, IOException;
  }

  private final Forwarder forwarder;
  private final Preparation preparation;
  private volatile @Nullable String problem;
  private final ApiServer confirmed;
  private final ApiServer unconfirmed;

  /** The hashes of the logins that the gateway has accepted, least recently used first. */
  private final SequencedSet<String> confirmedLogins = new LinkedHashSet<>();

  /**
   * @param name the second segment of the path at the node
   */
  public LoginApi(
      String name,
      Collection<String> operations,
      int bodyBytesMax,
      Forwarder forwarder,
      Preparation preparation,
      MeterRegistry registry) {
    this.forwarder = forwarder;
    this.preparation = preparation;
    confirmed =
        new ApiServer(
            name,
            operations,
            bodyBytesMax,
            LoginCodes::hash,
            call -> forward(call, /* isConfirmed= */ true),
            registry);
    // The body is read before admission, so only a known login may send a large one.
    unconfirmed =
        new ApiServer(
            name,
            operations,
            Math.min(bodyBytesMax, TILL_BODY_BYTES_MAX),
            _ -> null,
            call -> forward(call, /* isConfirmed= */ false),
            registry);
  }

  /** Returns the API of tills, {@code /api/till/*}. */
  public static LoginApi ofTills(GatewayConnection gateway, MeterRegistry registry) {
    return new LoginApi(
        "till",
        Operations.forwarded("till").keySet(),
        TILL_BODY_BYTES_MAX,
        new Forwarder(gateway, "till"),
        Call::body,
        registry);
  }

  /** Returns why the API was last unavailable, or null if it has worked since. */
  public @Nullable String problem() {
    return problem;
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

  private JsonNode forward(Call call, boolean isConfirmed)
      throws ApiRefusal, IOException, InterruptedException {
    try {
      String body = preparation.bodyOf(call);
      JsonNode result =
          isConfirmed
              ? forwarder.forward(call.operation(), call.loginCode(), body)
              : forwarder.forwardInTurn(call.operation(), call.loginCode(), body);
      confirm(call.loginCode());
      problem = null;
      return result;
    } catch (IOException e) {
      problem = e.getMessage();
      throw e;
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

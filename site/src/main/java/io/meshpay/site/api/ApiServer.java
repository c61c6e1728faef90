package io.meshpay.site.api;

import io.meshpay.client.command.Output;
import io.meshpay.node.http.RequestBody;
import io.meshpay.node.http.SourceQuota;
import io.meshpay.protocol.file.FailureText;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * The HTTP side of one page's API, {@code POST /api/NAME/OPERATION} with a login code as the bearer
 * token: admission, limits, error responses and the counter {@code meshpay.web.NAME.requests}.
 */
public final class ApiServer implements AutoCloseable {
  public static final int IN_FLIGHT_PER_CALLER_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);
  private static final String BEARER = "Bearer ";
  private static final int IN_FLIGHT_MAX = 256;
  private static final int CLOSE_SECONDS = 5;

  /** Admits requests. It runs on the event loop, so it must be quick. */
  @FunctionalInterface
  public interface Admission {
    /** Returns the name under which this login's requests are limited, or null to answer 401. */
    @Nullable String callerOf(String loginCode) throws IOException;
  }

  /** An admitted request. Its body is not yet parsed. */
  public record Call(String operation, String loginCode, String caller, String body) {}

  /** Runs an admitted request on a virtual thread. */
  @FunctionalInterface
  public interface Dispatcher {
    /**
     * Any exception but {@link ApiRefusal} leaves the outcome unknown, and is answered with 503.
     */
    JsonNode dispatch(Call call) throws Exception;
  }

  /** The labels of the request counter. */
  private enum Result {
    OK,
    REFUSED,
    UNAUTHORIZED,
    OVERLOADED,
    UNAVAILABLE
  }

  private record Response(int status, JsonNode body) {
    static Response error(int status, String code, @Nullable String message) {
      return new Response(status, Output.object().put("code", code).put("message", message));
    }

    static Response of(ApiRefusal refusal) {
      return error(refusal.status(), refusal.code(), refusal.getMessage());
    }

    Result result() {
      return switch (status) {
        case 200 -> Result.OK;
        case 401 -> Result.UNAUTHORIZED;
        case 429 -> Result.OVERLOADED;
        default -> status >= 500 ? Result.UNAVAILABLE : Result.REFUSED;
      };
    }
  }

  private static final Response OVERLOADED =
      Response.error(429, "OVERLOADED", "too many requests are waiting; repeat this one later");
  private static final Response UNAVAILABLE =
      Response.error(
          503,
          "UNAVAILABLE",
          "the outcome is unknown because the gateway, the authorities or the node's disk failed; repeat the same request");

  private final String name;
  private final Set<String> operations;
  private final int bodyBytesMax;
  private final Admission admission;
  private final Dispatcher dispatcher;
  private final MeterRegistry registry;
  private final SourceQuota inFlight = new SourceQuota(IN_FLIGHT_PER_CALLER_MAX, IN_FLIGHT_MAX);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /** Why each failing operation fails. Pages poll, so only a change is logged. */
  private final Map<String, String> loggedFailures = new ConcurrentHashMap<>();

  /**
   * @param name the second segment of the path, such as {@code desk}
   * @param operations the last segments; any other is answered with 404
   */
  public ApiServer(
      String name,
      Collection<String> operations,
      int bodyBytesMax,
      Admission admission,
      Dispatcher dispatcher,
      MeterRegistry registry) {
    this.name = name;
    this.operations = Set.copyOf(operations);
    this.bodyBytesMax = bodyBytesMax;
    this.admission = admission;
    this.dispatcher = dispatcher;
    this.registry = registry;
    // An alert on increase() needs the series to exist before its first event.
    for (String operation : operations) {
      for (Result result : Result.values()) {
        var _ = counter(operation, result);
      }
    }
  }

  /** Serves a request. Call it on the event loop, before the body is read. */
  public void serve(HttpServerRequest request) {
    serve(request, admission);
  }

  /** Like {@link #serve(HttpServerRequest)}, with an admission that depends on the request. */
  public void serve(HttpServerRequest request, Admission admission) {
    serve(request, admission, bodyBytesMax);
  }

  /** Like {@link #serve(HttpServerRequest, Admission)}, with another limit on the body. */
  public void serve(HttpServerRequest request, Admission admission, int bodyBytesMax) {
    String prefix = "/api/" + name + "/";
    String path = String.valueOf(request.path());
    String operation = path.startsWith(prefix) ? path.substring(prefix.length()) : "";
    if (!operations.contains(operation) || !request.method().equals(HttpMethod.POST)) {
      write(
          request,
          Response.error(
              404, "NOT_FOUND", "unknown method or path; use POST " + prefix + "OPERATION"));
      return;
    }
    RequestBody.read(
        request,
        bodyBytesMax,
        body -> admit(request, admission, operation, body.toString(StandardCharsets.UTF_8)),
        () ->
            respond(
                request,
                operation,
                Response.error(
                    413, "INVALID_REQUEST", "the body exceeds " + bodyBytesMax + " bytes")));
  }

  /** Returns the bearer token, or an empty string. */
  public static String loginCodeOf(HttpServerRequest request) {
    String authorization = String.valueOf(request.getHeader("Authorization"));
    return authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : "";
  }

  /** Only a known login gets a slot, and the slots are shared by caller, not by address. */
  private void admit(
      HttpServerRequest request, Admission admission, String operation, String body) {
    String code = loginCodeOf(request);
    String caller;
    try {
      caller = admission.callerOf(code);
    } catch (IOException e) {
      respond(request, operation, unavailable(operation, String.valueOf(e.getMessage()), null));
      return;
    }
    if (caller == null) {
      respond(request, operation, Response.of(ApiRefusal.unauthorized()));
    } else if (threads.isShutdown() || !inFlight.tryAcquire(caller)) {
      respond(request, operation, OVERLOADED);
    } else {
      Context context = Objects.requireNonNull(Vertx.currentContext());
      threads.execute(() -> {
        Response response = handle(new Call(operation, code, caller, body));
        inFlight.release(caller);
        context.runOnContext(_ -> respond(request, operation, response));
      });
    }
  }

  private Response handle(Call call) {
    try {
      JsonNode result = dispatcher.dispatch(call);
      loggedFailures.remove(call.operation());
      return new Response(200, result);
    } catch (ApiRefusal e) {
      return Response.of(e);
    } catch (RuntimeException e) {
      return unavailable(call.operation(), FailureText.describe(e), e);
    } catch (Exception e) {
      return unavailable(call.operation(), String.valueOf(e.getMessage()), null);
    }
  }

  /** The reason names files and addresses, so it goes to the operator and not to the browser. */
  private Response unavailable(String operation, String reason, @Nullable Throwable bug) {
    if (!reason.equals(loggedFailures.put(operation, reason))) {
      LOG.warn("the {} cannot answer \"{}\": {}", name, operation, reason, bug);
    }
    return UNAVAILABLE;
  }

  private void respond(HttpServerRequest request, String operation, Response response) {
    counter(operation, response.result()).increment();
    write(request, response);
  }

  private static void write(HttpServerRequest request, Response response) {
    if (!request.response().closed()) {
      var _ =
          request
              .response()
              .setStatusCode(response.status())
              .putHeader("Content-Type", "application/json")
              .putHeader("Cache-Control", "no-store")
              .end(response.body() + "\n");
    }
  }

  private Counter counter(String operation, Result result) {
    return Counter.builder("meshpay.web." + name + ".requests")
        .description("Requests to the " + name + " API, by operation and result")
        .tag("operation", operation)
        .tag("result", result.name().toLowerCase(Locale.ROOT))
        .register(registry);
  }

  /** Lets running requests finish. The pages repeat any that are cut off. */
  @Override
  public void close() {
    threads.shutdown();
    try {
      var _ = threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

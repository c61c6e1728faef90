package io.meshpay.web.desk;

import io.meshpay.client.command.Output;
import io.meshpay.node.http.SourceQuota;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.web.desk.DeskEndpoints.Endpoint;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The HTTP side of the cash desk, {@code /api/desk/*}: authentication, limits and error responses.
 * {@code docs/web-desk.md} describes the API.
 */
public final class DeskApi implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DeskApi.class);
  private static final String PATH = "/api/desk/";
  private static final String BEARER = "Bearer ";
  private static final int BODY_BYTES_MAX = 1_024;
  private static final int IN_FLIGHT_PER_SOURCE_MAX = 16;
  private static final int IN_FLIGHT_MAX = 256;
  private static final int CLOSE_SECONDS = 5;

  /** The labels of the request counter. */
  private enum Result {
    OK,
    REFUSED,
    UNAUTHORIZED,
    OVERLOADED,
    UNAVAILABLE
  }

  private record Response(int status, Result result, ObjectNode body) {
    static Response error(int status, Result result, String code, @Nullable String message) {
      return new Response(
          status, result, Output.object().put("code", code).put("message", message));
    }
  }

  private final CashierFile cashiers;
  private final GatewayClient gateway;
  private final Desk desk;
  private final DeskEndpoints endpoints;
  private final MeterRegistry registry;
  private final SourceQuota inFlight = new SourceQuota(IN_FLIGHT_PER_SOURCE_MAX, IN_FLIGHT_MAX);

  /** A thread per request, so that a wrong login is refused without waiting for the gateway. */
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private volatile @Nullable String problem;

  private DeskApi(CashierFile cashiers, GatewayClient gateway, Desk desk, MeterRegistry registry) {
    this.cashiers = cashiers;
    this.gateway = gateway;
    this.desk = desk;
    this.registry = registry;
    endpoints = new DeskEndpoints(desk);
    // An alert on increase() needs the series to exist before its first event.
    for (Endpoint endpoint : Endpoint.values()) {
      for (Result result : Result.values()) {
        var _ = counter(endpoint, result);
      }
    }
  }

  /**
   * Opens the desk's journal in the node's directory. Does not contact the gateway.
   *
   * @param gatewayOrigin the origin of the gateway's HTTP API
   * @param tokenFile the file with the gateway's API token
   * @param committee supplies the current committee, because a change can add tokens
   */
  public static DeskApi open(
      Path directory,
      URI gatewayOrigin,
      Path tokenFile,
      Supplier<Committee> committee,
      MeterRegistry registry)
      throws OperatorException, IOException {
    GatewayClient gateway = GatewayClient.open(gatewayOrigin, tokenFile);
    try {
      Desk desk =
          new Desk(
              DeskJournal.open(directory, committee.get()),
              gateway,
              committee,
              System::currentTimeMillis);
      return new DeskApi(new CashierFile(directory, committee), gateway, desk, registry);
    } catch (OperatorException | IOException | RuntimeException e) {
      gateway.close();
      throw e;
    }
  }

  /** Serves a request. Call it on the event loop, before the body is read. */
  public void serve(HttpServerRequest request) {
    Endpoint endpoint =
        Arrays.stream(Endpoint.values())
            .filter(each -> (PATH + each.segment()).equals(request.path()))
            .findFirst()
            .orElse(null);
    if (endpoint == null || !request.method().equals(HttpMethod.POST)) {
      write(
          request,
          Response.error(
              404, Result.REFUSED, "NOT_FOUND", "unknown method or path; see docs/web-desk.md"));
      return;
    }
    Buffer body = Buffer.buffer();
    request.handler(
        part -> {
          if (body.length() <= BODY_BYTES_MAX) {
            body.appendBuffer(part);
          }
        });
    request.endHandler(_ -> admit(request, endpoint, body));
  }

  private void admit(HttpServerRequest request, Endpoint endpoint, Buffer body) {
    String source = request.remoteAddress().hostAddress();
    if (body.length() > BODY_BYTES_MAX) {
      respond(
          request,
          endpoint,
          Response.error(
              413,
              Result.REFUSED,
              "INVALID_REQUEST",
              "the body exceeds " + BODY_BYTES_MAX + " bytes"));
    } else if (threads.isShutdown() || !inFlight.tryAcquire(source)) {
      respond(
          request,
          endpoint,
          Response.error(
              429,
              Result.OVERLOADED,
              "OVERLOADED",
              "too many requests are waiting; repeat this one later"));
    } else {
      Context context = Objects.requireNonNull(Vertx.currentContext());
      String authorization = String.valueOf(request.getHeader("Authorization"));
      threads.execute(
          () -> {
            Response response =
                handle(endpoint, authorization, body.toString(StandardCharsets.UTF_8));
            inFlight.release(source);
            context.runOnContext(_ -> respond(request, endpoint, response));
          });
    }
  }

  private Response handle(Endpoint endpoint, String authorization, String body) {
    try {
      Cashier cashier =
          authorization.startsWith(BEARER)
              ? cashiers.authenticate(authorization.substring(BEARER.length()))
              : null;
      if (cashier == null) {
        return Response.error(
            401,
            Result.UNAUTHORIZED,
            "UNAUTHORIZED",
            "the login is unknown or revoked; ask the operator for a new link");
      }
      ObjectNode result = endpoints.call(endpoint, cashier, body);
      if (endpoint != Endpoint.LOGIN) {
        problem = null;
      }
      return new Response(200, Result.OK, result);
    } catch (DeskEndpoints.InvalidRequest e) {
      return Response.error(400, Result.REFUSED, "INVALID_REQUEST", e.getMessage());
    } catch (DeskRefusal e) {
      return Response.error(409, Result.REFUSED, e.code().name(), e.getMessage());
    } catch (GatewayException | IOException e) {
      return unavailable(String.valueOf(e.getMessage()), null);
    } catch (RuntimeException e) {
      return unavailable(FailureText.describe(e), e);
    }
  }

  /** The reason names files and addresses, so it goes to the operator and not to the browser. */
  private Response unavailable(String reason, @Nullable Throwable bug) {
    if (!reason.equals(problem)) {
      LOG.warn("the cash desk is unavailable: {}", reason, bug);
    }
    problem = reason;
    return Response.error(
        503,
        Result.UNAVAILABLE,
        "UNAVAILABLE",
        "the outcome is unknown because the gateway or the node's disk failed; repeat the same request");
  }

  private void respond(HttpServerRequest request, Endpoint endpoint, Response response) {
    counter(endpoint, response.result()).increment();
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

  private Counter counter(Endpoint endpoint, Result result) {
    return Counter.builder("meshpay.web.desk.requests")
        .description("Requests to the desk API, by operation and result")
        .tag("operation", endpoint.segment())
        .tag("result", result.name().toLowerCase(Locale.ROOT))
        .register(registry);
  }

  /** Returns why the desk was last unavailable, or null if it has worked since. */
  public @Nullable String problem() {
    return problem;
  }

  /** Lets running requests finish. Cashiers repeat any that are cut off. */
  @Override
  public void close() {
    threads.shutdown();
    try {
      var _ = threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    gateway.close();
    try {
      desk.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

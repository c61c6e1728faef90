package io.meshpay.web.desk;

import io.meshpay.command.Output;
import io.meshpay.node.http.RequestBody;
import io.meshpay.node.http.SourceQuota;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.web.desk.DeskEndpoints.Endpoint;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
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
  static final int IN_FLIGHT_PER_CASHIER_MAX = 16;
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

  private static final Response TOO_LARGE =
      Response.error(
          413, Result.REFUSED, "INVALID_REQUEST", "the body exceeds " + BODY_BYTES_MAX + " bytes");
  private static final Response UNAUTHORIZED =
      Response.error(
          401,
          Result.UNAUTHORIZED,
          "UNAUTHORIZED",
          "the login is unknown or revoked; ask the operator for a new link");
  private static final Response OVERLOADED =
      Response.error(
          429,
          Result.OVERLOADED,
          "OVERLOADED",
          "too many requests are waiting; repeat this one later");
  private static final Response UNAVAILABLE =
      Response.error(
          503,
          Result.UNAVAILABLE,
          "UNAVAILABLE",
          "the outcome is unknown because the gateway or the node's disk failed; repeat the same request");

  private final CashierFile cashiers;
  private final GatewayClient gateway;

  /** Both are null if the journal is unusable. */
  private final @Nullable Desk desk;

  private final @Nullable DeskEndpoints endpoints;
  private final MeterRegistry registry;
  private final SourceQuota inFlight = new SourceQuota(IN_FLIGHT_PER_CASHIER_MAX, IN_FLIGHT_MAX);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private volatile @Nullable String problem;

  private DeskApi(
      CashierFile cashiers, GatewayClient gateway, @Nullable Desk desk, MeterRegistry registry) {
    this.cashiers = cashiers;
    this.gateway = gateway;
    this.desk = desk;
    this.registry = registry;
    endpoints = desk == null ? null : new DeskEndpoints(desk, gateway);
    // An alert on increase() needs the series to exist before its first event.
    for (Endpoint endpoint : Endpoint.values()) {
      for (Result result : Result.values()) {
        var _ = counter(endpoint, result);
      }
    }
  }

  /**
   * Opens the desk's journal in the node's directory. Does not contact the gateway. If the journal
   * is unusable, the desk answers 503, so that the node can still relay payments.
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
    CashierFile cashiers = new CashierFile(directory, committee);
    try {
      DeskJournal journal = DeskJournal.open(directory, committee.get());
      Desk desk = new Desk(journal, gateway, committee, System::currentTimeMillis);
      return new DeskApi(cashiers, gateway, desk, registry);
    } catch (OperatorException | IOException e) {
      if (e instanceof OperatorException refusal && !refusal.isConfiguration()) {
        gateway.close(); // Another node runs in this directory.
        throw e;
      }
      DeskApi closed = new DeskApi(cashiers, gateway, null, registry);
      closed.problem = FailureText.describe(e);
      LOG.error("the cash desk is off until the web node is restarted: {}", closed.problem);
      return closed;
    } catch (RuntimeException e) {
      gateway.close();
      throw e;
    }
  }

  /** Checks that a node could use the journal in this directory. Changes nothing. */
  public static void checkJournal(Path directory, Committee committee)
      throws OperatorException, IOException {
    var _ = DeskJournal.read(directory, committee);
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
    RequestBody.read(
        request,
        BODY_BYTES_MAX,
        body -> admit(request, endpoint, body.toString(StandardCharsets.UTF_8)),
        () -> respond(request, endpoint, TOO_LARGE));
  }

  /** Only a known login gets a slot, and the slots are shared by cashier, not by address. */
  private void admit(HttpServerRequest request, Endpoint endpoint, String body) {
    String authorization = String.valueOf(request.getHeader("Authorization"));
    String code = authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : "";
    String name;
    try {
      name = cashiers.recognise(code);
    } catch (IOException e) {
      respond(request, endpoint, unavailable(String.valueOf(e.getMessage()), null));
      return;
    }
    DeskEndpoints open = endpoints;
    if (name == null) {
      respond(request, endpoint, UNAUTHORIZED);
    } else if (open == null) {
      respond(request, endpoint, UNAVAILABLE);
    } else if (threads.isShutdown() || !inFlight.tryAcquire(name)) {
      respond(request, endpoint, OVERLOADED);
    } else {
      Context context = Objects.requireNonNull(Vertx.currentContext());
      threads.execute(
          () -> {
            Response response = handle(open, endpoint, code, body);
            inFlight.release(name);
            context.runOnContext(_ -> respond(request, endpoint, response));
          });
    }
  }

  private Cashier authenticate(String code) throws DeskEndpoints.UnknownLogin, IOException {
    Cashier cashier = cashiers.authenticate(code);
    if (cashier == null) {
      throw new DeskEndpoints.UnknownLogin();
    }
    return cashier;
  }

  private Response handle(DeskEndpoints open, Endpoint endpoint, String code, String body) {
    try {
      ObjectNode result = open.call(endpoint, () -> authenticate(code), body);
      if (endpoint != Endpoint.LOGIN) {
        problem = null;
      }
      return new Response(200, Result.OK, result);
    } catch (DeskEndpoints.UnknownLogin _) {
      return UNAUTHORIZED;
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
    return UNAVAILABLE;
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
      if (desk != null) {
        desk.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

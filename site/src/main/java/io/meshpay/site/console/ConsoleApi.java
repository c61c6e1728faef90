package io.meshpay.site.console;

import io.meshpay.command.Output;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.ApiServer;
import io.meshpay.site.forwarding.GatewayConnection;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The API of the console, {@code /api/console/*}. It authenticates organisers, answers the node's
 * own operations and forwards the others to the gateway. See {@code docs/reference/site-api.md}.
 */
public final class ConsoleApi implements AutoCloseable {
  private static final int BODY_BYTES_MAX = 4_096;

  /** The gateway answers these from memory or with one transaction. */
  private static final List<String> QUICK =
      List.of(
          "stalls",
          "add-stall",
          "edit-stall",
          "revoke-stall",
          "price-list",
          "edit-product",
          "add-terminal",
          "revoke-terminal",
          "end-sales",
          "confirm-restore",
          "sales",
          "products",
          "money",
          "balance");

  /** These read or pay every stall, or write a file. */
  private static final List<String> SLOW =
      List.of(
          "export",
          "payouts",
          "settle",
          "bank-file",
          "bank-paid",
          "pay-cash",
          "hold-release",
          "hold-paid",
          "statement",
          "final-report");

  /** Shorter than the page's timeout. */
  private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(55);

  private final GatewayConnection gateway;
  private final Map<String, ConsoleOperation> operations;
  private final NodeActionLog log;
  private final ApiServer server;

  /**
   * @param directory the node's directory, with {@link OrganiserFile#NAME} and the action log
   * @param gateway a connection with the console scope, which {@link #close} closes
   * @param local the operations that the node answers itself, by name
   */
  public ConsoleApi(
      Path directory,
      GatewayConnection gateway,
      Map<String, ConsoleOperation> local,
      MeterRegistry registry) {
    this.gateway = gateway;
    log = new NodeActionLog(directory, InstantSource.system());
    Map<String, ConsoleOperation> all = new HashMap<>(local);
    all.put("login", request -> Output.object().put("organiser", request.organiser()));
    all.put("actions", new MergedActions(forwarded(GatewayConnection.TIMEOUT)));
    QUICK.forEach(name -> all.put(name, forwarded(GatewayConnection.TIMEOUT)));
    SLOW.forEach(name -> all.put(name, forwarded(SLOW_TIMEOUT)));
    operations = Map.copyOf(all);
    server =
        new ApiServer(
            "console",
            operations.keySet(),
            BODY_BYTES_MAX,
            OrganiserFile.logins(directory)::nameOf,
            this::dispatch,
            registry);
  }

  /** Serves a request. Call it on the event loop, before the body is read. */
  public void serve(HttpServerRequest request) {
    server.serve(request);
  }

  private JsonNode dispatch(ApiServer.Call call) throws Exception {
    return Objects.requireNonNull(operations.get(call.operation()))
        .call(new ConsoleRequest(call.operation(), call.caller(), call.body(), log));
  }

  private ConsoleOperation forwarded(Duration timeout) {
    return request -> forward(request, timeout);
  }

  private ObjectNode forward(ConsoleRequest request, Duration timeout)
      throws ApiRefusal, IOException {
    GatewayConnection.Reply reply =
        gateway.call(
            "/console/" + request.operation(), request.organiser(), request.body(), timeout);
    JsonNode body = reply.json();
    if (reply.status() == 200 && body instanceof ObjectNode result) {
      return result;
    }
    // Only these two say that nothing changed. A 401 concerns the node, not the organiser's login.
    if (reply.status() == 400 || reply.status() == 409) {
      throw new ApiRefusal(
          reply.status(), body.path("code").asString(""), body.path("message").asString(""));
    }
    throw gateway.unexpected(reply);
  }

  @Override
  public void close() {
    server.close();
    gateway.close();
  }
}

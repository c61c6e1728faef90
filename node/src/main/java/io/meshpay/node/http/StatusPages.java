package io.meshpay.node.http;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The read-only HTTP monitoring endpoints of a node. {@link StatusAccess} decides who may read
 * them.
 *
 * <ul>
 *   <li>{@code /health}: 200 while the process is alive and has not failed;
 *   <li>{@code /ready}: 200 while the node is serving, otherwise 503 with the reason;
 *   <li>{@code /status}: one JSON object;
 *   <li>{@code /metrics}: Prometheus metrics;
 *   <li>{@code /docs/}: the {@link Manual}.
 * </ul>
 */
public final class StatusPages {
  private static final String REQUIRE = "require=";
  private static final String JSON = "application/json";
  private static final Set<HttpMethod> SERVED = Set.of(HttpMethod.GET, HttpMethod.HEAD);
  private static final Set<String> PATHS = Set.of("/health", "/ready", "/status", "/metrics");

  /** IMF-fixdate (RFC 9110, section 5.6.7). */
  private static final DateTimeFormatter HTTP_DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  private final Manual manual = Manual.installed();
  private final Supplier<NodeHealth> health;
  private final Supplier<Future<ObjectNode>> status;
  private final Function<@Nullable String, Future<PrometheusExposition>> metrics;

  /**
   * @param health called for each probe
   * @param status produces the body of {@code /status}
   * @param metrics produces the body of {@code /metrics} in a format that the Accept header allows
   */
  public StatusPages(
      Supplier<NodeHealth> health,
      Supplier<Future<ObjectNode>> status,
      Function<@Nullable String, Future<PrometheusExposition>> metrics) {
    this.health = health;
    this.status = status;
    this.metrics = metrics;
  }

  /** Returns whether the path is one of the monitoring endpoints. */
  public static boolean has(String path) {
    return PATHS.contains(path) || Manual.has(path);
  }

  /**
   * Responds to a request without the token (RFC 6750, section 3). Probes and runbook links cannot
   * send one, so they get the verdict without its details, and the manual.
   */
  void serveStranger(HttpServerRequest request) {
    if (request.path().equals("/status") || request.path().equals("/metrics")) {
      request.response().putHeader("WWW-Authenticate", "Bearer").putHeader("Connection", "close");
      answer(
          request,
          401,
          error(
              "missing or invalid status token; send the header Authorization: Bearer TOKEN. Unless"
                  + " the server has a tokenFile, \"meshpay mesh key token mesh.key\" prints it"));
    } else {
      serve(request, false);
    }
  }

  /** Responds to a request, with 404 for unknown paths. Runs on an event loop. */
  public void serve(HttpServerRequest request) {
    serve(request, true);
  }

  private void serve(HttpServerRequest request, boolean hasDetails) {
    if (Manual.has(request.path())) {
      manual.serve(request);
      return;
    }
    if (!SERVED.contains(request.method())) {
      request.response().putHeader("Allow", "GET, HEAD").putHeader("Connection", "close");
      answer(request, 405, error("method not allowed: use GET or HEAD"));
      return;
    }
    switch (request.path()) {
      case "/health" -> health(request, hasDetails);
      case "/ready" -> ready(request, hasDetails);
      case "/status" ->
          status
              .get()
              .onSuccess(body -> answer(request, 200, body))
              .onFailure(failure -> fail(request, failure));
      case "/metrics" ->
          metrics
              .apply(request.getHeader("Accept"))
              .onSuccess(made -> answer(request, 200, made.contentType(), made.body()))
              .onFailure(failure -> fail(request, failure));
      case null, default ->
          answer(
              request,
              404,
              error("not found: the endpoints are /metrics, /health, /ready, /status and /docs/"));
    }
  }

  private void health(HttpServerRequest request, boolean hasDetails) {
    NodeHealth now = health.get();
    ObjectNode body = state(now).put("healthy", now.isHealthy());
    answer(request, now.isHealthy() ? 200 : 503, hasDetails ? body : body.retain("healthy"));
  }

  private void ready(HttpServerRequest request, boolean hasDetails) {
    NodeHealth now = health.get();
    ObjectNode body = state(now).put("ready", now.isReady()).setAll(now.surroundings());
    // A probe cannot read the body, so it names a field that must be true as well.
    String query = Objects.requireNonNullElse(request.query(), "");
    boolean isMet =
        !query.startsWith(REQUIRE) || body.path(query.substring(REQUIRE.length())).asBoolean(false);
    answer(request, now.isReady() && isMet ? 200 : 503, hasDetails ? body : body.retain("ready"));
  }

  private static ObjectNode state(NodeHealth now) {
    ObjectNode body = JsonTrees.object().put("state", now.state());
    return now.reason().isEmpty() ? body : body.put("reason", now.reason());
  }

  private static ObjectNode error(String text) {
    return JsonTrees.object().put("error", text);
  }

  private static void fail(HttpServerRequest request, Throwable failure) {
    answer(request, 500, error(failure.toString()));
  }

  private static void answer(HttpServerRequest request, int code, ObjectNode body) {
    answer(request, code, JSON, Buffer.buffer(body.toPrettyString() + "\n"));
  }

  private static void answer(HttpServerRequest request, int code, String type, Buffer body) {
    if (request.response().closed()) {
      return;
    }
    request.response().setStatusCode(code).putHeader("Content-Type", type);
    // "site check" compares the machines' clocks by this header (RFC 9110, section 6.6.1).
    request.response().putHeader("Date", HTTP_DATE.format(Instant.now()));
    // For HEAD requests, Vert.x omits the body but keeps its length.
    var _ = request.response().end(body);
  }
}

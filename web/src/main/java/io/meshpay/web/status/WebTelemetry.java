package io.meshpay.web.status;

import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.http.NodeHealth;
import io.meshpay.node.http.PrometheusExposition;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.node.tls.CertificateStatus;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.relay.RelayStatus;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Supplies the web node's health, readiness, status and Prometheus metrics pages. */
public final class WebTelemetry {
  private final WebConfig config;
  private final Supplier<RelayStatus> relay;
  private final @Nullable Supplier<CertificateStatus> certificate;
  private final long startedNanos = System.nanoTime();
  private volatile boolean isStopping;

  /**
   * @param certificate null for plain HTTP
   */
  public WebTelemetry(
      WebConfig config,
      Supplier<RelayStatus> relay,
      @Nullable Supplier<CertificateStatus> certificate) {
    this.config = config;
    this.relay = relay;
    this.certificate = certificate;
  }

  /**
   * Returns the HTTP handlers of these pages.
   *
   * @param statusPage supplies {@link #status} with what a site adds
   */
  public StatusPages pages(
      Vertx vertx,
      PrometheusMeterRegistry registry,
      Supplier<CompletableFuture<ObjectNode>> statusPage) {
    WorkerExecutor scrapes = vertx.createSharedWorkerExecutor("scrapes", 1);
    return new StatusPages(
        this::health,
        () -> Future.fromCompletionStage(statusPage.get(), vertx.getOrCreateContext()),
        accept -> scrapes.executeBlocking(() -> PrometheusExposition.of(registry, accept)));
  }

  /** Makes the node report that it is not ready, for the rest of its life. */
  public void markStopping() {
    isStopping = true;
  }

  public WebState state() {
    if (isStopping) {
      return WebState.STOPPING;
    }
    if (certificate != null && certificate.get().expiry().isBefore(Instant.now())) {
      return WebState.CERTIFICATE_EXPIRED;
    }
    RelayStatus now = relay.get();
    if (now.hasQuorum()) {
      return WebState.SERVING;
    }
    return now.isExcluded() ? WebState.EXCLUDED : WebState.NO_QUORUM;
  }

  private NodeHealth health() {
    WebState state = state();
    return new NodeHealth(true, state == WebState.SERVING, state.name(), state.reason());
  }

  /** Returns the node's own fields of the status page. */
  public ObjectNode status() {
    WebState state = state();
    RelayStatus now = relay.get();
    ObjectNode json =
        JsonTrees.object()
            .put("name", config.name())
            .put("version", BuildVersion.number())
            .put("state", state.name());
    if (state != WebState.SERVING) {
      json.put("reason", state.reason());
    }
    json.put("epoch", Long.toString(now.committee().epoch()))
        .put("committeeId", now.committee().id().toHex())
        .put("demo", config.isDemo())
        .put("desk", config.desk() != null)
        .put("phones", now.phones())
        .put("requestsInFlight", now.requestsInFlight())
        .put("longPolls", now.longPolls())
        .set("nodes", nodes(now));
    if (certificate != null) {
      CertificateStatus tls = certificate.get();
      json.put("certificateExpiry", tls.expiry().toString());
      if (!tls.reloadProblem().isEmpty()) {
        json.put("certificateProblem", tls.reloadProblem());
      }
    }
    long uptimeSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos);
    return json.put("uptimeSeconds", Long.toString(uptimeSeconds));
  }

  private static ArrayNode nodes(RelayStatus now) {
    ArrayNode nodes = JsonTrees.array();
    now.reachableByName()
        .forEach((name, isReachable) ->
            nodes.add(JsonTrees.object().put("name", name).put("reachable", isReachable)));
    return nodes;
  }
}

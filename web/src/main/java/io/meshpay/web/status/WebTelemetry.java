package io.meshpay.web.status;

import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.http.NodeHealth;
import io.meshpay.node.http.PrometheusExposition;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.desk.DeskApi;
import io.meshpay.web.gateway.StallFollower;
import io.meshpay.web.health.DeskNodeHealth;
import io.meshpay.web.relay.RelayStatus;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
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
  private final @Nullable DeskApi desk;
  private final @Nullable StallFollower stalls;
  private final @Nullable DeskNodeHealth site;
  private final long startedNanos = System.nanoTime();
  private volatile boolean isStopping;

  /**
   * @param certificate null for plain HTTP
   * @param desk null if this node serves no cash desk
   * @param stalls null if it serves no tills with logins
   * @param site null if it serves no cash desk
   */
  public WebTelemetry(
      WebConfig config,
      Supplier<RelayStatus> relay,
      @Nullable Supplier<CertificateStatus> certificate,
      @Nullable DeskApi desk,
      @Nullable StallFollower stalls,
      @Nullable DeskNodeHealth site) {
    this.site = site;
    this.config = config;
    this.relay = relay;
    this.certificate = certificate;
    this.desk = desk;
    this.stalls = stalls;
  }

  /** Returns the HTTP handlers of these pages. */
  public StatusPages pages(Vertx vertx, PrometheusMeterRegistry registry) {
    WorkerExecutor scrapes = vertx.createSharedWorkerExecutor("scrapes", 1);
    return new StatusPages(
        this::health,
        () ->
            config.desk() == null || config.desk().console() == null
                ? Future.succeededFuture(status())
                : Future.fromCompletionStage(statusWithSite(), vertx.getOrCreateContext()),
        accept -> scrapes.executeBlocking(() -> PrometheusExposition.of(registry, accept)));
  }

  /** Returns the health of the whole site. It blocks, and needs a node with a cash desk. */
  public ObjectNode siteHealth() throws IOException {
    return Objects.requireNonNull(site).assess(relay.get(), statusWithSite());
  }

  private CompletableFuture<ObjectNode> statusWithSite() {
    ObjectNode json = status();
    return Objects.requireNonNull(site)
        .report()
        .thenApply(report -> json.set(DeskNodeHealth.STATUS_FIELD, report));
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

  private ObjectNode status() {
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
        .put("desk", desk != null)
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
    String deskProblem = desk == null ? null : desk.problem();
    if (deskProblem != null) {
      json.put("deskProblem", deskProblem);
    }
    String gatewayProblem = stalls == null ? null : stalls.problem();
    if (gatewayProblem != null) {
      json.put("gatewayProblem", gatewayProblem);
    }
    long uptimeSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos);
    return json.put("uptimeSeconds", Long.toString(uptimeSeconds));
  }

  private static ArrayNode nodes(RelayStatus now) {
    ArrayNode nodes = JsonTrees.array();
    now.reachableByName()
        .forEach(
            (name, isReachable) ->
                nodes.add(JsonTrees.object().put("name", name).put("reachable", isReachable)));
    return nodes;
  }
}

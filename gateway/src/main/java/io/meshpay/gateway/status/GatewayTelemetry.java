package io.meshpay.gateway.status;

import io.meshpay.gateway.ledger.LedgerBacklog;
import io.meshpay.gateway.replication.LedgerCopies;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.http.NodeHealth;
import io.meshpay.node.http.PrometheusExposition;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Supplies the gateway's health, readiness, status and Prometheus metrics pages. */
public final class GatewayTelemetry {
  private final PrometheusMeterRegistry registry;
  private final Supplier<Identity> identity;
  private final Supplier<GatewayHealthMonitor.Health> view;
  private final Supplier<String> creditProblem;
  private final Supplier<LedgerCopies> copies;
  private final WorkerExecutor scrapes;
  private final long startedNanos = System.nanoTime();

  /**
   * The gateway's properties in one epoch.
   *
   * @param address the address of its account
   * @param withdrawals its listen address for withdrawals; null if it accepts none
   */
  public record Identity(
      String name,
      Committee committee,
      String address,
      @Nullable Endpoint withdrawals,
      FormatLevel formatLevel) {}

  /**
   * @param creditProblem supplies why credits cannot be paid at present; empty if they can
   */
  public GatewayTelemetry(
      Vertx vertx,
      PrometheusMeterRegistry registry,
      Supplier<Identity> identity,
      Supplier<GatewayHealthMonitor.Health> view,
      Supplier<String> creditProblem,
      Supplier<LedgerCopies> copies) {
    this.copies = copies;
    this.registry = registry;
    this.identity = identity;
    this.view = view;
    this.creditProblem = creditProblem;
    // A separate executor, because all ordinary workers may be blocked on the database.
    scrapes = vertx.createSharedWorkerExecutor("scrapes", 1);
  }

  /** Returns the HTTP handlers of these pages. */
  public StatusPages pages() {
    return new StatusPages(this::health, this::status, this::metrics);
  }

  private NodeHealth health() {
    GatewayHealthMonitor.Health now = view.get();
    boolean isReady = now.state() == GatewayState.SERVING;
    ObjectNode details = JsonTrees.object();
    addWithdrawals(details, identity.get());
    return new NodeHealth(true, isReady, now.state().name(), now.reason(), details);
  }

  private static void addWithdrawals(ObjectNode json, Identity identity) {
    Endpoint withdrawals = identity.withdrawals();
    if (withdrawals != null) {
      json.put("withdrawals", withdrawals.toString());
    }
  }

  private Future<ObjectNode> status() {
    long uptimeSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos);
    return Future.succeededFuture(
        status(identity.get(), view.get(), creditProblem.get(), copies.get(), uptimeSeconds));
  }

  static ObjectNode status(
      Identity identity,
      GatewayHealthMonitor.Health now,
      String problem,
      LedgerCopies copies,
      long uptimeSeconds) {
    String reason = now.reason().isEmpty() ? problem : now.reason();
    ObjectNode json =
        JsonTrees.object()
            .put("name", identity.name())
            .put("version", BuildVersion.number())
            .put("state", now.state().name())
            .put("status", problem.isEmpty() ? "paying_out" : "waiting");
    if (!reason.isEmpty()) {
      json.put("reason", reason);
    }
    json.put("epoch", Long.toString(identity.committee().epoch()))
        .put("committeeId", identity.committee().id().toHex())
        .put("address", identity.address());
    addWithdrawals(json, identity);
    LedgerBacklog backlog = now.backlog();
    if (backlog != null) {
      json.put("creditsOwed", Long.toString(backlog.owed().count()))
          .put("withdrawalsPayable", Long.toString(backlog.payable().count()))
          .put("withdrawalsUntold", Long.toString(backlog.unacknowledged().count()))
          .put("withdrawalsHeld", Long.toString(backlog.held().count()))
          .put("withdrawalsContradicted", Long.toString(backlog.contradicted().count()));
    }
    if (copies.expected() > 0) {
      json.put("ledgerCopies", Integer.toString(copies.current()))
          .put("ledgerCopiesExpected", Integer.toString(copies.expected()));
    }
    if (!copies.problem().isEmpty()) {
      json.put("ledgerCopiesProblem", copies.problem());
    }
    return identity.formatLevel().addTo(json).put("uptimeSeconds", Long.toString(uptimeSeconds));
  }

  private Future<PrometheusExposition> metrics(@Nullable String accept) {
    return scrapes.executeBlocking(() -> PrometheusExposition.of(registry, accept));
  }
}

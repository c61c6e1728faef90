package io.meshpay.web.site;

import io.meshpay.web.config.WebConfig;
import io.meshpay.web.relay.RelayStatus;
import io.meshpay.web.status.WebMetrics.Outcome;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a site adds to a running web node.
 *
 * @param stalls supplies the stalls that the gateway has published
 * @param statusPage supplies the node's status page with the site's fields
 */
public record WebNodeSite(
    List<Api> apis,
    Supplier<PublishedStalls> stalls,
    Supplier<CompletableFuture<ObjectNode>> statusPage) {
  /**
   * What a running web node lends to its site.
   *
   * @param status supplies a new status page with the node's own fields
   */
  public record Host(
      WebConfig config,
      Supplier<RelayStatus> relay,
      Supplier<ObjectNode> status,
      MeterRegistry registry) {}

  /** Serves the paths with a prefix, whose requests are counted under the outcome. */
  public record Api(String prefix, Outcome outcome, Handler<HttpServerRequest> handler) {}

  /** Returns the additions of a node that only serves wallets. */
  public static WebNodeSite none(Host host) {
    return new WebNodeSite(
        List.of(),
        () -> PublishedStalls.NONE,
        () -> CompletableFuture.completedFuture(host.status().get()));
  }
}

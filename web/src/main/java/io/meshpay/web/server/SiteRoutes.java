package io.meshpay.web.server;

import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.site.PublishedStalls;
import io.meshpay.web.site.WebNodeSite;
import io.meshpay.web.status.WebMetrics;
import io.meshpay.web.status.WebMetrics.Outcome;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Routes the requests of phones to the pages, the relay and the APIs. */
final class SiteRoutes {
  /** A forwarded request may wait for almost a minute. */
  private static final NodeHttpServer.Limits STAFF_LIMITS =
      new NodeHttpServer.Limits(75, 256, 1_024);

  private static final NodeHttpServer.Limits REDIRECT_LIMITS = new NodeHttpServer.Limits(5, 8, 256);

  private final Vertx vertx;
  private final Pages pages;
  private final WebMetrics metrics;
  private final BrowserPolicy policy;
  private final WebConfig config;
  private final StallsFile stalls;
  private volatile StaticFile site;

  SiteRoutes(
      Vertx vertx,
      WebConfig config,
      Committee committee,
      Pages pages,
      Supplier<PublishedStalls> custodial,
      WebMetrics metrics) {
    this.vertx = vertx;
    this.config = config;
    this.pages = pages;
    this.metrics = metrics;
    policy = new BrowserPolicy(config);
    site = new StaticFile("site.json", siteJson(config, committee));
    stalls = new StallsFile(config.stallsFile(), custodial);
  }

  /** Serves this committee in site.json from now on. */
  void publish(Committee committee) {
    site = new StaticFile("site.json", siteJson(config, committee));
  }

  /** Returns a server with the pages and the relay, which is not yet listening. */
  NodeHttpServer server(NodeHttpServer.Limits limits, Handler<HttpServerRequest> relay) {
    return new NodeHttpServer(vertx, limits, this::serveFile)
        .route("/relay"::equals, request -> serveApi(request, Outcome.RELAY, relay))
        .trust(config.proxies());
  }

  /**
   * Returns a server for the staff's requests that other web nodes forward. It is not yet
   * listening.
   */
  NodeHttpServer staffServer(List<WebNodeSite.Api> apis) {
    NodeHttpServer server =
        new NodeHttpServer(
            vertx,
            STAFF_LIMITS,
            request ->
                refuse(request, 404, Outcome.NOT_FOUND, "Only the desk and the console are here."));
    apis.stream()
        .filter(api -> api.outcome() == Outcome.DESK || api.outcome() == Outcome.CONSOLE)
        .forEach(api -> addApi(server, api));
    return server;
  }

  /** Returns a server that redirects every request to the site's URL. It is not yet listening. */
  NodeHttpServer redirectServer() {
    return new NodeHttpServer(
        vertx,
        REDIRECT_LIMITS,
        request -> {
          String path = String.valueOf(request.path());
          var _ =
              request
                  .response()
                  .setStatusCode(301)
                  .putHeader("Location", config.url() + (pages.find(path) == null ? "/" : path))
                  .putHeader("Connection", "close")
                  .end();
        });
  }

  /** Serves an API behind the security headers and the origin check. */
  void addApi(NodeHttpServer server, WebNodeSite.Api api) {
    server.route(
        path -> path != null && path.startsWith(api.prefix()),
        request -> serveApi(request, api.outcome(), api.handler()));
  }

  private void serveApi(
      HttpServerRequest request, Outcome outcome, Handler<HttpServerRequest> api) {
    addHeaders(request);
    if (policy.allows(request.getHeader("Origin"), request.getHeader("Host"))) {
      metrics.count(outcome);
      api.handle(request);
    } else {
      refuse(request, 403, Outcome.FOREIGN_ORIGIN, "Open the page at this site's own address.");
    }
  }

  private void serveFile(HttpServerRequest request) {
    addHeaders(request);
    String path = String.valueOf(request.path());
    StaticFile file = path.equals("/site.json") ? site : pages.find(path);
    if (file == null && !path.equals("/stalls.json")) {
      refuse(request, 404, Outcome.NOT_FOUND, "There is no such page. The wallet is at /.");
    } else if (!request.method().equals(HttpMethod.GET)
        && !request.method().equals(HttpMethod.HEAD)) {
      request.response().putHeader("Allow", "GET, HEAD");
      refuse(request, 405, Outcome.WRONG_METHOD, "Use GET or HEAD.");
    } else if (file == null) {
      metrics.count(Outcome.FILE);
      vertx.executeBlocking(stalls::current).onSuccess(list -> list.serve(request));
    } else {
      metrics.count(Outcome.FILE);
      file.serve(request);
    }
  }

  private void addHeaders(HttpServerRequest request) {
    policy.addHeaders(request.response().headers(), request.getHeader("Host"));
  }

  private void refuse(HttpServerRequest request, int code, Outcome outcome, String advice) {
    metrics.count(outcome);
    request.response().setStatusCode(code).putHeader("Content-Type", "text/plain; charset=utf-8");
    var _ = request.response().end(request.response().getStatusMessage() + ". " + advice + "\n");
  }

  private static byte[] siteJson(WebConfig config, Committee committee) {
    JsonMapper mapper = JsonMapper.shared();
    JsonNode members = mapper.readTree(CommitteeJson.write(committee));
    // Phones reach the nodes only through the relay, and need not learn their addresses.
    members
        .findParents("endpoint")
        .forEach(member -> ((ObjectNode) member).remove(List.of("endpoint", "machines")));
    return mapper.writeValueAsBytes(
        mapper
            .createObjectNode()
            .put("name", config.name())
            .put("demo", config.isDemo())
            .put("desk", config.hasOpenDesk())
            .put("refundsOnly", config.isRefundsOnly())
            .put("reads", config.reads().text())
            .set("committee", members));
  }
}

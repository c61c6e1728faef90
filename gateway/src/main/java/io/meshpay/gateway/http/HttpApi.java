package io.meshpay.gateway.http;

import io.meshpay.gateway.config.ApiScope;
import io.meshpay.gateway.config.GatewayConfig.Tls;
import io.meshpay.gateway.credit.CreditWorker;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.site.SiteOperation;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.status.GatewayMetrics;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.http.NodeHttpServer.Limits;
import io.meshpay.node.http.RequestBody;
import io.meshpay.node.http.SourceQuota;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The gateway's HTTP servers, which serve the API described in {@code
 * docs/reference/gateway-api.yaml}. The plain one also serves the status pages, and API tokens
 * cross it unencrypted, so bind it to an address that only the operator's own systems can reach.
 */
public final class HttpApi implements AutoCloseable {
  private static final String TILL_PATHS = "/till/";
  private static final int BODY_BYTES_MAX = 16 << 10;

  /** A web node hands over all cashiers of a plan at once. */
  private static final int IMPORT_BYTES_MAX = 1 << 20;

  /** A file of 4 MiB in base64. */
  private static final int STATEMENT_BYTES_MAX = 6 << 20;

  private static final int ENTRIES_MAX = 1_000;
  private static final int IN_FLIGHT_PER_SOURCE_MAX = 200;
  private static final int IN_FLIGHT_MAX = 400;
  private static final int SITE_CALLS_PER_SOURCE_MAX = 32;
  private static final int SITE_CALLS_MAX = 64;
  private static final int SITE_CALL_WARNING_MINUTES = 10;
  private static final Limits LIMITS =
      new Limits(
          /* idleSeconds= */ 120,
          /* connectionsPerSourceMax= */ 1_024,
          /* connectionsMax= */ 8_192);

  /** Other machines can connect without an API token, so they get few file descriptors. */
  private static final Limits TLS_LIMITS =
      new Limits(
          /* idleSeconds= */ 120, /* connectionsPerSourceMax= */ 256, /* connectionsMax= */ 1_024);

  private static final int WAIT_SECONDS_MAX = 60;
  private static final long POLL_MILLIS = 250;
  private static final JsonMapper JSON = JsonMapper.shared();

  private final Vertx vertx;
  private final NodeHttpServer server;
  private final NodeHttpServer tlsServer;

  /** The resources, by first path segment. */
  private final Map<String, LedgerResource> resources;

  private final SiteOperations site;
  private final ApiTokens tokens;

  /**
   * The limit on one kind of request, so that it cannot crowd out the others.
   *
   * @param threads null for the shared worker threads
   */
  private record Bulkhead(SourceQuota quota, @Nullable WorkerExecutor threads) {
    static Bulkhead ofLedger() {
      return new Bulkhead(new SourceQuota(IN_FLIGHT_PER_SOURCE_MAX, IN_FLIGHT_MAX), null);
    }

    /** Site operations may wait for a quorum, so each admitted one gets a thread. */
    static Bulkhead ofSite(Vertx vertx, String name) {
      return new Bulkhead(
          new SourceQuota(SITE_CALLS_PER_SOURCE_MAX, SITE_CALLS_MAX),
          vertx.createSharedWorkerExecutor(
              name, SITE_CALLS_MAX, SITE_CALL_WARNING_MINUTES, TimeUnit.MINUTES));
    }
  }

  private final Bulkhead reads = Bulkhead.ofLedger();
  private final Bulkhead writes = Bulkhead.ofLedger();
  private final Bulkhead tills;
  private final Bulkhead desk;
  private final Bulkhead console;

  /**
   * @param pages the status pages, served on loopback and after {@link #admitToPages}
   */
  public HttpApi(
      Vertx vertx,
      Supplier<Committee> committee,
      PrimaryLedger ledger,
      CreditWorker worker,
      SiteOperations site,
      StatusPages pages,
      GatewayMetrics metrics,
      ApiTokens tokens) {
    this.vertx = vertx;
    this.site = site;
    server =
        new NodeHttpServer(vertx, LIMITS, this::serve)
            .withPages(pages)
            .route(StatusPages::has, pages::serve);
    tlsServer = new NodeHttpServer(vertx, TLS_LIMITS, this::serve);
    resources =
        Map.of(
            "credits", new CreditResource(ledger, new CreditJson(committee), worker, metrics),
            "withdrawals", new WithdrawalResource(ledger, committee, worker));
    this.tokens = tokens;
    tills = Bulkhead.ofSite(vertx, "tills");
    desk = Bulkhead.ofSite(vertx, "desk");
    console = Bulkhead.ofSite(vertx, "console");
  }

  /** Serves the status pages to these requests, and to a desk, whose console shows them. */
  public void admitToPages(Predicate<HttpServerRequest> readers) {
    server.admit(
        readers.or(request -> {
          ApiScope scope = tokens.scopeOf(request.getHeader("Authorization"));
          return scope != null && scope.includes(ApiScope.DESK);
        }));
  }

  /**
   * Starts listening.
   *
   * @param port 0 for any free port
   * @return the bound port
   */
  public int open(String host, int port) throws OperatorException, InterruptedException {
    return server.listen(host, port);
  }

  /** Starts the listener for other machines, and returns its port. */
  public int openTls(Tls tls) throws OperatorException, InterruptedException {
    PinnedTls identity;
    try {
      identity = PinnedTls.read(tls.identity());
    } catch (IOException e) {
      throw OperatorException.configuration("tls.identity: " + FailureText.describe(e));
    }
    return tlsServer
        .useTls(KeyCertOptions.wrap(identity.keyManagerFactory()))
        .configure(
            options -> options.setEnabledSecureTransportProtocols(Set.of(PinnedTls.PROTOCOL)))
        .listen(tls.host(), tls.port());
  }

  /** Takes the path as it was sent, like the dispatch, so that no spelling gets around a scope. */
  private static ApiScope scopeNeededFor(String path) {
    if (path.startsWith(TILL_PATHS)) {
      return ApiScope.TILL;
    }
    return path.startsWith("/console/") && !path.equals("/console/balance")
        ? ApiScope.CONSOLE
        : ApiScope.DESK;
  }

  private void serve(HttpServerRequest request) {
    if (tokens.isEmpty()) {
      answer(
          request,
          ApiResponse.error(
              403,
              "the API is disabled because this gateway has no API token file; set"
                  + " http.tokenFile"));
      return;
    }
    ApiScope scope = tokens.scopeOf(request.getHeader("Authorization"));
    if (scope == null) {
      request.response().putHeader("WWW-Authenticate", "Bearer").putHeader("Connection", "close");
      answer(
          request,
          ApiResponse.error(
              401, "missing or invalid API token; send the header Authorization: Bearer TOKEN"));
      return;
    }
    ApiScope needed = scopeNeededFor(request.path());
    if (!scope.includes(needed)) {
      answer(
          request,
          ApiResponse.error(
              403,
              "this API token has the scope %s, but the request needs %s; use the token in scopes.%s"
                  .formatted(scope.text(), needed.text(), needed.text())));
      return;
    }
    boolean isPost = request.method().equals(HttpMethod.POST);
    if (!isPost && !request.method().equals(HttpMethod.GET)) {
      answer(request, ApiResponse.error(405, "method not allowed: use GET or POST"));
      return;
    }
    SiteOperation operation = isPost ? site.at(request.path()) : null;
    if (operation != null) {
      String caller = request.getHeader(SiteCall.CALLER);
      readBody(request, body -> SiteCall.run(operation, caller, body));
      return;
    }
    String[] path = request.path().substring(1).split("/", 2);
    LedgerResource resource = resources.get(path[0]);
    String rest = path.length == 1 ? "" : decodePath(path[1]);
    if (resource == null) {
      answer(
          request,
          ApiResponse.error(
              ApiResponse.NOT_FOUND,
              "unknown path: expected /credits, /withdrawals, /docs/, /status, /metrics, /ready"
                  + " or /health, or with [site] in gateway.toml, POST /till/NAME, /desk/NAME or /console/NAME"));
    } else if (isPost) {
      readBody(request, body -> resource.post(rest, body));
    } else if (rest.isEmpty()) {
      list(request, path[0], resource);
    } else {
      work(request, () -> resource.get(rest));
    }
  }

  /**
   * Decodes a path. A plus sign is literal in a path (RFC 3986, 3.3), but the JDK's decoder is
   * meant for forms.
   */
  private static String decodePath(String path) {
    return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /** Handles the body of a POST request. */
  @FunctionalInterface
  private interface BodyHandler {
    ApiResponse handle(byte[] body) throws LedgerException;
  }

  private void readBody(HttpServerRequest request, BodyHandler bodyHandler) {
    int bytesMax =
        switch (request.path()) {
          case "/desk/import" -> IMPORT_BYTES_MAX;
          case "/console/import-statement" -> STATEMENT_BYTES_MAX;
          default -> BODY_BYTES_MAX;
        };
    RequestBody.read(
        request,
        bytesMax,
        body -> work(request, () -> bodyHandler.handle(body.getBytes())),
        () ->
            answer(
                request,
                ApiResponse.error(
                    413, "the request body exceeds the limit of " + (bytesMax >> 10) + " KiB")));
  }

  /**
   * Lists entries. With the {@code wait} parameter this is a long poll, which returns as soon as
   * there is an entry.
   */
  private void list(HttpServerRequest request, String name, LedgerResource resource) {
    try {
      long after = number(request, "after", 0, Long.MAX_VALUE, 0);
      int limit = (int) number(request, "limit", 1, ENTRIES_MAX, 100);
      long waitSeconds = number(request, "wait", 0, WAIT_SECONDS_MAX, 0);
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
      String address = request.getParam("address");
      list(
          request,
          name,
          () ->
              address == null
                  ? resource.after(after, limit)
                  : resource.ofAddress(address, after, limit),
          endNanos);
    } catch (IllegalArgumentException e) {
      answer(request, ApiResponse.error(400, String.valueOf(e.getMessage())));
    }
  }

  private void list(
      HttpServerRequest request, String name, Callable<List<ObjectNode>> find, long endNanos) {
    executeBlocking(request, find)
        .onSuccess(found -> {
          if (found.isEmpty() && System.nanoTime() - endNanos < 0 && !request.response().closed()) {
            vertx.setTimer(POLL_MILLIS, _ -> list(request, name, find, endNanos));
            return;
          }
          ObjectNode body = ApiResponse.object();
          body.putArray(name).addAll(found);
          answer(request, new ApiResponse(ApiResponse.OK, body));
        })
        .onFailure(failure -> answer(request, failed(failure)));
  }

  private static long number(
      HttpServerRequest request, String name, long low, long high, long byDefault) {
    String text = request.getParam(name);
    if (text == null) {
      return byDefault;
    }
    try {
      long value = Long.parseLong(text);
      if (value >= low && value <= high) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Reported below, like a number that is out of range.
    }
    throw new IllegalArgumentException(name + " must be a number from " + low + " to " + high);
  }

  /**
   * Runs ledger work on a worker thread. Applies backpressure: the request fails if too many are
   * already waiting.
   */
  private <T> Future<T> executeBlocking(HttpServerRequest request, Callable<T> work) {
    Bulkhead bulkhead = bulkheadOf(request);
    String source = NodeHttpServer.source(request);
    if (!bulkhead.quota().tryAcquire(source)) {
      return Future.failedFuture(
          new LedgerException(
              "too many requests are waiting for the ledger database; retry later", null));
    }
    WorkerExecutor threads = bulkhead.threads();
    return (threads == null
            ? vertx.executeBlocking(work, false)
            : threads.executeBlocking(work, false))
        .onComplete(_ -> bulkhead.quota().release(source));
  }

  private Bulkhead bulkheadOf(HttpServerRequest request) {
    if (request.path().startsWith(TILL_PATHS)) {
      return tills;
    }
    if (request.path().startsWith("/desk/") || request.path().startsWith("/cashier/")) {
      return desk;
    }
    // The desk reads a balance before each top-up, so that must not wait for a report.
    if (scopeNeededFor(request.path()) == ApiScope.CONSOLE) {
      return console;
    }
    return request.method().equals(HttpMethod.POST) ? writes : reads;
  }

  private void work(HttpServerRequest request, Callable<ApiResponse> work) {
    executeBlocking(request, work)
        .onSuccess(answer -> answer(request, answer))
        .onFailure(failure -> answer(request, failed(failure)));
  }

  private static ApiResponse failed(Throwable failure) {
    int code =
        switch (failure) {
          case IllegalArgumentException _ -> 400;
          case LedgerException _ -> 503;
          default -> 500;
        };
    return ApiResponse.error(code, FailureText.describe(failure));
  }

  private static void answer(HttpServerRequest request, ApiResponse answer) {
    if (!request.response().closed()) {
      request.response().setStatusCode(answer.code()).putHeader("Content-Type", "application/json");
      var _ = request.response().end(JSON.writeValueAsString(answer.body()) + "\n");
    }
  }

  /** Stops the server after responding to the requests in flight. */
  @Override
  public void close() {
    tlsServer.close();
    server.close();
  }
}

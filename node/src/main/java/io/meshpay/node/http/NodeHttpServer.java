package io.meshpay.node.http;

import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/1.1 server of a node. It limits connections and dispatches each request to the first
 * route whose predicate accepts the path. Handlers run on one event loop.
 */
public final class NodeHttpServer implements AutoCloseable {
  private static final long CLOSE_MILLIS = 5_000;
  private static final int SWITCHING_PROTOCOLS = 101;

  /**
   * Connection limits. A connection beyond a limit is closed immediately.
   *
   * @param idleSeconds how long a connection may stay idle before it is closed
   */
  public record Limits(int idleSeconds, int connectionsPerSourceMax, int connectionsMax) {
    /** Ample for probes and scrapers, yet too few to exhaust the process's file descriptors. */
    public static final Limits STATUS_ONLY = new Limits(30, 256, 256);
  }

  private record Route(Predicate<String> paths, Handler<HttpServerRequest> handler) {}

  private final Vertx vertx;
  private final HttpServerOptions options;
  private final SourceQuota connections;
  private final Map<HttpConnection, String> sources = new ConcurrentHashMap<>();
  private final LongAdder refused = new LongAdder();
  private final List<Route> routes = new ArrayList<>();
  private final Handler<HttpServerRequest> fallback;
  private volatile @Nullable HttpServer server;

  /**
   * @param fallback handles the requests that match no route
   */
  public NodeHttpServer(Vertx vertx, Limits limits, Handler<HttpServerRequest> fallback) {
    this.vertx = vertx;
    this.fallback = fallback;
    connections = new SourceQuota(limits.connectionsPerSourceMax(), limits.connectionsMax());
    // No client needs HTTP/2 or WebSocket compression, and both enlarge the attack surface.
    options =
        new HttpServerOptions()
            .setHttp2ClearTextEnabled(false)
            .setPerFrameWebSocketCompressionSupported(false)
            .setPerMessageWebSocketCompressionSupported(false)
            .setIdleTimeout(limits.idleSeconds())
            .setIdleTimeoutUnit(TimeUnit.SECONDS);
  }

  /** Returns a server that has only the status pages. */
  public static NodeHttpServer forStatus(Vertx vertx, StatusPages pages) {
    return new NodeHttpServer(vertx, Limits.STATUS_ONLY, pages::serve);
  }

  /** Adds a route. All routes must be added before {@link #listen}. */
  public NodeHttpServer route(Predicate<String> paths, Handler<HttpServerRequest> handler) {
    routes.add(new Route(paths, handler));
    return this;
  }

  /**
   * Adds a route whose handler upgrades requests to WebSockets. Their connections leave this
   * server's limits, so the handler must limit them. A connection that is not upgraded is closed.
   */
  public NodeHttpServer webSocketRoute(
      Predicate<String> paths, Handler<HttpServerRequest> handler) {
    return route(
        paths,
        request -> {
          release(request.connection());
          request
              .response()
              .bodyEndHandler(
                  _ -> {
                    if (request.response().getStatusCode() != SWITCHING_PROTOCOLS) {
                      var _ = request.connection().close();
                    }
                  });
          handler.handle(request);
        });
  }

  /** Changes the Vert.x options. Call it before {@link #listen}. */
  public NodeHttpServer configure(Consumer<HttpServerOptions> change) {
    change.accept(options);
    return this;
  }

  /** Serves HTTPS instead of HTTP. Call it before {@link #listen}. */
  public NodeHttpServer useTls(KeyCertOptions identity) {
    options.setSsl(true).setKeyCertOptions(identity);
    return this;
  }

  /** Replaces the certificate of a listening HTTPS server. Open connections are not affected. */
  public Future<?> renewTls(KeyCertOptions identity) {
    HttpServer open = server;
    return open == null
        ? Future.failedFuture("the server is not listening")
        : open.updateSSLOptions(
            new ServerSSLOptions(options.getSslOptions()).setKeyCertOptions(identity), true);
  }

  /** Returns the number of open connections, without WebSockets. */
  public int openConnections() {
    return sources.size();
  }

  /** Returns the number of connections that were closed because of a limit. */
  public long refusedConnections() {
    return refused.sum();
  }

  /**
   * Binds the port and serves on the next event loop, until this server or its Vert.x instance is
   * closed.
   *
   * @param port 0 for any free port
   * @return the bound port
   */
  public int listen(String host, int port) throws OperatorException, InterruptedException {
    HttpServer created = create();
    // A verticle gets its own context; the calling thread's context may be shared with other work.
    VerticleBase listener =
        new VerticleBase() {
          @Override
          public Future<?> start() {
            return created.listen(port, host);
          }
        };
    return awaitBound(created, vertx.deployVerticle(listener), host, port);
  }

  /** Like {@link #listen(String, int)}, but serves on the given event loop. */
  public int listen(Context loop, String host, int port)
      throws OperatorException, InterruptedException {
    HttpServer created = create();
    Promise<HttpServer> binding = Promise.promise();
    loop.runOnContext(_ -> created.listen(port, host).onComplete(binding));
    return awaitBound(created, binding.future(), host, port);
  }

  /** Like {@link #listen(String, int)}, but never serves on the event loop of {@code busy}. */
  public int listenApartFrom(Context busy, String host, int port)
      throws OperatorException, InterruptedException {
    // Vert.x assigns its event loops in rotation, so any other new context shifts the choice.
    VertxInternal internal = (VertxInternal) vertx;
    for (EventExecutor loop : internal.nettyEventLoopGroup()) {
      if (!loop.equals(((ContextInternal) busy).nettyEventLoop())) {
        return listen(
            internal.contextBuilder().withEventLoop((EventLoop) loop).build(), host, port);
      }
    }
    throw new IllegalStateException("Vert.x has only one event loop");
  }

  private HttpServer create() {
    return vertx
        .createHttpServer(options)
        .connectionHandler(this::admit)
        .requestHandler(this::serve);
  }

  private int awaitBound(HttpServer created, Future<?> binding, String host, int port)
      throws OperatorException, InterruptedException {
    var _ = VertxFutures.bound(binding, "HTTP " + host + ":" + port);
    server = created;
    return created.actualPort();
  }

  private void admit(HttpConnection connection) {
    String source = connection.remoteAddress().hostAddress();
    if (connections.tryAcquire(source)) {
      sources.put(connection, source);
      connection.closeHandler(_ -> release(connection));
    } else {
      refused.increment();
      var _ = connection.close();
    }
  }

  private void release(HttpConnection connection) {
    String source = sources.remove(connection);
    if (source != null) {
      connections.release(source);
    }
  }

  private void serve(HttpServerRequest request) {
    for (Route route : routes) {
      if (route.paths().test(request.path())) {
        route.handler().handle(request);
        return;
      }
    }
    fallback.handle(request);
  }

  /** Stops listening, and waits up to five seconds for requests in flight. */
  @Override
  public void close() {
    HttpServer open = server;
    if (open != null) {
      open.shutdown(CLOSE_MILLIS, TimeUnit.MILLISECONDS)
          .toCompletionStage()
          .toCompletableFuture()
          .completeOnTimeout(null, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
          .join();
    }
  }
}

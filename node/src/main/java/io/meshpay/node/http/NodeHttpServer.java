package io.meshpay.node.http;

import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.tls.CertificateReloader;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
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
import io.vertx.core.net.impl.ConnectionBase;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/1.1 server of a node. It dispatches each request to the first route whose predicate
 * accepts the path, and a {@link ConnectionTable} enforces its limits. Handlers run on one event
 * loop. A handler that upgrades requests to WebSockets must limit their number itself.
 */
public final class NodeHttpServer implements AutoCloseable {
  private static final long CLOSE_MILLIS = 5_000;
  private static final long DEADLINE_CHECK_MILLIS = 250;
  private static final long RELOAD_MILLIS = 10_000;

  /**
   * Connection limits. A connection counts from the moment it is accepted.
   *
   * @param idleSeconds how long a connection may stay idle before it is closed
   * @param bufferedBytesMax the memory for unfinished input, unanswered requests and unsent output
   *     of all connections together, including WebSockets
   */
  public record Limits(
      int idleSeconds, int connectionsPerSourceMax, int connectionsMax, long bufferedBytesMax) {
    /** Ample for probes and scrapers, yet too few to exhaust the process's file descriptors. */
    public static final Limits STATUS_ONLY = new Limits(30, 256, 256, 8 << 20);

    /** Limits with a budget of 32 MiB, a third of the web node's direct memory. */
    public Limits(int idleSeconds, int connectionsPerSourceMax, int connectionsMax) {
      this(idleSeconds, connectionsPerSourceMax, connectionsMax, 32 << 20);
    }
  }

  private record Route(Predicate<String> paths, Handler<HttpServerRequest> handler) {}

  private final Vertx vertx;
  private final HttpServerOptions options;
  private final ConnectionTable connections;
  private final List<Route> routes = new ArrayList<>();
  private final Handler<HttpServerRequest> fallback;
  private boolean isBehindProxy;
  private Predicate<InetSocketAddress> admission = _ -> true;
  private @Nullable StatusPages pages;
  private Predicate<HttpServerRequest> readers = NodeHttpServer::isOnLoopback;
  private volatile long deadlineTimer;
  private volatile @Nullable HttpServer server;

  /**
   * @param fallback handles the requests that match no route
   */
  public NodeHttpServer(Vertx vertx, Limits limits, Handler<HttpServerRequest> fallback) {
    this(vertx, limits, fallback, System::nanoTime);
  }

  NodeHttpServer(
      Vertx vertx, Limits limits, Handler<HttpServerRequest> fallback, LongSupplier nanoClock) {
    this.vertx = vertx;
    this.fallback = fallback;
    connections = new ConnectionTable(limits, nanoClock);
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
    return new NodeHttpServer(vertx, Limits.STATUS_ONLY, pages::serve).withPages(pages);
  }

  /** Guards the paths of the status pages, whichever route serves them. */
  public NodeHttpServer withPages(StatusPages guarded) {
    pages = guarded;
    return this;
  }

  /** Replaces the default readers of the status pages, who are those on loopback. */
  public void admit(Predicate<HttpServerRequest> admitted) {
    readers = admitted;
  }

  /**
   * Tests the local address, because a sidecar proxy connects from loopback to the others. A
   * request that a reverse proxy has forwarded comes from elsewhere.
   */
  static boolean isOnLoopback(HttpServerRequest request) {
    return !request.headers().contains("Forwarded")
        && !request.headers().contains("X-Forwarded-For")
        && channel(request.connection()).localAddress() instanceof InetSocketAddress local
        && local.getAddress().isLoopbackAddress();
  }

  /**
   * Applies the protection of a status port. A renewed certificate is installed while the server
   * runs. Call it before {@link #listen}.
   *
   * @throws OperatorException if a file is unusable
   */
  public NodeHttpServer protect(
      StatusAccess access, @Nullable MeshKeys meshKeys, MeterRegistry registry)
      throws OperatorException {
    admit(access.readers(meshKeys));
    if (access.tls() != null) {
      CertificateReloader certificate =
          new CertificateReloader(access.tls(), null, InstantSource.system());
      useTls(certificate.current().options());
      Gauge.builder(
              "meshpay.status.certificate.expiry.timestamp",
              () -> certificate.status().expiry().getEpochSecond())
          .description("When the status port's TLS certificate in use expires, as Unix time")
          .baseUnit("seconds")
          .register(registry);
      vertx.setPeriodic(RELOAD_MILLIS, _ -> reload(certificate));
    }
    return this;
  }

  private void reload(CertificateReloader certificate) {
    // Not on a worker of Vert.x, which rejects tasks while it closes but still runs timers.
    Thread.startVirtualThread(() ->
        certificate.reload(
            renewed -> VertxFutures.await(renewTls(renewed.options()), RELOAD_MILLIS)));
  }

  /** Adds a route. All routes must be added before {@link #listen}. */
  public NodeHttpServer route(Predicate<String> paths, Handler<HttpServerRequest> handler) {
    routes.add(new Route(paths, handler));
    return this;
  }

  /** Takes each client's address from the proxies, if any. Call it before {@link #listen}. */
  public NodeHttpServer trust(TrustedProxies proxies) {
    isBehindProxy = proxies.isPresent();
    admission = proxies.admission();
    return this;
  }

  /** Returns the source against which a request counts: an IPv4 address or an IPv6 prefix. */
  public static String source(HttpServerRequest request) {
    Channel channel = channel(request.connection());
    TrackedConnection tracked = channel.pipeline().get(TrackedConnection.class);
    if (tracked != null) {
      return tracked.source;
    }
    return channel.remoteAddress() instanceof InetSocketAddress peer
        ? SourceAddress.of(peer.getAddress())
        : "";
  }

  private static Channel channel(HttpConnection connection) {
    return ((ConnectionBase) connection).channel();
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
    return connections.httpCount();
  }

  /** Returns the number of connections that were closed to make room for others. */
  public long refusedConnections() {
    return connections.evicted.sum();
  }

  /** Returns the number of connections that were closed because their input did not end. */
  public long timedOutConnections() {
    return connections.timedOut.sum();
  }

  /** Returns how much of {@link Limits#bufferedBytesMax} is in use. */
  public long bufferedBytes() {
    return connections.chargedBytes();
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
            return bind(created, host, port);
          }
        };
    return awaitBound(created, vertx.deployVerticle(listener), host, port);
  }

  /** Like {@link #listen(String, int)}, but serves on the given event loop. */
  public int listen(Context loop, String host, int port)
      throws OperatorException, InterruptedException {
    HttpServer created = create();
    Promise<HttpServer> binding = Promise.promise();
    loop.runOnContext(_ -> bind(created, host, port).onComplete(binding));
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
    return AcceptHook.wrap(vertx, connections::accept)
        .createHttpServer(options)
        .connectionHandler(NodeHttpServer::onEstablished)
        .requestHandler(this::serve);
  }

  private int awaitBound(HttpServer created, Future<?> binding, String host, int port)
      throws OperatorException, InterruptedException {
    var _ = VertxFutures.bound(binding, "HTTP " + host + ":" + port);
    server = created;
    return created.actualPort();
  }

  /** Runs on the server's event loop, which the timer inherits. */
  private Future<HttpServer> bind(HttpServer created, String host, int port) {
    return created
        .listen(port, host)
        .onSuccess(_ ->
            deadlineTimer =
                vertx.setPeriodic(DEADLINE_CHECK_MILLIS, _ -> connections.closeOverdue()));
  }

  private static void onEstablished(HttpConnection connection) {
    TrackedConnection tracked = channel(connection).pipeline().get(TrackedConnection.class);
    if (tracked != null) {
      tracked.onEstablished();
    }
  }

  private void serve(HttpServerRequest request) {
    Channel channel = channel(request.connection());
    if (!(channel.remoteAddress() instanceof InetSocketAddress peer && admission.test(peer))) {
      var _ =
          request
              .response()
              .setStatusCode(403)
              .putHeader("Connection", "close")
              .putHeader("Content-Type", "text/plain")
              .end(source(request) + " is not in http.trustedProxies\n");
      return;
    }
    TrackedConnection tracked = channel.pipeline().get(TrackedConnection.class);
    if (tracked != null) {
      String forwarded =
          isBehindProxy
              ? SourceAddress.forwarded(request.headers().getAll("X-Forwarded-For"))
              : null;
      connections.onRequest(tracked, forwarded == null ? tracked.source : forwarded);
    }
    if (pages != null && StatusPages.has(request.path()) && !readers.test(request)) {
      pages.serveStranger(request);
      return;
    }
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
      vertx.cancelTimer(deadlineTimer);
      open.shutdown(CLOSE_MILLIS, TimeUnit.MILLISECONDS)
          .toCompletionStage()
          .toCompletableFuture()
          .completeOnTimeout(null, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
          .join();
    }
  }
}

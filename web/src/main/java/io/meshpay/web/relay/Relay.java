package io.meshpay.web.relay;

import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.link.MachineList;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.protocol.committee.Committee;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays WebSocket frames to the authorities and gateways of a committee. The phones' sockets and
 * the links to the nodes share one event loop, so no frame is handed between threads.
 */
public final class Relay {
  /**
   * The server's frame limit is fixed when it starts, so it leaves room for the certificates of a
   * larger committee. The router enforces the current committee's limit.
   */
  private static final int GROWTH_BYTES = 16 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  private final MeshNetwork network;
  private final ContextInternal context;
  private final NodeLinks links;
  private final RelayRouter router;
  private final int frameBytesMax;
  private volatile RelayStatus status;
  private Consumer<Committee> changeListener = _ -> {};
  private long timer;
  private boolean isClosed;

  private Relay(
      MeshVertx mesh,
      Committee committee,
      @Nullable MeshKeys meshKeys,
      RelayLimits limits,
      ReadPolicy policy,
      RelayMetrics metrics) {
    network = new MeshNetwork(mesh, 1);
    context = (ContextInternal) network.loops().getFirst();
    links = new NodeLinks(network, committee, meshKeys, mesh.interfaceName());
    router =
        new RelayRouter(
            committee,
            limits,
            policy,
            links,
            () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
            new SecureRandom(),
            metrics);
    frameBytesMax = router.frameBytesMax() + GROWTH_BYTES;
    status = router.status();
  }

  /**
   * Opens a relay, which connects in the background.
   *
   * @param meshKeys null if the mesh has no key
   * @param registry receives the {@code meshpay_web_relay_*} metrics
   */
  public static Relay open(
      MeshVertx mesh,
      Committee committee,
      @Nullable MeshKeys meshKeys,
      RelayLimits limits,
      ReadPolicy policy,
      MeterRegistry registry) {
    RelayMetrics metrics = new RelayMetrics(registry);
    Relay relay = new Relay(mesh, committee, meshKeys, limits, policy, metrics);
    metrics.observe(relay::status);
    relay.context.runOnContext(_ -> relay.start());
    return relay;
  }

  private void start() {
    links.open(router, this::switchTo);
    timer =
        context
            .owner()
            .setPeriodic(
                RelayRouter.TICK_MILLIS,
                _ -> {
                  router.onTick();
                  status = router.status();
                });
  }

  private void switchTo(Committee next) {
    if (isClosed) {
      return;
    }
    router.switchTo(next);
    status = router.status();
    LOG.info("the committee has changed; relaying for epoch {}", next.epoch());
    if (router.frameBytesMax() > frameBytesMax) {
      LOG.error(
          "the committee has grown so much that its certificates may exceed the WebSocket frame limit; restart the web node");
    }
    changeListener.accept(next);
  }

  /** Calls the listener on the event loop with the machines that a cluster reports. */
  public void watchMachines(Consumer<MachineList> listener) {
    context.runOnContext(_ -> links.onMachineList(listener));
  }

  /**
   * Calls the listener on the event loop with the current committee, and then with each later one.
   */
  public void watchCommittee(Consumer<Committee> listener) {
    context.runOnContext(_ -> {
      changeListener = listener;
      listener.accept(status.committee());
    });
  }

  /** Returns the event loop on which the HTTP server that calls {@link #accept} must listen. */
  public Context context() {
    return context;
  }

  /** Sets the WebSocket options of that server, and returns the options. */
  public HttpServerOptions configure(HttpServerOptions options) {
    // Signatures do not compress, and zlib's state would take most of a phone's memory.
    return options
        .setPerMessageWebSocketCompressionSupported(false)
        .setPerFrameWebSocketCompressionSupported(false)
        .setMaxWebSocketFrameSize(frameBytesMax)
        .setMaxWebSocketMessageSize(frameBytesMax);
  }

  /** Upgrades a request whose origin the caller has checked, or refuses it. */
  public void accept(HttpServerRequest request) {
    if (!context.nettyEventLoop().inEventLoop()) {
      throw new IllegalStateException("the HTTP server must listen on the relay's context");
    }
    if (!request.canUpgradeToWebSocket() || announcesBody(request)) {
      refuse(request, HttpResponseStatus.BAD_REQUEST, "This address accepts only WebSockets.");
      return;
    }
    String source = NodeHttpServer.source(request);
    PhoneSocket socket = new PhoneSocket(context.owner(), router);
    Phone phone = isClosed ? null : router.phones().admit(source, socket);
    if (phone == null) {
      refuse(
          request,
          HttpResponseStatus.SERVICE_UNAVAILABLE,
          "The web node is full or stopping. Try again later.");
    } else {
      socket.upgrade(request, phone);
    }
  }

  /**
   * Vert.x upgrades only after the body has ended (Http1xServerRequest.webSocket). Until then, no
   * limit could close the connection.
   */
  private static boolean announcesBody(HttpServerRequest request) {
    String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    return (length != null && !length.equals("0"))
        || request.headers().contains(HttpHeaders.TRANSFER_ENCODING);
  }

  private static void refuse(HttpServerRequest request, HttpResponseStatus code, String text) {
    var _ =
        request
            .response()
            .setStatusCode(code.code())
            .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
            .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE)
            .end(text + "\n")
            .eventually(() -> request.connection().close());
  }

  /** Returns a snapshot that is at most one tick old. Thread-safe. */
  public RelayStatus status() {
    return status;
  }

  /** Closes all WebSockets and links. Thread-safe. */
  public Future<Void> close() {
    Promise<Void> stopped = Promise.promise();
    context.runOnContext(_ -> {
      isClosed = true;
      context.owner().cancelTimer(timer);
      router.phones().closeAll();
      links.close();
      stopped.complete();
    });
    return stopped.future().compose(_ -> network.close());
  }
}

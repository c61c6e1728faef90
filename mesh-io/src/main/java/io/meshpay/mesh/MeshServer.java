package io.meshpay.mesh;

import io.meshpay.mesh.transport.ConnectionBudget;
import io.meshpay.protocol.transport.FrameReceiver;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * A TCP server that spreads its connections over the event loops, by running one Vert.x server per
 * loop on a shared port.
 */
public final class MeshServer {
  private static final AtomicInteger CHOSEN_PORTS = new AtomicInteger();

  /** The connections of a peer's address that are always admitted, and never evicted. */
  static final int PEER_CONNECTIONS_MAX = 8;

  private final FrameReceiver receiver;
  private final MeshLimits limits;
  private final MeshCounters counters;
  private final AtomicInteger connections = new AtomicInteger();
  private final Set<TcpLink> links = ConcurrentHashMap.newKeySet();
  private final FairConnectionLimiter<TcpLink> shares = new FairConnectionLimiter<>();
  private final FairConnectionLimiter<TcpLink> peers = new FairConnectionLimiter<>();
  private final Predicate<String> isPeer;
  private final PerAddressBackpressure windows;
  private final BufferBudget buffers;
  private final List<NetServer> servers = new CopyOnWriteArrayList<>();
  private volatile InetSocketAddress address;

  private MeshServer(
      InetSocketAddress address,
      FrameReceiver receiver,
      MeshLimits limits,
      MeshCounters counters,
      Predicate<String> isPeer) {
    this.address = address;
    this.receiver = receiver;
    this.isPeer = isPeer;
    this.limits = limits;
    windows = new PerAddressBackpressure(limits.framesUnderWayMax());
    buffers = new BufferBudget(limits);
    this.counters = counters;
  }

  static Future<MeshServer> listen(
      Vertx vertx,
      List<ContextInternal> loops,
      InetSocketAddress address,
      FrameReceiver receiver,
      MeshLimits limits,
      MeshCounters counters,
      Predicate<String> isPeer) {
    MeshServer server = new MeshServer(address, receiver, limits, counters, isPeer);
    SocketAddress shared = server.sharedAddress();
    Future<Void> listening = Future.succeededFuture();
    for (ContextInternal loop : loops) {
      listening = listening.compose(before -> server.listenOn(vertx, loop, shared));
    }
    return listening
        .map(done -> server)
        .recover(cause -> server.close().transform(closed -> Future.failedFuture(cause)));
  }

  /**
   * Returns the address that the per-loop servers share. Vert.x shares an ephemeral port under a
   * unique ID.
   */
  private SocketAddress sharedAddress() {
    String host =
        address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress();
    return address.getPort() == 0
        ? SocketAddress.sharedRandomPort(CHOSEN_PORTS.incrementAndGet(), host)
        : SocketAddress.inetSocketAddress(address.getPort(), host);
  }

  private Future<Void> listenOn(Vertx vertx, ContextInternal loop, SocketAddress shared) {
    Promise<Void> done = Promise.promise();
    loop.runOnContext(now -> {
      NetServerOptions options = new NetServerOptions().setTcpNoDelay(true).setReuseAddress(true);
      NetServer part = vertx.createNetServer(options).connectHandler(this::accept);
      part.listen(shared)
          .map(listening -> {
            servers.add(part);
            if (address.getPort() == 0) {
              address = new InetSocketAddress(address.getHostString(), part.actualPort());
            }
            return (Void) null;
          })
          .onComplete(done);
    });
    return done.future();
  }

  private void accept(NetSocket socket) {
    SocketAddress from = socket.remoteAddress();
    if (from == null || from.hostAddress() == null) {
      socket.close(); // The peer has already disconnected.
      return;
    }
    String holder = FairConnectionLimiter.holder(InetAddress.ofLiteral(from.hostAddress()));
    boolean isReserved = isPeer.test(holder) && peers.count(holder) < PEER_CONNECTIONS_MAX;
    int held = connections.getAndIncrement();
    if (held >= limits.connectionsMax() || ConnectionBudget.ofProcess().isExhaustedFor(held)) {
      counters.refused();
      TcpLink evicted = isReserved ? shares.evictFromLargest() : shares.evictFor(holder);
      if (evicted != null) {
        var _ = evicted.close();
      } else if (!isReserved) {
        connections.decrementAndGet();
        socket.close();
        return;
      }
    }
    FairConnectionLimiter<TcpLink> group = isReserved ? peers : shares;
    TcpLink link =
        TcpConnection.takeOver(
            socket, receiver, limits, windows.join(holder), buffers::grew, counters);
    links.add(link);
    group.add(holder, link);
    if (!isReserved) {
      buffers.join(holder, link);
    }
    link.closeFuture()
        .onComplete(gone -> {
          links.remove(link);
          group.remove(holder, link);
          windows.leave(holder);
          connections.decrementAndGet();
        });
  }

  /** Returns the bound address, with the actual port if port 0 was requested. */
  public InetSocketAddress address() {
    return address;
  }

  public int port() {
    return address.getPort();
  }

  /** Returns the number of open connections. */
  public int connections() {
    return connections.get();
  }

  /**
   * Stops listening and shuts down every connection gracefully: it accepts no more frames, and its
   * peer has {@link MeshLimits#lingerMillis()} to read the responses to those in flight. Completes
   * when all are closed and the receiver has been notified of each.
   */
  public Future<Void> close() {
    List<Future<Void>> closing = new ArrayList<>();
    for (NetServer server : servers) {
      closing.add(server.shutdown(limits.lingerMillis() + 1_000, TimeUnit.MILLISECONDS));
    }
    return Future.join(closing).transform(closed -> linksGone());
  }

  /** Closes like {@link #close}, but waits neither for frames in flight nor for the peers. */
  public Future<Void> abort() {
    Future<Void> closing = close();
    links.forEach(link -> {
      var _ = link.close();
    });
    return closing;
  }

  private Future<Void> linksGone() {
    List<Future<Void>> going = new ArrayList<>();
    links.forEach(link -> going.add(link.closeFuture()));
    return Future.join(going).mapEmpty();
  }
}

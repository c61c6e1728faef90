package io.meshpay.mesh;

import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportInUse;
import io.meshpay.protocol.transport.FrameReceiver;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Opens and owns the TCP and UDP servers and connections of one node. Keep a reference to it while
 * its connections are in use, and close it before its Vert.x instance. Thread-safe.
 */
public final class MeshNetwork {
  private final MeshVertx mesh;
  private final VertxInternal vertx;
  private final List<ContextInternal> loops = new ArrayList<>();
  private final AtomicInteger nextLoop = new AtomicInteger();
  private final NetClient client;
  private final MeshCounters tcpCounters;
  private final MeshCounters udpCounters;
  private final Set<MeshServer> servers;
  private final Set<UdpSocket> udpSockets;
  private final Set<TcpLink> clients;

  /** The outgoing connections to other machines, whose own connections the servers prefer. */
  private final FairConnectionLimiter<TcpLink> dialled;

  /**
   * Creates a network.
   *
   * @param eventLoops the number of Vert.x event loops that carry traffic; use one on a small
   *     machine, where more would only compete for the same core
   */
  public MeshNetwork(MeshVertx mesh, int eventLoops) {
    if (eventLoops < 1) {
      throw new IllegalArgumentException("at least one event loop is required, not " + eventLoops);
    }
    this.mesh = mesh;
    this.vertx = (VertxInternal) mesh.vertx();
    for (int i = 0; i < eventLoops; i++) {
      loops.add(vertx.createEventLoopContext());
    }
    this.client = mesh.meshSockets().createNetClient(new NetClientOptions().setMetricsName("mesh"));
    tcpCounters = new MeshCounters();
    udpCounters = new MeshCounters();
    servers = ConcurrentHashMap.newKeySet();
    udpSockets = ConcurrentHashMap.newKeySet();
    clients = ConcurrentHashMap.newKeySet();
    dialled = new FairConnectionLimiter<>();
  }

  private MeshNetwork(MeshNetwork whole, ContextInternal loop) {
    mesh = whole.mesh;
    vertx = whole.vertx;
    loops.add(loop);
    client = whole.client;
    tcpCounters = whole.tcpCounters;
    udpCounters = whole.udpCounters;
    servers = whole.servers;
    udpSockets = whole.udpSockets;
    clients = whole.clients;
    dialled = whole.dialled;
  }

  /**
   * Returns a view of this network whose new links all deliver their frames on one event loop. It
   * shares the counters and open links with this network, and need not be closed separately.
   */
  public MeshNetwork confinedTo(Context loop) {
    return new MeshNetwork(this, (ContextInternal) loop);
  }

  public TransportInUse transport() {
    return mesh.transport();
  }

  /** Returns the interface to which the sockets are bound, or null for any. */
  public @Nullable String interfaceName() {
    return mesh.interfaceName();
  }

  /** Returns the event loops that carry the traffic. */
  public List<Context> loops() {
    return List.copyOf(loops);
  }

  /** Returns the counters of all TCP links. */
  public MeshCounters tcpCounters() {
    return tcpCounters;
  }

  /** Returns the counters of all UDP links. */
  public MeshCounters udpCounters() {
    return udpCounters;
  }

  /**
   * Listens on TCP.
   *
   * @param address the local address; port 0 selects an ephemeral port
   * @return a future that fails if the address cannot be bound
   */
  public Future<MeshServer> listenTcp(
      InetSocketAddress address, FrameReceiver receiver, MeshLimits limits) {
    return MeshServer.listen(
            mesh.meshSockets(),
            loops,
            address,
            receiver,
            limits,
            tcpCounters,
            holder -> dialled.count(holder) > 0)
        .onSuccess(servers::add);
  }

  /** Connects to a TCP server. */
  public Future<TcpLink> connectTcp(
      InetSocketAddress address, FrameReceiver receiver, MeshLimits limits) {
    if (address.isUnresolved()) {
      // Vert.x would try Netty's resolver, which has a cache of its own.
      return Future.failedFuture(new UnknownHostException(address.getHostString()));
    }
    ConnectOptions options =
        new ConnectOptions()
            .setRemoteAddress(SocketAddress.inetSocketAddress(address))
            .setTimeout(limits.connectTimeoutMillis());
    Promise<TcpLink> connected = Promise.promise();
    // Connect on the connection's own event loop, so that it is taken over before any other event.
    nextLoop()
        .runOnContext(now ->
            client
                .connect(options)
                .map(socket ->
                    TcpConnection.takeOver(
                        socket, receiver, limits, limits::framesUnderWayMax, _ -> {}, tcpCounters))
                .onSuccess(link -> remember(link, address.getAddress()))
                .onComplete(connected));
    return connected.future();
  }

  private void remember(TcpLink link, InetAddress remote) {
    String holder = FairConnectionLimiter.holder(remote);
    clients.add(link);
    // All local processes connect from this address, so it identifies no peer.
    if (!remote.equals(InetAddress.getLoopbackAddress())) {
      dialled.add(holder, link);
    }
    link.closeFuture()
        .onComplete(gone -> {
          clients.remove(link);
          dialled.remove(holder, link);
        });
  }

  /**
   * Receives datagrams on an address.
   *
   * @param address the local address; port 0 selects an ephemeral port
   */
  public Future<UdpServer> bindUdp(
      InetSocketAddress address, FrameReceiver receiver, MeshLimits limits) {
    return UdpSocket.open(mesh, nextLoop(), address, receiver, limits, udpCounters)
        .onSuccess(this::remember)
        .map(UdpServer::new);
  }

  /** Opens a UDP link to one address. Datagrams from other addresses are dropped. */
  public Future<UdpLink> connectUdp(
      InetSocketAddress address, FrameReceiver receiver, MeshLimits limits) {
    return UdpSocket.open(
            mesh, nextLoop(), DatagramChannels.anyPortLike(address), receiver, limits, udpCounters)
        .onSuccess(this::remember)
        .map(socket -> socket.connect(address));
  }

  private void remember(UdpSocket socket) {
    udpSockets.add(socket);
    socket.closeFuture().onComplete(gone -> udpSockets.remove(socket));
  }

  private ContextInternal nextLoop() {
    return loops.get(Math.floorMod(nextLoop.getAndIncrement(), loops.size()));
  }

  /**
   * Closes the TCP servers, after they have responded to requests in flight, then the UDP sockets,
   * and then the outgoing connections. Vert.x stays open.
   */
  public Future<Void> close() {
    List<Future<Void>> closing = new ArrayList<>();
    servers.forEach(server -> closing.add(server.close()));
    return Future.join(closing).transform(done -> closeUdp()).transform(done -> closeClients());
  }

  private Future<Void> closeUdp() {
    List<Future<Void>> closing = new ArrayList<>();
    udpSockets.forEach(socket -> closing.add(socket.close()));
    return Future.join(closing).mapEmpty();
  }

  private Future<Void> closeClients() {
    List<Future<Void>> closing = new ArrayList<>();
    clients.forEach(link -> closing.add(link.close()));
    return Future.join(closing).transform(done -> client.close());
  }
}

package io.meshpay.cluster.net;

import io.meshpay.cluster.net.Hello.Lane;
import io.meshpay.cluster.net.MachineCallException.Kind;
import io.meshpay.mesh.fair.Limit;
import io.meshpay.node.http.TlsHandshakeLimit;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.committee.Endpoint;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls and streams between the machines of a cluster, over TCP with mutual TLS 1.3. Thread-safe.
 * Handlers, receivers and the futures of calls run on one event loop.
 *
 * <p>A machine registers its services and then calls {@link #listen}, after which it keeps
 * connections to all other machines. A command only calls, and connects on demand.
 *
 * <p>A holder of the cluster's TLS key is fully trusted, since every machine holds the member's key
 * anyway. Host names are not verified; the {@link Handshake} detects wrong addresses.
 */
public final class MachineNetwork implements AddressedCalls, MachineStreams, AutoCloseable {
  /** The limit on open connections: four for each other machine, and the rest for commands. */
  static final int CONNECTIONS_MAX = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(MachineNetwork.class);
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
  private static final Set<String> TLS_VERSIONS = Set.of(PinnedTls.PROTOCOL);

  private record Route(int machine, Lane lane) {}

  private final Vertx vertx;
  private final Context loop;

  /** The machines of the cluster file, followed by the others that were called by address. */
  private final List<MachineAddress> machines;

  private final int listedMachines;
  private final Handshake self;
  private final KeyCertOptions keys;
  private final TrustOptions trust;
  private final CallServer services = new CallServer();
  private final List<CallClient> clients = new CopyOnWriteArrayList<>();
  private volatile @Nullable Listener streams;

  // Event loop only.
  private final Map<Route, Dialer> dialers = new HashMap<>();
  private final Set<MachineConnection> connections = new HashSet<>();
  private @Nullable NetClient client;
  private @Nullable NetServer server;
  private long ticker = -1;
  private boolean isClosed;

  public MachineNetwork(Vertx vertx, List<MachineAddress> machines, Handshake self, PinnedTls tls) {
    this.vertx = vertx;
    this.machines = new CopyOnWriteArrayList<>(machines);
    listedMachines = machines.size();
    this.self = self;
    keys = KeyCertOptions.wrap(tls.keyManagerFactory());
    trust = TrustOptions.wrap(tls.trustManager());
    loop = ((VertxInternal) vertx).createEventLoopContext();
    machines.forEach(machine -> clients.add(new CallClient(vertx, machine, self)));
    if (self.machine() != Handshake.COMMAND) {
      CallClient own = clients.get(self.machine());
      own.connectLocally(request ->
          services.handle(request, null, response -> execute(() -> own.onResponse(response))));
    }
  }

  @Override
  public void serve(Service service, Handler handler) {
    services.serve(service, handler);
  }

  @Override
  public void onStreams(Listener listener) {
    streams = listener;
  }

  /** Binds this machine's port, and then connects to the other machines. */
  public CompletableFuture<Void> listen(InetSocketAddress address) {
    return onLoop(() -> {
      NetServerOptions options =
          new NetServerOptions()
              .setSsl(true)
              .setClientAuth(ClientAuth.REQUIRED)
              .setKeyCertOptions(keys)
              .setTrustOptions(trust)
              .setEnabledSecureTransportProtocols(TLS_VERSIONS);
      server = TlsHandshakeLimit.createServer(vertx, options);
      return server
          .connectHandler(socket -> open(socket, new Hello(Lane.CALLS, self), new Acceptor()))
          .exceptionHandler(failure -> LOG.debug("refused a TLS connection", failure))
          .listen(SocketAddress.inetSocketAddress(address))
          .onSuccess(_ -> connectAll());
    });
  }

  private void connectAll() {
    for (int machine = 0; machine < listedMachines; machine++) {
      connect(machine, Lane.CALLS);
      if (streams != null && self.epoch() != null) {
        connect(machine, Lane.STREAM);
      }
    }
  }

  /** Returns whether a machine can be called. It may still be in another epoch. */
  public boolean isConnected(int machine) {
    return clients.get(machine).isConnected();
  }

  /** Returns why a machine is unreachable or does not match this one, or null if none is known. */
  public @Nullable String problem(int machine) {
    return clients.get(machine).problem();
  }

  @Override
  public CompletableFuture<byte[]> call(
      int machine, Service service, byte[] request, long timeoutMillis) {
    if (request.length > MESSAGE_BYTES_MAX) {
      return failure(Kind.FAILED, "the request is too large: " + request.length + " bytes");
    }
    CallClient target = clients.get(machine);
    if (!target.tryReserve(request.length)) {
      return failure(Kind.OVERLOADED, "too many calls to " + machines.get(machine) + " are open");
    }
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    boolean isQueued =
        execute(() -> {
          connect(machine, Lane.CALLS);
          target.call(service, request, timeoutMillis, result);
        });
    return isQueued ? result : failure(Kind.UNREACHABLE, "the machine network is closed");
  }

  @Override
  public CompletableFuture<byte[]> call(
      MachineAddress machine, Service service, byte[] request, long timeoutMillis) {
    return call(indexOf(machine), service, request, timeoutMillis);
  }

  private synchronized int indexOf(MachineAddress machine) {
    int index = machines.indexOf(machine);
    if (index >= 0) {
      return index;
    }
    clients.add(new CallClient(vertx, machine, self));
    machines.add(machine);
    return machines.size() - 1;
  }

  private static CompletableFuture<byte[]> failure(Kind kind, String message) {
    return CompletableFuture.failedFuture(new MachineCallException(kind, message));
  }

  /** Opens a persistent connection, unless there already is one. */
  private void connect(int machine, Lane lane) {
    Route route = new Route(machine, lane);
    if (isClosed || machine == self.machine() || dialers.containsKey(route)) {
      return;
    }
    Endpoint endpoint = machines.get(machine).endpoint();
    Dialer dialer =
        new Dialer(
            machines.get(machine),
            new Hello(lane, self),
            () -> loop.executeBlocking(() -> resolve(endpoint), false).compose(this::dial),
            (socket, owner) -> open(socket, owner.hello(), owner),
            lane == Lane.CALLS ? clients.get(machine) : new StreamUser(machine));
    dialers.put(route, dialer);
    startTicker();
    dialer.dial();
  }

  /**
   * Uses the JVM's resolver, because Netty's keeps a record for its TTL and reads /etc/hosts once.
   */
  private static SocketAddress resolve(Endpoint endpoint) throws UnknownHostException {
    return SocketAddress.inetSocketAddress(
        new InetSocketAddress(InetAddress.getByName(endpoint.host()), endpoint.port()));
  }

  private Future<NetSocket> dial(SocketAddress address) {
    return isClosed ? Future.failedFuture(new ClosedChannelException()) : client().connect(address);
  }

  private NetClient client() {
    if (client == null) {
      client =
          vertx.createNetClient(
              new NetClientOptions()
                  .setSsl(true)
                  .setKeyCertOptions(keys)
                  .setTrustOptions(trust)
                  .setHostnameVerificationAlgorithm("")
                  .setEnabledSecureTransportProtocols(TLS_VERSIONS)
                  .setConnectTimeout(CONNECT_TIMEOUT_MILLIS));
    }
    return client;
  }

  private void open(NetSocket socket, Hello hello, MachineConnection.Owner owner) {
    MachineConnection connection =
        new MachineConnection(
            socket,
            loop,
            new MachineConnection.Owner() {
              @Override
              public Receiver onHello(MachineConnection opened, Hello remote)
                  throws ProtocolException {
                return owner.onHello(opened, remote);
              }

              @Override
              public void onClosed(MachineConnection closed, Kind kind, String reason) {
                connections.remove(closed);
                if (!isClosed) {
                  owner.onClosed(closed, kind, reason);
                }
              }
            });
    if (isClosed || connections.size() == CONNECTIONS_MAX) {
      Limit.MACHINE_CONNECTIONS.reached();
      connection.end(Kind.UNREACHABLE, "too many connections are open");
      return;
    }
    connections.add(connection);
    startTicker();
    connection.start(hello);
  }

  private void startTicker() {
    if (ticker < 0) {
      ticker = vertx.setTimer(MachineConnection.TICK_MILLIS, _ -> tick());
    }
  }

  /** A periodic timer would fire all missed ticks at once after a pause of this process. */
  private void tick() {
    ticker = -1;
    startTicker();
    List.copyOf(dialers.values()).forEach(Dialer::tick);
    List.copyOf(connections).forEach(MachineConnection::tick);
  }

  /** Closes the port and all connections, and fails all calls. */
  public CompletableFuture<Void> shutdown() {
    return onLoop(() -> {
      isClosed = true;
      vertx.cancelTimer(ticker);
      dialers.clear();
      clients.forEach(CallClient::close);
      List.copyOf(connections)
          .forEach(each -> each.end(Kind.UNREACHABLE, "the machine network is closed"));
      if (client != null) {
        var _ = client.close();
      }
      return server == null ? Future.succeededFuture() : server.close();
    });
  }

  /** Starts a {@link #shutdown} without waiting for it. */
  @Override
  public void close() {
    var _ = shutdown();
  }

  private CompletableFuture<Void> onLoop(Supplier<Future<?>> task) {
    return CompletableFuture.completedFuture(task)
        .thenComposeAsync(
            start -> start.get().<Void>mapEmpty().toCompletionStage(),
            step -> loop.runOnContext(_ -> step.run()));
  }

  /** Returns false if the event loop has stopped. */
  private boolean execute(Runnable task) {
    try {
      loop.runOnContext(_ -> task.run());
      return true;
    } catch (RejectedExecutionException stopped) {
      return false;
    }
  }

  private Listener streamListener(Handshake remote) throws ProtocolException {
    String mismatch = self.epochMismatch(remote);
    Listener listener = streams;
    if (mismatch != null || listener == null) {
      throw new ProtocolException(mismatch == null ? "this machine routes no frames" : mismatch);
    }
    return listener;
  }

  /** Hands an outgoing stream to the listener. */
  private final class StreamUser implements Dialer.User {
    private final int machine;

    StreamUser(int machine) {
      this.machine = machine;
    }

    @Override
    public Receiver onConnected(MachineConnection connection, Handshake remote)
        throws ProtocolException {
      return streamListener(remote).onConnected(machine, connection);
    }

    /** The connection for calls reports lasting problems. */
    @Override
    public void onFailure(Kind kind, String reason) {
      LOG.debug("no stream to {}: {}", machines.get(machine), reason);
    }
  }

  /** Checks an incoming connection. The connecting side reports a mismatch to its operator. */
  private final class Acceptor implements MachineConnection.Owner {
    @Override
    public Receiver onHello(MachineConnection connection, Hello hello) throws ProtocolException {
      Handshake remote = hello.handshake();
      String mismatch = self.clusterMismatch(remote);
      if (mismatch != null) {
        throw new ProtocolException(mismatch);
      }
      connection.useFor(hello.lane());
      Receiver receiver =
          hello.lane() == Lane.CALLS
              ? services.accept(connection, self.epochMismatch(remote))
              : streamListener(remote).onAccepted(remote.machine(), connection);
      // The machine is evidently up, so the opposite direction need not wait for its next attempt.
      Dialer back = dialers.get(new Route(remote.machine(), hello.lane()));
      if (back != null) {
        back.dial();
      }
      return receiver;
    }

    @Override
    public void onClosed(MachineConnection connection, Kind kind, String reason) {
      LOG.debug("closed an incoming connection: {}", reason);
    }
  }
}

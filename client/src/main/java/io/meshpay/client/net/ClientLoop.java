package io.meshpay.client.net;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.protocol.committee.Committee;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An event loop and the clients that run on it. All their work happens on its single thread, so
 * they need no locks. They share one periodic timer, because with a thousand clients, separate
 * timers would cost more than the work that they trigger.
 */
public final class ClientLoop {
  private static final long TICK_MILLIS = 5;
  private static final int CLOSES_AT_ONCE = 50;

  private final MeshNetwork network;
  private final Context context;
  private final @Nullable String interfaceName;
  private final @Nullable MeshKeys meshKeys;

  /**
   * The discovery service of each committee, which tracks the addresses that its nodes announce.
   */
  private final Map<Committee, MeshDiscovery> discoveries = new HashMap<>();

  /** The link encryption for each committee. Accessed from any thread. */
  private final Map<Committee, MeshSecurity> securities = new ConcurrentHashMap<>();

  private final Set<CommitteeClient> clients = new LinkedHashSet<>();
  private List<BooleanSupplier> ticking = new ArrayList<>();
  private List<BooleanSupplier> ticked = new ArrayList<>();
  private boolean isTickQueued;

  /**
   * Creates a loop.
   *
   * @param meshKeys null if the mesh has no key
   */
  ClientLoop(MeshVertx mesh, @Nullable MeshKeys meshKeys) {
    network = new MeshNetwork(mesh, 1);
    context = network.loops().getFirst();
    interfaceName = mesh.interfaceName();
    this.meshKeys = meshKeys;
  }

  /**
   * Returns an executor that runs and schedules tasks on the event loop, at the system's timer
   * resolution.
   */
  public ScheduledExecutorService executor() {
    return ((ContextInternal) context).nettyEventLoop();
  }

  /** Returns the connection settings for a committee's nodes. Event loop only. */
  NodeConnector ways(Committee committee, MeshLimits limits) {
    return new NodeConnector(network, limits, security(committee).forInterface(interfaceName));
  }

  /** Returns the link encryption for a committee. Thread-safe. */
  MeshSecurity security(Committee committee) {
    return securities.computeIfAbsent(committee, nodes -> MeshSecurity.of(nodes, meshKeys));
  }

  Context context() {
    return context;
  }

  /**
   * Returns the discovery service shared by this loop's clients of a committee. Event loop only.
   */
  MeshDiscovery discovery(Committee committee) {
    return discoveries.computeIfAbsent(committee, this::discover);
  }

  private MeshDiscovery discover(Committee committee) {
    MeshDiscovery discovery = MeshDiscovery.of(security(committee), interfaceName);
    discovery.advertiseClient();
    discovery.onLaterEpoch(() ->
        context.runOnContext(
            _ -> clientsOf(committee).forEach(CommitteeClient::onLaterEpochNodes)));
    discovery.start(
        null,
        node -> context.runOnContext(_ -> clientsOf(committee).forEach(each -> each.moved(node))));
    return discovery;
  }

  private Stream<CommitteeClient> clientsOf(Committee committee) {
    return clients.stream().filter(client -> client.committee().equals(committee));
  }

  /** Releases the committees that all clients have left. Event loop only. */
  void closeUnusedDiscoveries() {
    for (Committee committee : List.copyOf(discoveries.keySet())) {
      if (clientsOf(committee).findAny().isEmpty()) {
        Objects.requireNonNull(discoveries.remove(committee)).close();
        securities.remove(committee);
      }
    }
  }

  /** Returns the sockets of this loop. */
  public MeshNetwork network() {
    return network;
  }

  /** Registers a client. Event loop only. */
  void add(CommitteeClient client) {
    clients.add(client);
  }

  /** Unregisters a client. Event loop only. */
  void remove(CommitteeClient client) {
    clients.remove(client);
  }

  /**
   * Calls the callback every few milliseconds until it returns false. Event loop only.
   *
   * @param client must not be registered already
   */
  void tick(BooleanSupplier client) {
    ticking.add(client);
    tickLater();
  }

  private void tickLater() {
    if (!isTickQueued) {
      isTickQueued = true;
      context.owner().setTimer(TICK_MILLIS, timer -> context.runOnContext(now -> tick()));
    }
  }

  private void tick() {
    isTickQueued = false;
    List<BooleanSupplier> due = ticking;
    ticking = ticked;
    ticked = due;
    for (int i = 0; i < due.size(); i++) {
      if (due.get(i).getAsBoolean()) {
        ticking.add(due.get(i));
      }
    }
    due.clear();
    if (!ticking.isEmpty()) {
      tickLater();
    }
  }

  /**
   * Stops all clients and closes their connections in small batches, because each close generates
   * several events and the kernel's event queue is bounded. Event loop only.
   */
  Future<Void> closeClients() {
    List<CommitteeClient> stopped = List.copyOf(clients);
    stopped.forEach(CommitteeClient::stop);
    discoveries.values().forEach(MeshDiscovery::close);
    Future<Void> closed = Future.succeededFuture();
    for (int from = 0; from < stopped.size(); from += CLOSES_AT_ONCE) {
      List<CommitteeClient> some =
          stopped.subList(from, Math.min(stopped.size(), from + CLOSES_AT_ONCE));
      closed =
          closed.transform(done ->
              Future.join(some.stream().map(CommitteeClient::closeLinks).toList()).mapEmpty());
    }
    return closed;
  }

  Future<Void> closeNetwork() {
    return network.close();
  }
}

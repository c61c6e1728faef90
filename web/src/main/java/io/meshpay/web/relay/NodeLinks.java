package io.meshpay.web.relay;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.ClusterConnector;
import io.meshpay.mesh.link.CommitteeWatcher;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.message.MessageLimits;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One TCP link to each authority and gateway, with the discovery and encryption of any client.
 * Confined to the relay's event loop.
 */
final class NodeLinks implements Upstream.Links {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLinks.class);

  /** Holds a full window of the largest committee's certificates. */
  private static final int OUTBOUND_BYTES_MAX = 16 << 20;

  private final Context context;
  private final MeshNetwork network;
  private final @Nullable MeshKeys meshKeys;
  private final @Nullable String interfaceName;
  private final List<String> names = new ArrayList<>();

  /** By node index. A gateway may have no endpoint, and a revoked one gets no link. */
  private final List<@Nullable Endpoint> endpoints = new ArrayList<>();

  private final Map<Integer, Connection> connections = new HashMap<>();
  private @Nullable CommitteeWatcher watcher;
  private LinkConnector connector;
  private MeshDiscovery discovery;
  private @Nullable RelayRouter router;
  private boolean isFlushQueued;

  NodeLinks(
      MeshNetwork network,
      Committee committee,
      @Nullable MeshKeys meshKeys,
      @Nullable String interfaceName) {
    this.network = network;
    this.meshKeys = meshKeys;
    this.interfaceName = interfaceName;
    context = network.loops().getFirst();
    prepare(committee);
  }

  private void prepare(Committee committee) {
    MeshSecurity security = MeshSecurity.of(committee, meshKeys);
    int messageBytesMax = MessageLimits.of(committee).messageBytesMax();
    MeshLimits limits =
        MeshLimits.DEFAULT
            .withFrameBytesMax(Math.max(MeshLimits.DEFAULT.frameBytesMax(), messageBytesMax))
            .withOutboundBytesMax(OUTBOUND_BYTES_MAX);
    connector =
        new ClusterConnector(
            new NodeConnector(network, limits, security.forInterface(interfaceName)),
            committee,
            ClusterConnector.Routing.BY_ACCOUNT,
            context,
            new SplittableRandom());
    discovery = MeshDiscovery.of(security, interfaceName);
    names.clear();
    endpoints.clear();
    committee.members().forEach(member -> add(member.name(), member.endpoint()));
    for (int index = 0; index < committee.gateways().size(); index++) {
      GatewayMember gateway = committee.gateways().get(index);
      add(gateway.name(), committee.isRetired(index) ? null : gateway.endpoint());
    }
  }

  private void add(String name, @Nullable Endpoint endpoint) {
    names.add(name);
    endpoints.add(endpoint);
  }

  /**
   * Connects to the nodes, and follows the committee chain from the given committee.
   *
   * @param onChange receives each verified later committee, on the relay's event loop
   */
  void open(RelayRouter router, Committee committee, Consumer<Committee> onChange) {
    this.router = router;
    watcher = CommitteeWatcher.start(committee, network, meshKeys, interfaceName, onChange);
    connectAll(router);
  }

  private void connectAll(RelayRouter router) {
    discovery.advertiseClient();
    discovery.start(null, node -> context.runOnContext(_ -> onMoved(node)));
    for (int node = 0; node < endpoints.size(); node++) {
      connect(node, router);
    }
  }

  private void connect(int node, RelayRouter router) {
    Endpoint endpoint = endpoints.get(node);
    if (endpoint != null) {
      Connection connection = new Connection(node, endpoint, router);
      connections.put(node, connection);
      connection.link.open();
    }
  }

  private void onMoved(int node) {
    Connection connection = connections.get(node);
    if (connection != null) {
      connection.link.onAddressChanged();
    }
  }

  @Override
  public void send(int node, byte[] message) {
    Connection connection = connections.get(node);
    if (connection == null) {
      return;
    }
    connection.link.send(Buffers.of(message), message.length, true);
    if (!isFlushQueued) {
      isFlushQueued = true;
      // Flush after this event loop iteration, so that its requests are sent as one batch.
      context.runOnContext(_ -> flush());
    }
  }

  private void flush() {
    isFlushQueued = false;
    List.copyOf(connections.values()).forEach(connection -> connection.link.flush());
  }

  @Override
  public void reset(int node) {
    Connection stalled = connections.remove(node);
    if (stalled != null) {
      LOG.warn("{} has stopped responding; reconnecting", stalled.name);
      stalled.abandon();
      connect(node, stalled.router);
    }
  }

  @Override
  public void switchTo(Committee committee) {
    disconnectAll();
    prepare(committee);
    connectAll(Objects.requireNonNull(router));
  }

  @Override
  public void suspectChange() {
    if (watcher != null) {
      watcher.pollNow();
    }
  }

  void close() {
    if (watcher != null) {
      watcher.close();
    }
    disconnectAll();
  }

  private void disconnectAll() {
    discovery.close();
    connections.values().forEach(Connection::abandon);
    connections.clear();
  }

  /** A link whose events reach the router until it is abandoned. */
  private final class Connection implements AuthorityLink.Events {
    final AuthorityLink link;
    final String name;
    final RelayRouter router;
    private boolean isAbandoned;

    Connection(int node, Endpoint endpoint, RelayRouter router) {
      this.router = router;
      name = names.get(node);
      // The lookup runs on a worker thread, and must not see the discovery of a later epoch.
      MeshDiscovery addresses = discovery;
      link =
          new AuthorityLink(
              node,
              () -> addresses.find(node, endpoint),
              false,
              connector,
              new SplittableRandom(),
              context,
              this);
    }

    void abandon() {
      isAbandoned = true;
      link.stop();
      var _ = link.close();
    }

    @Override
    public void onFrame(int node, DirectBuffer buffer, int offset, int length) {
      if (!isAbandoned) {
        byte[] message = new byte[length];
        buffer.getBytes(offset, message);
        router.onResponse(node, message);
      }
    }

    @Override
    public void onConnected(int node) {
      if (!isAbandoned) {
        router.onConnected(node);
      }
    }

    @Override
    public void onDisconnected(int node) {
      if (!isAbandoned) {
        router.onDisconnected(node);
        suspectChange();
      }
    }

    /** Reconnects, because the router expects a response to every request of a connection. */
    @Override
    public void onSessionLost(int node) {
      var _ = link.close();
    }

    @Override
    public void onMalformed(int node) {
      LOG.debug("{} sent an invalid frame; the link closes and reconnects", name);
    }

    @Override
    public void onExcluded(int node) {
      if (!isAbandoned) {
        router.onExcluded(node);
      }
    }
  }
}

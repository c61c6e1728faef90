package io.meshpay.web.relay;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.ClusterConnector;
import io.meshpay.mesh.link.CommitteeLinks;
import io.meshpay.mesh.link.CommitteeWatcher;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.mesh.link.MachineList;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.vertx.core.Context;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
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
  private final RandomGenerator jitter = new SplittableRandom();
  private Committee committee;
  private @Nullable CommitteeWatcher watcher;
  private @Nullable RouterEvents events;
  private @Nullable CommitteeLinks links;
  private Consumer<MachineList> machineListener = _ -> {};

  NodeLinks(
      MeshNetwork network,
      Committee committee,
      @Nullable MeshKeys meshKeys,
      @Nullable String interfaceName) {
    this.network = network;
    this.committee = committee;
    this.meshKeys = meshKeys;
    this.interfaceName = interfaceName;
    context = network.loops().getFirst();
  }

  /**
   * Connects to the nodes, and follows the committee chain.
   *
   * @param onChange receives each verified later committee, on the relay's event loop
   */
  void open(RelayRouter router, Consumer<Committee> onChange) {
    events = new RouterEvents(router);
    watcher = CommitteeWatcher.start(committee, network, meshKeys, interfaceName, onChange);
    connectAll();
  }

  void onMachineList(Consumer<MachineList> listener) {
    machineListener = listener;
  }

  private void connectAll() {
    MeshSecurity security = MeshSecurity.of(committee, meshKeys);
    MeshLimits limits = MeshLimits.of(committee).withOutboundBytesMax(OUTBOUND_BYTES_MAX);
    LinkConnector nodes = new NodeConnector(network, limits, security.forInterface(interfaceName));
    MeshDiscovery discovery = MeshDiscovery.of(security, interfaceName);
    links =
        new CommitteeLinks(
            links == null ? committee : links.withLearnedMachines(committee),
            discovery,
            false,
            newest ->
                new ClusterConnector(
                    nodes, newest, ClusterConnector.Routing.BY_ACCOUNT, context, jitter),
            jitter,
            context,
            Objects.requireNonNull(events));
    links.learnMachines(list -> machineListener.accept(list));
    discovery.advertiseClient();
    discovery.start(null, node -> context.runOnContext(_ -> links().onAddressChanged(node)));
    IntStream.range(0, committee.members().size() + committee.gateways().size())
        .forEach(links::open);
  }

  private CommitteeLinks links() {
    return Objects.requireNonNull(links, "the relay has not connected yet");
  }

  private String name(int node) {
    int gateway = node - committee.members().size();
    return gateway < 0
        ? committee.members().get(node).name()
        : committee.gateways().get(gateway).name();
  }

  @Override
  public void send(int node, byte[] message) {
    links().send(node, Buffers.of(message), message.length, true);
  }

  @Override
  public void reset(int node) {
    if (links().drop(node)) {
      LOG.warn("{} has stopped responding; reconnecting", name(node));
      links().open(node);
    }
  }

  @Override
  public void switchTo(Committee next) {
    disconnectAll();
    committee = next;
    connectAll();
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
      disconnectAll();
    }
  }

  private void disconnectAll() {
    links().discovery().close();
    var _ = links().close();
  }

  private final class RouterEvents implements AuthorityLink.Events {
    private final RelayRouter router;

    RouterEvents(RelayRouter router) {
      this.router = router;
    }

    @Override
    public void onFrame(int node, DirectBuffer buffer, int offset, int length) {
      byte[] message = new byte[length];
      buffer.getBytes(offset, message);
      router.onResponse(node, message);
    }

    @Override
    public void onConnected(int node) {
      router.onConnected(node);
    }

    @Override
    public void onDisconnected(int node) {
      router.onDisconnected(node);
      suspectChange();
    }

    /** Reconnects, because the router expects a response to every request of a connection. */
    @Override
    public void onSessionLost(int node) {
      var _ = Objects.requireNonNull(links().link(node)).close();
    }

    @Override
    public void onMalformed(int node) {
      LOG.debug("{} sent an invalid frame; the link closes and reconnects", name(node));
    }

    @Override
    public void onExcluded(int node) {
      router.onExcluded(node);
    }
  }
}

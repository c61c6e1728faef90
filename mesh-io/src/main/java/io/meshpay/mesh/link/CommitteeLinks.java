package io.meshpay.mesh.link;

import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.MessageCodec;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The connection pool of a client, a web node or an authority in one epoch, by node index: the
 * authorities, then the gateways, and then the {@linkplain MeshDiscovery#laterEpochEndpoints
 * unverified nodes of a later epoch}, which must get only link requests. A link is opened on first
 * use, and reports no events once it has left the pool. Confined to its owner's event loop.
 */
public final class CommitteeLinks {
  private final MeshDiscovery discovery;
  private final boolean isUdp;
  private final Function<Committee, LinkConnector> connectors;
  private final RandomGenerator jitter;
  private final Context context;
  private final AuthorityLink.Events events;

  /** Null where no link is open. */
  private final List<@Nullable AuthorityLink> links = new ArrayList<>();

  /** The endpoints of the links that follow the gateways. */
  private final List<Endpoint> laterEndpoints = new ArrayList<>();

  /** The authorities that have sent their {@link MachineList}. */
  private final BitSet listed = new BitSet();

  private Committee committee;
  private @Nullable Consumer<MachineList> listListener;
  private boolean isStopped;
  private boolean isFlushQueued;

  /**
   * Creates an empty pool.
   *
   * @param isUdp whether to use datagrams with the authorities
   * @param connectors returns the connector for a new link, given the newest addresses
   */
  public CommitteeLinks(
      Committee committee,
      MeshDiscovery discovery,
      boolean isUdp,
      Function<Committee, LinkConnector> connectors,
      RandomGenerator jitter,
      Context context,
      AuthorityLink.Events events) {
    this.committee = committee;
    this.discovery = discovery;
    this.isUdp = isUdp;
    this.connectors = connectors;
    this.jitter = jitter;
    this.context = context;
    this.events = events;
    links.addAll(Collections.nCopies(knownNodes(), null));
  }

  /**
   * Makes the pool ask each authority for its machines, and use them. Call it before any link is
   * open.
   *
   * @param listener receives each authority's list once
   */
  public void learnMachines(Consumer<MachineList> listener) {
    listListener = listener;
  }

  /**
   * Returns a later committee with the machines that this pool has learned, until it knows more.
   */
  public Committee withLearnedMachines(Committee next) {
    Committee merged = next;
    for (int node = 0; node < next.members().size(); node++) {
      String name = next.members().get(node).name();
      if (listed.stream().anyMatch(each -> committee.members().get(each).name().equals(name))) {
        merged = merged.withMachines(node, List.of());
      }
    }
    return merged.withMachinesOf(committee).withMachinesOf(next);
  }

  private int knownNodes() {
    return committee.members().size() + committee.gateways().size();
  }

  public MeshDiscovery discovery() {
    return discovery;
  }

  /** Returns the link to a node, or null if none is open. */
  public @Nullable AuthorityLink link(int node) {
    return node < links.size() ? links.get(node) : null;
  }

  /** Starts to connect to all authorities. */
  public void openAuthorities() {
    IntStream.range(0, committee.members().size()).forEach(this::open);
  }

  /**
   * Returns the link to a node, and starts to connect if there was none.
   *
   * @return null if the node has no endpoint, or if the pool has stopped before the link was opened
   */
  public @Nullable AuthorityLink open(int node) {
    AuthorityLink link = link(node);
    Endpoint configured = link == null && !isStopped ? endpoint(node) : null;
    if (configured != null) {
      link =
          new AuthorityLink(
              node,
              () -> discovery.find(node, configured),
              isUdp && node < committee.members().size(),
              connectors.apply(committee),
              jitter,
              context,
              mayHaveNewMachines(node) ? queryMachines(node) : events);
      links.set(node, link);
      link.onLoss(this::shortenBackoffs);
      link.open();
    }
    return link;
  }

  /** Machines change only with the epoch, and a member that is found by discovery has only one. */
  private boolean mayHaveNewMachines(int node) {
    return listListener != null
        && committee.epoch() > committee.genesisEpoch()
        && node < committee.members().size()
        && !committee.members().get(node).endpoint().isAnywhere()
        && !listed.get(node);
  }

  private MachineListQuery queryMachines(int node) {
    return new MachineListQuery(
        committee,
        node,
        context,
        events,
        new MachineListQuery.Owner() {
          @Override
          public void send(LinkRequest request, boolean overStream) {
            AuthorityLink link = link(node);
            if (!isStopped && !listed.get(node) && link != null && link.isReachable()) {
              byte[] frame = MessageCodec.encode(request);
              CommitteeLinks.this.send(node, Buffers.of(frame), frame.length, overStream);
            }
          }

          @Override
          public void onList(MachineList list) {
            listed.set(node);
            Objects.requireNonNull(listListener).accept(list);
            // Not while the link is delivering a frame.
            context.runOnContext(_ -> reconnectTo(list));
          }
        });
  }

  private void reconnectTo(MachineList list) {
    Committee before = committee;
    committee = list.applyTo(before);
    if (!isStopped && !committee.equals(before) && drop(list.authority())) {
      events.onDisconnected(list.authority());
      open(list.authority());
    }
  }

  /**
   * When one node fails, a quorum may need another that has just returned, as in a rolling restart.
   * Payments would otherwise wait for the rest of its link's backoff.
   */
  private void shortenBackoffs() {
    links.stream().filter(Objects::nonNull).forEach(AuthorityLink::shortenBackoff);
  }

  private @Nullable Endpoint endpoint(int node) {
    int gateway = node - committee.members().size();
    if (gateway < 0) {
      return committee.members().get(node).endpoint();
    }
    boolean isActive = node < knownNodes() && !committee.isRetired(gateway);
    return isActive ? committee.gateways().get(gateway).endpoint() : null;
  }

  /** Abandons the link to a node, and returns whether one was open. */
  public boolean drop(int node) {
    AuthorityLink link = links.set(node, null);
    if (link != null) {
      var _ = link.abandon();
    }
    return link != null;
  }

  /** Uses the endpoints of a reloaded committee file, and reconnects to the members that moved. */
  public void moveTo(Committee reloaded) {
    Committee before = committee;
    committee = reloaded;
    for (int node = 0; node < reloaded.members().size(); node++) {
      boolean hasMoved =
          !before.members().get(node).endpoint().equals(endpoint(node))
              || !before.machines(node).equals(reloaded.machines(node));
      if (hasMoved && drop(node)) {
        open(node);
      }
    }
  }

  /**
   * Adds links to the later-epoch nodes that discovery has found, in place of those that it no
   * longer lists.
   *
   * @param onAdded receives the node index of each new link
   */
  public void addLaterEpochNodes(IntConsumer onAdded) {
    List<Endpoint> found = discovery.laterEpochEndpoints();
    for (Endpoint endpoint : found) {
      if (laterEndpoints.contains(endpoint)) {
        continue;
      }
      int slot = 0;
      while (slot < laterEndpoints.size() && found.contains(laterEndpoints.get(slot))) {
        slot++;
      }
      if (slot == laterEndpoints.size()) {
        laterEndpoints.add(endpoint);
        links.add(null);
      }
      laterEndpoints.set(slot, endpoint);
      int node = knownNodes() + slot;
      drop(node);
      LinkConnector connector = connectors.apply(committee).toAnyNode();
      links.set(
          node, new AuthorityLink(node, () -> endpoint, false, connector, jitter, context, events));
      onAdded.accept(node);
    }
  }

  /** Handles a node's announcement of a new address. */
  public void onAddressChanged(int node) {
    AuthorityLink link = link(node);
    if (link != null) {
      link.onAddressChanged();
    }
  }

  /** Probes the connection to a node that may have restarted or moved. */
  public void suspect(int node) {
    AuthorityLink link = link(node);
    if (link != null) {
      link.suspect();
    }
  }

  /** Skips the reconnection backoff for a node that is known to be up. */
  public void reconnectNow(int node) {
    AuthorityLink link = link(node);
    if (link != null) {
      link.reconnectNow();
    }
  }

  /** Sends a message after this event loop iteration, in one batch with its other messages. */
  public void send(int node, DirectBuffer buffer, int length, boolean overStream) {
    AuthorityLink link = open(node);
    if (link == null) {
      events.onUnsent(node);
      return;
    }
    link.send(buffer, length, overStream);
    if (!isFlushQueued) {
      isFlushQueued = true;
      context.runOnContext(_ -> flush());
    }
  }

  private void flush() {
    isFlushQueued = false;
    for (int node = 0; node < links.size(); node++) {
      AuthorityLink link = links.get(node);
      if (link != null) {
        link.flush();
      }
    }
  }

  /** Stops making new connections. */
  public void stop() {
    isStopped = true;
    links.stream().filter(Objects::nonNull).forEach(AuthorityLink::stop);
  }

  /** Closes all links permanently. */
  public Future<Void> close() {
    stop();
    return Future.join(links.stream().filter(Objects::nonNull).map(AuthorityLink::abandon).toList())
        .mapEmpty();
  }
}

package io.meshpay.mesh.link;

import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client's links in one epoch, by node index: the authorities, then the gateways, and then the
 * {@linkplain MeshDiscovery#laterEpochEndpoints unverified nodes of a later epoch}, which must get
 * only link requests. Only the authorities are connected in advance; the other links connect on
 * their first message. Confined to its owner's event loop.
 */
public final class CommitteeLinks {
  private final int members;
  private final int nodes;
  private final MeshDiscovery discovery;
  private final LinkConnector connector;
  private final RandomGenerator jitter;
  private final Context context;
  private final AuthorityLink.Events events;

  /** Null for a gateway that is retired or has no endpoint. */
  private final List<@Nullable AuthorityLink> links = new ArrayList<>();

  /** The endpoints of the links that follow the gateways. */
  private final List<Endpoint> laterEndpoints = new ArrayList<>();

  /**
   * Creates the links, and starts to connect to the authorities.
   *
   * @param isUdp whether to use datagrams with the authorities
   */
  public CommitteeLinks(
      Committee committee,
      MeshDiscovery discovery,
      boolean isUdp,
      LinkConnector connector,
      RandomGenerator jitter,
      Context context,
      AuthorityLink.Events events) {
    members = committee.members().size();
    nodes = members + committee.gateways().size();
    this.discovery = discovery;
    this.connector = connector;
    this.jitter = jitter;
    this.context = context;
    this.events = events;
    for (int node = 0; node < members; node++) {
      AuthorityLink link = create(node, committee.members().get(node).endpoint(), isUdp);
      links.add(link);
      link.open();
    }
    for (int index = 0; index < committee.gateways().size(); index++) {
      Endpoint endpoint = committee.gateways().get(index).endpoint();
      boolean isUsable = endpoint != null && !committee.isRetired(index);
      links.add(isUsable ? create(members + index, Objects.requireNonNull(endpoint), false) : null);
    }
  }

  private AuthorityLink create(int node, Endpoint configured, boolean isUdp) {
    Supplier<@Nullable Endpoint> endpoint = () -> discovery.find(node, configured);
    return new AuthorityLink(node, endpoint, isUdp, connector, jitter, context, events);
  }

  public MeshDiscovery discovery() {
    return discovery;
  }

  /** Returns the link to a node, or null if there is none. */
  public @Nullable AuthorityLink link(int node) {
    return node < links.size() ? links.get(node) : null;
  }

  /**
   * Adds links to the later-epoch nodes that discovery has found, in place of those that it no
   * longer lists.
   *
   * @param onAdded receives the node index of each new link
   */
  public void addLaterEpochNodes(IntConsumer onAdded) {
    List<Endpoint> listed = discovery.laterEpochEndpoints();
    for (Endpoint endpoint : listed) {
      if (laterEndpoints.contains(endpoint)) {
        continue;
      }
      int slot = 0;
      while (slot < laterEndpoints.size() && listed.contains(laterEndpoints.get(slot))) {
        slot++;
      }
      if (slot == laterEndpoints.size()) {
        laterEndpoints.add(endpoint);
        links.add(null);
      }
      laterEndpoints.set(slot, endpoint);
      int node = nodes + slot;
      AuthorityLink added =
          new AuthorityLink(
              node, () -> endpoint, false, connector.toAnyNode(), jitter, context, events);
      AuthorityLink replaced = links.set(node, added);
      if (replaced != null) {
        replaced.stop();
        var _ = replaced.close();
      }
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

  /** Sends the queued messages. */
  public void flush() {
    for (int node = 0; node < links.size(); node++) {
      AuthorityLink link = links.get(node);
      if (link != null) {
        link.flush();
      }
    }
  }

  /** Stops making new connections. */
  public void stop() {
    links.stream().filter(Objects::nonNull).forEach(AuthorityLink::stop);
  }

  /** Closes all links permanently. */
  public Future<Void> close() {
    stop();
    return Future.join(links.stream().filter(Objects::nonNull).map(AuthorityLink::close).toList())
        .mapEmpty();
  }
}

package io.meshpay.authority;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.ClusterConnector;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageLimits;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Manages this authority's outgoing TCP and UDP links to its peers. Confined to one event loop. */
final class PeerLinks {
  /** Receives link events on the event loop. */
  interface Events {
    void onResponse(int authority, Message.Response response);

    void onConnected(int authority);

    /** Called when a connection attempt fails. */
    void onUnreachable(int authority);
  }

  private Committee committee;
  private final int self;
  private final NodeConnector nodes;

  /** For peers that are clusters, whose links must get their frames on this event loop. */
  private final NodeConnector confined;

  private LinkConnector clusters;
  private final MeshDiscovery discovery;
  private final Context context;
  private final Events events;

  /** Indexed by authority, with null for this one. Empty until the links are opened. */
  private final List<@Nullable AuthorityLink> links = new ArrayList<>();

  /** Opened on first use, so empty unless payments are relayed in chains. */
  private final Map<Integer, AuthorityLink> datagramLinks = new HashMap<>();

  /**
   * The last message sent. Its encoding is reused, because each heartbeat goes to every peer in
   * turn.
   */
  private @Nullable Message sent;

  private DirectBuffer encoded = new UnsafeBuffer(new byte[0]);

  /**
   * @param security encrypts outgoing traffic; null if the network cannot be eavesdropped on
   * @param discovery resolves the peers' addresses
   */
  PeerLinks(
      Committee committee,
      int self,
      MeshNetwork network,
      @Nullable MeshSecurity security,
      MeshDiscovery discovery,
      Context context,
      Events events) {
    this.committee = committee;
    this.self = self;

    this.discovery = discovery;
    this.context = context;
    this.events = events;

    int messageBytesMax = MessageLimits.of(committee).messageBytesMax();
    MeshLimits limits =
        MeshLimits.DEFAULT.withFrameBytesMax(
            Math.max(MeshLimits.DEFAULT.frameBytesMax(), messageBytesMax));
    nodes = new NodeConnector(network, limits, security);
    confined = new NodeConnector(network.confinedTo(context), limits, security);
    clusters = connectorFor(committee);
  }

  private LinkConnector connectorFor(Committee members) {
    return new ClusterConnector(
        confined, members, ClusterConnector.Routing.TO_PRIMARY, context, new SplittableRandom());
  }

  void open() {
    for (int authority = 0; authority < committee.members().size(); authority++) {
      links.add(authority == self ? null : open(authority, false, new ConnectionEvents()));
    }
  }

  private AuthorityLink open(int authority, boolean isUdp, ResponseEvents listener) {
    Endpoint configured = committee.members().get(authority).endpoint();
    AuthorityLink link =
        new AuthorityLink(
            authority,
            () -> discovery.find(authority, configured),
            isUdp,
            committee.machines(authority).isEmpty() ? nodes : clusters,
            new SplittableRandom(),
            context,
            listener);
    link.open();
    return link;
  }

  /** Sends messages with one flush, or drops them if the peer is unreachable. */
  void send(int authority, List<Message> messages) {
    sendBy(links.get(authority), messages);
  }

  /**
   * Sends a message over UDP, which needs no acknowledgement. Falls back to TCP until the UDP link
   * is ready.
   */
  void sendDatagram(int authority, Message message) {
    AuthorityLink link =
        datagramLinks.computeIfAbsent(authority, _ -> open(authority, true, new ResponseEvents()));
    sendBy(link.isReachable() ? link : links.get(authority), List.of(message));
  }

  private void sendBy(@Nullable AuthorityLink link, List<Message> messages) {
    if (link != null && link.isReachable()) {
      for (Message message : messages) {
        if (!message.equals(sent)) {
          encoded = new UnsafeBuffer(MessageCodec.encode(message));
          sent = message;
        }
        link.send(encoded, encoded.capacity(), false);
      }
      link.flush();
    }
  }

  /** Reconnects to the members whose endpoints differ in a reloaded committee file. */
  void moveTo(Committee reloaded) {
    Committee before = committee;
    committee = reloaded;
    clusters = connectorFor(reloaded);
    for (int authority = 0; authority < links.size(); authority++) {
      AuthorityLink stale = links.get(authority);
      Endpoint endpoint = reloaded.members().get(authority).endpoint();
      boolean hasMoved =
          !endpoint.equals(before.members().get(authority).endpoint())
              || !reloaded.machines(authority).equals(before.machines(authority));
      if (stale != null && hasMoved) {
        var _ = end(stale);
        links.set(authority, open(authority, false, new ConnectionEvents()));
      }
    }
  }

  /** Reconnects to a peer that has announced a new address. */
  void moved(int authority) {
    AuthorityLink link = authority < links.size() ? links.get(authority) : null;
    if (link != null) {
      link.onAddressChanged();
    }
  }

  /** Skips the reconnection backoff for an unreachable peer that has just shown it is alive. */
  void reconnectNow(int authority) {
    AuthorityLink link = links.get(authority);
    if (link != null && !link.isReachable()) {
      link.reconnectNow();
    }
  }

  Future<Void> close() {
    Stream<AuthorityLink> all =
        Stream.concat(links.stream().filter(Objects::nonNull), datagramLinks.values().stream());
    return Future.join(all.map(PeerLinks::end).toList()).mapEmpty();
  }

  private static Future<Void> end(AuthorityLink link) {
    link.stop();
    return link.close();
  }

  private class ResponseEvents implements AuthorityLink.Events {
    @Override
    public void onFrame(int authority, DirectBuffer buffer, int offset, int length) {
      try {
        if (MessageCodec.decode(buffer, offset, length) instanceof Message.Response response) {
          events.onResponse(authority, response);
        }
      } catch (MalformedMessageException e) {
        onMalformed(authority);
      }
    }

    @Override
    public void onConnected(int authority) {}

    /**
     * Ignores the frame. The sender is faulty, and the request is retried as if there were no
     * response.
     */
    @Override
    public void onMalformed(int authority) {}
  }

  private final class ConnectionEvents extends ResponseEvents {
    /**
     * Discards the UDP link: the peer may have moved, or restarted and lost the datagram session.
     */
    @Override
    public void onConnected(int authority) {
      AuthorityLink stale = datagramLinks.remove(authority);
      if (stale != null) {
        var _ = end(stale);
      }
      events.onConnected(authority);
    }

    @Override
    public void onUnreachable(int authority) {
      events.onUnreachable(authority);
    }
  }
}

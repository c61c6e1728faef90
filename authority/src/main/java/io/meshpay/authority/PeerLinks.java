package io.meshpay.authority;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.ClusterConnector;
import io.meshpay.mesh.link.CommitteeLinks;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Manages this authority's outgoing TCP and UDP links to its peers. Confined to one event loop. */
final class PeerLinks {
  private final int self;
  private final NodeConnector nodes;

  private final Context context;
  private final RandomGenerator random = new SplittableRandom();
  private final CommitteeLinks streams;

  /** Empty unless payments are relayed in chains. */
  private final CommitteeLinks datagrams;

  private Committee committee;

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
      AuthorityLink.ResponseEvents events) {
    this.committee = committee;
    this.self = self;

    this.context = context;
    nodes = new NodeConnector(network.confinedTo(context), MeshLimits.of(committee), security);
    // Only the TCP links show whether a peer is reachable.
    AuthorityLink.ResponseEvents responses = (peer, response) -> events.onResponse(peer, response);
    streams =
        new CommitteeLinks(committee, discovery, false, this::connector, random, context, events);
    datagrams =
        new CommitteeLinks(committee, discovery, true, this::connector, random, context, responses);
  }

  private LinkConnector connector(Committee newest) {
    return new ClusterConnector(
        nodes, newest, ClusterConnector.Routing.TO_PRIMARY, context, random);
  }

  /** Connects to the peers, and stores the machines that they report in the committee file. */
  void open(Path committeeFile) {
    streams.learnMachines(list -> {
      var _ = context.executeBlocking(Executors.callable(() -> list.saveTo(committeeFile)));
    });
    IntStream.range(0, committee.members().size()).filter(i -> i != self).forEach(streams::open);
  }

  /** Discards the UDP link: the peer may have moved, or restarted and lost the datagram session. */
  void onConnected(int authority) {
    datagrams.drop(authority);
  }

  /** Sends messages with one flush, or drops them if the peer is unreachable. */
  void send(int authority, List<Message> messages) {
    sendBy(streams.link(authority), messages);
  }

  /**
   * Sends a message over UDP, which needs no acknowledgement. Falls back to TCP until the UDP link
   * is ready.
   */
  void sendDatagram(int authority, Message message) {
    AuthorityLink link = datagrams.open(authority);
    sendBy(link != null && link.isReachable() ? link : streams.link(authority), List.of(message));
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
    committee = reloaded;
    streams.moveTo(reloaded);
    datagrams.moveTo(reloaded);
  }

  /** Reconnects to a peer that has announced a new address. */
  void moved(int authority) {
    streams.onAddressChanged(authority);
  }

  /** Probes the connection to a peer that is back, because it may not have survived the absence. */
  void returned(int authority) {
    streams.suspect(authority);
  }

  /** Skips the reconnection backoff for a peer that has just shown it is alive. */
  void reconnectNow(int authority) {
    streams.reconnectNow(authority);
  }

  Future<Void> close() {
    return Future.join(streams.close(), datagrams.close()).mapEmpty();
  }
}

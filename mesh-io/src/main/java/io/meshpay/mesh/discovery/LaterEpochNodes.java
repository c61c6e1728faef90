package io.meshpay.mesh.discovery;

import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.message.PeerDiscovery;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The addresses announced by nodes of a later epoch, whose keys this node does not know yet.
 * Thread-safe.
 *
 * <p>The announcements cannot be verified, so their effect is limited. An announcement counts only
 * if it comes from the address that it announces, which keeps it from directing connections to
 * third parties. A full list replaces its oldest entry at most once a second, so that useless
 * entries neither stay forever nor cause a flood of connections.
 */
final class LaterEpochNodes {
  static final int ENDPOINTS_MAX = 8;
  static final long REPLACE_MILLIS = TimeUnit.SECONDS.toMillis(1);

  private record Node(Endpoint endpoint, long epoch) {}

  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private long addedMillis;

  /** Records an untrusted announcement, and returns whether the endpoints have changed. */
  synchronized boolean accept(
      PeerDiscovery announcement, InetAddress sender, String interfaceName, long nowMillis) {
    Endpoint endpoint = NodeDirectory.endpoint(announcement.endpoint(), interfaceName);
    if (endpoint == null
        || endpoints().contains(endpoint)
        || !InetAddress.ofLiteral(endpoint.host().replaceAll("%.*", "")).equals(sender)) {
      return false;
    }
    if (nodes.size() == ENDPOINTS_MAX) {
      if (nowMillis - addedMillis < REPLACE_MILLIS) {
        return false;
      }
      nodes.removeFirst();
    }
    nodes.add(new Node(endpoint, announcement.epoch()));
    addedMillis = nowMillis;
    return true;
  }

  /** Adds the nodes of another list that claim an epoch after this one, as far as they fit. */
  synchronized void inherit(LaterEpochNodes other, long epoch) {
    for (Node node : other.nodes) {
      if (node.epoch > epoch
          && nodes.size() < ENDPOINTS_MAX
          && !endpoints().contains(node.endpoint)) {
        nodes.add(node);
      }
    }
  }

  /** Returns the endpoints, oldest first. */
  List<Endpoint> endpoints() {
    return nodes.stream().map(Node::endpoint).toList();
  }
}

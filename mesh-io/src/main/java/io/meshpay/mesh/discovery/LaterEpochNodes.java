package io.meshpay.mesh.discovery;

import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.message.PeerDiscovery;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The addresses announced by nodes of a later epoch, whose keys this node does not know yet. One
 * thread {@linkplain #accept accepts} announcements; any thread may read.
 *
 * <p>The announcements cannot be verified, so their effect is limited. An announcement counts only
 * if it comes from the address that it announces, which keeps it from directing connections to
 * third parties. A full list replaces its oldest entry at most once a second, so that useless
 * entries neither stay for ever nor cause a flood of connections.
 */
final class LaterEpochNodes {
  static final int ENDPOINTS_MAX = 8;
  static final long REPLACE_MILLIS = TimeUnit.SECONDS.toMillis(1);

  private volatile List<Endpoint> endpoints = List.of();
  private long addedMillis;

  /** Records an untrusted announcement, and returns whether the endpoints have changed. */
  boolean accept(
      PeerDiscovery announcement, InetAddress sender, String interfaceName, long nowMillis) {
    Endpoint endpoint = NodeDirectory.endpoint(announcement.endpoint(), interfaceName);
    if (endpoint == null
        || endpoints.contains(endpoint)
        || !InetAddress.ofLiteral(endpoint.host().replaceAll("%.*", "")).equals(sender)) {
      return false;
    }
    List<Endpoint> next = new ArrayList<>(endpoints);
    if (next.size() == ENDPOINTS_MAX) {
      if (nowMillis - addedMillis < REPLACE_MILLIS) {
        return false;
      }
      next.removeFirst();
    }
    next.add(endpoint);
    addedMillis = nowMillis;
    endpoints = List.copyOf(next);
    return true;
  }

  /** Returns the endpoints, oldest first. */
  List<Endpoint> endpoints() {
    return endpoints;
  }
}

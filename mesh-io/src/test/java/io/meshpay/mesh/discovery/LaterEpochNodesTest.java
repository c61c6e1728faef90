package io.meshpay.mesh.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.message.PeerDiscovery;
import io.meshpay.protocol.value.Signature;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LaterEpochNodesTest {
  private final LaterEpochNodes nodes = new LaterEpochNodes();

  private boolean announce(int host, int sender, long epoch, long nowMillis) {
    PeerDiscovery announcement =
        new PeerDiscovery(
            epoch, 0, 1, Signature.of(new byte[Signature.BYTES]), "[fe80::" + host + "]:7400");
    return nodes.accept(announcement, InetAddress.ofLiteral("fe80::" + sender), "mesh0", nowMillis);
  }

  private static Endpoint endpoint(int host) {
    return new Endpoint("fe80::" + host + "%mesh0", 7400);
  }

  @Test
  void aNodeCanAnnounceOnlyItsOwnAddress() {
    assertFalse(announce(1, 2, 5, 0));
    assertEquals(List.of(), nodes.endpoints());
    assertTrue(announce(1, 1, 5, 0));
    assertFalse(announce(1, 1, 5, 0));
    assertEquals(List.of(endpoint(1)), nodes.endpoints());
  }

  @Test
  void aFullListReplacesItsOldestEntrySlowly() {
    for (int host = 1; host <= LaterEpochNodes.ENDPOINTS_MAX; host++) {
      assertTrue(announce(host, host, 5, 0));
    }
    assertFalse(announce(20, 20, 5, LaterEpochNodes.REPLACE_MILLIS - 1));
    assertTrue(announce(20, 20, 5, LaterEpochNodes.REPLACE_MILLIS));
    assertEquals(LaterEpochNodes.ENDPOINTS_MAX, nodes.endpoints().size());
    assertEquals(endpoint(2), nodes.endpoints().getFirst());
  }

  @Test
  void theNextEpochInheritsTheNodesThatAreStillAhead() {
    assertTrue(announce(1, 1, 2, 0));
    assertTrue(announce(2, 2, 3, 0));
    LaterEpochNodes next = new LaterEpochNodes();
    next.inherit(nodes, 2);
    assertEquals(List.of(endpoint(2)), next.endpoints());
  }
}

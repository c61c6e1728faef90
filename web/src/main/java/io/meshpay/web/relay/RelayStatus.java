package io.meshpay.web.relay;

import io.meshpay.protocol.committee.Committee;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of a relay.
 *
 * @param committee the committee of the newest epoch that the relay knows
 * @param phones the open WebSockets
 * @param requestsInFlight the requests that wait for a response, excluding long polls
 * @param longPolls the phones' long polls that the relay holds
 * @param reachable whether each node is connected: the authorities, then the gateways
 * @param hasQuorum whether the connected authorities form a quorum
 * @param isExcluded whether a node rejects the relay because its mesh key is missing or outdated
 */
public record RelayStatus(
    Committee committee,
    int phones,
    int requestsInFlight,
    int longPolls,
    List<Boolean> reachable,
    boolean hasQuorum,
    boolean isExcluded) {
  public RelayStatus {
    reachable = List.copyOf(reachable);
  }

  /** Returns whether each node is connected, by name and in index order. Omits revoked gateways. */
  public Map<String, Boolean> reachableByName() {
    Map<String, Boolean> nodes = new LinkedHashMap<>();
    int authorities = committee.members().size();
    for (int node = 0; node < reachable.size(); node++) {
      if (node < authorities) {
        nodes.put(committee.members().get(node).name(), reachable.get(node));
      } else if (!committee.isRetired(node - authorities)) {
        nodes.putIfAbsent(committee.gateways().get(node - authorities).name(), reachable.get(node));
      }
    }
    return nodes;
  }
}

package io.meshpay.web.relay;

import io.meshpay.mesh.link.CommitteeReadiness;
import io.meshpay.mesh.link.Readiness;
import io.meshpay.protocol.committee.Committee;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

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
 * @param readiness by authority, whether it would vote
 */
public record RelayStatus(
    Committee committee,
    int phones,
    int requestsInFlight,
    int longPolls,
    List<Boolean> reachable,
    boolean hasQuorum,
    boolean isExcluded,
    List<Readiness> readiness) {
  public RelayStatus {
    reachable = List.copyOf(reachable);
    readiness = List.copyOf(readiness);
  }

  /** Creates a snapshot of the connections alone. */
  public RelayStatus(
      Committee committee,
      int phones,
      int requestsInFlight,
      int longPolls,
      List<Boolean> reachable,
      boolean hasQuorum,
      boolean isExcluded) {
    this(
        committee,
        phones,
        requestsInFlight,
        longPolls,
        reachable,
        hasQuorum,
        isExcluded,
        Collections.nCopies(committee.members().size(), Readiness.UNKNOWN));
  }

  /**
   * Returns this snapshot without the authorities that are connected but silent, and with a quorum
   * only if one would vote.
   */
  public RelayStatus confirmedBy(CommitteeReadiness polled) {
    List<Readiness> answers =
        polled.committee().id().equals(committee.id()) ? polled.members() : readiness;
    List<Boolean> answering =
        IntStream.range(0, reachable.size())
            .mapToObj(node ->
                reachable.get(node) && (node >= answers.size() || answers.get(node).isKnown()))
            .toList();
    long power = committee.power(node -> answering.get(node) && answers.get(node).isReady());
    return new RelayStatus(
        committee,
        phones,
        requestsInFlight,
        longPolls,
        answering,
        hasQuorum && power >= committee.quorum(),
        isExcluded,
        answers);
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

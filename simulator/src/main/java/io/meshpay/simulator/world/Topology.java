package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The machines of a run and their addresses. Nodes are numbered for partitions in this order:
 * authorities, wallets, gateways, and then the nodes that only some faults need.
 */
final class Topology {
  /** Machines that join later share this many node numbers, and so their sides of a partition. */
  private static final int SPARE_MACHINES = 3;

  /** The number of devices that share an account. */
  static final int DEVICES = 2;

  static final int TILLS = 3;

  private static final int OPERATORS = 2;

  private final SimulatedWorld world;
  private final List<AuthorityHost> hosts = new ArrayList<>();
  private final Map<Endpoint, AuthorityHost> byEndpoint = new HashMap<>();

  Topology(SimulatedWorld world) {
    this.world = world;
  }

  int walletId(int index) {
    return world.scenario().authorities() + index;
  }

  int gatewayId(int index) {
    return walletId(world.scenario().wallets()) + index;
  }

  int deviceId(int index) {
    return gatewayId(SimulatedGenesis.GATEWAYS_MAX) + index;
  }

  int operatorId(int index) {
    return deviceId(DEVICES) + index;
  }

  /** Returns the node number that all attackers share. */
  int attackerId() {
    return operatorId(OPERATORS) + SPARE_MACHINES;
  }

  int tillId(int index) {
    return attackerId() + 1 + index;
  }

  int phoneId(int index) {
    return tillId(TILLS) + index;
  }

  /** Returns the node number of the batch sender, which no run has together with tills. */
  int senderId() {
    return tillId(0);
  }

  int nodes() {
    return world.scenario().kind() == Scenario.Kind.OFFLINE
        ? phoneId(SimulatedGenesis.OFFLINE_PAYERS.size())
        : (world.has(Fault.BATCH_SENDER) ? senderId() : attackerId()) + 1;
  }

  /** Returns every machine that has ever been set up. */
  List<AuthorityHost> hosts() {
    return hosts;
  }

  /** Returns an endpoint that no machine has used. */
  Endpoint freshEndpoint() {
    return SimulatedGenesis.endpoint(hosts.size());
  }

  /** Sets up a machine, which takes the endpoint over from a destroyed one, if any. */
  AuthorityHost addHost(Endpoint endpoint) {
    int number = hosts.size();
    int id =
        number < world.scenario().authorities()
            ? number
            : operatorId(OPERATORS) + number % SPARE_MACHINES;
    AuthorityHost host = new AuthorityHost(world, "authority-" + (number + 1), id, endpoint);
    hosts.add(host);
    byEndpoint.put(endpoint, host);
    return host;
  }

  AuthorityHost at(Endpoint endpoint) {
    return requireNonNull(byEndpoint.get(endpoint), "no machine has this endpoint");
  }

  /** Returns a node by a client's numbering, in which the gateways follow the authorities. */
  Node nodeAt(Committee committee, int index) {
    AuthorityMember member = committee.member(index);
    return member != null
        ? at(member.endpoint())
        : world.gateways().get(index - committee.members().size());
  }

  /** Reverses {@link #nodeAt}; returns -1 if the node is not in the committee. */
  int indexOf(Committee committee, Node node) {
    List<AuthorityMember> members = committee.members();
    if (node instanceof GatewayNode gateway && gateway.index() < committee.gateways().size()) {
      return members.size() + gateway.index();
    }
    for (int i = 0; node instanceof AuthorityHost host && i < members.size(); i++) {
      if (members.get(i).endpoint().equals(host.endpoint())) {
        return i;
      }
    }
    return -1;
  }
}

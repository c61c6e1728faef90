package io.meshpay.cluster.config;

import io.meshpay.cluster.net.MachineAddress;
import io.meshpay.protocol.committee.Endpoint;
import java.security.SecureRandom;

/**
 * One machine's entry in the cluster file.
 *
 * @param id identifies the machine in all epochs, whereas its index changes when others are
 *     removed. It is the first index of a machine that {@code cluster create} wrote, and otherwise
 *     random, so that no two directories from {@code cluster add} are taken for the same machine
 * @param client the address for clients and other members, TCP and UDP
 * @param raft the address of the Raft server
 * @param internal the address of the machine network, which carries forwarded requests, credits and
 *     operators' commands
 */
public record Machine(int id, String name, Endpoint client, Endpoint raft, Endpoint internal) {
  /** Returns whether the machine came after the creation of its cluster. */
  public boolean isAdded() {
    return id >= ClusterFile.MACHINES_MAX;
  }

  /** Returns the entry of a machine that is added to a cluster, with a new id. */
  public static Machine added(String name, Endpoint client, Endpoint raft, Endpoint internal) {
    int random = new SecureRandom().nextInt(ClusterFile.MACHINES_MAX, Integer.MAX_VALUE);
    return new Machine(random, name, client, raft, internal);
  }

  public MachineAddress address() {
    return new MachineAddress(id, name, internal);
  }
}

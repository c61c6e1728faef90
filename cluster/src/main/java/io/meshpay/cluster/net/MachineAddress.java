package io.meshpay.cluster.net;

import io.meshpay.protocol.committee.Endpoint;

/** The id and the name of a machine, and the endpoint at which the other machines call it. */
public record MachineAddress(int id, String name, Endpoint endpoint) {
  @Override
  public String toString() {
    return name + " at " + endpoint;
  }
}

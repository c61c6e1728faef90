package io.meshpay.cluster.setup;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.Machine;
import io.meshpay.protocol.committee.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The shape and the addresses of a new cluster.
 *
 * @param shards the shard count of the current epoch
 */
public record ClusterPlan(List<Place> places, int shards, int replicas, int electionTimeoutMillis) {
  /** The number of ports that a machine uses: client, HTTP, Raft and machine network. */
  public static final int PORTS_PER_MACHINE = 4;

  /** Separates the machines of a trial from each other and from the rest of a local committee. */
  private static final int TRIAL_PORT_STRIDE = 1000;

  /**
   * A machine and the addresses that it binds.
   *
   * @param clientHost the bind address for clients
   * @param clusterHost the bind address for other machines, or null for the advertised one
   */
  public record Place(
      Machine machine, String clientHost, @Nullable String clusterHost, Endpoint http) {}

  public ClusterPlan {
    places = List.copyOf(places);
  }

  /** Returns the name of a new machine, counted from 1. */
  public static String machineName(int number) {
    return "machine-" + number;
  }

  /** Returns the places of machines on the member's own host. The first takes over its ports. */
  public static List<Place> onOneHost(AuthorityConfig member, Endpoint endpoint, int machines) {
    List<Place> places = new ArrayList<>();
    for (int i = 0; i < machines; i++) {
      int offset = i * TRIAL_PORT_STRIDE;
      places.add(
          place(
              i + 1,
              new Endpoint(endpoint.host(), endpoint.port() + offset),
              member.mesh().host(),
              member.mesh().host(),
              new Endpoint(member.http().host(), httpPort(member, endpoint) + offset)));
    }
    return places;
  }

  private static int httpPort(AuthorityConfig member, Endpoint endpoint) {
    return member.http().port() == 0 ? endpoint.port() + 1 : member.http().port();
  }

  /** Returns the place of a machine with one host. */
  public static Place place(
      int number, Endpoint client, String clientHost, String clusterHost, Endpoint http) {
    return place(number, client, client.host(), clientHost, clusterHost, http);
  }

  /** Returns the place of a machine whose Raft and machine-network ports follow its HTTP port. */
  public static Place place(
      int number,
      Endpoint client,
      String internalHost,
      String clientHost,
      String clusterHost,
      Endpoint http) {
    Endpoint raft = new Endpoint(internalHost, client.port() + 2);
    Endpoint internal = new Endpoint(internalHost, client.port() + 3);
    return new Place(
        new Machine(number - 1, machineName(number), client, raft, internal),
        clientHost,
        clusterHost.equals(client.host()) ? null : clusterHost,
        http);
  }

  /**
   * Returns the places of machines that bind one host.
   *
   * @param ports {@link #PORTS_PER_MACHINE} for each machine, in that order
   */
  public static List<Place> onPorts(String host, List<Integer> ports) {
    List<Endpoint> all = ports.stream().map(port -> new Endpoint(host, port)).toList();
    List<Place> places = new ArrayList<>();
    for (int i = 0; i < all.size(); i += PORTS_PER_MACHINE) {
      String name = machineName(places.size() + 1);
      Machine machine =
          new Machine(places.size(), name, all.get(i), all.get(i + 2), all.get(i + 3));
      places.add(new Place(machine, host, null, all.get(i + 1)));
    }
    return places;
  }

  /**
   * Returns the cluster file, with a new id.
   *
   * @throws IllegalArgumentException with a message for the operator
   */
  ClusterFile toFile(String member) {
    List<Machine> machines = places.stream().map(Place::machine).toList();
    ClusterFile file =
        new ClusterFile(UUID.randomUUID(), member, replicas, electionTimeoutMillis, machines);
    var _ = file.placement(shards);
    requireFreeHttpPorts(places, machines);
    return file;
  }

  static void requireFreeHttpPorts(List<Place> places, List<Machine> machines) {
    for (Place place : places) {
      Endpoint http = new Endpoint(place.machine().client().host(), place.http().port());
      if (machines.stream()
          .anyMatch(each -> List.of(each.client(), each.raft(), each.internal()).contains(http))) {
        throw new IllegalArgumentException(
            "the address %s is used twice: each machine needs four ports".formatted(http));
      }
    }
  }
}

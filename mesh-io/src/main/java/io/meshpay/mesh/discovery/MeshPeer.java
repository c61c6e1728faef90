package io.meshpay.mesh.discovery;

import io.meshpay.mesh.wifi.MacAddress;
import io.meshpay.mesh.wifi.MeshNeighbour;
import io.meshpay.mesh.wifi.MeshPath;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A machine on the mesh, as far as it is known; what isn't is null.
 *
 * @param members the names of the committee's authorities and gateways that have signed that they
 *     are there
 * @param services none for a radio that only passes frames on
 * @param path the kernel's way there
 * @param neighbour how this machine's radio hears it
 * @param roundTripMicros of its quickest answer
 */
public record MeshPeer(
    MacAddress mac,
    List<String> members,
    Set<NodeService> services,
    int carriedPayments,
    @Nullable MeshPath path,
    @Nullable MeshNeighbour neighbour,
    @Nullable Long roundTripMicros) {
  /** By the kernel's metric, and where there is none by what was measured. */
  static final Comparator<MeshPeer> NEAREST_FIRST =
      Comparator.comparingLong(MeshPeer::cost)
          .thenComparingLong(
              peer -> Objects.requireNonNullElse(peer.roundTripMicros, Long.MAX_VALUE))
          .thenComparing(MeshPeer::mac);

  private long cost() {
    return path != null ? path.metric() : neighbour != null ? neighbour.metric() : Long.MAX_VALUE;
  }

  /** What people call it: a member by its name, others by what they do. */
  public String title() {
    if (!members.isEmpty()) {
      return String.join(", ", members);
    }
    return services.stream().findFirst().map(NodeService::text).orElse("relay");
  }
}

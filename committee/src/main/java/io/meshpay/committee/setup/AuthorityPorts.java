package io.meshpay.committee.setup;

import java.util.List;
import java.util.stream.IntStream;

/**
 * An authority's listening ports.
 *
 * @param mesh the TCP and UDP port for the payment protocol
 * @param http the port for metrics, health and status
 */
public record AuthorityPorts(int mesh, int http) {
  /** The first authority's default port. */
  public static final int DEFAULT_BASE_PORT = 7400;

  /** The distance between the ports of consecutive authorities. */
  public static final int STRIDE = 10;

  private static final int PORT_MAX = 65_535;

  /**
   * Assigns authority i, counted from 1, the port {@code base + 10 (i - 1)}, and the next port for
   * HTTP.
   *
   * @throws IllegalArgumentException if a port is outside 1..65535
   */
  public static List<AuthorityPorts> from(int base, int authorities) {
    int last = base + STRIDE * (authorities - 1) + 1;
    if (base < 1 || last > PORT_MAX) {
      throw new IllegalArgumentException(
          "%d authorities from port %d would use ports %d to %d, outside of 1 to %d"
              .formatted(authorities, base, base, last, PORT_MAX));
    }
    return IntStream.range(0, authorities)
        .mapToObj(i -> new AuthorityPorts(base + STRIDE * i, base + STRIDE * i + 1))
        .toList();
  }
}

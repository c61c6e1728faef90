package io.meshpay.committee.setup;

import io.meshpay.protocol.committee.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * The advertised endpoint and bind addresses of a new authority.
 *
 * @param endpoint the TCP and UDP endpoint that others connect to
 * @param host the bind address for that endpoint
 * @param httpHost the bind address for HTTP
 * @param httpPort the port for metrics, health and status
 * @param networkInterface the network interface on which the authority listens and announces
 *     itself; null for any
 */
public record AuthorityAddresses(
    Endpoint endpoint,
    String host,
    String httpHost,
    int httpPort,
    @Nullable String networkInterface) {
  private static final String ANY_ADDRESS = "::";
  private static final String LOOPBACK = "127.0.0.1";

  public AuthorityAddresses(Endpoint endpoint, String host, String httpHost, int httpPort) {
    this(endpoint, host, httpHost, httpPort, null);
  }

  /**
   * Returns the addresses of an authority on its own machine in a Wi-Fi mesh, which others find
   * through discovery.
   */
  public static AuthorityAddresses inMesh(String networkInterface, int port) {
    return new AuthorityAddresses(
        new Endpoint(ANY_ADDRESS, port), ANY_ADDRESS, LOOPBACK, port + 1, networkInterface);
  }

  /** Returns the addresses of an authority that binds and advertises the same host. */
  public static AuthorityAddresses on(String host, AuthorityPorts ports) {
    return new AuthorityAddresses(new Endpoint(host, ports.mesh()), host, host, ports.http());
  }

  /** Returns whether the authority is reachable only from its own machine. */
  public boolean isLocalOnly() {
    return endpoint.host().equals(httpHost);
  }
}

package io.meshpay.committee.setup;

/**
 * A web node's listening ports; 0 picks a free port.
 *
 * @param http the port for the pages and the relay
 * @param status the port for metrics, health and status
 */
public record WebPorts(int http, int status) {
  private static final int PORT_MAX = 65_535;

  public WebPorts {
    if (Math.min(http, status) < 0 || Math.max(http, status) > PORT_MAX) {
      throw new IllegalArgumentException(
          "a web node would use ports %d and %d, outside of 0 to %d; choose a lower --base-port"
              .formatted(http, status, PORT_MAX));
    }
  }
}

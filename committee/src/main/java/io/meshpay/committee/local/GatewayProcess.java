package io.meshpay.committee.local;

import io.meshpay.protocol.committee.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A gateway running as a child process in a local cluster. */
public final class GatewayProcess extends ServerProcess {
  private static final int CONNECT_MILLIS = 50;

  private final Endpoint endpoint;

  /**
   * Starts the gateway.
   *
   * @param endpoint its endpoint in the committee file
   * @param config its {@code gateway.toml}
   * @param options command-line options, which override the configuration
   */
  public GatewayProcess(String name, Endpoint endpoint, Path config, Path logs, String... options)
      throws IOException {
    super(
        name,
        Stream.concat(
                Stream.of("gateway", "run", "--config", config.toString()), Stream.of(options))
            .toList(),
        logs,
        JavaCommand.SMALL_PROCESS);
    this.endpoint = endpoint;
  }

  /**
   * Waits until the gateway accepts withdrawals.
   *
   * @throws ClusterException if it exits or is not ready within a minute
   */
  public void awaitReady() throws ClusterException, InterruptedException {
    await(this::isListening);
  }

  private boolean isListening() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }
}

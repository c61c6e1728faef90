package io.meshpay.load.bench;

import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.metrics.MetricsServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options for the load generator's own Prometheus metrics endpoint. */
final class MetricsOptions {
  private static final int PORT_MAX = 65_535;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--metrics-port",
      paramLabel = "PORT",
      description =
          "Serve the load generator's Prometheus metrics at /metrics during the run; 0"
              + " picks a free port and prints it (default: none).")
  private @Nullable Integer port;

  @Option(
      names = "--metrics-host",
      paramLabel = "HOST",
      defaultValue = "127.0.0.1",
      description =
          "Address to bind for --metrics-port; there is no authentication (default:"
              + " ${DEFAULT-VALUE}).")
  private String host = "127.0.0.1";

  /**
   * Starts the metrics server, if requested, and prints its URL.
   *
   * @throws ParameterException if the address cannot be bound
   */
  @Nullable MetricsServer open(LoadStatistics statistics) throws IOException {
    if (port == null) {
      return null;
    }
    if (port < 0 || port > PORT_MAX) {
      throw usageError("--metrics-port must be 0 to " + PORT_MAX);
    }
    MetricsServer server;
    try {
      server = MetricsServer.open(InetAddress.getByName(host), port, statistics);
    } catch (UnknownHostException e) {
      throw usageError("--metrics-host: cannot resolve " + host);
    } catch (BindException e) {
      throw usageError(
          "--metrics-port: cannot listen on %s:%d: %s".formatted(host, port, e.getMessage()));
    }
    PrintWriter err = spec.commandLine().getErr();
    err.println("Serving metrics at " + server.uri());
    err.flush();
    return server;
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}

package io.meshpay.load.monitor;

import io.meshpay.committee.local.LogTail;
import io.meshpay.node.http.StatusClient;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Prometheus child process that listens on the loopback address and stops with this process. */
public final class PrometheusProcess implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final String PROGRAM = "prometheus";
  private static final int TAIL_LINES = 5;
  private static final long READY_TIMEOUT_MILLIS = 60_000;
  private static final long POLL_MILLIS = 100;
  private static final long STOP_TIMEOUT_MILLIS = 15_000;

  private final Process process;
  private final Path log;
  private final URI root;
  private final Thread shutdownHook;

  private PrometheusProcess(Process process, Path log, int port) {
    this.process = process;
    this.log = log;
    root = URI.create("http://" + HOST + ":" + port);
    shutdownHook = new Thread(process::destroyForcibly, "prometheus-killer");
  }

  /**
   * Finds the Prometheus executable; returns null if it is not installed.
   *
   * @param searchPath the directories to search, in the format of PATH
   */
  public static @Nullable Path find(@Nullable String searchPath) {
    if (searchPath == null) {
      return null;
    }
    return Stream.of(searchPath.split(":"))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, PROGRAM))
        .filter(Files::isExecutable)
        .findFirst()
        .orElse(null);
  }

  /**
   * Starts Prometheus and waits until it is ready.
   *
   * @param port the port on the loopback address
   * @throws IOException if the port is in use, or Prometheus exits or is not ready within a minute;
   *     it is then stopped
   */
  public static PrometheusProcess start(Path program, PrometheusDirectory folder, int port)
      throws IOException, InterruptedException {
    requireFree(port);
    Process process =
        new ProcessBuilder(
                List.of(
                    program.toString(),
                    "--config.file=" + folder.config(),
                    "--storage.tsdb.path=" + folder.data(),
                    "--web.listen-address=" + HOST + ":" + port))
            .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
            .redirectErrorStream(true)
            .redirectOutput(folder.log().toFile())
            .start();
    PrometheusProcess prometheus = new PrometheusProcess(process, folder.log(), port);
    Runtime.getRuntime().addShutdownHook(prometheus.shutdownHook);
    boolean isReady = false;
    try {
      prometheus.awaitReady();
      isReady = true;
      return prometheus;
    } finally {
      if (!isReady) {
        prometheus.close();
      }
    }
  }

  /** Checks the port first, so that another server on it is not mistaken for this Prometheus. */
  private static void requireFree(int port) throws IOException {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      if (!socket.isBound()) {
        throw new BindException("not bound");
      }
    } catch (BindException e) {
      throw new IOException("port " + port + " of " + HOST + " is in use: choose another", e);
    }
  }

  private void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(READY_TIMEOUT_MILLIS);
    try (StatusClient http = new StatusClient(root.toString())) {
      while (!http.isReady("/-/ready")) {
        check(POLL_MILLIS);
        if (System.nanoTime() - deadline > 0) {
          throw new IOException("Prometheus is not ready after a minute; see its log, " + log);
        }
      }
    }
  }

  /**
   * Waits for the given time and checks that Prometheus is still running.
   *
   * @throws IOException if it has exited
   */
  public void check(long waitMillis) throws IOException, InterruptedException {
    if (process.waitFor(waitMillis, TimeUnit.MILLISECONDS)) {
      throw new IOException(
          "Prometheus ended with exit code %d:%n%s"
              .formatted(process.exitValue(), LogTail.of(log, TAIL_LINES)));
    }
  }

  /** Returns the base URL of its web interface and API. */
  public URI root() {
    return root;
  }

  /** Stops Prometheus, and kills it if it does not exit in time. */
  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException shuttingDown) {
      // The hook is already running and finds nothing to kill.
    }
  }
}

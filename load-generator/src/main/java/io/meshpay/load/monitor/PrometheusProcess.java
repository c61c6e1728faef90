package io.meshpay.load.monitor;

import io.meshpay.node.http.StatusClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** A Prometheus child process that listens on the loopback address and stops with this process. */
public final class PrometheusProcess implements AutoCloseable {
  /** A page of the web interface, and the paths at which builds of Prometheus serve it. */
  private record Page(String name, List<String> paths) {}

  /** Debian's 2.42 has only the classic interface, and version 3 has renamed the graph page. */
  private static final List<Page> PAGES =
      List.of(
          new Page("alerts", List.of("/alerts", "/classic/alerts")),
          new Page("targets", List.of("/targets", "/classic/targets")),
          new Page("graph", List.of("/graph", "/query", "/classic/graph")));

  private final ChildServer server;

  private PrometheusProcess(ChildServer server) {
    this.server = server;
  }

  /**
   * Finds the Prometheus executable; returns null if it is not installed.
   *
   * @param searchPath the directories to search, in the format of PATH
   */
  public static @Nullable Path find(@Nullable String searchPath) {
    return ChildServer.find("prometheus", searchPath);
  }

  /**
   * Starts Prometheus and waits until it is ready.
   *
   * @param port the port on the loopback address
   * @throws IOException if the port is in use, or Prometheus exits or is not ready in time; it is
   *     then stopped
   */
  public static PrometheusProcess start(Path program, PrometheusDirectory folder, int port)
      throws IOException, InterruptedException {
    ProcessBuilder command =
        new ProcessBuilder(
            program.toString(),
            "--config.file=" + folder.config(),
            "--storage.tsdb.path=" + folder.data(),
            "--web.listen-address=" + ChildServer.HOST + ":" + port);
    return new PrometheusProcess(
        ChildServer.start("Prometheus", command, folder.log(), port, "/-/ready"));
  }

  /**
   * Waits for the given time and checks that Prometheus is still running.
   *
   * @throws IOException if it has exited
   */
  public void check(long waitMillis) throws IOException, InterruptedException {
    server.check(waitMillis);
  }

  /** Returns the base URL of its web interface and API. */
  public URI root() {
    return server.root();
  }

  /** Returns the pages that open, by name; none if this build has no web interface. */
  SequencedMap<String, URI> pages() throws InterruptedException {
    SequencedMap<String, URI> pages = new LinkedHashMap<>();
    try (StatusClient http = new StatusClient(root().toString())) {
      for (Page page : PAGES) {
        for (String path : page.paths()) {
          if (http.isReady(path)) {
            pages.put(page.name(), root().resolve(path));
            break;
          }
        }
      }
    }
    return pages;
  }

  @Override
  public void close() {
    server.close();
  }
}

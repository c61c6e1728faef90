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
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An HTTP server in a child process that listens on loopback and stops with this process. */
final class ChildServer implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  private static final int TAIL_LINES = 5;
  private static final long READY_TIMEOUT_SECONDS = 120;
  private static final long POLL_MILLIS = 100;
  private static final long STOP_TIMEOUT_MILLIS = 15_000;

  /** The server has exited or is not ready. The message has several lines: it quotes the log. */
  static final class Failure extends IOException {
    private Failure(String message) {
      super(message);
    }
  }

  private final String name;
  private final Process process;
  private final Path log;
  private final URI root;
  private final Thread shutdownHook;

  private ChildServer(String name, Process process, Path log, int port) {
    this.name = name;
    this.process = process;
    this.log = log;
    root = root(port);
    shutdownHook = new Thread(process::destroyForcibly, name + "-killer");
  }

  /**
   * Finds an executable; returns null if it is not installed.
   *
   * @param searchPath the directories to search, in the format of PATH
   */
  static @Nullable Path find(String program, @Nullable String searchPath) {
    if (searchPath == null) {
      return null;
    }
    return Stream.of(searchPath.split(":"))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, program))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .orElse(null);
  }

  /**
   * Starts a server and waits until it is ready.
   *
   * @param port the port that the command makes it listen on
   * @param readyPath the path that returns HTTP 200 once it is ready
   * @throws IOException if the port is in use, or the server exits or is not ready in time; it is
   *     then stopped
   */
  static ChildServer start(
      String name, ProcessBuilder command, Path log, int port, String readyPath)
      throws IOException, InterruptedException {
    // Another server on the port would be mistaken for this one.
    if (!isFree(port)) {
      throw new IOException("port %d of %s is in use: choose another".formatted(port, HOST));
    }
    Process process =
        command
            .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    ChildServer server = new ChildServer(name, process, log, port);
    Runtime.getRuntime().addShutdownHook(server.shutdownHook);
    boolean isReady = false;
    try {
      server.awaitReady(readyPath);
      isReady = true;
      return server;
    } finally {
      if (!isReady) {
        server.close();
      }
    }
  }

  /** Returns the preferred port if it is free, otherwise any free port. */
  static int freePort(int preferred) throws IOException {
    return isFree(preferred) ? preferred : bindBriefly(0);
  }

  private static boolean isFree(int port) throws IOException {
    try {
      return bindBriefly(port) == port;
    } catch (BindException inUse) {
      return false;
    }
  }

  private static int bindBriefly(int port) throws IOException {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private void awaitReady(String path) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_TIMEOUT_SECONDS);
    try (StatusClient http = new StatusClient(root.toString())) {
      while (!http.isReady(path)) {
        check(POLL_MILLIS);
        if (System.nanoTime() - deadline > 0) {
          throw failure("is not ready after %d s".formatted(READY_TIMEOUT_SECONDS));
        }
      }
    }
  }

  /**
   * Waits for the given time and checks that the server is still running.
   *
   * @throws Failure if it has exited
   */
  void check(long waitMillis) throws Failure, InterruptedException {
    if (process.waitFor(waitMillis, TimeUnit.MILLISECONDS)) {
      throw failure("ended with exit code " + process.exitValue());
    }
  }

  /** Quotes the log, because it is deleted with the temporary directory. */
  private Failure failure(String what) {
    return new Failure("%s %s:%n%s".formatted(name, what, LogTail.of(log, TAIL_LINES)));
  }

  static URI root(int port) {
    return URI.create("http://" + HOST + ":" + port);
  }

  URI root() {
    return root;
  }

  /** Stops the server, and kills it if it does not exit in time. */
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

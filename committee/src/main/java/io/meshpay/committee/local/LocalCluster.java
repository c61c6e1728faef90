package io.meshpay.committee.local;

import io.meshpay.protocol.console.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Runs a committee's authorities as child processes. The children exit when the parent process
 * ends, even if the parent is killed.
 */
public final class LocalCluster implements AutoCloseable {
  private static final long READY_TIMEOUT_MILLIS = 60_000;
  private static final long POLL_MILLIS = 50;
  private static final long STOP_TIMEOUT_MILLIS = 15_000;

  private final List<AuthorityProcess> authorities = new ArrayList<>();

  /**
   * The authorities and any gateways. Thread-safe, because the shutdown hook may run while one is
   * added.
   */
  private final List<ServerProcess> servers = new CopyOnWriteArrayList<>();

  private final Thread shutdownHook = new Thread(this::killAll, "cluster-killer");

  private LocalCluster() {}

  /**
   * Starts all authorities and waits until each is ready.
   *
   * @param logs the directory for their log files; created if missing
   * @throws ClusterException if one exits or is not ready within a minute; all are then stopped
   */
  public static LocalCluster start(List<LocalAuthority> members, Path logs, Progress progress)
      throws IOException, ClusterException, InterruptedException {
    return start(members, logs, JavaCommand.SMALL_PROCESS, READY_TIMEOUT_MILLIS, progress);
  }

  /**
   * Like {@link #start(List, Path, Progress)}, with custom JVM options and timeout.
   *
   * @param jvmOptions the JVM options of each authority
   * @param readyTimeoutMillis how long to wait until all are ready
   */
  public static LocalCluster start(
      List<LocalAuthority> members,
      Path logs,
      List<String> jvmOptions,
      long readyTimeoutMillis,
      Progress progress)
      throws IOException, ClusterException, InterruptedException {
    Files.createDirectories(logs);
    LocalCluster cluster = new LocalCluster();
    Runtime.getRuntime().addShutdownHook(cluster.shutdownHook);
    boolean isReady = false;
    try {
      for (LocalAuthority member : members) {
        AuthorityProcess authority = new AuthorityProcess(member, logs, jvmOptions);
        cluster.authorities.add(authority);
        cluster.add(authority);
      }
      cluster.awaitReady(readyTimeoutMillis, progress);
      isReady = true;
      return cluster;
    } finally {
      if (!isReady) {
        cluster.close();
      }
    }
  }

  /** Registers another server to be stopped with the authorities. */
  public void add(ServerProcess server) {
    servers.add(server);
  }

  public List<AuthorityProcess> authorities() {
    return List.copyOf(authorities);
  }

  /** Returns the authority with the given name. */
  public AuthorityProcess authority(String name) {
    return authorities.stream()
        .filter(authority -> authority.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Kills an authority on purpose, so that {@link #check} does not report it. */
  public void kill(AuthorityProcess authority) throws InterruptedException {
    servers.remove(authority);
    authority.awaitExit(0);
  }

  /** Restarts an authority that has exited, without waiting until it is ready. */
  public AuthorityProcess restart(AuthorityProcess ended) throws IOException {
    return replace(ended, ended.authority());
  }

  /** Starts another authority in the place of one that has exited. It may not be ready yet. */
  AuthorityProcess replace(AuthorityProcess ended, LocalAuthority successor) throws IOException {
    AuthorityProcess restarted = ended.restartAs(successor);
    servers.add(restarted);
    servers.remove(ended);
    authorities.set(authorities.indexOf(ended), restarted);
    return restarted;
  }

  private void awaitReady(long timeoutMillis, Progress progress)
      throws ClusterException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    List<AuthorityProcess> waiting = new ArrayList<>(authorities);
    progress.start();
    while (!waiting.isEmpty()) {
      for (AuthorityProcess authority : List.copyOf(waiting)) {
        if (!authority.isAlive()) {
          throw authority.exitFailure();
        }
        if (authority.http().isReady()) {
          waiting.remove(authority);
        }
      }
      if (System.nanoTime() - deadline > 0) {
        throw waiting.getFirst().notReady(timeoutMillis / 1000);
      }
      progress.update(
          "starting authorities", authorities.size() - waiting.size(), authorities.size());
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    progress.clear();
  }

  /** Returns whether all processes are still running. */
  public boolean areAllAlive() {
    return servers.stream().allMatch(ServerProcess::isAlive);
  }

  /**
   * Checks that all processes are still running.
   *
   * @throws ClusterException if one has exited
   */
  public void check() throws ClusterException {
    for (ServerProcess server : servers) {
      if (!server.isAlive()) {
        throw server.exitFailure();
      }
    }
  }

  /** Sends SIGTERM to all processes, and kills those that do not exit in time. */
  @Override
  public void close() {
    stop(STOP_TIMEOUT_MILLIS);
  }

  /** Like {@link #close()}, with a custom timeout for a slow shutdown. */
  void stop(long timeoutMillis) {
    try {
      servers.forEach(ServerProcess::terminate);
      for (ServerProcess server : servers) {
        server.awaitExit(timeoutMillis);
      }
    } catch (InterruptedException e) {
      killAll();
      Thread.currentThread().interrupt();
    } finally {
      removeShutdownHook();
    }
  }

  private void removeShutdownHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException shuttingDown) {
      // The hook is already running and finds nothing to kill.
    }
  }

  private void killAll() {
    servers.forEach(ServerProcess::killNow);
  }
}

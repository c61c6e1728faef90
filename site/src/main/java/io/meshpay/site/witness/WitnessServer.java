package io.meshpay.site.witness;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/** Serves the requests of {@link WitnessClient}s, with a thread for each connection. */
final class WitnessServer implements Closeable {
  private static final int CONNECTIONS_MAX = 64;
  private static final long HANDSHAKE_MILLIS_MAX = 20_000;
  private static final long IDLE_MILLIS_MAX = 60_000;

  /** Returns the encoded reply to a request. */
  @FunctionalInterface
  interface Handler {
    byte[] handle(WitnessConnection.Frame request) throws IOException;
  }

  private final ServerSocket listener = new ServerSocket();
  private final Set<WitnessConnection> connections = ConcurrentHashMap.newKeySet();
  private final SSLContext context;
  private final Handler handler;

  WitnessServer(InetSocketAddress address, SSLContext context, Handler handler) throws IOException {
    this.context = context;
    this.handler = handler;
    try {
      listener.bind(address);
    } catch (IOException e) {
      listener.close();
      throw new IOException(
          "cannot listen on %s:%d: %s"
              .formatted(address.getHostString(), address.getPort(), e.getMessage()),
          e);
    }
    Thread.ofPlatform().daemon().name("witness-accept").start(this::accept);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        WitnessConnection connection = new WitnessConnection(listener.accept(), context, false);
        if (connections.size() < CONNECTIONS_MAX) {
          connections.add(connection);
          Thread.ofPlatform().daemon().name("witness-client").start(() -> serve(connection));
        } else {
          connection.close();
        }
      } catch (IOException _) {
        LockSupport.parkNanos(
            TimeUnit.MILLISECONDS.toNanos(100)); // For example, no file descriptor is free.
      }
    }
  }

  private void serve(WitnessConnection connection) {
    try (connection) {
      for (long millis = HANDSHAKE_MILLIS_MAX; !listener.isClosed(); millis = IDLE_MILLIS_MAX) {
        Future<?> deadline = connection.closeAfter(millis);
        try {
          connection.send(handler.handle(connection.receive()));
        } finally {
          deadline.cancel(false);
        }
      }
    } catch (IOException _) {
      // The client has left, was silent, or lacks the site's key.
    } finally {
      connections.remove(connection);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    connections.forEach(WitnessConnection::close);
  }
}

package io.meshpay.load.hostile;

import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.layout.Layout;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an authority under attack still serves new clients: opens one honest connection per
 * second, sends one request, and expects a response.
 */
final class NewClientProbe implements ConnectionScenario {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  /** The same timeout as for any honest request. */
  private static final long TIMEOUT_NANOS = 10_000_000_000L;

  /** By the time this many have started, the first has succeeded or timed out. */
  static final int WAITING_MAX = (int) (TIMEOUT_NANOS / INTERVAL_NANOS) + 1;

  private static final int REQUEST_ID_OFFSET = Layout.HEADER_BYTES;

  private final List<InetSocketAddress> targets;
  private final byte[] request;
  private final @Nullable MeshSecurity security;
  private final HostileConnectionCounters counts;
  private final Deque<Newcomer> waiting = new ArrayDeque<>();
  private long nextNanos;
  private int started;

  /** One probe connection. */
  private static final class Newcomer {
    private final PendingConnection connection;
    private boolean isConnected;

    Newcomer(PendingConnection connection) {
      this.connection = connection;
    }
  }

  NewClientProbe(
      List<InetSocketAddress> targets,
      @Nullable MeshSecurity security,
      byte[] request,
      HostileConnectionCounters counts,
      long nowNanos) {
    this.targets = List.copyOf(targets);
    this.request = request.clone();
    this.counts = counts;
    this.security = security;
    nextNanos = nowNanos + INTERVAL_NANOS / 2; // Starts once the attack is running.
  }

  @Override
  public void turn(long nowNanos) throws IOException {
    waiting.removeIf(newcomer -> isOver(newcomer, nowNanos));
    if (nowNanos >= nextNanos) {
      nextNanos += INTERVAL_NANOS;
      InetSocketAddress target = targets.get(started++ % targets.size());
      waiting.add(new Newcomer(new PendingConnection(target, security, 0, nowNanos)));
    }
  }

  private boolean isOver(Newcomer newcomer, long nowNanos) {
    try {
      if (!isAnswered(newcomer, nowNanos)) {
        return false;
      }
      counts.countAnswered(HostileConnectionKind.NEWCOMER);
    } catch (IOException notServed) {
      counts.countWrong(HostileConnectionKind.NEWCOMER);
    }
    newcomer.connection.close();
    return true;
  }

  /** Returns whether the response has arrived; throws if the probe has failed. */
  private boolean isAnswered(Newcomer newcomer, long nowNanos) throws IOException {
    if (nowNanos - newcomer.connection.sinceNanos() > TIMEOUT_NANOS) {
      throw new IOException("no response");
    }
    if (!newcomer.isConnected) {
      switch (newcomer.connection.poll(nowNanos)) {
        case IN_PROGRESS -> {
          return false;
        }
        case REFUSED -> throw new IOException("refused");
        case CONNECTED -> {
          newcomer.isConnected = true;
          counts.countOpened(HostileConnectionKind.NEWCOMER);
          newcomer.connection.frames().send(request);
        }
      }
    }
    byte[] response = newcomer.connection.frames().poll();
    if (response == null) {
      return false;
    }
    if (response.length < REQUEST_ID_OFFSET + Long.BYTES || idOf(response) != idOf(request)) {
      throw new IOException("received a response to a different request");
    }
    return true;
  }

  private static long idOf(byte[] message) {
    return ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN).getLong(REQUEST_ID_OFFSET);
  }

  /** Probes whose timeout has not expired are not counted as failures. */
  @Override
  public void end(long nowNanos) {
    waiting.removeIf(newcomer -> isOver(newcomer, nowNanos));
    waiting.forEach(newcomer -> newcomer.connection.close());
    waiting.clear();
  }
}

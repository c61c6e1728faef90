package io.meshpay.load.hostile;

import io.meshpay.protocol.message.Frames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Opens connections at a fixed rate during a load test and drops them immediately. A connection is
 * either closed at once, reset, closed after sending half a frame, or closed after sending a
 * complete request in plaintext. The authority under test passes if it accepts the connections.
 */
final class ConnectionChurn implements ConnectionScenario {
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * With more pending connections than this, the rate is not maintained, because the generator or
   * the target cannot keep up.
   */
  static final int CONNECTING_MAX = 512;

  private static final int CONNECTS_PER_TURN_MAX = 64;

  /** How a connection is dropped. */
  private enum CloseMode {
    CLOSE,
    RESET,
    HALF_FRAME,
    REQUEST
  }

  private final int perSecond;
  private final SplittableRandom random;
  private final List<InetSocketAddress> targets;
  private final ByteBuffer request;
  private final HostileConnectionCounters counts;
  private final long beginNanos;
  private final Deque<PendingConnection> connecting = new ArrayDeque<>();
  private long started;

  ConnectionChurn(
      int perSecond,
      SplittableRandom random,
      List<InetSocketAddress> targets,
      byte[] request,
      HostileConnectionCounters counts,
      long nowNanos) {
    this.perSecond = perSecond;
    this.random = random;
    this.targets = List.copyOf(targets);
    this.request =
        ByteBuffer.allocateDirect(Frames.LENGTH_BYTES + request.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(request.length)
            .put(request);
    this.counts = counts;
    beginNanos = nowNanos;
  }

  @Override
  public void turn(long nowNanos) throws IOException {
    finish(nowNanos);
    long due = (long) ((nowNanos - beginNanos) / NANOS_PER_SECOND * perSecond);
    for (int i = 0;
        i < CONNECTS_PER_TURN_MAX && started < due && connecting.size() < CONNECTING_MAX;
        i++) {
      InetSocketAddress target = targets.get((int) (started % targets.size()));
      started++;
      connecting.add(new PendingConnection(target, /* security= */ null, 0, nowNanos));
    }
    started =
        Math.max(started, due - perSecond); // Connections that are over a second late are skipped.
  }

  private void finish(long nowNanos) {
    connecting.removeIf(connection ->
        switch (connection.poll(nowNanos)) {
          case IN_PROGRESS -> false;
          case REFUSED -> {
            counts.countWrong(HostileConnectionKind.CHURN);
            connection.close();
            yield true;
          }
          case CONNECTED -> {
            counts.countOpened(HostileConnectionKind.CHURN);
            disconnect(connection.channel());
            yield true;
          }
        });
  }

  private void disconnect(SocketChannel channel) {
    try {
      switch (CloseMode.values()[random.nextInt(CloseMode.values().length)]) {
        case CLOSE -> {}
        // Closing then sends RST instead of FIN (SO_LINGER of 0: RFC 9293 section 3.10.4, ABORT).
        case RESET -> channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        case HALF_FRAME -> {
          var _ = channel.write(request.clear().limit(request.capacity() / 2));
        }
        case REQUEST -> {
          var _ = channel.write(request.clear());
        }
      }
    } catch (IOException gone) {
      counts.countClosedByTarget(HostileConnectionKind.CHURN);
    } finally {
      PendingConnection.close(channel);
    }
  }

  /** Connections that are still pending are not counted, because their timeout has not expired. */
  @Override
  public void end(long nowNanos) {
    finish(nowNanos);
    connecting.forEach(PendingConnection::close);
    connecting.clear();
  }
}

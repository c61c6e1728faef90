package io.meshpay.load.hostile;

import io.meshpay.mesh.link.FrameChannel;
import io.meshpay.mesh.security.MeshSecurity;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** A non-blocking TCP connection attempt with a timeout, including any handshake. */
final class PendingConnection {
  /** Longer than any healthy authority needs to accept a connection. */
  static final long TIMEOUT_NANOS = 5_000_000_000L;

  private final SocketChannel channel;
  private final FrameChannel frames;
  private final long sinceNanos;

  /** The state of the attempt. */
  enum State {
    IN_PROGRESS,
    CONNECTED,
    /** Refused, or not accepted within {@link #TIMEOUT_NANOS}. */
    REFUSED
  }

  /**
   * Starts connecting.
   *
   * @param security null to send plaintext
   * @param bufferBytes the size of the socket's send and receive buffers; 0 for the system default
   * @throws IOException if no local file descriptor or port is available
   */
  PendingConnection(
      InetSocketAddress target, @Nullable MeshSecurity security, int bufferBytes, long nowNanos)
      throws IOException {
    sinceNanos = nowNanos;
    channel = SocketChannel.open();
    frames = new FrameChannel(channel, channel, security);
    boolean isStarted = false;
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      if (bufferBytes > 0) {
        channel.setOption(StandardSocketOptions.SO_RCVBUF, bufferBytes);
        channel.setOption(StandardSocketOptions.SO_SNDBUF, bufferBytes);
      }
      var _ = connect(target);
      isStarted = true;
    } finally {
      if (!isStarted) {
        channel.close();
      }
    }
  }

  private boolean connect(InetSocketAddress target) throws IOException {
    try {
      return channel.connect(target);
    } catch (BindException localFailure) {
      throw localFailure;
    } catch (IOException refused) {
      channel.close();
      return false;
    }
  }

  State poll(long nowNanos) {
    try {
      if (channel.finishConnect() && frames.handshake()) {
        return State.CONNECTED;
      }
    } catch (IOException refused) {
      return State.REFUSED;
    }
    return nowNanos - sinceNanos > TIMEOUT_NANOS ? State.REFUSED : State.IN_PROGRESS;
  }

  long sinceNanos() {
    return sinceNanos;
  }

  FrameChannel frames() {
    return frames;
  }

  SocketChannel channel() {
    return channel;
  }

  /** Closes the channel in any state. */
  void close() {
    close(channel);
  }

  static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException ended) {
      // The channel is closed either way.
    }
  }
}

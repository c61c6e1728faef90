package io.meshpay.mesh;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.MessageLimits;
import java.util.function.Consumer;

/**
 * The size limits, backpressure thresholds and timeouts of the network layer.
 *
 * @param frameBytesMax the maximum TCP message size, excluding the length prefix
 * @param datagramBytesMax the maximum UDP message size
 * @param framesUnderWayMax the maximum number of frames in flight per TCP connection; at this
 *     limit, reading pauses. Connections from one address also share a budget (see {@link
 *     PerAddressBackpressure})
 * @param datagramsUnderWayMax the maximum number of datagrams in flight per UDP socket; further
 *     datagrams are dropped
 * @param datagramPeersMax the number of sender addresses tracked per UDP socket
 * @param outboundBytesMax the maximum unsent response bytes per connection; above it, the
 *     connection is closed as a slow reader. Reading pauses at a quarter of this limit. The other
 *     three quarters should be large enough for the responses to all frames in flight, or even a
 *     briefly delayed peer is disconnected. The limit also applies separately to the write batches
 *     of the event loop and of the responding thread
 * @param connectionsMax the maximum number of open connections per TCP server
 * @param connectTimeoutMillis the timeout for outgoing connections
 * @param idleTimeoutMillis how long a TCP connection with no pending response may go without a
 *     complete frame before it is closed; 0 disables the timeout. An idle connection is closed
 *     after at most twice this time. Partial frames do not count as activity, so trickled bytes
 *     cannot keep a connection open
 * @param lingerMillis how long a closing connection waits for its last responses to be produced and
 *     read by the peer
 */
public record MeshLimits(
    int frameBytesMax,
    int datagramBytesMax,
    int framesUnderWayMax,
    int datagramsUnderWayMax,
    int datagramPeersMax,
    int outboundBytesMax,
    int connectionsMax,
    int connectTimeoutMillis,
    long idleTimeoutMillis,
    long lingerMillis) {
  /** The length of a message header, which is the minimum message size. */
  public static final int FRAME_BYTES_MIN = 8;

  public static final MeshLimits DEFAULT =
      new MeshLimits(64 * 1024, 1_400, 1_024, 4_096, 8_192, 4 << 20, 1_024, 3_000, 0, 2_000);

  public MeshLimits {
    atLeast("frameBytesMax", frameBytesMax, FRAME_BYTES_MIN);
    atLeast("datagramBytesMax", datagramBytesMax, FRAME_BYTES_MIN);
    atLeast("framesUnderWayMax", framesUnderWayMax, 1);
    atLeast("datagramsUnderWayMax", datagramsUnderWayMax, 1);
    // Ensures that a peer without pending responses can always be evicted for a new one.
    atLeast("datagramPeersMax", datagramPeersMax, datagramsUnderWayMax);
    atLeast("outboundBytesMax", outboundBytesMax, frameBytesMax + TcpOutbox.PREFIX_BYTES);
    atLeast("connectionsMax", connectionsMax, 1);
    atLeast("connectTimeoutMillis", connectTimeoutMillis, 1);
    atLeast("idleTimeoutMillis", idleTimeoutMillis, 0);
    atLeast("lingerMillis", lingerMillis, 1);
  }

  /** Returns the default limits, with frames that hold the committee's largest message. */
  public static MeshLimits of(Committee committee) {
    return DEFAULT.withFrameBytesMax(
        Math.max(DEFAULT.frameBytesMax, MessageLimits.of(committee).messageBytesMax()));
  }

  private static void atLeast(String name, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException(
          "invalid " + name + " " + value + ": must be at least " + least);
    }
  }

  /**
   * Returns a copy with another maximum frame size, raising the outbound limit if needed to hold
   * one frame.
   */
  public MeshLimits withFrameBytesMax(int bytes) {
    return with(builder -> {
      builder.frameBytesMax = bytes;
      builder.outboundBytesMax = Math.max(outboundBytesMax, bytes + TcpOutbox.PREFIX_BYTES);
    });
  }

  public MeshLimits withDatagramBytesMax(int bytes) {
    return with(builder -> builder.datagramBytesMax = bytes);
  }

  public MeshLimits withFramesUnderWayMax(int frames) {
    return with(builder -> builder.framesUnderWayMax = frames);
  }

  /**
   * Returns a copy with both limits changed, because {@code peers} must not be below {@code
   * datagrams}.
   */
  public MeshLimits withDatagramsUnderWayMax(int datagrams, int peers) {
    return with(builder -> {
      builder.datagramsUnderWayMax = datagrams;
      builder.datagramPeersMax = peers;
    });
  }

  public MeshLimits withOutboundBytesMax(int bytes) {
    return with(builder -> builder.outboundBytesMax = bytes);
  }

  public MeshLimits withConnectionsMax(int connections) {
    return with(builder -> builder.connectionsMax = connections);
  }

  public MeshLimits withConnectTimeoutMillis(int millis) {
    return with(builder -> builder.connectTimeoutMillis = millis);
  }

  public MeshLimits withIdleTimeoutMillis(long millis) {
    return with(builder -> builder.idleTimeoutMillis = millis);
  }

  private MeshLimits with(Consumer<Builder> change) {
    Builder builder = new Builder(this);
    change.accept(builder);
    return builder.limits();
  }

  /** A mutable copy of the limits. */
  private static final class Builder {
    private int frameBytesMax;
    private int datagramBytesMax;
    private int framesUnderWayMax;
    private int datagramsUnderWayMax;
    private int datagramPeersMax;
    private int outboundBytesMax;
    private int connectionsMax;
    private int connectTimeoutMillis;
    private long idleTimeoutMillis;
    private final long lingerMillis;

    Builder(MeshLimits limits) {
      frameBytesMax = limits.frameBytesMax;
      datagramBytesMax = limits.datagramBytesMax;
      framesUnderWayMax = limits.framesUnderWayMax;
      datagramsUnderWayMax = limits.datagramsUnderWayMax;
      datagramPeersMax = limits.datagramPeersMax;
      outboundBytesMax = limits.outboundBytesMax;
      connectionsMax = limits.connectionsMax;
      connectTimeoutMillis = limits.connectTimeoutMillis;
      idleTimeoutMillis = limits.idleTimeoutMillis;
      lingerMillis = limits.lingerMillis;
    }

    MeshLimits limits() {
      return new MeshLimits(
          frameBytesMax,
          datagramBytesMax,
          framesUnderWayMax,
          datagramsUnderWayMax,
          datagramPeersMax,
          outboundBytesMax,
          connectionsMax,
          connectTimeoutMillis,
          idleTimeoutMillis,
          lingerMillis);
    }
  }
}

package io.meshpay.mesh;

import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A link to one remote UDP address.
 *
 * <p>All links of a socket must be used by the same two threads, the socket's event loop and one
 * responding thread, because they share one queue between those threads. {@link
 * #allowConcurrentResponses} lifts this restriction for the whole socket.
 */
public final class UdpLink implements CloseableLink {
  /** The burst that any address may send while the socket has capacity. */
  private static final int SHARE_MIN = 16;

  private final UdpSocket socket;
  private final InetSocketAddress remoteAddress;

  /** Counts this peer's frames in flight. The limit is enforced per socket, not here. */
  private final BackpressureWindow pending = new BackpressureWindow(Integer.MAX_VALUE);

  /** Null for a peer that this node connected to, whose address cannot have been spoofed. */
  private final @Nullable AmplificationLimit amplificationLimit;

  /** The datagrams in flight on all links with this IP address. */
  private final AtomicInteger addressInFlight;

  private volatile boolean open = true;

  UdpLink(
      UdpSocket socket,
      InetSocketAddress remoteAddress,
      @Nullable AmplificationLimit amplificationLimit,
      AtomicInteger addressInFlight) {
    this.addressInFlight = addressInFlight;
    this.socket = socket;
    this.remoteAddress = remoteAddress;
    this.amplificationLimit = amplificationLimit;
  }

  @Override
  public int messageBytesMax() {
    return socket.datagramBytesMax();
  }

  @Override
  public boolean isConnection() {
    return false;
  }

  @Override
  public Object source() {
    return FairConnectionLimiter.sourcePrefix(remoteAddress.getAddress());
  }

  public InetSocketAddress remoteAddress() {
    return remoteAddress;
  }

  @Override
  public void send(DirectBuffer buffer, int offset, int length) {
    socket.send(this, buffer, offset, length);
  }

  @Override
  public void flush() {
    socket.flush();
  }

  @Override
  public void completed(int frames) {
    addressInFlight.addAndGet(-frames);
    socket.completed(pending, frames);
  }

  @Override
  public void allowConcurrentResponses() {
    socket.allowConcurrentResponses();
  }

  /**
   * Returns whether this link's address may have another datagram in flight. As in {@link
   * io.meshpay.mesh.fair.FairShare}, it may hold as many slots as are still free.
   */
  boolean hasShare(long freeSlots) {
    return amplificationLimit == null || addressInFlight.get() < Math.max(SHARE_MIN, freeSlots);
  }

  /** Counts a received message of this length. Event loop only. */
  void received(int length) {
    addressInFlight.incrementAndGet();
    pending.received();
    if (amplificationLimit != null) {
      amplificationLimit.received(length);
    }
  }

  /** Charges bytes to the amplification limit; returns false if they must not be sent. */
  boolean tryAcquire(int length) {
    return amplificationLimit == null || amplificationLimit.tryAcquire(length);
  }

  /** Returns whether the peer has no pending responses and can be evicted. Event loop only. */
  boolean isIdle() {
    return pending.inFlight() == 0;
  }

  boolean isOpen() {
    return open;
  }

  /** Drops all messages sent from now on. Event loop only. */
  void markClosed() {
    open = false;
  }

  /**
   * Closes the socket if {@link MeshNetwork#connectUdp} opened it; does nothing for a server's
   * link.
   */
  @Override
  public Future<Void> close() {
    return socket.closeIfClient();
  }

  @Override
  public String toString() {
    return "udp " + remoteAddress;
  }
}

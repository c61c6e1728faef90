package io.meshpay.mesh;

import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The way to one UDP address.
 *
 * <p>All links of a socket are answered by the same two threads, the socket's event loop and one
 * other, as they share the queue between these.
 */
public final class UdpLink implements OwnLink {
  /** A burst that any address may send while the socket has room. */
  private static final int SHARE_MIN = 16;

  private final UdpSocket socket;
  private final InetSocketAddress remoteAddress;

  /** Frames of this peer under way, without a bound of their own: the socket has one. */
  private final FrameWindow owed = new FrameWindow(Integer.MAX_VALUE);

  /** Null where the peer was chosen, and not heard of by a datagram. */
  private final @Nullable Allowance allowance;

  /** Datagrams under way of all links with this IP address. */
  private final AtomicInteger ofAddress;

  private volatile boolean open = true;

  UdpLink(
      UdpSocket socket,
      InetSocketAddress remoteAddress,
      @Nullable Allowance allowance,
      AtomicInteger ofAddress) {
    this.ofAddress = ofAddress;
    this.socket = socket;
    this.remoteAddress = remoteAddress;
    this.allowance = allowance;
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
    return ConnectionShares.site(remoteAddress.getAddress());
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
    ofAddress.addAndGet(-frames);
    if (socket.completed(frames)) {
      owed.completedHere(frames);
    } else {
      owed.completedThere(frames);
    }
  }

  /**
   * Whether this link's address may have another datagram under way. As in {@link
   * io.meshpay.mesh.fair.FairShare}, it may hold as many slots as are still free.
   */
  boolean hasShare(long freeSlots) {
    return allowance == null || ofAddress.get() < Math.max(SHARE_MIN, freeSlots);
  }

  /** Event loop: a message of this length. */
  void received(int length) {
    ofAddress.incrementAndGet();
    owed.received();
    if (allowance != null) {
      allowance.received(length);
    }
  }

  /** Whether the peer may be sent so much; then it counts as sent. */
  boolean mayTake(int length) {
    return allowance == null || allowance.take(length);
  }

  /** Event loop: whether the peer is owed no answer, so that it can be forgotten. */
  boolean isIdle() {
    return owed.underWay() == 0;
  }

  boolean isOpen() {
    return open;
  }

  /** Event loop: what is sent from now on is dropped. */
  void forget() {
    open = false;
  }

  /** Closes the socket that {@link MeshNetwork#connectUdp} opened; of a server's link, nothing. */
  @Override
  public Future<Void> close() {
    return socket.closeIfClient();
  }

  @Override
  public String toString() {
    return "udp " + remoteAddress;
  }
}

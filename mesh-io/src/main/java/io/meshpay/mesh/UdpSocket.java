package io.meshpay.mesh;

import io.meshpay.mesh.fair.Limit;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.transport.FrameReceiver;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.VoidChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A UDP socket on an event loop, on which each datagram is one message.
 *
 * <p>It uses a Netty channel directly, because Vert.x's {@code DatagramSocket} allocates and clears
 * a buffer per packet and is too slow. Netty still allocates an address and a packet per datagram,
 * so UDP, unlike TCP, is not allocation-free.
 *
 * <p>The responding thread passes responses to the event loop through a bounded queue. Each
 * response starts at index 0 of its own buffer, because io_uring can send the wrong bytes of
 * buffers that start elsewhere (Netty issue 16905).
 */
@SuppressWarnings(
    "FutureReturnValueIgnored") // a failed write or close surfaces when the channel closes
final class UdpSocket extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(UdpSocket.class);

  private final FrameReceiver receiver;
  private final MeshLimits limits;
  private final MeshCounters counters;
  private final Channel channel;
  private final EventLoop loop;
  private final ChannelPromise unobserved;
  private final BackpressureWindow window;
  private final UdpPeerTable peers;
  private final MutableDirectBuffer frame = Buffers.of(new byte[0]);
  private final Queue<DatagramPacket> responses;
  private final ResponderLock responders = new ResponderLock();
  private final AtomicBoolean wakeQueued = new AtomicBoolean();
  private final Runnable wake = this::onWake;
  private final Promise<Void> closed = Promise.promise();

  private volatile @Nullable UdpLink client;
  private volatile boolean open = true;

  // Owned by the event loop.
  private boolean inBurst;
  private boolean unflushed;
  private long framesInBurst;
  private long bytesInBurst;

  private UdpSocket(
      Channel channel, FrameReceiver receiver, MeshLimits limits, MeshCounters counters) {
    this.receiver = receiver;
    this.limits = limits;
    this.counters = counters;
    this.channel = channel;
    this.loop = channel.eventLoop();
    this.unobserved = new VoidChannelPromise(channel, false);
    this.window = new BackpressureWindow(limits.datagramsUnderWayMax());
    this.peers = new UdpPeerTable(limits.datagramPeersMax(), receiver::onClosed);
    this.responses =
        Buffers.hasUnsafe()
            ? new OneToOneConcurrentArrayQueue<>(limits.datagramsUnderWayMax())
            : new ArrayBlockingQueue<>(limits.datagramsUnderWayMax());
  }

  /** Opens and binds a socket on an event loop. */
  static Future<UdpSocket> open(
      MeshVertx mesh,
      ContextInternal context,
      InetSocketAddress address,
      FrameReceiver receiver,
      MeshLimits limits,
      MeshCounters counters) {
    Promise<UdpSocket> opened = context.promise();
    DatagramChannels.bootstrap(mesh, context.nettyEventLoop(), address, limits)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                channel.pipeline().addLast(new UdpSocket(channel, receiver, limits, counters));
              }
            })
        .bind(address)
        .addListener((ChannelFuture bound) -> {
          if (bound.isSuccess()) {
            opened.complete(bound.channel().pipeline().get(UdpSocket.class));
          } else {
            opened.fail(bound.cause());
          }
        });
    return opened.future();
  }

  /** Restricts this socket to one peer. Datagrams from other addresses are dropped. */
  UdpLink connect(InetSocketAddress address) {
    UdpLink link = new UdpLink(this, address, null, new AtomicInteger());
    client = link;
    return link;
  }

  int datagramBytesMax() {
    return limits.datagramBytesMax();
  }

  InetSocketAddress localAddress() {
    return (InetSocketAddress) channel.localAddress();
  }

  Future<Void> closeFuture() {
    return closed.future();
  }

  @Override
  public void channelRead(ChannelHandlerContext own, Object message) {
    DatagramPacket datagram = (DatagramPacket) message;
    try {
      inBurst = true;
      receive(datagram.content(), datagram.sender());
    } finally {
      datagram.release();
    }
  }

  private void receive(ByteBuf content, InetSocketAddress sender) {
    int length = content.readableBytes();
    bytesInBurst += length;
    if (length < MeshLimits.FRAME_BYTES_MIN) {
      // Do not respond: with spoofed source addresses, that would enable reflection attacks.
      counters.countFramingError();
      return;
    }
    UdpLink link = window.hasCapacity() ? link(sender) : null;
    if (link == null || !link.hasShare(limits.datagramsUnderWayMax() - window.inFlight())) {
      counters.droppedIn(1);
      Limit.UDP_REQUESTS.reached();
      return;
    }
    BufferView.wrap(frame, content, content.readerIndex(), length);
    window.received();
    link.received(length);
    framesInBurst++;
    receiver.onFrame(link, frame, 0, length);
  }

  private @Nullable UdpLink link(InetSocketAddress sender) {
    UdpLink only = client;
    if (only == null) {
      return peers.link(this, sender);
    }
    return only.remoteAddress().equals(sender) ? only : null;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext own) {
    inBurst = false;
    counters.received(framesInBurst, bytesInBurst);
    framesInBurst = 0;
    bytesInBurst = 0;
    flushWritten();
  }

  void send(UdpLink link, DirectBuffer message, int offset, int length) {
    if (length > limits.datagramBytesMax()) {
      throw new IllegalArgumentException(
          "cannot send a message of "
              + length
              + " bytes: the datagram limit is "
              + limits.datagramBytesMax());
    }
    if (!open || !link.isOpen() || !link.tryAcquire(length)) {
      counters.droppedOut(1);
      return;
    }
    ByteBuf content = channel.alloc().directBuffer(length, length);
    ByteBuffer room = content.internalNioBuffer(0, length);
    message.getBytes(offset, room, room.position(), length);
    content.writerIndex(length);
    DatagramPacket datagram = new DatagramPacket(content, link.remoteAddress());
    if (loop.inEventLoop()) {
      write(datagram);
    } else if (!handOver(datagram)) {
      datagram.release();
      counters.droppedOut(1);
    }
  }

  private boolean handOver(DatagramPacket datagram) {
    boolean isHeld = responders.acquire();
    try {
      return responses.offer(datagram);
    } finally {
      responders.release(isHeld);
    }
  }

  void allowConcurrentResponses() {
    responders.enable();
  }

  private void write(DatagramPacket datagram) {
    if (!channel.isWritable()) {
      datagram.release();
      counters.droppedOut(1);
      return;
    }
    counters.sent(1, datagram.content().readableBytes());
    channel.write(datagram, unobserved);
    unflushed = true;
  }

  void flush() {
    if (!loop.inEventLoop()) {
      wake();
    } else if (!inBurst) {
      flushWritten();
    }
  }

  private void flushWritten() {
    if (unflushed) {
      unflushed = false;
      channel.flush();
    }
  }

  /** Counts completed frames in the socket's window and in that of their link. */
  void completed(BackpressureWindow ofLink, int frames) {
    if (loop.inEventLoop()) {
      window.completedOnLoop(frames);
      ofLink.completedOnLoop(frames);
      return;
    }
    boolean isHeld = responders.acquire();
    try {
      // No wake-up is needed: while the window is full, datagrams are dropped rather than delayed.
      window.completedOffLoop(frames);
      ofLink.completedOffLoop(frames);
    } finally {
      responders.release(isHeld);
    }
  }

  private void wake() {
    if (wakeQueued.compareAndSet(false, true)) {
      try {
        loop.execute(wake);
      } catch (RejectedExecutionException stopped) {
        dropResponses();
      }
    }
  }

  private void onWake() {
    // Clear the flag first, so that work handed over from now on queues the task again.
    wakeQueued.set(false);
    for (DatagramPacket each = responses.poll(); each != null; each = responses.poll()) {
      if (open) {
        write(each);
      } else {
        each.release();
        counters.droppedOut(1);
      }
    }
    if (!inBurst) {
      flushWritten();
    }
  }

  private void dropResponses() {
    for (DatagramPacket each = responses.poll(); each != null; each = responses.poll()) {
      each.release();
      counters.droppedOut(1);
    }
  }

  /** Writes the flushed messages and closes. Thread-safe. */
  Future<Void> close() {
    try {
      loop.execute(() -> {
        onWake();
        channel.close();
      });
    } catch (RejectedExecutionException stopped) {
      closed.tryComplete();
    }
    return closeFuture();
  }

  Future<Void> closeIfClient() {
    return client == null ? Future.succeededFuture() : close();
  }

  /**
   * Logs a failure to send or receive a datagram, for example after an earlier one reached a closed
   * port. The socket stays open.
   */
  @Override
  public void exceptionCaught(ChannelHandlerContext own, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("I/O error on UDP socket {}", channel.localAddress(), cause);
    } else {
      LOG.error(
          "unexpected exception in the receiver of UDP socket {}; this is a bug",
          channel.localAddress(),
          cause);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext own) {
    open = false;
    dropResponses();
    UdpLink only = client;
    if (only != null) {
      only.markClosed();
      receiver.onClosed(only);
    }
    peers.forgetAll();
    closed.tryComplete();
  }
}

package io.meshpay.mesh;

import io.meshpay.mesh.fair.Limit;
import io.meshpay.protocol.transport.FrameReceiver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler of one TCP connection. It controls reading, backpressure and graceful shutdown
 * on the connection's event loop.
 *
 * <p>It sits in the channel pipeline of a Vert.x socket, before Vert.x's own handler, which
 * receives the lifecycle events but no data. Vert.x therefore counts and closes the connection like
 * any other.
 *
 * <p>The channel reads one buffer at a time, on demand; auto-read is never toggled (see {@code
 * MeshVertx.meshSockets}). Reading pauses while the window of frames in flight is full or the peer
 * is not reading its responses. It resumes when half of the window is free and the channel is
 * writable.
 */
@SuppressWarnings(
    "FutureReturnValueIgnored") // a failed write or close surfaces when the channel closes
final class TcpConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(TcpConnection.class);
  private static final String VERTX_HANDLER = "handler";

  /** Reading pauses when the unsent bytes exceed the outbound limit divided by this number. */
  private static final int OUTBOUND_PAUSE_DIVISOR = 4;

  private enum Phase {
    READING,
    STOPPED,
    /** Input is discarded while the last responses are produced and sent. */
    ENDING,
    CLOSED
  }

  private final MeshLimits limits;
  private final MeshCounters counters;
  private final FrameReceiver receiver;
  private final IntConsumer onBuffered;
  private final ConnectionBase connection;
  private final ChannelHandlerContext context;
  private final BackpressureWindow window;
  private final TcpFrameDecoder frames;
  private final TcpLink link;

  private Phase phase = Phase.READING;
  private boolean inBurst;
  private boolean finalResponsesWritten;
  private @Nullable ScheduledFuture<?> deadline;
  private @Nullable ScheduledFuture<?> idleCheck;
  private long framesAtLastCheck;
  private volatile int inputBytes;

  private TcpConnection(
      NetSocketInternal socket,
      FrameReceiver receiver,
      MeshLimits limits,
      IntSupplier framesMax,
      IntConsumer onBuffered,
      MeshCounters counters) {
    this.limits = limits;
    this.counters = counters;
    this.receiver = receiver;
    this.onBuffered = onBuffered;
    this.connection = (ConnectionBase) socket;
    this.context = socket.channelHandlerContext();
    this.window = new BackpressureWindow(framesMax);
    this.frames = new TcpFrameDecoder(context.alloc(), receiver, window, limits.frameBytesMax());
    this.link = new TcpLink(this, context, window, limits, counters);
  }

  /**
   * Takes over a new socket from Vert.x. Call this on its event loop before anything is read.
   *
   * @param framesMax supplies the current limit of frames in flight
   * @param onBuffered receives the number of bytes by which the buffers have grown
   */
  static TcpLink takeOver(
      NetSocket socket,
      FrameReceiver receiver,
      MeshLimits limits,
      IntSupplier framesMax,
      IntConsumer onBuffered,
      MeshCounters counters) {
    TcpConnection taken =
        new TcpConnection(
            (NetSocketInternal) socket, receiver, limits, framesMax, onBuffered, counters);
    socket.shutdownHandler(shutdown -> taken.end());
    taken.start();
    return taken.link;
  }

  private void start() {
    Channel channel = context.channel();
    ChannelPipeline pipeline = channel.pipeline();
    if (pipeline.get(ChunkedWriteHandler.class) != null) {
      // This handler has an unbounded write queue, and is needed only for sending files.
      pipeline.remove(ChunkedWriteHandler.class);
    }
    pipeline.addBefore(VERTX_HANDLER, "mesh", this);
    int stopBytes = limits.outboundBytesMax() / OUTBOUND_PAUSE_DIVISOR;
    channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(stopBytes / 2, stopBytes));
    channel.config().setAutoRead(false);
    counters.opened();
    if (limits.idleTimeoutMillis() > 0) {
      scheduleIdleCheck();
    }
    if (channel.isActive()) {
      context.read();
    }
  }

  private void scheduleIdleCheck() {
    idleCheck =
        context
            .executor()
            .schedule(this::endIfIdle, limits.idleTimeoutMillis(), TimeUnit.MILLISECONDS);
  }

  private void endIfIdle() {
    boolean isIdle = window.receivedTotal() == framesAtLastCheck && window.inFlight() == 0;
    if (isIdle) {
      counters.countIdleClosed();
      context.close();
    } else {
      framesAtLastCheck = window.receivedTotal();
      scheduleIdleCheck();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext own) {
    own.fireChannelActive();
    context.read();
  }

  @Override
  public void channelRead(ChannelHandlerContext own, Object message) {
    ByteBuf in = (ByteBuf) message;
    int bytes = in.readableBytes();
    counters.received(0, bytes);
    connection.reportBytesRead(bytes);
    inBurst = true;
    handleOutcome(frames.take(link, in));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext own) {
    endBurst();
    readOrStop();
  }

  private void handleOutcome(TcpFrameDecoder.Outcome outcome) {
    measureInput();
    switch (outcome) {
      case DECODED -> {}
      case WINDOW_FULL -> {
        Limit.TCP_BACKPRESSURE.reached();
        phase = Phase.STOPPED;
      }
      case INVALID_LENGTH -> {
        counters.countFramingError();
        receiver.onUnframed(link, frames.claimedBytes());
        end();
      }
    }
  }

  private void measureInput() {
    int bytes = frames.bufferedBytes();
    int grownBytes = bytes - inputBytes;
    if (grownBytes != 0) {
      inputBytes = bytes;
      onBuffered.accept(Math.max(0, grownBytes));
    }
  }

  /** Returns the size of the buffers with undecoded input. Thread-safe. */
  int inputBytes() {
    return inputBytes;
  }

  /**
   * Ends a read burst by writing, with one flush, the immediate responses and those that the
   * responding thread has handed over. Relying on the wake-up task is not enough: on io_uring, a
   * peer that sends continuously can starve the event loop's tasks. Megabytes of responses then
   * accumulate unseen by {@link #readOrStop}, and the peer is mistaken for a slow reader.
   */
  private void endBurst() {
    inBurst = false;
    counters.received(frames.takeDelivered(), 0);
    link.writeAll();
  }

  private void readOrStop() {
    switch (phase) {
      case READING -> {
        if (window.hasCapacity() && context.channel().isWritable()) {
          context.read();
        } else {
          phase = Phase.STOPPED;
          resume();
        }
      }
      case STOPPED -> resume();
      case ENDING -> context.read();
      case CLOSED -> {}
    }
  }

  /** Resumes reading if possible; otherwise arranges to be called again when it is. */
  void resume() {
    if (phase == Phase.ENDING) {
      writeFinalResponses();
      return;
    }
    if (phase != Phase.STOPPED || !window.armWake()) {
      return;
    }
    if (!context.channel().isWritable()) {
      // channelWritabilityChanged calls this method again.
      return;
    }
    phase = Phase.READING;
    inBurst = true;
    handleOutcome(frames.decode(link));
    endBurst();
    readOrStop();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext own) {
    resume();
    own.fireChannelWritabilityChanged();
  }

  /**
   * Handles a flush by the receiver. During a read burst, the write is deferred to the end of the
   * burst.
   */
  void flush() {
    if (!inBurst) {
      link.writeLoopBatch();
    }
  }

  /**
   * Reports a write to Vert.x's metrics and to the server's budget.
   *
   * @param queuedBytes the growth of the backlog, which includes Netty's overhead for each write
   */
  void wrote(int bytes, int queuedBytes) {
    connection.reportBytesWritten(bytes);
    onBuffered.accept(Math.max(0, queuedBytes));
  }

  /** Handles frames that the receiver completed on the event loop. */
  void completed() {
    if (!inBurst && (phase == Phase.STOPPED || phase == Phase.ENDING)) {
      link.wake();
    }
  }

  /**
   * Starts a graceful shutdown: accepts no more frames, and closes once the peer has read the
   * responses to those in flight.
   */
  void end() {
    if (phase == Phase.ENDING || phase == Phase.CLOSED) {
      return;
    }
    boolean wasStopped = phase == Phase.STOPPED;
    phase = Phase.ENDING;
    frames.end();
    measureInput();
    deadline =
        context
            .executor()
            .schedule(() -> context.close(), limits.lingerMillis(), TimeUnit.MILLISECONDS);
    writeFinalResponses();
    if (wasStopped) {
      context.read();
    }
  }

  /**
   * Writes the last responses and half-closes the connection once no frames are in flight. Input is
   * read until the peer also closes, because closing with unread bytes would reset the connection
   * (RFC 9293 section 3.10.4, RFC 2525 section 2.17) and the peer could lose the responses.
   */
  private void writeFinalResponses() {
    if (finalResponsesWritten || !window.armWake(0)) {
      return;
    }
    finalResponsesWritten = true;
    link.writeAll();
    context
        .writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(written -> ((DuplexChannel) context.channel()).shutdownOutput());
  }

  /** Writes the flushed messages and closes, without waiting for frames in flight. */
  void close() {
    if (phase == Phase.CLOSED) {
      return;
    }
    phase = Phase.CLOSED;
    frames.end();
    link.writeAll();
    deadline =
        context
            .executor()
            .schedule(() -> context.close(), limits.lingerMillis(), TimeUnit.MILLISECONDS);
    context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> context.close());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext own, Throwable cause) {
    failed(cause);
  }

  /** Closes this connection after an error, leaving other connections unaffected. */
  void failed(Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("connection {} failed with an I/O error", link, cause);
    } else {
      LOG.error("closing connection {} after an unexpected exception; this is a bug", link, cause);
    }
    context.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext own) {
    phase = Phase.CLOSED;
    if (deadline != null) {
      deadline.cancel(false);
    }
    if (idleCheck != null) {
      idleCheck.cancel(false);
    }
    frames.end();
    link.onChannelClosed();
    counters.received(frames.takeDelivered(), 0);
    counters.closed();
    try {
      receiver.onClosed(link);
      own.fireChannelInactive();
    } finally {
      link.completeClose();
    }
  }
}

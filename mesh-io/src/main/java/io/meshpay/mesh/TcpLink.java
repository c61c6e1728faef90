package io.meshpay.mesh;

import io.meshpay.mesh.fair.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.VoidChannelPromise;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of one TCP connection, used by its event loop and by one responding thread.
 *
 * <p>Each method checks which of the two threads is calling. The responding thread stores its work
 * for the event loop (a batch to write, freed window capacity) in fields, and then wakes the loop
 * with one reusable task that is queued at most once. Neither a message nor a flush allocates a
 * task.
 */
@SuppressWarnings(
    "FutureReturnValueIgnored") // a failed write or close surfaces when the channel closes
public final class TcpLink implements CloseableLink {
  private final TcpConnection connection;
  private final ChannelHandlerContext context;
  private final EventLoop loop;
  private final BackpressureWindow window;
  private final MeshLimits limits;
  private final MeshCounters counters;
  private final TcpOutbox outbox;
  private final ChannelPromise unobserved;
  private final ResponderLock responders = new ResponderLock();
  private final Promise<Void> closed = Promise.promise();

  private final AtomicBoolean wakeQueued = new AtomicBoolean();
  private final Runnable wake = this::onWake;
  private final AtomicBoolean isDisconnected = new AtomicBoolean();
  private volatile boolean accepting = true;

  TcpLink(
      TcpConnection connection,
      ChannelHandlerContext context,
      BackpressureWindow window,
      MeshLimits limits,
      MeshCounters counters) {
    this.connection = connection;
    this.context = context;
    this.loop = context.channel().eventLoop();
    this.window = window;
    this.limits = limits;
    this.counters = counters;
    this.outbox = new TcpOutbox(context.alloc(), limits.outboundBytesMax());
    this.unobserved = new VoidChannelPromise(context.channel(), false);
  }

  @Override
  public int messageBytesMax() {
    return limits.frameBytesMax();
  }

  @Override
  public int bulkBytesMax() {
    int bufferedBytesMax = limits.outboundBytesMax() - TcpOutbox.PREFIX_BYTES;
    return Math.clamp(MeshLimits.DEFAULT.frameBytesMax(), limits.frameBytesMax(), bufferedBytesMax);
  }

  /** Returns the peer's address, or null once the connection is closed. */
  public @Nullable SocketAddress remoteAddress() {
    return context.channel().remoteAddress();
  }

  @Override
  public Object source() {
    return remoteAddress() instanceof InetSocketAddress address
        ? FairConnectionLimiter.sourcePrefix(address.getAddress())
        : this;
  }

  /** Returns whether messages can still be sent. */
  public boolean isOpen() {
    return accepting;
  }

  /**
   * Returns a future that completes when either side has closed the connection and the receiver has
   * been notified.
   */
  public Future<Void> closeFuture() {
    return closed.future();
  }

  @Override
  public void send(DirectBuffer buffer, int offset, int length) {
    if (length > limits.frameBytesMax() && length > bulkBytesMax()) {
      throw new IllegalArgumentException(
          "cannot send a message of " + length + " bytes: the limit is " + bulkBytesMax());
    }
    if (!accepting) {
      counters.droppedOut(1);
      return;
    }
    boolean added =
        loop.inEventLoop()
            ? outbox.addOnLoop(buffer, offset, length)
            : addOffLoop(buffer, offset, length);
    if (!added) {
      counters.droppedOut(1);
      closeAsSlow();
    }
  }

  private boolean addOffLoop(DirectBuffer buffer, int offset, int length) {
    boolean isHeld = responders.acquire();
    try {
      return outbox.addOffLoop(buffer, offset, length);
    } finally {
      responders.release(isHeld);
    }
  }

  @Override
  public int weightMax() {
    return window.framesMax();
  }

  @Override
  public void countAs(int frames) {
    window.countAs(frames);
  }

  @Override
  public void allowConcurrentResponses() {
    responders.enable();
  }

  @Override
  public void flush() {
    if (loop.inEventLoop()) {
      connection.flush();
      return;
    }
    boolean isHeld = responders.acquire();
    try {
      handOver();
    } finally {
      responders.release(isHeld);
    }
  }

  private void handOver() {
    if (!accepting) {
      counters.droppedOut(outbox.dropOffLoopBatch());
      return;
    }
    int dropped = outbox.handOver();
    if (dropped < 0) {
      return;
    }
    if (dropped > 0) {
      counters.droppedOut(dropped);
      closeAsSlow();
    }
    wake();
  }

  @Override
  public void completed(int count) {
    if (loop.inEventLoop()) {
      window.completedOnLoop(count);
      connection.completed();
      return;
    }
    boolean isHeld = responders.acquire();
    try {
      if (window.completedOffLoop(count)) {
        wake();
      }
    } finally {
      responders.release(isHeld);
    }
  }

  @Override
  public Future<Void> close() {
    execute(connection::close);
    return closeFuture();
  }

  /**
   * Schedules the event loop to process what the responding thread has handed over. Thread-safe.
   */
  void wake() {
    if (wakeQueued.compareAndSet(false, true)) {
      execute(wake);
    }
  }

  private void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException stopped) {
      // The event loop has stopped, and the connection with it, so nothing else will release this
      // batch.
      counters.droppedOut(TcpOutbox.drop(outbox.takeHandedOver()));
      closed.tryComplete();
    }
  }

  private void onWake() {
    // Clear the flag first, so that work handed over from now on queues the task again.
    wakeQueued.set(false);
    if (write(outbox.takeHandedOver())) {
      context.flush();
    }
    try {
      connection.resume();
    } catch (RuntimeException bug) {
      // A receiver threw. The event loop would only log the exception and leave the connection
      // stuck.
      connection.failed(bug);
    }
  }

  /** Writes and flushes the batches of both threads. Event loop only. */
  void writeAll() {
    boolean handedOver = write(outbox.takeHandedOver());
    boolean here = write(outbox.takeLoopBatch());
    if (handedOver || here) {
      context.flush();
    }
  }

  /** Writes and flushes the event loop's own batch. Event loop only. */
  void writeLoopBatch() {
    if (write(outbox.takeLoopBatch())) {
      context.flush();
    }
  }

  private boolean write(@Nullable ByteBuf batch) {
    if (batch == null) {
      return false;
    }
    if (!accepting) {
      counters.droppedOut(TcpOutbox.drop(batch));
      return false;
    }
    int bytes = batch.readableBytes();
    long backlogBytes = pendingBytes();
    if (backlogBytes + bytes > limits.outboundBytesMax()) {
      counters.droppedOut(TcpOutbox.drop(batch));
      closeAsSlow();
      return false;
    }
    counters.sent(TcpOutbox.frames(batch), bytes);
    context.write(TcpOutbox.trimBehind(backlogBytes, batch), unobserved);
    connection.wrote(bytes, (int) (pendingBytes() - backlogBytes));
    return true;
  }

  private long pendingBytes() {
    ChannelOutboundBuffer pending = context.channel().unsafe().outboundBuffer();
    return pending == null ? 0 : pending.totalPendingWriteBytes();
  }

  /** Returns the unsent and undecoded bytes, or 0 if they are being released. Thread-safe. */
  long bufferedBytes() {
    return accepting ? pendingBytes() + connection.inputBytes() : 0;
  }

  /** Disconnects a peer that does not read its responses. Thread-safe. */
  private void closeAsSlow() {
    disconnect(counters::slowReaderClosed);
  }

  /** Disconnects a peer whose buffers the server cannot afford. Thread-safe. */
  void closeForMemory() {
    disconnect(Limit.TCP_MEMORY::reached);
  }

  /** Counts the first reason, drops further messages, and closes without sending anything more. */
  private void disconnect(Runnable count) {
    if (isDisconnected.compareAndSet(false, true)) {
      count.run();
      accepting = false;
      execute(context::close);
    }
  }

  /** Drops unsent messages after the channel has closed. Event loop only. */
  void onChannelClosed() {
    accepting = false;
    counters.droppedOut(TcpOutbox.drop(outbox.takeLoopBatch()));
    counters.droppedOut(TcpOutbox.drop(outbox.takeHandedOver()));
  }

  /** Completes the close future after all listeners have been notified. Event loop only. */
  void completeClose() {
    closed.tryComplete();
  }

  @Override
  public String toString() {
    return "tcp " + context.channel().remoteAddress();
  }
}

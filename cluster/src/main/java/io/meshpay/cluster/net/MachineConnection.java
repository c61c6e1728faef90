package io.meshpay.cluster.net;

import io.meshpay.cluster.net.MachineCallException.Kind;
import io.meshpay.cluster.net.MachineStreams.Receiver;
import io.meshpay.protocol.file.FailureText;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.net.ProtocolException;
import java.nio.ByteOrder;
import java.security.cert.CertificateException;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One TLS connection between two machines: the exchange of {@link Hello}s, a bounded send queue,
 * and failure detection. Any thread may send; everything else runs on the network's event loop.
 *
 * <p>Both sides send keepalives, and close a connection that stays silent. Silence is counted in
 * ticks and not in time, so a process that was itself paused does not declare its peer dead.
 */
final class MachineConnection implements MachineStreams.Stream {
  static final long TICK_MILLIS = 250;

  /** About as long as an election, because forwarded frames hold their clients' windows. */
  static final int STREAM_SILENT_TICKS_MAX = 4;

  /** Calls have their own timeouts, so this limit can tolerate longer pauses. */
  static final int CALLS_SILENT_TICKS_MAX = 16;

  /** Both processes may still be loading classes. */
  static final int HELLO_SILENT_TICKS_MAX = 40;

  /** At this rate, the status polls leave a connection for calls without any keepalive. */
  private static final int KEEPALIVES_PER_SILENCE = 4;

  private static final Logger LOG = LoggerFactory.getLogger(MachineConnection.class);
  private static final int HEADER_BYTES_MAX = 64;
  private static final int OUTBOX_BYTES_INITIAL = 4 << 10;
  private static final int OUTBOX_BYTES_RETAINED_MAX = 1 << 20;
  private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

  /** The side that has opened or accepted a connection. */
  interface Owner {
    /**
     * Returns the receiver of all later messages.
     *
     * @throws ProtocolException to refuse the connection
     */
    Receiver onHello(MachineConnection connection, Hello remote) throws ProtocolException;

    /** Called once, before the receiver is notified. */
    void onClosed(MachineConnection connection, Kind kind, String reason);
  }

  private final NetSocket socket;
  private final Context loop;
  private final Owner owner;
  private final MessageSplitter splitter =
      new MessageSplitter(MachineCalls.MESSAGE_BYTES_MAX + HEADER_BYTES_MAX, this::onMessage);
  private final Handler<Void> writeTask = _ -> write();
  private @Nullable Receiver receiver;
  private int keepaliveTicks = 1;
  private int silentTicksMax = HELLO_SILENT_TICKS_MAX;
  private int silentTicks;
  private int ticksSinceWrite;

  // Guarded by this.
  private ExpandableArrayBuffer outbox = new ExpandableArrayBuffer(OUTBOX_BYTES_INITIAL);
  private int outboxBytes;
  private int unwrittenBytes;
  private boolean isWriteScheduled;

  private volatile boolean isClosed;

  MachineConnection(NetSocket socket, Context loop, Owner owner) {
    this.socket = socket;
    this.loop = loop;
    this.owner = owner;
  }

  void start(Hello local) {
    socket.handler(this::onBytes);
    socket.exceptionHandler(failure -> end(kindOf(failure), describe(failure)));
    socket.closeHandler(_ -> end(Kind.UNREACHABLE, "it closed the connection"));
    byte[] hello = local.encode();
    send(EMPTY, 0, new UnsafeBuffer(hello), 0, hello.length, Integer.MAX_VALUE);
    write();
  }

  static Kind kindOf(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      // A handshake that merely timed out or was cut off proves nothing about certificates.
      if (each instanceof CertificateException
          || (each instanceof SSLException
              && String.valueOf(each.getMessage()).contains("Received fatal alert"))) {
        return Kind.MISMATCH;
      }
    }
    return Kind.UNREACHABLE;
  }

  static String describe(Throwable failure) {
    return kindOf(failure) == Kind.MISMATCH
        ? "the TLS certificates were not accepted ("
            + FailureText.describe(failure)
            + "); both sides need the same TLS file"
        : FailureText.describe(failure);
  }

  private void onBytes(Buffer chunk) {
    silentTicks = 0;
    if (isClosed) {
      return;
    }
    try {
      splitter.accept(chunk);
      if (receiver != null && !isClosed) {
        receiver.onBatchEnd();
      }
    } catch (ProtocolException e) {
      end(receiver == null ? Kind.MISMATCH : Kind.UNREACHABLE, String.valueOf(e.getMessage()));
    } catch (RuntimeException bug) {
      LOG.error("cannot handle a message from {}", socket.remoteAddress(), bug);
      end(Kind.UNREACHABLE, FailureText.describe(bug));
    }
  }

  private void onMessage(DirectBuffer buffer, int offset, int length) throws ProtocolException {
    if (isClosed) {
      return;
    }
    if (receiver != null) {
      receiver.onMessage(buffer, offset, length);
      return;
    }
    byte[] bytes = new byte[length];
    buffer.getBytes(offset, bytes);
    Hello remote = Hello.decode(bytes);
    receiver = owner.onHello(this, remote);
  }

  /** Sets the keepalive rate and the limit on silence for the rest of the connection's life. */
  void useFor(Hello.Lane lane) {
    silentTicksMax = lane == Hello.Lane.STREAM ? STREAM_SILENT_TICKS_MAX : CALLS_SILENT_TICKS_MAX;
    keepaliveTicks = silentTicksMax / KEEPALIVES_PER_SILENCE;
  }

  void tick() {
    if (++silentTicks > silentTicksMax) {
      end(
          Kind.UNREACHABLE,
          "it sent nothing for %d ms; it is paused, overloaded or cut off"
              .formatted(silentTicksMax * TICK_MILLIS));
    } else if (++ticksSinceWrite >= keepaliveTicks
        && send(EMPTY, 0, EMPTY, 0, 0, MessageSplitter.PREFIX_BYTES)) {
      write();
    }
  }

  @Override
  public synchronized boolean send(
      DirectBuffer header,
      int headerBytes,
      DirectBuffer body,
      int offset,
      int length,
      int queuedBytesMax) {
    int bytes = MessageSplitter.PREFIX_BYTES + headerBytes + length;
    if (isClosed || bytes > queuedBytesMax - unwrittenBytes) {
      return false;
    }
    int start = outboxBytes + MessageSplitter.PREFIX_BYTES;
    outbox.putInt(outboxBytes, headerBytes + length, ByteOrder.LITTLE_ENDIAN);
    outbox.putBytes(start, header, 0, headerBytes);
    outbox.putBytes(start + headerBytes, body, offset, length);
    outboxBytes += bytes;
    unwrittenBytes += bytes;
    return true;
  }

  @Override
  public void flush() {
    synchronized (this) {
      if (isWriteScheduled || outboxBytes == 0) {
        return;
      }
      isWriteScheduled = true;
    }
    onLoop(writeTask);
  }

  private void write() {
    Buffer batch;
    synchronized (this) {
      isWriteScheduled = false;
      if (outboxBytes == 0 || isClosed) {
        return;
      }
      batch = Buffer.buffer(outboxBytes).appendBytes(outbox.byteArray(), 0, outboxBytes);
      outboxBytes = 0;
      if (outbox.capacity() > OUTBOX_BYTES_RETAINED_MAX) {
        outbox = new ExpandableArrayBuffer(OUTBOX_BYTES_INITIAL);
      }
    }
    ticksSinceWrite = 0;
    int bytes = batch.length();
    socket.write(batch).onComplete(_ -> written(bytes));
  }

  private synchronized void written(int bytes) {
    unwrittenBytes -= bytes;
  }

  @Override
  public void close(String reason) {
    onLoop(_ -> end(Kind.UNREACHABLE, reason));
  }

  private void onLoop(Handler<Void> task) {
    try {
      loop.runOnContext(task);
    } catch (RejectedExecutionException stopped) {
      isClosed = true; // The event loop has stopped, and has closed the socket.
    }
  }

  /** Closes the connection now. Event loop only. */
  void end(Kind kind, String reason) {
    if (isClosed) {
      return;
    }
    write();
    isClosed = true;
    // NetSocket.close waits until everything is written, which a paused peer prevents. Netty's
    // SslHandler bounds that wait (closeNotifyFlushTimeoutMillis).
    var _ = ((NetSocketInternal) socket).channelHandlerContext().flush().close();
    owner.onClosed(this, kind, reason);
    if (receiver != null) {
      receiver.onClosed(reason);
    }
  }
}

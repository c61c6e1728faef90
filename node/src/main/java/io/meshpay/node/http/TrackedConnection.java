package io.meshpay.node.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the memory and the unfinished input of one connection, from accept to close, and reports
 * them to its {@link ConnectionTable}. This handler is the first in the pipeline and sees raw
 * bytes; {@link Messages} follows the decoders. Confined to the connection's event loop.
 *
 * <p>A <em>message</em> is a TLS handshake, an HTTP request or a WebSocket message.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close ends in the close future
final class TrackedConnection extends ChannelDuplexHandler {
  /** Decoded input, such as header fields and handshake state, is larger than its encoding. */
  private static final int DECODED_BYTES_PER_BYTE = 4;

  private static final int HEADER_FIELD_OVERHEAD_BYTES = 100;
  private static final int REQUEST_OVERHEAD_BYTES = 1 << 10;

  /** Covers a browser's request, so that an idle connection takes none of the budget. */
  private static final int FREE_HEAD_BYTES = 6 << 10;

  /**
   * How long a body is discarded after its request has been answered. Closing with unread input
   * resets the connection, and the client could lose the response (RFC 9112, section 9.6).
   */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Small reads bound what a connection can decode before it is measured again. */
  private static final AdaptiveRecvByteBufAllocator READ_SIZES =
      new AdaptiveRecvByteBufAllocator(64, 2 << 10, 16 << 10);

  /** Vert.x queues frames itself while a channel is unwritable, where they cannot be measured. */
  private static final WriteBufferWaterMark WEB_SOCKET_WATER_MARK =
      new WriteBufferWaterMark(512 << 10, 1 << 20);

  private final ConnectionTable table;
  private final ChannelHandlerContext socket;

  /** What the table knows about this connection. */
  String source;

  long chargedBytes;
  long chargedSinceNanos;

  private long unfinishedBytes;
  private long unfinishedSinceNanos;

  /** The requests that have begun and are not yet answered, and the memory of their messages. */
  private int openRequests;

  private long openRequestBytes;

  /** The largest request head. Netty keeps its parser's buffer, and a WebSocket its request. */
  private long headBytesMax;

  private boolean isInRequest;
  private boolean isInFragments;
  private long answeredNanos;

  TrackedConnection(ConnectionTable table, Channel channel, String source) {
    this.table = table;
    this.source = source;
    channel.config().setRecvByteBufAllocator(READ_SIZES);
    socket = channel.pipeline().addFirst(this).context(this);
  }

  /** Starts to follow HTTP messages. Call it once the TLS handshake, if any, has finished. */
  void onEstablished() {
    socket.pipeline().addBefore("handler", null, new Messages());
    endMessage();
  }

  /** Returns the memory that this connection holds now. */
  long measureBytes() {
    return ChannelBuffers.allocatedBytes(socket.channel())
        + (isDiscarding() ? 0 : unfinishedBytes * DECODED_BYTES_PER_BYTE)
        + openRequestBytes
        + Math.max(0, headBytesMax - FREE_HEAD_BYTES);
  }

  /** Returns whether a message has been unfinished for too long. */
  boolean isOverdue(long nowNanos, long messageNanosMax) {
    return isDiscarding()
        ? nowNanos - answeredNanos >= LINGER_NANOS
        : (unfinishedBytes > 0 || isInRequest)
            && nowNanos - unfinishedSinceNanos >= messageNanosMax;
  }

  private boolean isDiscarding() {
    return isInRequest && openRequests == 0;
  }

  /** Closes the socket at once. Vert.x and TLS would first wait for the peer to read. */
  void abort() {
    socket.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (unfinishedBytes == 0) {
      unfinishedSinceNanos = table.nowNanos();
    }
    unfinishedBytes += ((ByteBuf) message).readableBytes();
    context.fireChannelRead(message);
    table.charge(this);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    context.flush();
    table.charge(this);
  }

  private void endMessage() {
    unfinishedBytes = ChannelBuffers.undecodedBytes(socket.channel());
    unfinishedSinceNanos = table.nowNanos();
  }

  private static long headBytes(HttpRequest request) {
    long bytes = (long) REQUEST_OVERHEAD_BYTES + request.uri().length();
    for (var fields = request.headers().iteratorCharSequence(); fields.hasNext(); ) {
      var field = fields.next();
      bytes += HEADER_FIELD_OVERHEAD_BYTES + field.getKey().length() + field.getValue().length();
    }
    return bytes;
  }

  /** Sees each decoded message before Vert.x does, and each response. */
  private final class Messages extends ChannelDuplexHandler {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        long bytes = headBytes(request);
        headBytesMax = Math.max(headBytesMax, bytes);
        openRequestBytes += bytes;
        openRequests++;
        isInRequest = true;
      }
      if (message instanceof LastHttpContent) {
        isInRequest = false;
        long bytes = unfinishedBytes;
        endMessage();
        openRequestBytes += openRequests == 0 ? 0 : Math.max(0, bytes - unfinishedBytes);
      } else if (message instanceof WebSocketFrame frame) {
        onFrame(frame);
      }
      context.fireChannelRead(message);
    }

    /** A control frame between fragments does not end their message (RFC 6455, section 5.4). */
    private void onFrame(WebSocketFrame frame) {
      if (frame instanceof BinaryWebSocketFrame
          || frame instanceof TextWebSocketFrame
          || frame instanceof ContinuationWebSocketFrame) {
        isInFragments = !frame.isFinalFragment();
      }
      if (!isInFragments) {
        endMessage();
      }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      if (message instanceof LastHttpContent && openRequests > 0) {
        openRequestBytes -= openRequestBytes / openRequests--;
        answeredNanos = table.nowNanos();
      }
      if (message instanceof HttpResponse response
          && response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
        context.channel().config().setWriteBufferWaterMark(WEB_SOCKET_WATER_MARK);
        table.releaseSlot(TrackedConnection.this);
      }
      context.write(message, promise);
    }
  }
}

package io.meshpay.node.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket08FrameDecoder;
import io.netty.handler.ssl.SslHandler;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;

/** Measures the buffers that Netty holds for an HTTP channel. Call it on the event loop. */
final class ChannelBuffers {
  private static final List<Class<? extends ByteToMessageDecoder>> DECODERS =
      List.of(SslHandler.class, HttpRequestDecoder.class, WebSocket08FrameDecoder.class);

  /** The method is protected, and Vert.x does not let us subclass its decoders. */
  private static final MethodHandle INTERNAL_BUFFER = findInternalBuffer();

  private ChannelBuffers() {}

  /** Returns the bytes that have been read but not yet decoded. */
  static int undecodedBytes(Channel channel) {
    int bytes = 0;
    for (int i = 0; i < DECODERS.size(); i++) {
      bytes += inputOf(channel, DECODERS.get(i)).readableBytes();
    }
    return bytes;
  }

  /**
   * Returns the memory of undecoded input and unsent output. One undecoded byte keeps a decoder's
   * whole buffer alive, so its capacity counts.
   */
  static long allocatedBytes(Channel channel) {
    ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
    long bytes = output == null ? 0 : output.totalPendingWriteBytes();
    for (int i = 0; i < DECODERS.size(); i++) {
      bytes += inputOf(channel, DECODERS.get(i)).capacity();
    }
    return bytes;
  }

  private static ByteBuf inputOf(Channel channel, Class<? extends ByteToMessageDecoder> type) {
    ByteToMessageDecoder decoder = channel.pipeline().get(type);
    try {
      return decoder == null
          ? Unpooled.EMPTY_BUFFER
          : (ByteBuf) INTERNAL_BUFFER.invokeExact(decoder);
    } catch (Throwable e) {
      throw new IllegalStateException("a getter of Netty has failed", e);
    }
  }

  private static MethodHandle findInternalBuffer() {
    try {
      return MethodHandles.privateLookupIn(ByteToMessageDecoder.class, MethodHandles.lookup())
          .findVirtual(
              ByteToMessageDecoder.class, "internalBuffer", MethodType.methodType(ByteBuf.class));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Netty lacks ByteToMessageDecoder.internalBuffer", e);
    }
  }
}

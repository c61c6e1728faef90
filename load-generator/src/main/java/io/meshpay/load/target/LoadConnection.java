package io.meshpay.load.target;

import io.meshpay.mesh.security.ClientSession;
import io.meshpay.mesh.security.MeshSecurity;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One TCP connection from the load generator to the target, on its thread's event loop. Requests
 * are batched in one buffer that is flushed at the end of the loop iteration, and responses are
 * read without copying. With a mesh key, the flush encrypts each request.
 */
@SuppressWarnings(
    "FutureReturnValueIgnored") // A failed write or close shows up as the channel becoming
// inactive.
final class LoadConnection extends ChannelInboundHandlerAdapter {
  private static final int PREFIX_BYTES = Integer.BYTES;
  private static final int OUT_BYTES = 32 * 1024;
  private static final int FRAME_BYTES_MIN = 8;
  private static final int FRAME_BYTES_MAX = 64 * 1024 + ClientSession.OVERHEAD_BYTES_MAX;

  private final LoadLoop loop;
  private final int number;
  private final Channel channel;
  private final UnsafeBuffer response = new UnsafeBuffer(0, 0);
  private final UnsafeBuffer request = new UnsafeBuffer(0, 0);
  private final UnsafeBuffer plaintext = new UnsafeBuffer(0, 0);
  private final UnsafeBuffer ciphertext = new UnsafeBuffer(0, 0);
  private final UnsafeBuffer decrypted = new UnsafeBuffer(0, 0);
  private final @Nullable MeshSecurity security;
  private final ChannelPromise ready;
  private @Nullable SessionHandshake handshake;
  private boolean isLost;
  private @Nullable ByteBuf out;
  private @Nullable ByteBuf encrypted;
  private @Nullable ByteBuf partialFrame;

  /**
   * @param number the index among its thread's connections
   * @param security null to send plaintext
   */
  LoadConnection(LoadLoop loop, int number, Channel channel, @Nullable MeshSecurity security) {
    this.loop = loop;
    this.number = number;
    this.channel = channel;
    this.security = security;
    ready = channel.newPromise();
  }

  /** Completes when the connection can carry payments. */
  ChannelFuture ready() {
    return ready;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (security == null) {
      ready.trySuccess();
    } else {
      handshake =
          new SessionHandshake(
              security, channel, ready, this::appendEncrypted, this::onDecrypted, this::flush);
      flush();
    }
  }

  /** Reserves buffer space for a frame of this length, which then counts as written. */
  MutableDirectBuffer reserve(int bytes) {
    ByteBuf to = out;
    if (to == null) {
      to = channel.alloc().directBuffer(Math.max(OUT_BYTES, bytes));
      out = to;
      loop.hasOutput(this);
    }
    to.ensureWritable(bytes);
    wrap(request, to, to.writerIndex(), bytes);
    to.writerIndex(to.writerIndex() + bytes);
    return request;
  }

  /** Sends the buffered frames. */
  void flush() {
    ByteBuf from = out;
    if (from != null) {
      out = null;
      if (handshake == null) {
        channel.writeAndFlush(from, channel.voidPromise());
      } else {
        encrypt(handshake.session(), from);
      }
    }
    flushEncrypted();
  }

  private void encrypt(ClientSession session, ByteBuf frames) {
    int end = frames.writerIndex();
    wrap(plaintext, frames, 0, end);
    for (int at = 0; at < end; ) {
      int length = plaintext.getInt(at, ByteOrder.LITTLE_ENDIAN);
      session.send(plaintext, at + PREFIX_BYTES, length);
      at += PREFIX_BYTES + length;
    }
    frames.release();
  }

  private void appendEncrypted(DirectBuffer frame, int offset, int length) {
    if (encrypted == null) {
      encrypted = channel.alloc().directBuffer(Math.max(OUT_BYTES, PREFIX_BYTES + length));
    }
    encrypted.writeIntLE(length).ensureWritable(length);
    wrap(ciphertext, encrypted, encrypted.writerIndex(), length);
    ciphertext.putBytes(0, frame, offset, length);
    encrypted.writerIndex(encrypted.writerIndex() + length);
  }

  private void flushEncrypted() {
    ByteBuf from = encrypted;
    if (from != null) {
      encrypted = null;
      channel.writeAndFlush(from, channel.voidPromise());
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    loop.beginRead();
    try {
      if (partialFrame != null) {
        completePartialFrame(partialFrame, in);
      }
      while (partialFrame == null && in.isReadable()) {
        int bytes = frameBytes(in);
        if (bytes < 0 || in.readableBytes() < bytes) {
          partialFrame = channel.alloc().directBuffer(Math.max(512, in.readableBytes()));
          partialFrame.writeBytes(in);
        } else {
          deliver(in, in.readerIndex(), bytes);
          in.skipBytes(bytes);
        }
      }
    } finally {
      in.release();
    }
  }

  /** Completes a frame that was split across reads. */
  private void completePartialFrame(ByteBuf frame, ByteBuf in) {
    int missing = PREFIX_BYTES - frame.readableBytes();
    if (missing > 0) {
      frame.writeBytes(in, Math.min(missing, in.readableBytes()));
    }
    int bytes = frameBytes(frame);
    if (bytes < 0) {
      return;
    }
    frame.writeBytes(in, Math.min(bytes - frame.readableBytes(), in.readableBytes()));
    if (frame.readableBytes() == bytes) {
      partialFrame = null;
      deliver(frame, frame.readerIndex(), bytes);
      frame.release();
    }
  }

  /** Returns the length of the next frame, including its prefix; -1 if the prefix is incomplete. */
  private int frameBytes(ByteBuf in) {
    if (in.readableBytes() < PREFIX_BYTES) {
      return -1;
    }
    long length = in.getUnsignedIntLE(in.readerIndex());
    if (length < FRAME_BYTES_MIN || length > FRAME_BYTES_MAX) {
      throw new IllegalStateException(
          "the target sent an invalid frame length of " + length + " bytes");
    }
    return PREFIX_BYTES + (int) length;
  }

  private void deliver(ByteBuf in, int index, int bytes) {
    wrap(response, in, index + PREFIX_BYTES, bytes - PREFIX_BYTES);
    if (handshake == null) {
      loop.onResponse(number, response, bytes - PREFIX_BYTES);
    } else {
      handshake.onFrame(response, bytes - PREFIX_BYTES);
    }
  }

  private void onDecrypted(DirectBuffer message, int offset, int length) {
    decrypted.wrap(message, offset, length);
    loop.onResponse(number, decrypted, length);
  }

  /**
   * All buffers here are direct. Most expose a memory address; the others are wrapped through a JDK
   * view.
   */
  private static void wrap(UnsafeBuffer view, ByteBuf buffer, int index, int length) {
    if (buffer.hasMemoryAddress()) {
      view.wrap(buffer.memoryAddress() + index, length);
    } else {
      ByteBuffer bytes = buffer.internalNioBuffer(index, length);
      view.wrap(bytes, bytes.position(), length);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    flushEncrypted(); // The frames of a handshake.
    loop.wantTurn();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // Network errors are handled when the channel closes; anything else is a bug.
    if (!(cause instanceof IOException)) {
      loop.onFailure(cause);
    }
    context.close();
  }

  /** Whether the connection has closed. */
  boolean isLost() {
    return isLost;
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    isLost = true;
    ready.tryFailure(new IOException("the connection was closed"));
    if (handshake != null) {
      handshake.session().onClosed();
    }
    if (out != null) {
      out.release();
      out = null;
    }
    if (partialFrame != null) {
      partialFrame.release();
      partialFrame = null;
    }
    loop.onConnectionLost(number);
  }

  ChannelFuture close() {
    return channel.close();
  }
}

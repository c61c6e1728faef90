package io.meshpay.mesh;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a TCP byte stream into length-prefixed frames: a little-endian u32 length followed by a
 * message of that length. Runs on the connection's event loop.
 *
 * <p>A frame that lies entirely within one read is delivered without copying. A frame that spans
 * reads is reassembled in a buffer that grows with the bytes received, never with the claimed
 * length. Bytes read while the backpressure window is full stay undecoded.
 */
final class TcpFrameDecoder {
  private static final int PREFIX_BYTES = TcpOutbox.PREFIX_BYTES;
  private static final int PARTIAL_FRAME_BYTES_INITIAL = 512;

  private final ByteBufAllocator allocator;
  private final FrameReceiver receiver;
  private final BackpressureWindow window;
  private final int frameBytesMax;

  private final MutableDirectBuffer frame = Buffers.of(new byte[0]);
  private final ArrayDeque<ByteBuf> undecoded = new ArrayDeque<>();
  private @Nullable ByteBuf partialFrame;
  private boolean ended;
  private long delivered;
  private long claimedBytes;

  TcpFrameDecoder(
      ByteBufAllocator allocator,
      FrameReceiver receiver,
      BackpressureWindow window,
      int frameBytesMax) {
    this.allocator = allocator;
    this.receiver = receiver;
    this.window = window;
    this.frameBytesMax = frameBytesMax;
  }

  /** The result of decoding the buffered bytes. */
  enum Outcome {
    /** All bytes are consumed; more can be read. */
    DECODED,
    /** The window is full, and undecoded bytes remain. */
    WINDOW_FULL,
    /** Framing is lost: the peer sent the invalid length {@link #claimedBytes()}. */
    INVALID_LENGTH
  }

  /** Returns the invalid length that the peer sent. */
  long claimedBytes() {
    return claimedBytes;
  }

  /** Returns the number of frames delivered since the last call. */
  long takeDelivered() {
    long count = delivered;
    delivered = 0;
    return count;
  }

  /** Returns the capacity of the buffers that it holds. */
  int bufferedBytes() {
    int bytes = partialFrame == null ? 0 : partialFrame.capacity();
    // The usual case must not allocate an iterator.
    if (!undecoded.isEmpty()) {
      for (ByteBuf in : undecoded) {
        bytes += in.capacity();
      }
    }
    return bytes;
  }

  /** Takes ownership of {@code in} and decodes as many frames as the window allows. */
  Outcome take(Link link, ByteBuf in) {
    if (ended) {
      in.release();
      return Outcome.DECODED;
    }
    undecoded.addLast(in);
    return decode(link);
  }

  /** Continues decoding the buffered bytes. */
  Outcome decode(Link link) {
    while (true) {
      ByteBuf in = undecoded.peekFirst();
      if (in == null) {
        return Outcome.DECODED;
      }
      Outcome outcome = decode(link, in);
      if (outcome != Outcome.DECODED) {
        return outcome;
      }
      undecoded.removeFirst().release();
    }
  }

  private Outcome decode(Link link, ByteBuf in) {
    while (in.isReadable()) {
      if (!window.hasCapacity()) {
        return Outcome.WINDOW_FULL;
      }
      ByteBuf partial = partialFrame;
      boolean framed = partial == null ? decodeInPlace(link, in) : reassemble(link, partial, in);
      if (!framed) {
        return Outcome.INVALID_LENGTH;
      }
    }
    return Outcome.DECODED;
  }

  /**
   * Delivers the next frame without copying, or starts reassembling it. Returns false if its length
   * is invalid.
   */
  private boolean decodeInPlace(Link link, ByteBuf in) {
    int start = in.readerIndex();
    int readable = in.readableBytes();
    if (readable < PREFIX_BYTES) {
      startPartialFrame(in);
      return true;
    }
    long length = in.getUnsignedIntLE(start);
    if (!isValidLength(length)) {
      return false;
    }
    if (readable - PREFIX_BYTES < length) {
      startPartialFrame(in);
      return true;
    }
    in.skipBytes(PREFIX_BYTES + (int) length);
    deliver(link, in, start + PREFIX_BYTES, (int) length);
    return true;
  }

  private void startPartialFrame(ByteBuf in) {
    int readable = in.readableBytes();
    ByteBuf partial =
        allocator.directBuffer(
            Math.max(PARTIAL_FRAME_BYTES_INITIAL, readable),
            PREFIX_BYTES + Math.max(frameBytesMax, PARTIAL_FRAME_BYTES_INITIAL));
    partial.writeBytes(in, readable);
    partialFrame = partial;
  }

  /** Continues reassembling a frame. Returns false if its length is invalid. */
  private boolean reassemble(Link link, ByteBuf partial, ByteBuf in) {
    if (!fill(partial, in, PREFIX_BYTES)) {
      return true;
    }
    long length = partial.getUnsignedIntLE(0);
    if (!isValidLength(length)) {
      return false;
    }
    if (!fill(partial, in, PREFIX_BYTES + (int) length)) {
      return true;
    }
    partialFrame = null;
    try {
      deliver(link, partial, PREFIX_BYTES, (int) length);
    } finally {
      partial.release();
    }
    return true;
  }

  /** Copies input until {@code partial} holds {@code bytes} bytes; returns whether it does. */
  private static boolean fill(ByteBuf partial, ByteBuf in, int bytes) {
    int missing = bytes - partial.readableBytes();
    if (missing > 0) {
      partial.writeBytes(in, Math.min(missing, in.readableBytes()));
    }
    return partial.readableBytes() >= bytes;
  }

  private boolean isValidLength(long length) {
    claimedBytes = length;
    return length >= MeshLimits.FRAME_BYTES_MIN && length <= frameBytesMax;
  }

  private void deliver(Link link, ByteBuf from, int index, int length) {
    BufferView.wrap(frame, from, index, length);
    window.received();
    delivered++;
    receiver.onFrame(link, frame, 0, length);
  }

  /**
   * Discards buffered bytes and accepts no more. Must not be called during the delivery of a frame.
   */
  void end() {
    ended = true;
    for (ByteBuf in = undecoded.pollFirst(); in != null; in = undecoded.pollFirst()) {
      in.release();
    }
    ByteBuf partial = partialFrame;
    partialFrame = null;
    if (partial != null) {
      partial.release();
    }
  }
}

package io.meshpay.cluster.net;

import io.vertx.core.buffer.Buffer;
import java.net.ProtocolException;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Splits a byte stream into messages, each preceded by its length (u32, little-endian). A length of
 * zero is a keepalive. The buffer grows with the bytes received, not with declared lengths.
 */
final class MessageSplitter {
  static final int PREFIX_BYTES = Integer.BYTES;

  private static final int INITIAL_BYTES = 4 << 10;

  /** A larger buffer is released once it is empty. */
  private static final int RETAINED_BYTES_MAX = 1 << 20;

  /** Receives each complete message. */
  interface Sink {
    void onMessage(DirectBuffer buffer, int offset, int length) throws ProtocolException;
  }

  private final int messageBytesMax;
  private final Sink sink;
  private byte[] bytes = new byte[INITIAL_BYTES];
  private final UnsafeBuffer view = new UnsafeBuffer(bytes);
  private int end;

  MessageSplitter(int messageBytesMax, Sink sink) {
    this.messageBytesMax = messageBytesMax;
    this.sink = sink;
  }

  /** Delivers the messages that a chunk completes. Do not call it again after an exception. */
  void accept(Buffer chunk) throws ProtocolException {
    if (chunk.length() > bytes.length - end) {
      resize(Math.max(end + chunk.length(), 2 * bytes.length));
    }
    chunk.getBytes(0, chunk.length(), bytes, end);
    end += chunk.length();
    int start = 0;
    while (end - start >= PREFIX_BYTES) {
      int length = view.getInt(start, ByteOrder.LITTLE_ENDIAN);
      if (length < 0 || length > messageBytesMax) {
        throw new ProtocolException(
            "a message of %d bytes exceeds the limit of %d"
                .formatted(Integer.toUnsignedLong(length), messageBytesMax));
      }
      if (end - start - PREFIX_BYTES < length) {
        break;
      }
      if (length > 0) {
        sink.onMessage(view, start + PREFIX_BYTES, length);
      }
      start += PREFIX_BYTES + length;
    }
    if (start > 0) {
      end -= start;
      System.arraycopy(bytes, start, bytes, 0, end);
      if (end == 0 && bytes.length > RETAINED_BYTES_MAX) {
        resize(INITIAL_BYTES);
      }
    }
  }

  private void resize(int capacity) {
    bytes = Arrays.copyOf(bytes, capacity);
    view.wrap(bytes);
  }
}

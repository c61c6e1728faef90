package io.meshpay.mesh.security;

import io.meshpay.protocol.buffer.Buffers;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Memory in which one envelope is encrypted or decrypted. It belongs to a thread, because a buffer
 * per session would hold 128 KiB for each idle client. A thread has several, because a receiver can
 * respond while it reads a frame.
 */
final class EnvelopeBuffer implements AutoCloseable {
  private static final ThreadLocal<EnvelopeBuffer> FIRST =
      ThreadLocal.withInitial(EnvelopeBuffer::new);

  private byte[] bytes = new byte[0];
  private final MutableDirectBuffer contents = Buffers.of(bytes);
  private boolean isBorrowed;
  private @Nullable EnvelopeBuffer next;

  /** Returns a buffer that this thread does not use until it is closed. */
  static EnvelopeBuffer borrow() {
    EnvelopeBuffer buffer = FIRST.get();
    while (buffer.isBorrowed) {
      if (buffer.next == null) {
        buffer.next = new EnvelopeBuffer();
      }
      buffer = buffer.next;
    }
    buffer.isBorrowed = true;
    return buffer;
  }

  /** Returns an array of at least this length, with undefined contents. */
  byte[] reserve(int length) {
    if (bytes.length < length) {
      bytes = new byte[Math.max(length, 2 * bytes.length)];
    }
    return bytes;
  }

  /** Makes a part of the array the {@link #contents}. */
  MutableDirectBuffer select(int offset, int length) {
    contents.wrap(bytes, offset, length);
    return contents;
  }

  /** Returns exactly the encrypted envelope, or the decrypted frame. */
  DirectBuffer contents() {
    return contents;
  }

  int length() {
    return contents.capacity();
  }

  @Override
  public void close() {
    isBorrowed = false;
  }
}

package io.meshpay.mesh.security;

import io.meshpay.protocol.buffer.Buffers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The frame types of the encryption layer: encrypted frames and key exchange messages. Each starts
 * with two 0xFF bytes, an impossible block length for a plain message, followed by a type byte.
 * Numbers are little-endian.
 *
 * <pre>
 * KEY_REQUEST  epoch i64, optionally a challenge 16
 * KEY          epoch i64, node u16, keyId u32, X25519 key 32, signature 64
 * HELLO        keyId u32, meshKeyId u32, X25519 key 32, counter u32, encrypted frame, tag 8
 * WELCOME      prefix u64, counter u32, encrypted frame, tag 8
 * SEALED       counter u32, encrypted frame, tag 8
 * REFUSED      reason u8, zeros 4
 * TO_ALL       meshKeyId u32, prefix u64, counter u32, encrypted frame, tag 8
 * </pre>
 */
enum EnvelopeType {
  KEY_REQUEST(11),
  KEY(113),
  HELLO(47 + FrameCipher.TAG_BYTES),
  WELCOME(15 + FrameCipher.TAG_BYTES),
  SEALED(7 + FrameCipher.TAG_BYTES),
  REFUSED(8),
  TO_ALL(19 + FrameCipher.TAG_BYTES);

  /** The offset of the first field. */
  static final int FIELDS_OFFSET = 3;

  private static final short MARK = (short) 0xFFFF;
  private static final int KIND = 2;
  private static final EnvelopeType[] ALL = values();

  private final int bytes;

  EnvelopeType(int bytes) {
    this.bytes = bytes;
  }

  /** Returns the envelope's length, excluding the encrypted frame. */
  int bytes() {
    return bytes;
  }

  /**
   * Returns whether a frame is an envelope rather than a plain message. The frame must be at least
   * as long as a message header.
   */
  static boolean isAt(DirectBuffer buffer, int offset) {
    return buffer.getShort(offset, ByteOrder.LITTLE_ENDIAN) == MARK;
  }

  /** Returns the envelope's type, or null if the type is unknown or the envelope is truncated. */
  static @Nullable EnvelopeType at(DirectBuffer buffer, int offset, int length) {
    int kind = buffer.getByte(offset + KIND) - 1;
    return kind >= 0 && kind < ALL.length && length >= ALL[kind].bytes ? ALL[kind] : null;
  }

  /** Writes the marker and the type byte. */
  void writeHeader(MutableDirectBuffer out) {
    out.putShort(0, MARK);
    out.putByte(KIND, (byte) (ordinal() + 1));
  }

  /** Returns a new envelope, to be filled from {@link #FIELDS_OFFSET} on. */
  ByteBuffer newBuffer() {
    byte[] envelope = new byte[bytes];
    writeHeader(Buffers.of(envelope));
    return ByteBuffer.wrap(envelope).order(ByteOrder.LITTLE_ENDIAN).position(FIELDS_OFFSET);
  }
}

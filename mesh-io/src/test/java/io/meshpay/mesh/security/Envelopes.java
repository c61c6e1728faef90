package io.meshpay.mesh.security;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.buffer.Buffers;

/** Encrypts and decrypts arrays. */
final class Envelopes {
  private Envelopes() {}

  static byte[] seal(SessionCipher session, byte[] frame) {
    try (EnvelopeBuffer envelope = EnvelopeBuffer.borrow()) {
      assertTrue(session.encrypt(Buffers.of(frame), 0, frame.length, envelope));
      return copy(envelope);
    }
  }

  static byte[] copy(EnvelopeBuffer buffer) {
    byte[] bytes = new byte[buffer.length()];
    buffer.contents().getBytes(0, bytes);
    return bytes;
  }
}

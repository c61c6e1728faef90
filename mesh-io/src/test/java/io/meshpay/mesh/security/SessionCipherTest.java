package io.meshpay.mesh.security;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.testing.TestCommittee;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.SecureRandom;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SessionCipherTest {
  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final SecureRandom random = new SecureRandom();
  private final MeshSecurity client =
      new MeshSecurity(
          committee.committee(), null, SignatureVerifiers.ready(), random, System::nanoTime);
  private final RotatingPrekeys node =
      new RotatingPrekeys(
          committee.committee(), 0, committee.memberKey(0), random, System::nanoTime);
  private final SignedPrekey key =
      requireNonNull(client.readKey(0, Buffers.of(node.signed()), 0, SignedPrekey.NO_CHALLENGE));
  private final SessionCipher ofClient = requireNonNull(client.newClientSession(key));
  private final SessionCipher ofNode = answer(encrypt(frame(100)));
  private final EnvelopeBuffer opened = new EnvelopeBuffer();

  private SessionCipher answer(byte[] hello) {
    int keyOffset = EnvelopeType.FIELDS_OFFSET + 2 * Integer.BYTES;
    byte[] own = Arrays.copyOfRange(hello, keyOffset, keyOffset + SessionCipher.X25519_BYTES);
    return requireNonNull(requireNonNull(node.find(key.id())).agree(own, null));
  }

  @Test
  void framesAllocateNothing() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    DirectBuffer frame = Buffers.of(frame(9_000));
    int frames = 500;
    exchange(frame);

    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < frames; i++) {
      exchange(frame);
    }

    // The allowance is for the JIT compiler, which can load a class on this thread.
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < 16L * frames, allocated + " bytes");
  }

  private void exchange(DirectBuffer frame) {
    try (EnvelopeBuffer sealed = EnvelopeBuffer.borrow();
        EnvelopeBuffer received = EnvelopeBuffer.borrow()) {
      assertTrue(ofClient.encrypt(frame, 0, frame.capacity(), sealed));
      assertEquals(
          SessionCipher.Outcome.OPENED,
          ofNode.decrypt(EnvelopeType.HELLO, sealed.contents(), 0, sealed.length(), received));
    }
  }

  @Test
  void idleSessionKeepsNoBufferOfALongFrame() throws Exception {
    for (int bytes : new int[] {100, 60_000, 50, 60_000}) {
      assertEquals(SessionCipher.Outcome.OPENED, decrypt(ofNode, encrypt(frame(bytes))));
      assertArrayEquals(frame(bytes), Envelopes.copy(opened));
      assertTrue(retainedBytes(ofNode) < 2_000);
      assertTrue(retainedBytes(ofClient) < 2_000);
    }

    byte[] forged = encrypt(frame(60_000));
    forged[forged.length - 1] ^= 1;
    assertEquals(SessionCipher.Outcome.FORGED, decrypt(ofNode, forged));
    assertTrue(retainedBytes(ofNode) < 2_000);
  }

  /** Sums the byte arrays that a session reaches. */
  private static long retainedBytes(@Nullable Object holder) throws ReflectiveOperationException {
    if (holder instanceof byte[] bytes) {
      return bytes.length;
    }
    long bytes = 0;
    if (holder != null && !holder.getClass().getModule().isNamed()) {
      for (Field field : holder.getClass().getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
          bytes += retainedBytes(field.get(holder));
        }
      }
    }
    return bytes;
  }

  private static byte[] frame(int bytes) {
    byte[] frame = new byte[bytes];
    Arrays.fill(frame, (byte) bytes);
    return frame;
  }

  private byte[] encrypt(byte[] frame) {
    return Envelopes.seal(ofClient, frame);
  }

  private SessionCipher.Outcome decrypt(SessionCipher session, byte[] envelope) {
    return session.decrypt(EnvelopeType.HELLO, Buffers.of(envelope), 0, envelope.length, opened);
  }
}

package io.meshpay.mesh.security;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.testing.TestCommittee;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.security.SecureRandom;
import java.util.Arrays;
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

  @Test
  void idleSessionKeepsNoBufferOfALongFrame() throws Exception {
    byte[] hello = encrypt(frame(100));
    int keyOffset = EnvelopeType.FIELDS_OFFSET + 2 * Integer.BYTES;
    byte[] own = Arrays.copyOfRange(hello, keyOffset, keyOffset + SessionCipher.X25519_BYTES);
    SessionCipher ofNode = requireNonNull(requireNonNull(node.find(key.id())).agree(own, null));

    for (int bytes : new int[] {100, 60_000, 50, 60_000}) {
      assertEquals(SessionCipher.Outcome.OPENED, decrypt(ofNode, encrypt(frame(bytes))));
      assertArrayEquals(
          frame(bytes), Arrays.copyOf(ofNode.takeDecrypted(), ofNode.decryptedBytes()));
      assertTrue(retainedBytes(ofNode) < 2_000);
      assertTrue(retainedBytes(ofClient) < 2_000);
    }

    byte[] forged = encrypt(frame(60_000));
    forged[forged.length - 1] ^= 1;
    assertEquals(SessionCipher.Outcome.FORGED, decrypt(ofNode, forged));
    assertTrue(retainedBytes(ofNode) < 2_000);
  }

  /** Sums the byte arrays that a session reaches, including those in Bouncy Castle. */
  private static long retainedBytes(@Nullable Object holder) throws ReflectiveOperationException {
    if (holder instanceof byte[] bytes) {
      return bytes.length;
    }
    if (holder instanceof ByteArrayOutputStream) {
      Method buffer = holder.getClass().getDeclaredMethod("getBuffer");
      buffer.setAccessible(true);
      return retainedBytes(buffer.invoke(holder));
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
    return requireNonNull(ofClient.encrypt(Buffers.of(frame), 0, frame.length));
  }

  private static SessionCipher.Outcome decrypt(SessionCipher session, byte[] envelope) {
    return session.decrypt(EnvelopeType.HELLO, Buffers.of(envelope), 0, envelope.length);
  }
}

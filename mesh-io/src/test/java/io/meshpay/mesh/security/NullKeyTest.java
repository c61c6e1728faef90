package io.meshpay.mesh.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.protocol.buffer.Buffers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the keysets through which a mesh gets its first key. */
final class NullKeyTest {
  private static final byte[] FRAME = new byte[24];

  private final MeshKeys added = MeshKeys.parse(NullKey.keyset().withNext().toText());
  private final MeshKeys used = added.withNewestAsPrimary();
  private final MeshKeys dropped = used.withOnlyPrimary();

  private static GroupCipher cipher(MeshKeys keys) {
    return new GroupCipher(keys, 1, new FrameRejectionCounts());
  }

  @Test
  void multicastCrossesOneStepButNotTwo() {
    assertArrayEquals(FRAME, cipher(added).encrypt(FRAME));
    byte[] encrypted = cipher(used).encrypt(FRAME);
    for (MeshKeys keys : List.of(added, used, dropped)) {
      assertArrayEquals(FRAME, cipher(keys).decrypt(Buffers.of(encrypted), encrypted.length));
    }
    assertArrayEquals(FRAME, cipher(used).decrypt(Buffers.of(FRAME), FRAME.length));
    assertNull(cipher(dropped).decrypt(Buffers.of(FRAME), FRAME.length));
  }

  @Test
  void statusTokenFollowsTheRealKeys() {
    assertEquals(List.of(), StatusTokens.accepted(NullKey.keyset()));
    assertEquals(StatusTokens.accepted(dropped), StatusTokens.accepted(added));
    MeshKeys rotated = dropped.withNext().withNewestAsPrimary();
    assertNotEquals(StatusTokens.toSend(dropped), StatusTokens.toSend(rotated));
    assertEquals(StatusTokens.toSend(dropped), StatusTokens.accepted(rotated).getLast());
  }
}

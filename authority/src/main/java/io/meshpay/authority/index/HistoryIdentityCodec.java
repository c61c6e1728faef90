package io.meshpay.authority.index;

import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.format.JournalIdentity;
import java.nio.ByteBuffer;

/**
 * Encodes the owner identity stored in every history index file: epoch (i64), committee ID and
 * authority key. The first two bytes of the key are XORed with the shard and the shard count minus
 * 1, which leaves the key of an unsharded authority unchanged.
 */
final class HistoryIdentityCodec {
  private static final int BYTES = Long.BYTES + Digest.BYTES + PublicKey.BYTES;

  private HistoryIdentityCodec() {}

  /** Writes an identity at the buffer's position, in its byte order. */
  static void put(JournalIdentity identity, ByteBuffer buffer) {
    buffer.putLong(identity.epoch());
    byte[] key = identity.authority().toBytes();
    key[0] ^= (byte) identity.shard();
    key[1] ^= (byte) (identity.shards() - 1);
    buffer.put(identity.committeeId().toBytes()).put(key);
  }

  /** Returns whether the buffer holds the identity at its position, and advances past it. */
  static boolean matches(JournalIdentity identity, ByteBuffer buffer) {
    ByteBuffer expected = ByteBuffer.allocate(BYTES).order(buffer.order());
    put(identity, expected);
    ByteBuffer found = buffer.slice(buffer.position(), BYTES);
    buffer.position(buffer.position() + BYTES);
    return expected.flip().equals(found);
  }
}

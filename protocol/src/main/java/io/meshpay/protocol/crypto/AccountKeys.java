package io.meshpay.protocol.crypto;

import io.meshpay.protocol.value.PublicKey;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.DirectBuffer;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.Nullable;

/**
 * Validates the public keys of accounts, authorities and gateways. A key must be the canonical
 * encoding of a curve point that is not of small order. Anyone can forge signatures for a
 * small-order key, and a second encoding of the same point would give one key two accounts.
 */
public final class AccountKeys {
  /**
   * The check decodes a curve point, and every draft, link and file of a committee repeats its
   * keys.
   */
  private static final AtomicReferenceArray<@Nullable PublicKey> RECENTLY_ACCEPTED =
      new AtomicReferenceArray<>(1024);

  private AccountKeys() {}

  /** Returns whether the key is acceptable. */
  public static boolean isAcceptable(PublicKey key) {
    int slot = Math.floorMod(key.hashCode(), RECENTLY_ACCEPTED.length());
    if (key.equals(RECENTLY_ACCEPTED.get(slot))) {
      return true;
    }
    boolean isAcceptable = isAcceptable(key.toBytes());
    if (isAcceptable) {
      RECENTLY_ACCEPTED.set(slot, key);
    }
    return isAcceptable;
  }

  /** Returns whether the 32 bytes at {@code offset} are an acceptable key. */
  public static boolean isAcceptable(DirectBuffer buffer, int offset) {
    byte[] key = new byte[PublicKey.BYTES];
    buffer.getBytes(offset, key);
    return isAcceptable(key);
  }

  /** Returns whether the bytes are an acceptable key; false if their length is not 32. */
  public static boolean isAcceptable(byte[] key) {
    return key.length == PublicKey.BYTES && Ed25519.validatePublicKeyPartial(key, 0);
  }
}

package io.meshpay.protocol.crypto;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;

/**
 * Verifies Ed25519 signatures in batches. All implementations apply the same acceptance rule: the
 * cofactorless check of RFC 8032, section 5.1.7, with S below the group order, canonical encodings,
 * and R compared byte by byte ({@code docs/spec/encoding.md}, "Signatures"). An entry's result
 * never depends on the other entries.
 *
 * <p>Not thread-safe; use one instance per thread.
 */
public interface SignatureVerifier {
  /**
   * Sets the result of every entry of the batch. A malformed key or signature is an invalid entry,
   * never an exception.
   */
  void verify(SignatureBatch batch);

  /** Verifies one signature. Allocates, so use {@link #verify} for frequent messages. */
  default boolean isValid(PublicKey key, Signature signature, byte[] message) {
    SignatureBatch one = new SignatureBatch(1);
    int entry = one.add(key, signature, message, new byte[0]);
    verify(one);
    return one.isValid(entry);
  }

  /**
   * Precomputes data for a few keys during idle time, to speed up later verification. A call takes
   * a fraction of a millisecond.
   *
   * @param keys the keys that are expected to sign, 32 bytes each
   * @param next the index of the first key that has not been processed
   * @return the index of the first unprocessed key after this call; {@code next} if no preparation
   *     is currently needed
   */
  default int prepare(byte[] keys, int next) {
    return next;
  }

  /** Returns the implementation's name for logs and metrics, such as {@code accp}. */
  String name();
}

package io.meshpay.pipeline.signature;

import io.meshpay.protocol.value.Signature;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The newest Merkle roots of votes that this pipeline has signed, with their signatures. Its own
 * votes return in certificates, and a signature that it has just computed for the same content
 * needs no verification. At low load, when each vote has its own root, this saves up to one of the
 * four verifications of a payment in a committee of four.
 *
 * <p>The commit stage adds roots and the verify stage looks them up. The cache is direct-mapped,
 * and a miss only costs a verification.
 */
public final class OwnVoteRoots {
  /** Matches no vote. */
  static final OwnVoteRoots NONE = new OwnVoteRoots(-1);

  private static final int CAPACITY = 1024;

  private final int authority;

  /** Each entry is a signature followed by the signed content, and is never modified. */
  private final AtomicReferenceArray<byte @Nullable []> entries =
      new AtomicReferenceArray<>(CAPACITY);

  /**
   * @param authority this authority's index in the committee
   */
  public OwnVoteRoots(int authority) {
    this.authority = authority;
  }

  /** Records this authority's signature on a root body, in the domain of votes. */
  public void add(byte[] rootBody, byte[] signature) {
    byte[] entry = Arrays.copyOf(signature, Signature.BYTES + rootBody.length);
    System.arraycopy(rootBody, 0, entry, Signature.BYTES, rootBody.length);
    entries.setRelease(bucket(signature[0], signature[1]), entry);
  }

  /** Returns whether the signer is this authority, and made this signature on this root body. */
  boolean contains(int signer, byte[] rootBody, DirectBuffer signature, int offset) {
    if (signer != authority) {
      return false;
    }
    byte[] entry =
        entries.getAcquire(bucket(signature.getByte(offset), signature.getByte(offset + 1)));
    if (entry == null) {
      return false;
    }
    for (int i = 0; i < Signature.BYTES; i++) {
      if (entry[i] != signature.getByte(offset + i)) {
        return false;
      }
    }
    return Arrays.equals(entry, Signature.BYTES, entry.length, rootBody, 0, rootBody.length);
  }

  private static int bucket(byte low, byte high) {
    return (high << Byte.SIZE | Byte.toUnsignedInt(low)) & (CAPACITY - 1);
  }
}

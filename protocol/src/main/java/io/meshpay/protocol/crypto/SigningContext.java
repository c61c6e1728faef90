package io.meshpay.protocol.crypto;

import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Provides the prefix of every signed message: domain tag (16 bytes), epoch (8 bytes,
 * little-endian) and committee id (32 bytes). The prefix prevents a signature from being replayed
 * in another domain, epoch or committee. Domains that {@linkplain Domain#outlivesEpochs outlive
 * epochs} keep the prefix of the genesis committee.
 */
public final class SigningContext {
  /** Length of a prefix in bytes. */
  public static final int PREFIX_BYTES = Domain.TAG_BYTES + Long.BYTES + Digest.BYTES;

  private final long epoch;
  private final long genesisEpoch;
  private final byte[][] prefixes = new byte[Domain.values().length][];

  /** Creates the context of a genesis committee. */
  public SigningContext(long epoch, Digest committeeId) {
    this(epoch, committeeId, epoch, committeeId);
  }

  /** Creates the context of any committee in the chain that starts with {@code genesisId}. */
  public SigningContext(long epoch, Digest committeeId, long genesisEpoch, Digest genesisId) {
    this.epoch = epoch;
    this.genesisEpoch = genesisEpoch;
    for (Domain domain : Domain.values()) {
      boolean isPermanent = domain.outlivesEpochs();
      prefixes[domain.ordinal()] =
          ByteBuffer.allocate(PREFIX_BYTES)
              .order(ByteOrder.LITTLE_ENDIAN)
              .put(domain.tag())
              .putLong(isPermanent ? genesisEpoch : epoch)
              .put((isPermanent ? genesisId : committeeId).toBytes())
              .array();
    }
  }

  public long epoch() {
    return epoch;
  }

  /** Returns the epoch of the genesis committee, which gateways' receipts name in every epoch. */
  public long genesisEpoch() {
    return genesisEpoch;
  }

  /**
   * Returns the {@link #PREFIX_BYTES}-byte prefix of a domain. The array is shared and must not be
   * modified.
   */
  public byte[] prefix(Domain domain) {
    return prefixes[domain.ordinal()];
  }

  /** Returns the complete message to sign: the prefix followed by {@code body}. */
  public byte[] message(Domain domain, byte[] body) {
    byte[] prefix = prefix(domain);
    byte[] message = new byte[prefix.length + body.length];
    System.arraycopy(prefix, 0, message, 0, prefix.length);
    System.arraycopy(body, 0, message, prefix.length, body.length);
    return message;
  }
}

package io.meshpay.state.journal.format;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.Shard;

/**
 * Identifies the owner of a journal: one authority key in one epoch of one committee, and one of
 * its shards. A journal with a different identity is never read or appended to.
 */
public record JournalIdentity(
    long epoch, Digest committeeId, PublicKey authority, int shard, int shards) {
  public JournalIdentity {
    if (shard < 0 || shard >= shards || shards > ShardMap.SHARDS_MAX) {
      throw new IllegalArgumentException("there is no shard " + shard + " of " + shards);
    }
  }

  /** Creates the identity of an authority that is not sharded. */
  public JournalIdentity(long epoch, Digest committeeId, PublicKey authority) {
    this(epoch, committeeId, authority, 0, 1);
  }

  /** Returns the identity of one shard of this authority. */
  public JournalIdentity ofShard(Shard part) {
    return new JournalIdentity(epoch, committeeId, authority, part.index(), part.count());
  }

  public boolean isSharded() {
    return shards > 1;
  }

  /** Returns the format version in which this journal is written. */
  public int formatVersion() {
    return isSharded() ? JournalFormat.VERSION_OF_SHARDS : JournalFormat.VERSION;
  }

  /** Describes the identity for mismatch errors. */
  @Override
  public String toString() {
    return "%skey %s in epoch %d of committee %s"
        .formatted(
            isSharded() ? "shard %d of %d of ".formatted(shard, shards) : "",
            authority.toHex(),
            epoch,
            committeeId.toHex());
  }
}

package io.meshpay.state.shard;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.value.PublicKey;
import org.agrona.DirectBuffer;

/**
 * One shard of an authority in one epoch. Reuse the object when you reopen a ledger, because it
 * holds the {@link KnownPayees}. Thread-safe.
 */
public final class Shard {
  /** The result of {@link #foreignShardOf} for an account of this shard. */
  public static final int OWN = -1;

  /** The only shard of an authority that is not sharded. */
  public static final Shard WHOLE = new Shard(ShardMap.SINGLE, 0);

  private final ShardMap map;
  private final int index;
  private final boolean isWhole;
  private final KnownPayees payees = new KnownPayees();

  private Shard(ShardMap map, int index) {
    this.map = map;
    this.index = index;
    isWhole = map.shards() == 1;
  }

  public static Shard of(ShardMap map, int index) {
    if (index < 0 || index >= map.shards()) {
      throw new IllegalArgumentException("there is no shard " + index + " of " + map.shards());
    }
    return map.shards() == 1 ? WHOLE : new Shard(map, index);
  }

  public ShardMap map() {
    return map;
  }

  public int index() {
    return index;
  }

  /** Returns the number of shards of the authority. */
  public int count() {
    return map.shards();
  }

  /** Returns whether this shard owns all accounts. */
  public boolean isWhole() {
    return isWhole;
  }

  public boolean owns(PublicKey account) {
    return isWhole || map.shardOf(account) == index;
  }

  /** Returns whether this shard owns the account whose key is at {@code offset}. */
  public boolean owns(DirectBuffer account, int offset) {
    return isWhole || map.shardOf(account, offset) == index;
  }

  /** Returns the shard of the account whose key is at {@code offset}, or {@link #OWN}. */
  public int foreignShardOf(DirectBuffer account, int offset) {
    if (isWhole) {
      return OWN;
    }
    int shard = map.shardOf(account, offset);
    return shard == index ? OWN : shard;
  }

  public KnownPayees payees() {
    return payees;
  }

  @Override
  public String toString() {
    return "shard " + index + " of " + count();
  }
}

package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountStore.SHARD_SLOT;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a sharded ledger stores about each shard, in {@link AccountStore#SHARD_SLOT}. The first byte
 * of the key is that shard's index, and the rest is zero. An unsharded ledger has no such entries.
 *
 * <pre>
 *        for another shard                        for this shard
 * 56 i64 position of the last credit for it       upper bound of the authority's genesis entries
 * 64 i64 number of postings for it                genesis entries of this shard
 * 72 i64 its position of the last credit from it  0
 * 80 i64 number of postings from it               0
 * 88 u8  this shard's index, then u8 the shard count
 * </pre>
 */
final class ShardEntries {
  private static final int LAST_SENT = AccountRecord.PENDING_AMOUNT_OFFSET;
  private static final int SENT = LAST_SENT + Long.BYTES;
  private static final int WATERMARK = SENT + Long.BYTES;
  private static final int RECEIVED = WATERMARK + Long.BYTES;
  private static final int OWNER = RECEIVED + Long.BYTES;
  private static final int MEMBER_GENESIS = LAST_SENT;
  private static final int OWN_GENESIS = SENT;

  private final AccountStore store;
  private final int own;
  private final AccountRecord[] records;
  private final UnsafeBuffer key = new UnsafeBuffer(new byte[PublicKey.BYTES]);

  /**
   * Loads the entries, or creates them in an empty store.
   *
   * @throws IllegalStateException if the store belongs to another shard
   */
  ShardEntries(AccountStore store, Shard shard) {
    this.store = store;
    own = shard.index();
    records = new AccountRecord[shard.count()];
    boolean isNew = store.entries() == 0;
    short owner = (short) (own | shard.count() << Byte.SIZE);
    for (int other = 0; other < records.length; other++) {
      AccountRecord record = new AccountRecord();
      records[other] = record;
      boolean exists = store.load(key(other), 0, SHARD_SLOT, record);
      if (exists
          ? record.buffer().getShort(OWNER, LITTLE_ENDIAN) != owner
          : !isNew && !shard.isWhole()) {
        throw new IllegalStateException("the store does not belong to " + shard);
      }
      if (!exists && !shard.isWhole()) {
        record.reset(SHARD_SLOT);
        // A store persists the rest of a record only if it is marked as pending.
        record.pendingKind(OrderKind.TRANSFER);
        record.buffer().putShort(OWNER, owner, LITTLE_ENDIAN);
        store(other, 0);
      }
    }
  }

  long lastSent(int destination) {
    return destination == own ? 0 : get(destination, LAST_SENT);
  }

  /** Returns the number of postings for a shard since genesis. */
  long sent(int destination) {
    return get(destination, SENT);
  }

  long watermark(int source) {
    return get(source, WATERMARK);
  }

  /** Returns the number of postings from a shard since genesis. */
  long received(int source) {
    return get(source, RECEIVED);
  }

  long memberGenesis() {
    return get(own, MEMBER_GENESIS);
  }

  long ownGenesis() {
    return get(own, OWN_GENESIS);
  }

  /** Records one posting for a shard. */
  void send(int destination, long journalPosition) {
    put(destination, LAST_SENT, journalPosition);
    put(destination, SENT, sent(destination) + 1);
    store(destination, journalPosition);
  }

  /** Records a credit from a shard. */
  void receive(int source, long sourcePosition, int postings, long journalPosition) {
    put(source, WATERMARK, sourcePosition);
    put(source, RECEIVED, received(source) + postings);
    store(source, journalPosition);
  }

  /** Counts genesis entries of any shard, and takes the whole store as this shard's genesis. */
  void addToGenesis(long memberEntries) {
    put(own, MEMBER_GENESIS, memberGenesis() + memberEntries);
    put(own, OWN_GENESIS, store.entries());
    store(own, 0);
  }

  private long get(int shard, int field) {
    return records[shard].buffer().getLong(field, LITTLE_ENDIAN);
  }

  private void put(int shard, int field, long value) {
    records[shard].buffer().putLong(field, value, LITTLE_ENDIAN);
  }

  private void store(int shard, long journalPosition) {
    records[shard].journalPosition(journalPosition);
    store.store(key(shard), 0, SHARD_SLOT, records[shard]);
  }

  private UnsafeBuffer key(int shard) {
    key.putByte(0, (byte) shard);
    return key;
  }
}

package io.meshpay.state.snapshot;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.store.AccountRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The on-disk format of a snapshot: a header, the entries in no particular order, and a 4-byte
 * CRC32C of all entries. Integers are little-endian.
 *
 * <table>
 *  <caption>Header, 256 bytes</caption> <tr><th>offset</th><th>bytes</th><th>field</th></tr> <tr><td>0</td><td>8</td><td>{@code MPSNAP} and two zeros</td></tr> <tr><td>8</td><td>4</td><td>format version, 1</td></tr> <tr><td>12</td><td>1</td><td>shard</td></tr> <tr><td>13</td><td>1</td><td>shard count minus 1</td></tr> <tr><td>14</td><td>2</td><td>zero</td></tr> <tr><td>16</td><td>8</td><td>epoch</td></tr> <tr><td>24</td><td>32</td><td>committee id</td></tr> <tr><td>56</td><td>32</td><td>the authority's key</td></tr> <tr><td>88</td><td>8</td><td>journal position of the last included change</td></tr> <tr><td>96</td><td>8</td><td>number of entries</td></tr> <tr><td>104</td><td>32</td><td>state digest</td></tr> <tr><td>136</td><td>116</td><td>zero</td></tr> <tr><td>252</td><td>4</td><td>CRC32C of the preceding bytes</td></tr>
 * </table>
 *
 * <table>
 *  <caption>Entry, 228 bytes</caption> <tr><th>offset</th><th>bytes</th><th>field</th></tr> <tr><td>0</td><td>32</td><td>account</td></tr> <tr><td>32</td><td>4</td><td>slot</td></tr> <tr><td>36</td><td>192</td><td>the {@link AccountRecord}</td></tr>
 * </table>
 */
final class SnapshotFormat {
  static final int VERSION = 1;
  static final int HEADER_BYTES = 256;
  static final int ENTRY_BYTES = PublicKey.BYTES + Integer.BYTES + AccountRecord.BYTES;
  static final int SLOT_OFFSET = PublicKey.BYTES;
  static final int RECORD_OFFSET = SLOT_OFFSET + Integer.BYTES;
  static final int FOOTER_BYTES = Integer.BYTES;

  private static final long MAGIC = 0x0000_5041_4e53_504dL; // "MPSNAP", little-endian
  private static final int VERSION_OFFSET = 8;
  private static final int SHARD_OFFSET = 12;
  private static final int EPOCH_OFFSET = 16;
  private static final int CRC_OFFSET = HEADER_BYTES - Integer.BYTES;

  private SnapshotFormat() {}

  /** Returns the length of a file with the given number of entries. */
  static long fileBytes(long entries) {
    return HEADER_BYTES + Math.multiplyExact(entries, (long) ENTRY_BYTES) + FOOTER_BYTES;
  }

  /** Fills {@code into} with the header. */
  static void putHeader(ByteBuffer into, JournalIdentity identity, Snapshot snapshot) {
    into.clear().order(ByteOrder.LITTLE_ENDIAN);
    into.putLong(MAGIC).putInt(VERSION);
    into.put((byte) identity.shard()).put((byte) (identity.shards() - 1)).putShort((short) 0);
    into.putLong(identity.epoch());
    into.put(identity.committeeId().toBytes()).put(identity.authority().toBytes());
    into.putLong(snapshot.position()).putLong(snapshot.entries());
    into.put(snapshot.stateDigest().toBytes());
    while (into.position() < CRC_OFFSET) {
      into.put((byte) 0);
    }
    into.putInt(crc(into.slice(0, CRC_OFFSET))).flip();
  }

  /**
   * Returns the format version in a header, which may be newer than {@link #VERSION}.
   *
   * @param from a buffer of {@link #HEADER_BYTES}
   * @return 0 if the header is corrupt or not a snapshot header
   */
  static int version(ByteBuffer from) {
    from.clear().order(ByteOrder.LITTLE_ENDIAN);
    boolean isValid =
        from.getInt(CRC_OFFSET) == crc(from.slice(0, CRC_OFFSET)) && from.getLong(0) == MAGIC;
    if (isValid && from.getInt(VERSION_OFFSET) == VERSION) {
      isValid = shard(from) < shards(from) && shards(from) <= ShardMap.SHARDS_MAX;
    }
    return isValid ? from.getInt(VERSION_OFFSET) : 0;
  }

  /**
   * Reads a valid header of {@link #VERSION}.
   *
   * @param from a buffer of {@link #HEADER_BYTES}
   */
  static Header readHeader(ByteBuffer from) {
    from.clear().order(ByteOrder.LITTLE_ENDIAN).position(EPOCH_OFFSET);
    long epoch = from.getLong();
    Digest committeeId = Digest.of(bytes(from));
    PublicKey authority = PublicKey.of(bytes(from));
    long position = from.getLong();
    long entries = from.getLong();
    return new Header(
        new JournalIdentity(epoch, committeeId, authority, shard(from), shards(from)),
        new Snapshot(position, entries, Digest.of(bytes(from))));
  }

  /** The owner and metadata of a snapshot. */
  record Header(JournalIdentity identity, Snapshot snapshot) {}

  private static int shard(ByteBuffer header) {
    return Byte.toUnsignedInt(header.get(SHARD_OFFSET));
  }

  private static int shards(ByteBuffer header) {
    return Byte.toUnsignedInt(header.get(SHARD_OFFSET + 1)) + 1;
  }

  private static byte[] bytes(ByteBuffer from) {
    byte[] bytes = new byte[Digest.BYTES];
    from.get(bytes);
    return bytes;
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}

package io.meshpay.state.journal.format;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The header of a journal segment: its first 4096 bytes.
 *
 * <pre>
 *    0       "MeshPayJ"
 *    8  u32  format version, at most {@link JournalFormat#VERSION}
 *   12  u32  segment length in bytes
 *   16  i64  epoch
 *   24       committee id, 32 bytes
 *   56       the authority's key, 32 bytes
 *   88  i64  position of the first record
 *   96  i64  number of the first group
 *  104  i64  salt of the record CRCs
 *  112  i64  first position of the previous segment; 0 in the first segment
 *  120       peaks of the {@link JournalMerkleTree} over all earlier records, 32 bytes each; then zeros
 * 4088  u8   in version 6, the shard; then u8, the shard count
 * 4092  u32  CRC-32C of all preceding bytes
 * </pre>
 *
 * <p>A segment gets its final name only after its header is durable, so an invalid header is always
 * corruption and never a torn write.
 *
 * @param version the format version of all records in the segment
 * @param segmentBytes the length with which the segment was created
 * @param peaks as written by {@link JournalMerkleTree#copyPeaks}
 */
public record SegmentHeader(
    int version,
    JournalIdentity identity,
    int segmentBytes,
    long firstPosition,
    long firstGroup,
    long salt,
    long previousFirstPosition,
    UnsafeBuffer peaks) {

  /** Returns a placeholder for the predecessor of the first segment. */
  public static SegmentHeader none(JournalIdentity identity) {
    return new SegmentHeader(
        identity.formatVersion(), identity, 0, 0, 0, 0, 0, new UnsafeBuffer(new byte[0]));
  }

  /** Returns whether records may be appended. Segments of older versions are read-only. */
  public boolean isWritable() {
    return version == identity.formatVersion();
  }

  public String fileName() {
    return SegmentName.of(firstPosition);
  }

  /** Restores the Merkle tree over all records before this segment. */
  public void restoreTree(JournalMerkleTree tree) {
    tree.restore(firstPosition - 1, peaks, 0);
  }

  public ByteBuffer toBytes() {
    ByteBuffer bytes = ByteBuffer.allocateDirect(JournalFormat.HEADER_BYTES);
    UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    buffer.putLong(JournalFormat.HEADER_MAGIC_AT, JournalFormat.HEADER_MAGIC, JournalFormat.ORDER);
    buffer.putInt(JournalFormat.HEADER_VERSION_AT, version, JournalFormat.ORDER);
    buffer.putInt(JournalFormat.HEADER_SEGMENT_BYTES_AT, segmentBytes, JournalFormat.ORDER);
    buffer.putLong(JournalFormat.HEADER_EPOCH_AT, identity.epoch(), JournalFormat.ORDER);
    identity.committeeId().copyTo(buffer, JournalFormat.HEADER_COMMITTEE_AT);
    identity.authority().copyTo(buffer, JournalFormat.HEADER_AUTHORITY_AT);
    buffer.putLong(JournalFormat.HEADER_POSITION_AT, firstPosition, JournalFormat.ORDER);
    buffer.putLong(JournalFormat.HEADER_GROUP_AT, firstGroup, JournalFormat.ORDER);
    buffer.putLong(JournalFormat.HEADER_SALT_AT, salt, JournalFormat.ORDER);
    buffer.putLong(JournalFormat.HEADER_PREVIOUS_AT, previousFirstPosition, JournalFormat.ORDER);
    buffer.putBytes(JournalFormat.HEADER_PEAKS_AT, peaks, 0, peaks.capacity());
    if (identity.isSharded()) {
      buffer.putByte(JournalFormat.HEADER_SHARD_AT, (byte) identity.shard());
      buffer.putByte(JournalFormat.HEADER_SHARDS_AT, (byte) identity.shards());
    }
    buffer.putInt(JournalFormat.HEADER_CRC_AT, crc(bytes), JournalFormat.ORDER);
    return bytes.clear();
  }

  private static int crc(ByteBuffer header) {
    CRC32C crc = new CRC32C();
    crc.update(header.duplicate().clear().limit(JournalFormat.HEADER_CRC_AT));
    return (int) crc.getValue();
  }

  /**
   * Reads and verifies the header of an open segment.
   *
   * @throws JournalCorruptException if the header is corrupt or does not match its file
   * @throws JournalIdentityException if it belongs to another journal or has a newer version
   */
  public static SegmentHeader read(ReadableFile file, String name, JournalIdentity identity)
      throws IOException {
    UnsafeBuffer buffer = readChecked(file, name);
    int version = buffer.getInt(JournalFormat.HEADER_VERSION_AT, JournalFormat.ORDER);
    requireIdentity(name, identity, readIdentity(version, buffer, name));
    return readRemainingFields(version, buffer, file, name, identity);
  }

  /** Returns the journal to which a segment belongs. It fails like {@link #read}. */
  public static JournalIdentity identityOf(ReadableFile file, String name) throws IOException {
    UnsafeBuffer buffer = readChecked(file, name);
    return readIdentity(
        buffer.getInt(JournalFormat.HEADER_VERSION_AT, JournalFormat.ORDER), buffer, name);
  }

  private static UnsafeBuffer readChecked(ReadableFile file, String name) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocateDirect(JournalFormat.HEADER_BYTES);
    if (file.readFully(bytes, 0) < JournalFormat.HEADER_BYTES) {
      throw new JournalCorruptException(name, 0, "the file is shorter than a segment header");
    }
    UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    if (buffer.getLong(JournalFormat.HEADER_MAGIC_AT, JournalFormat.ORDER)
            != JournalFormat.HEADER_MAGIC
        || buffer.getInt(JournalFormat.HEADER_CRC_AT, JournalFormat.ORDER) != crc(bytes)) {
      throw new JournalCorruptException(name, 0, "header checksum mismatch");
    }
    int version = buffer.getInt(JournalFormat.HEADER_VERSION_AT, JournalFormat.ORDER);
    if (version > JournalFormat.VERSION) {
      throw JournalIdentityException.ofNewerVersion(name, version);
    }
    if (version < JournalFormat.VERSION_OF_TRANSFERS) {
      throw new JournalCorruptException(name, 0, "invalid format version " + version);
    }
    return buffer;
  }

  private static JournalIdentity readIdentity(int version, UnsafeBuffer buffer, String name)
      throws JournalCorruptException {
    boolean isSharded = version == JournalFormat.VERSION_OF_SHARDS;
    int shard = isSharded ? buffer.getByte(JournalFormat.HEADER_SHARD_AT) : 0;
    int shards = isSharded ? buffer.getByte(JournalFormat.HEADER_SHARDS_AT) : 1;
    if (isSharded && (shards < 2 || shards > ShardMap.SHARDS_MAX || shard < 0 || shard >= shards)) {
      throw new JournalCorruptException(name, 0, "invalid shard " + shard + " of " + shards);
    }
    return new JournalIdentity(
        buffer.getLong(JournalFormat.HEADER_EPOCH_AT, JournalFormat.ORDER),
        Digest.read(buffer, JournalFormat.HEADER_COMMITTEE_AT),
        PublicKey.read(buffer, JournalFormat.HEADER_AUTHORITY_AT),
        shard,
        shards);
  }

  private static void requireIdentity(String name, JournalIdentity expected, JournalIdentity actual)
      throws JournalIdentityException {
    if (!actual.equals(expected)) {
      throw new JournalIdentityException(name, "it belongs to " + actual + ", not to " + expected);
    }
  }

  private static SegmentHeader readRemainingFields(
      int version, UnsafeBuffer buffer, ReadableFile file, String name, JournalIdentity identity)
      throws IOException {
    int segmentBytes = buffer.getInt(JournalFormat.HEADER_SEGMENT_BYTES_AT, JournalFormat.ORDER);
    long firstPosition = buffer.getLong(JournalFormat.HEADER_POSITION_AT, JournalFormat.ORDER);
    if (segmentBytes < JournalFormat.HEADER_BYTES || file.length() != segmentBytes) {
      throw new JournalCorruptException(
          name,
          0,
          "the file has " + file.length() + " bytes, but its header specifies " + segmentBytes);
    }
    if (firstPosition < 1 || firstPosition != SegmentName.firstPosition(name)) {
      throw new JournalCorruptException(
          name, 0, "the file name does not match the header's first position " + firstPosition);
    }
    byte[] peaks = new byte[JournalMerkleTree.peaksBytes(firstPosition - 1)];
    buffer.getBytes(JournalFormat.HEADER_PEAKS_AT, peaks);
    return new SegmentHeader(
        version,
        identity,
        segmentBytes,
        firstPosition,
        buffer.getLong(JournalFormat.HEADER_GROUP_AT, JournalFormat.ORDER),
        buffer.getLong(JournalFormat.HEADER_SALT_AT, JournalFormat.ORDER),
        buffer.getLong(JournalFormat.HEADER_PREVIOUS_AT, JournalFormat.ORDER),
        new UnsafeBuffer(peaks));
  }
}

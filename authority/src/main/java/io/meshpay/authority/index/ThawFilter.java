package io.meshpay.authority.index;

import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A Bloom filter with one hash function over the thawed pairs of account and sequence number. It
 * spares {@link HistoryFeed} an index lookup for every ordinary transfer. A false positive costs
 * only that lookup.
 *
 * <p>The index persists each thaw's fingerprint as if the pseudo-account {@link #THAWS} had sent
 * it.
 */
final class ThawFilter {
  private static final byte[] NAME = "MeshPay thaws".getBytes(StandardCharsets.US_ASCII);

  /** The key is a hash, so nobody can pay from this account. */
  static final PublicKey THAWS =
      PublicKey.of(new MerkleHasher().leaf(new UnsafeBuffer(NAME), 0, NAME.length).toBytes());

  /** At most 128 KiB, and nothing without thaws. */
  private static final int BITS_LOG2 = 20;

  private final BitSet bits = new BitSet();

  /** Loads the thaws that an index already has. */
  static ThawFilter of(HistoryIndex index) throws IOException {
    ThawFilter filter = new ThawFilter();
    long before = Long.MAX_VALUE;
    while (true) {
      List<IndexEntry> page =
          index.newest(THAWS, RoleFilter.SENT, before, HistoryIndex.PAGE_ENTRIES_MAX);
      if (page.isEmpty()) {
        return filter;
      }
      page.forEach(entry -> filter.add(entry.sequenceNumber()));
      before = page.getLast().position();
    }
  }

  static long fingerprint(DirectBuffer account, int offset, long thawedNumber) {
    return (account.getLong(offset, ByteOrder.LITTLE_ENDIAN) + thawedNumber) * 0x9E3779B97F4A7C15L;
  }

  void add(long fingerprint) {
    bits.set(bit(fingerprint));
  }

  boolean mayContain(long fingerprint) {
    return bits.get(bit(fingerprint));
  }

  private static int bit(long fingerprint) {
    return (int) (fingerprint >>> (Long.SIZE - BITS_LOG2));
  }
}

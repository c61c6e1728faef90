package io.meshpay.state.journal.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class OffsetCacheTest {
  private static final int KEY_BYTES = 32;
  private static final int KEYS = 64;

  /** A wrong offset would make a certificate unreadable. The keys have only eight hashes. */
  @Test
  void findsOnlyTheKeysOwnOffsetSinceTheLastClear() {
    SplittableRandom random = Seed.splittable();
    UnsafeBuffer keys = new UnsafeBuffer(new byte[KEYS * KEY_BYTES]);
    for (int key = 0; key < KEYS; key++) {
      keys.putLong(key * KEY_BYTES, key % 8);
      keys.putLong(key * KEY_BYTES + 24, key / 8);
    }
    OffsetCache cache = new OffsetCache(KEY_BYTES, 4);
    int[] offsets = new int[KEYS];
    for (int offset = 1; offset < 20_000; offset++) {
      int key = random.nextInt(KEYS);
      int found = cache.find(keys, key * KEY_BYTES);
      assertTrue(found == 0 || found == offsets[key], "key " + key + " has offset " + found);
      cache.put(keys, key * KEY_BYTES, offset);
      offsets[key] = offset;
      assertEquals(offset, cache.find(keys, key * KEY_BYTES));
      if (random.nextInt(20) == 0) {
        cache.clear();
        Arrays.fill(offsets, 0);
      }
    }
  }
}

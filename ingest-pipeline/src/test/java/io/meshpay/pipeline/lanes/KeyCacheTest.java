package io.meshpay.pipeline.lanes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeyCacheTest {
  private static final int SETS = 16;
  private static final int KEY_BYTES = 32;

  private final Random random = Seed.random();
  private final KeyCache cache = new KeyCache(SETS, random.longs(4).toArray());

  private byte[] key() {
    return SignatureCase.bytes(random, KEY_BYTES);
  }

  /** Looks up a key and offers it on a miss, as the verifier does. */
  private void use(byte[] key) {
    if (cache.find(key, 0) < 0) {
      cache.admit(key, 0);
    }
  }

  private void fill() {
    while (cache.used() < cache.slots()) {
      cache.admit(key(), 0);
    }
  }

  @Test
  void findsKeyInAssignedSlot() {
    byte[] key = key();
    assertEquals(-1, cache.find(key, 0));
    int slot = cache.admit(key, 0);
    assertTrue(slot >= 0 && slot < cache.slots());
    assertEquals(slot, cache.find(key, 0));
    assertEquals(1, cache.used());
    assertEquals(-1, cache.admit(key, 0));
    key[KEY_BYTES - 1] ^= 1;
    assertEquals(-1, cache.find(key, 0));
  }

  @Test
  void keyHasFreeSlotUntilItsSetsAreFull() {
    int refused = 0;
    while (cache.used() < cache.slots()) {
      byte[] key = key();
      int used = cache.used();
      boolean hasRoom = cache.hasFreeSlotFor(key, 0);
      cache.admit(key, 0);
      assertEquals(hasRoom, cache.used() > used);
      assertFalse(hasRoom && cache.hasFreeSlotFor(key, 0), "a key needs one slot");
      refused += hasRoom ? 0 : 1;
    }
    assertTrue(refused > 0);
    assertFalse(cache.hasFreeSlotFor(key(), 0));
  }

  @Test
  void admitsNearlyAllKeysAtThreeQuartersOccupancy() {
    KeyCache large = new KeyCache(1024, random.longs(4).toArray());
    byte[][] keys = new byte[large.slots() * 3 / 4][];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = key();
      large.admit(keys[i], 0);
    }
    int found = 0;
    for (byte[] key : keys) {
      found += large.find(key, 0) < 0 ? 0 : 1;
    }
    assertEquals(large.used(), found);
    assertTrue(found > keys.length * 0.999, found + " of " + keys.length);
  }

  /** Holds even if the cached keys are rarely used. */
  @Test
  void oneTimeKeysEvictNothing() {
    fill();
    int admitted = 0;
    for (int i = 0; i < 100_000; i++) {
      admitted += cache.admit(key(), 0) < 0 ? 0 : 1;
    }
    assertTrue(admitted < 5, admitted + " admitted");
  }

  @Test
  void repeatedKeyEvictsUnusedKey() {
    fill();
    byte[] key = key();
    assertEquals(-1, cache.admit(key, 0));
    assertTrue(cache.admit(key, 0) >= 0);
    assertEquals(cache.slots(), cache.used());
  }

  @Test
  void fullCacheUsesAllSlots() {
    for (int i = 0; i < 100 * cache.slots(); i++) {
      cache.admit(key(), 0);
    }
    assertEquals(cache.slots(), cache.used());
    assertEquals(SETS * KeyCache.WAYS, cache.slots());
  }

  /** Half of the lookups are for 40 hot keys, and half for new keys that each appear twice. */
  @Test
  void floodOfNewKeysDoesNotEvictHotKeys() {
    byte[][] hot = new byte[40][];
    for (int i = 0; i < hot.length; i++) {
      // A set has eight slots, so with nine hot keys in one set, one would always miss.
      do {
        hot[i] = key();
      } while (cache.admit(hot[i], 0) < 0);
      use(hot[i]);
    }
    int missed = 0;
    int rounds = 200_000;
    for (int i = 0; i < rounds; i++) {
      byte[] one = hot[random.nextInt(hot.length)];
      missed += cache.find(one, 0) < 0 ? 1 : 0;
      use(one);
      byte[] newcomer = key();
      use(newcomer);
      use(newcomer);
    }
    assertTrue(missed < rounds / 50, missed + " of " + rounds + " missed");
  }

  @Test
  void newHotKeysReplaceFormerlyHotKeys() {
    byte[][] keys = new byte[2 * cache.slots()][];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = key();
    }
    for (int half = 0; half < 2; half++) {
      int found = 0;
      for (int i = 0; i < 400 * cache.slots(); i++) {
        byte[] one = keys[half * keys.length / 2 + random.nextInt(40)];
        use(one);
        found += i > 200 * cache.slots() && cache.find(one, 0) >= 0 ? 1 : 0;
      }
      assertTrue(found > 190 * cache.slots(), found + " found");
    }
  }
}

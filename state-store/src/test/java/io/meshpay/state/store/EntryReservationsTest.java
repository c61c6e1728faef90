package io.meshpay.state.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.PublicKey;
import java.util.function.IntPredicate;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class EntryReservationsTest {
  private final AccountStore store = new HeapAccountStore(10_000);
  private final EntryReservations reservations = new EntryReservations(store, true);

  EntryReservationsTest() {
    store.store(new UnsafeBuffer(new byte[PublicKey.BYTES]), 0, 0, new AccountRecord());
    reservations.reserve(10);
  }

  @Test
  void shardGetsItsShareLessTheWindowsOfTheOthers() {
    // Of 9000 free entries, 7000 are for transfers and 8000 for credits. A window is 125 entries.
    reservations.share(3, 1000, 100);
    reservations.include(() -> 5);
    int used = 1 + 10 + 5;
    int base = 100 - 2 * 125;
    assertLimit(base + 7000 / 3 - used, entries -> reservations.hasRoomFor(entries, false));
    assertLimit(base + 8000 / 3 - used, entries -> reservations.hasRoomFor(entries, true));
    assertLimit(base + 9000 / 3 - used, reservations::hasCapacityForWithdrawal);
    assertLimit(7000 / 3 - 2 * 125, growth -> reservations.hasRoomInOtherShard(growth, false));
    assertLimit(8000 / 3 - 2 * 125, growth -> reservations.hasRoomInOtherShard(growth, true));
    assertEquals(125, reservations.window(true));
    assertEquals(110, reservations.window(false));
    assertEquals(used - 100, reservations.growth());
    assertEquals(1000, reservations.memberGenesis());
    assertEquals(96, EntryReservations.entriesMin(3));
  }

  @Test
  void reservationsCountLikeEntriesUntilTheyAreReleased() {
    reservations.reserve(9989);
    assertFalse(reservations.hasFreeEntry());
    reservations.release(1);
    assertTrue(reservations.hasFreeEntry());
    assertThrows(IllegalStateException.class, () -> reservations.release(9999));
    reservations.release(9998);
    assertEquals(1 / 8000.0, reservations.usage());
  }

  private static void assertLimit(int limit, IntPredicate allows) {
    assertTrue(allows.test(limit));
    assertFalse(allows.test(limit + 1));
  }
}

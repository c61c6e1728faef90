package io.meshpay.node.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class OldGenerationLimitTest {
  private long liveBytes = 40L << 20;
  private long garbageBytes;
  private int collections;
  private final OldGenerationLimit limit =
      new OldGenerationLimit(
          () -> liveBytes + garbageBytes,
          () -> {
            garbageBytes = 0;
            collections++;
          });

  @Test
  void collectsOnlyWhenGarbageExceedsItsShare() {
    limit.check(false);
    garbageBytes = liveBytes / 4 + OldGenerationLimit.GARBAGE_BYTES_MIN;
    limit.check(false);
    assertEquals(1, collections);
    garbageBytes++;
    limit.check(false);
    assertEquals(2, collections);
  }

  @Test
  void defersCollectionUpToALargerLimit() {
    limit.check(false);
    garbageBytes = liveBytes / 4 + OldGenerationLimit.DEFERRED_GARBAGE_BYTES_MIN;
    limit.check(true);
    assertEquals(1, collections);
    garbageBytes++;
    limit.check(true);
    assertEquals(2, collections);
  }

  @Test
  void doesNotKeepCollectingLiveData() {
    limit.check(false);
    liveBytes *= 10;
    for (int i = 0; i < 5; i++) {
      limit.check(false);
    }
    assertEquals(2, collections);
  }
}

package io.meshpay.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

final class SeedTest {
  @Test
  void defaultSeedDependsOnlyOnTheTreeAndTheDraw() {
    long seed = Seed.choose("", "tree", "test 1");

    assertEquals(seed, Seed.choose("", "tree", "test 1"));
    assertNotEquals(seed, Seed.choose("", "other", "test 1"));
    assertNotEquals(seed, Seed.choose("", "tree", "test 2"));
  }

  @Test
  void numberIsTheSeed() {
    assertEquals(-7, Seed.choose("-7", "tree", "test 1"));
  }

  @Test
  void randomSeedsAreFresh() {
    assertNotEquals(Seed.choose("random", "", "test 1"), Seed.choose("random", "", "test 1"));
  }

  @Test
  void mistypedSettingIsRejected() {
    assertThrows(IllegalArgumentException.class, () -> Seed.choose("7x", "", "test 1"));
  }
}

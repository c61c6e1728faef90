package io.meshpay.cluster.machine;

import static io.meshpay.cluster.machine.LeadershipClaims.Position.FOLLOWING;
import static io.meshpay.cluster.machine.LeadershipClaims.Position.LEADING;
import static io.meshpay.cluster.machine.LeadershipClaims.Position.UNFIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LeadershipClaimsTest {
  private long nowSeconds;

  /** Stays in a position, and returns the seconds at which a claim was due. */
  private List<Long> stay(
      LeadershipClaims claims, LeadershipClaims.Position position, long seconds) {
    List<Long> due = new ArrayList<>();
    for (long second = 0; second < seconds; second++) {
      if (claims.step(position, TimeUnit.SECONDS.toNanos(nowSeconds++))) {
        due.add(second);
      }
    }
    return due;
  }

  @Test
  void claimsAtOnceOnlyAtTheFirstStart() {
    LeadershipClaims claims = new LeadershipClaims(true);
    assertEquals(List.of(0L, 1L), stay(claims, FOLLOWING, 2));
    assertEquals(List.of(), stay(claims, LEADING, 1));
    assertFalse(claims.isUrgent());
    assertEquals(List.of(30L), stay(claims, FOLLOWING, 60));
  }

  @Test
  void anUnsteadyMachineNeverClaims() {
    LeadershipClaims claims = new LeadershipClaims(false);
    for (int round = 0; round < 10; round++) {
      assertEquals(List.of(), stay(claims, FOLLOWING, 29));
      assertEquals(List.of(), stay(claims, UNFIT, 1));
    }
  }

  @Test
  void backsOffUntilTheMachineHasLedForLong() {
    LeadershipClaims claims = new LeadershipClaims(false);
    assertEquals(List.of(30L, 90L, 210L), stay(claims, FOLLOWING, 211));
    var _ = stay(claims, LEADING, 10);
    assertEquals(List.of(240L), stay(claims, FOLLOWING, 241));
    var _ = stay(claims, LEADING, 1_000);
    assertEquals(List.of(30L), stay(claims, FOLLOWING, 31));
  }
}

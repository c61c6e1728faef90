package io.meshpay.committee.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ReplicationLagTest {
  /** Stands for an authority that does not respond. */
  private static final long[] UNREACHABLE = {};

  private static ReplicationLag of(long[]... numbers) {
    List<long @Nullable []> answers = new ArrayList<>();
    for (long[] each : numbers) {
      answers.add(each.length == 0 ? null : each);
    }
    return ReplicationLag.of(TestCommittee.of(1, 1, 1, 1).committee(), answers);
  }

  @Test
  void reportsNoGapsWhenAllAreInSync() {
    long[] same = {3, 1};
    assertEquals(new ReplicationLag(2, true, List.of()), of(same, same, same, same));
  }

  @Test
  void reportsEachAuthorityThatLags() {
    ReplicationLag executed =
        of(new long[] {3, 1}, new long[] {3, 1}, new long[] {1, 1}, new long[] {3, 5});
    assertEquals(
        List.of(
            "authority-1 lacks 4 payments that others have executed.",
            "authority-2 lacks 4 payments that others have executed.",
            "authority-3 lacks 6 payments that others have executed."),
        executed.gaps());
    assertTrue(executed.isByQuorum());
  }

  @Test
  void unreachableAuthorityIsReportedAndExcludedFromQuorum() {
    ReplicationLag executed = of(UNREACHABLE, new long[] {1}, UNREACHABLE, new long[] {2});
    assertEquals(
        List.of(
            "authority-1 does not respond, so its state is unknown.",
            "authority-3 does not respond, so its state is unknown.",
            "authority-2 lacks 1 payment that others have executed."),
        executed.gaps());
    assertFalse(executed.isByQuorum());
    assertEquals(1, executed.accountsRead());
  }

  @Test
  void comparesNothingWhenNoAuthorityResponds() {
    assertEquals(0, of(UNREACHABLE, UNREACHABLE, UNREACHABLE, UNREACHABLE).accountsRead());
  }
}

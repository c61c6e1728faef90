package io.meshpay.core.change;

import static io.meshpay.core.change.TestNetwork.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.core.change.plan.FaultTolerance;
import io.meshpay.testing.TestCommittee;
import org.junit.jupiter.api.Test;

class FaultToleranceTest {
  private static FaultTolerance of(long... powers) {
    return FaultTolerance.of(TestCommittee.of(powers).committee());
  }

  private static String warnings(FaultTolerance before, FaultTolerance after) {
    return String.join("\n", after.warningsAfter(before));
  }

  @Test
  void countsTheFailuresOfTheHeaviestMembers() {
    assertEquals(0, of(1).faults());
    assertEquals(0, of(1, 1, 1).faults());
    assertEquals(1, of(1, 1, 1, 1).faults());
    assertEquals(0, of(2, 1, 1, 1).faults());
    assertEquals(1, of(2, 1, 1, 1, 1, 1).faults());
    assertEquals(2, of(1, 1, 1, 1, 1, 1, 1).faults());
  }

  @Test
  void warnsOfLostToleranceAndOfAMemberThatIsAQuorum() {
    FaultTolerance four = of(1, 1, 1, 1);
    assertContains(of(1, 1, 1).describeAfter(four), "1 of 4 now, 0 of 3 after");
    assertContains(warnings(four, of(1, 1, 1)), "any of authority-1, authority-2, authority-3");
    assertContains(warnings(four, of(1, 2, 1, 1)), "if authority-2 is lost");
    assertContains(warnings(four, of(7, 1, 1, 1)), "authority-1 will be a quorum by itself");
    assertNull(of(6, 1, 1, 1).soleQuorum());
    assertContains(warnings(four, of(1)), "tolerates no fault");
    assertContains(warnings(of(1, 1, 1, 1, 1, 1, 1), four), "1 instead of 2");
    assertEquals("", warnings(four, of(1, 1, 1, 1, 1)));
    assertEquals("", warnings(of(1), of(1)));
  }
}

package io.meshpay.cluster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.pipeline.request.Slot;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class LeadershipTest {
  private final Leadership leadership = new Leadership(7, 0, 1, false);

  /** Adds a read, and returns the number of its entry. */
  private long add(boolean isTurnUnfinished) {
    Slot slot = new Slot(new UnsafeBuffer(new byte[0]));
    slot.isTurnUnfinished = isTurnUnfinished;
    leadership.add(new Slot[] {slot}, 1);
    return slot.entryNumber;
  }

  @Test
  void anEntryWaitsForTheEndOfItsFirstTurnOnly() {
    assertEquals(1, add(true));
    assertNull(leadership.takeProposal());
    assertEquals(1, add(false));
    assertEquals(1, add(true));
    assertNotNull(leadership.takeProposal());

    assertEquals(2, add(true));
    leadership.onAccepted(1);
    assertNull(leadership.takeProposal());
    assertEquals(2, add(false));
    assertNotNull(leadership.takeProposal());
  }
}

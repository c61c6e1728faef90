package io.meshpay.cluster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.state.journal.format.BatchedCertificate;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class LeadershipTest {
  private boolean isFinalized;
  private final Leadership leadership =
      new Leadership(7, 0, 1, new LogUse(false, () -> isFinalized));

  /** Adds a read, and returns the number of its entry. */
  private long add(boolean isTurnUnfinished) {
    Slot slot = new Slot(new UnsafeBuffer(new byte[0]));
    slot.isTurnUnfinished = isTurnUnfinished;
    leadership.add(new Slot[] {slot}, 1);
    return slot.entryNumber;
  }

  /** Adds the execution of a pending order, and returns the kind of that change in its entry. */
  private int execute() {
    Slot slot = new Slot(new UnsafeBuffer(new byte[BatchedCertificate.bytes(0)]));
    slot.kind = RequestKind.CONFIRMATION;
    slot.batchSize = 1;
    slot.hasChange = true;
    slot.executesPendingOrder = true;
    slot.journalPosition = leadership.nextNumber() - 1;
    leadership.add(new Slot[] {slot}, 1);
    byte[] entry = Objects.requireNonNull(leadership.takeProposal());
    leadership.onAccepted(slot.entryNumber);
    return Byte.toUnsignedInt(entry[29]);
  }

  /** Release 1.2.0 reads kind 129, and stops at 193. */
  @Test
  void anExecutionOmitsItsOrderOnlyOnceTheUpgradeIsFinalized() {
    assertEquals(129, execute());
    isFinalized = true;
    assertEquals(193, execute());
  }

  @Test
  void anUnreplicatedShardAcceptsWithoutAnEntryUntilItsLeadershipEnds() {
    Leadership alone = new Leadership(7, 0, 1, new LogUse(true, () -> true));
    Slot[] slots = {new Slot(new UnsafeBuffer(new byte[0]))};
    alone.add(slots, 1);
    assertEquals(1, slots[0].entryNumber);
    assertEquals(1, alone.await(1));
    assertNull(alone.takeProposal());

    alone.end();
    slots[0].clear();
    alone.add(slots, 1);
    assertEquals(0, slots[0].entryNumber);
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

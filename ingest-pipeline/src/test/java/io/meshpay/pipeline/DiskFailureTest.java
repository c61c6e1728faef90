package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFaults;
import io.meshpay.state.disk.DiskFaults.Operation;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.write.DurableMark;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that when the disk fails at run time, the pipeline sends no response that depends on
 * non-durable state.
 */
final class DiskFailureTest {
  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "true, true", "false, true"})
  void diskFailureStopsVotingButServesDurableReads(boolean isForce, boolean journalHasThread)
      throws Exception {
    DiskFaults faults = new DiskFaults();
    try (PipelineFixture running =
        new PipelineFixture(
            PipelineFixture.limits(journalHasThread), new HeapAccountStore(1000), faults::wrap)) {
      TransferOrder durable = order(running, 0, 0);
      assertInstanceOf(TransferResponse.class, ask(running, durable));
      faults.fail(isForce ? Operation.FORCE : Operation.WRITE);
      TransferOrder lost = order(running, 1, 0);
      assertNotVoting(ask(running, lost));
      var _ = running.diskFailure.get(20, TimeUnit.SECONDS);
      assertFalse(running.pipeline.isVoting());

      // The disk may appear to recover, but its contents are unknown.
      faults.recover();
      assertNotVoting(ask(running, lost));
      assertNotVoting(ask(running, durable));
      assertNotVoting(ask(running, order(running, 2, 0)));
      assertNotVoting(
          running.request(
              new ConfirmationRequest(9, running.committee.certificate(durable, 1, 2, 3))));
      assertNotVoting(read(running, 1));
      AccountInfoResponse info = assertInstanceOf(AccountInfoResponse.class, read(running, 0));
      assertEquals(durable, info.info().pendingOrder());
      assertInstanceOf(AccountInfoResponse.class, read(running, 2));
      assertFalse(running.failure.isDone());
    }
  }

  @Test
  void voteThatTheMarkDoesNotCoverIsNotSent() throws Exception {
    DiskFaults faults = new DiskFaults();
    try (PipelineFixture running =
        new PipelineFixture(
            PipelineFixture.limits(false), new HeapAccountStore(1000), UnaryOperator.identity())) {
      Disk marks = new SimulatedDisk(Seed.splittable());
      running.journal.maintainMark(faults.wrap(marks));
      assertInstanceOf(TransferResponse.class, ask(running, order(running, 0, 0)));
      assertEquals(1, DurableMark.read(marks));

      faults.fail(Operation.FORCE);

      assertNotVoting(ask(running, order(running, 1, 0)));
      assertEquals(2, running.journal.fsyncedPosition());
      assertEquals(1, running.pipeline.durablePosition());
      var _ = running.diskFailure.get(20, TimeUnit.SECONDS);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fullDiskPausesVotesWhileExecutionsContinue(boolean journalHasThread) throws Exception {
    DiskFaults faults = new DiskFaults();
    try (PipelineFixture running =
        new PipelineFixture(
            PipelineFixture.limits(journalHasThread), new HeapAccountStore(1000), faults::wrap)) {
      TransferOrder votedBefore = order(running, 0, 0);
      assertInstanceOf(TransferResponse.class, ask(running, votedBefore));
      // The next segment already exists; creating the one after it fails.
      faults.fail(Operation.CREATE);
      running.pipeline.rotateJournal().get();
      awaitShortage(running, true);

      String state = running.state();
      TransferOrder next = order(running, 1, 0);
      assertNotVoting(ask(running, next));
      assertEquals(state, running.state());
      assertInstanceOf(ConfirmationResponse.class, confirm(running, votedBefore));
      assertInstanceOf(
          ConfirmationResponse.class, confirm(running, order(running, 2, 0)), "voted elsewhere");

      faults.recover();
      running.pipeline.retryJournalShortage().get();
      awaitShortage(running, false);
      assertInstanceOf(TransferResponse.class, ask(running, next));
      assertFalse(running.diskFailure.isDone());
    }
  }

  /** Even when executions have filled the segment, the pipeline resumes once there is space. */
  @Tag("system")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fullSegmentOnFullDiskPausesExecutionsToo(boolean journalHasThread) throws Exception {
    DiskFaults faults = new DiskFaults();
    try (PipelineFixture running =
        new PipelineFixture(
            PipelineFixture.limits(journalHasThread), new HeapAccountStore(1000), faults::wrap)) {
      assertInstanceOf(ConfirmationResponse.class, confirm(running, order(running, 0, 0)));
      faults.fail(Operation.CREATE);
      running.pipeline.rotateJournal().get();
      awaitShortage(running, true);
      long next = 1;
      while (confirm(running, order(running, 0, next)) instanceof ConfirmationResponse) {
        next++;
        assertTrue(next < 10_000, "a segment never ends");
      }
      String state = running.state();
      assertNotVoting(confirm(running, order(running, 0, next)));
      assertEquals(state, running.state());
      assertInstanceOf(AccountInfoResponse.class, read(running, 0));
      assertFalse(running.diskFailure.isDone());

      faults.recover();
      running.pipeline.retryJournalShortage().get();
      awaitShortage(running, false);
      assertInstanceOf(ConfirmationResponse.class, confirm(running, order(running, 0, next)));
      assertInstanceOf(TransferResponse.class, ask(running, order(running, 1, 0)));
      assertFalse(running.diskFailure.isDone());
    }
  }

  private static void awaitShortage(PipelineFixture running, boolean isShort) throws Exception {
    long startedNanos = System.nanoTime();
    while ((running.spaceFailure() != null) != isShort) {
      assertTrue(System.nanoTime() - startedNanos < TimeUnit.SECONDS.toNanos(20));
      running.state();
    }
  }

  private static Message confirm(PipelineFixture running, TransferOrder order) throws Exception {
    return running.request(
        new ConfirmationRequest(8, running.committee.certificate(order, 1, 2, 3)));
  }

  private static TransferOrder order(PipelineFixture running, int payer, long sequenceNumber) {
    return running.committee.order(
        PipelineFixture.payer(payer),
        PipelineFixture.payer(9).publicKey(),
        payer + 1,
        sequenceNumber);
  }

  private static Message ask(PipelineFixture running, TransferOrder order) throws Exception {
    return running.request(new TransferRequest(5, running.committee.committee().epoch(), order));
  }

  private static Message read(PipelineFixture running, int payer) throws Exception {
    return running.request(new AccountInfoRequest(6, PipelineFixture.payer(payer).publicKey()));
  }

  private static void assertNotVoting(Message answer) {
    assertEquals(ErrorCode.NOT_VOTING, assertInstanceOf(ErrorMessage.class, answer).code());
  }
}

package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.pipeline.metrics.PipelineTimings.Stage;
import io.meshpay.pipeline.request.SlotQueue;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class OverloadTest {
  private static final int SLOTS = 64;
  private static final PipelineLimits SMALL =
      new PipelineLimits(SLOTS, PipelineFixture.MESSAGE_BYTES_MAX, 16, 1, false);

  @Test
  void fullRingRejectsExcessImmediatelyAndServesTheRest() throws Exception {
    try (PipelineFixture running = new PipelineFixture(SMALL, new HeapAccountStore(1000))) {
      int refused = 0;
      int sent = 3 * SLOTS;
      try (LedgerThreadBlocker blocked = new LedgerThreadBlocker(running.pipeline)) {
        blocked.await();
        for (int i = 0; i < sent; i++) {
          running.send(new AccountInfoRequest(i, PipelineFixture.payer(0).publicKey()));
        }
        int unreserved = SLOTS - SLOTS / SlotQueue.SLOTS_PER_RESERVED;
        assertEquals(unreserved, running.pipeline.depth());
        // The ledger read for a heartbeat still gets a slot.
        assertFalse(running.pipeline.read(_ -> true).isCompletedExceptionally());
        // Wait until the verify stage has passed all requests on.
        Await.until(() -> running.pipeline.depth(Stage.VERIFY) == 0);
        assertEquals(unreserved + 1, running.pipeline.depth(Stage.APPLY));
        assertEquals(0, running.pipeline.depth(Stage.COMMIT));
        while (running.link.waiting() > 0) {
          assertEquals(ErrorCode.OVERLOADED, ((ErrorMessage) running.link.take()).code());
          refused++;
        }
        assertTrue(refused >= sent - SLOTS, refused + " refused");
      }
      for (int i = refused; i < sent; i++) {
        Message answer = running.link.take();
        assertTrue(answer instanceof AccountInfoResponse, answer::toString);
      }
      running.state(); // When this returns, the previous batch is complete.
      assertEquals(sent, running.link.completed());
      assertEquals(refused, running.pipeline.counters().refused(ErrorCode.OVERLOADED));
    }
  }

  @Test
  void catchUpUsesReservedSlotsAndLeavesSomeForHeartbeats() throws Exception {
    byte[] request =
        MessageCodec.encode(new AccountInfoRequest(1, PipelineFixture.payer(0).publicKey()));
    try (PipelineFixture running = new PipelineFixture(SMALL, new HeapAccountStore(1000));
        LedgerThreadBlocker blocked = new LedgerThreadBlocker(running.pipeline)) {
      blocked.await();
      for (int i = 0; i < SLOTS; i++) {
        running.send(request);
      }
      assertEquals(60, running.pipeline.depth());
      for (int i = 0; i < SLOTS; i++) {
        running
            .pipeline
            .catchUpReceiver()
            .onFrame(running.link, new UnsafeBuffer(request), 0, request.length);
      }
      assertEquals(62, running.pipeline.depth());
      assertFalse(running.pipeline.read(_ -> true).isCompletedExceptionally());
    }
  }

  @Test
  void drainServesAcceptedRequestsAndRejectsNewOnes() throws Exception {
    PipelineFixture running = new PipelineFixture(SMALL, new HeapAccountStore(1000));
    for (int i = 0; i < SLOTS / 2; i++) {
      running.send(new AccountInfoRequest(i, PipelineFixture.payer(0).publicKey()));
    }
    assertTrue(running.pipeline.drain(20_000));
    for (int i = 0; i < SLOTS / 2; i++) {
      Message answer = running.link.take();
      assertTrue(answer instanceof AccountInfoResponse, answer::toString);
    }
    running.send(new AccountInfoRequest(99, PipelineFixture.payer(0).publicKey()));
    assertEquals(ErrorCode.NOT_VOTING, ((ErrorMessage) running.link.take()).code());
  }

  @Test
  void drainWaitsForStagesThatHaveNotStarted() throws Exception {
    CountDownLatch mayBegin = new CountDownLatch(1);
    ThreadFactory late =
        task ->
            PipelineFixture.usualThreads()
                .newThread(() -> {
                  awaitBeginning(mayBegin);
                  task.run();
                });
    PipelineFixture running = PipelineFixture.withThreads(late);
    running.send(new AccountInfoRequest(1, PipelineFixture.payer(0).publicKey()));
    CompletableFuture<Boolean> drained = new CompletableFuture<>();
    Thread draining =
        Thread.ofPlatform()
            .start(() -> {
              try {
                drained.complete(running.pipeline.drain(20_000));
              } catch (InterruptedException e) {
                drained.completeExceptionally(e);
              }
            });
    while (draining.getState() == Thread.State.RUNNABLE
        || draining.getState() == Thread.State.NEW) {
      Await.park(); // Wait until the draining thread blocks or ends.
    }
    mayBegin.countDown();
    assertTrue(drained.get(20, TimeUnit.SECONDS));
    assertTrue(running.link.take() instanceof AccountInfoResponse);
  }

  private static void awaitBeginning(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void storeFailureStopsPipelineBeforeAnyVoteIsSent() throws Exception {
    try (PipelineFixture running = new PipelineFixture(SMALL, new BrokenStore())) {
      running.send(
          new TransferRequest(
              1,
              1,
              running.committee.order(
                  PipelineFixture.payer(0), PipelineFixture.payer(1).publicKey(), 10, 0)));
      Throwable failure = running.failure.get(20, TimeUnit.SECONDS);
      assertEquals("the disk is gone", failure.getMessage());
      assertEquals(0, running.link.waiting());
      assertFalse(running.link.completed() > 0);
    }
  }

  /** An account store that accepts the opening balances and fails at the first change. */
  private static final class BrokenStore implements AccountStore {
    private final AccountStore intact = new HeapAccountStore(1000);

    @Override
    public boolean load(DirectBuffer account, int offset, int slot, AccountRecord into) {
      return intact.load(account, offset, slot, into);
    }

    @Override
    public void store(DirectBuffer account, int offset, int slot, AccountRecord record) {
      if (record.journalPosition() != 0) {
        throw new IllegalStateException("the disk is gone");
      }
      intact.store(account, offset, slot, record);
    }

    @Override
    public long entries() {
      return intact.entries();
    }

    @Override
    public long entriesMax() {
      return intact.entriesMax();
    }

    @Override
    public void forEach(Visitor visitor) {
      intact.forEach(visitor);
    }

    @Override
    public int copyAccounts(byte[] keys) {
      return intact.copyAccounts(keys);
    }

    @Override
    public void close() {
      intact.close();
    }
  }
}

package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.pipeline.metrics.PipelineTimings.Stage;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.testing.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** Tests the ledger reads that other components run between requests. */
final class LedgerReadingTest {
  /**
   * A link allows only one sending thread besides its event loop, so services must send in the
   * commit stage. A consumer that waits there holds up that stage, but not the ledger.
   */
  @Test
  void readResultIsConsumedInCommitStage() throws Exception {
    try (PipelineFixture running = new PipelineFixture()) {
      assertInstanceOf(AccountInfoResponse.class, askForAccount(running));
      CompletableFuture<Boolean> entered = new CompletableFuture<>();
      CompletableFuture<Boolean> released = new CompletableFuture<>();
      CompletableFuture<Integer> first =
          running.pipeline.read(
              ledger -> 1,
              read -> {
                entered.complete(true);
                released.join();
              });
      try {
        entered.get();
        assertEquals(2, running.pipeline.read(ledger -> 2).get());
        Await.until(() -> running.pipeline.depth(Stage.COMMIT) >= 2);
        assertFalse(first.isDone());
      } finally {
        released.complete(true);
      }
      assertEquals(1, first.get());
    }
  }

  @Test
  void failingReaderOrConsumerDoesNotStopPayments() throws Exception {
    try (PipelineFixture running = new PipelineFixture()) {
      CompletableFuture<Integer> unread =
          running.pipeline.read(
              ledger -> {
                throw new IllegalArgumentException("a bug");
              },
              read -> {});
      assertThrows(ExecutionException.class, unread::get);
      CompletableFuture<Integer> unused =
          running.pipeline.read(
              ledger -> 1,
              read -> {
                throw new IllegalArgumentException("another");
              });
      ExecutionException failure = assertThrows(ExecutionException.class, unused::get);
      assertInstanceOf(IllegalArgumentException.class, failure.getCause());
      assertInstanceOf(AccountInfoResponse.class, askForAccount(running));
    }
  }

  private static Object askForAccount(PipelineFixture running) throws Exception {
    return running.request(new AccountInfoRequest(1, PipelineFixture.payer(0).publicKey()));
  }
}

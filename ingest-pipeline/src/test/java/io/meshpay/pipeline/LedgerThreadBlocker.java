package io.meshpay.pipeline;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Blocks the ledger's thread until closed, so that requests queue up behind it. */
final class LedgerThreadBlocker implements AutoCloseable {
  private final CountDownLatch reached = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);

  @SuppressWarnings("FutureReturnValueIgnored") // The future completes when this blocker is closed.
  LedgerThreadBlocker(Pipeline pipeline) {
    pipeline.read(ledger -> {
      reached.countDown();
      try {
        return released.await(1, TimeUnit.MINUTES);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    });
  }

  /** Waits until the thread is blocked. */
  void await() throws InterruptedException {
    if (!reached.await(1, TimeUnit.MINUTES)) {
      throw new AssertionError("the ledger's thread never took the task");
    }
  }

  @Override
  public void close() {
    released.countDown();
  }
}

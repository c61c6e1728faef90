package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteLedger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Commits the writes that are waiting in one transaction, so that they share an fsync. Each caller
 * blocks, so the number of threads bounds the queue. Thread-safe.
 */
final class GroupCommit {
  private record Write(TransactionRunner.Task work, CompletableFuture<Boolean> committed) {}

  private final SiteLedger ledger;
  private final Queue<Write> waiting = new ConcurrentLinkedQueue<>();

  GroupCommit(SiteLedger ledger) {
    this.ledger = ledger;
  }

  /** Returns once the work is durable. After an exception it may be, but never becomes so later. */
  void commit(TransactionRunner.Task work) throws LedgerException {
    if (ledger.transactions().isInTransaction()) {
      work.run();
      return;
    }
    Write own = new Write(work, new CompletableFuture<>());
    waiting.add(own);
    boolean isInterrupted = false;
    while (!own.committed().isDone()) {
      try (var _ = ledger.locks().acquire("group commit")) {
        if (!own.committed().isDone()) {
          commitWaiting();
        }
      } catch (IOException e) {
        isInterrupted |= Thread.interrupted();
        if (waiting.remove(own)) {
          own.committed().completeExceptionally(e);
        }
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    if (own.committed().isCompletedExceptionally()) {
      Throwable cause = own.committed().exceptionNow();
      throw new LedgerException(String.valueOf(cause.getMessage()), cause);
    }
  }

  private void commitWaiting() {
    List<Write> group = new ArrayList<>();
    for (Write each = waiting.poll(); each != null; each = waiting.poll()) {
      group.add(each);
    }
    Exception failure = new IllegalStateException("another write of the group has failed");
    try {
      ledger
          .transactions()
          .run(() -> {
            for (Write each : group) {
              each.work().run();
            }
          });
      group.forEach(each -> each.committed().complete(true));
    } catch (LedgerException e) {
      failure = e;
    } finally {
      for (Write each : group) {
        each.committed().completeExceptionally(failure);
      }
    }
  }
}

package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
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
  private record Write(TransactionRunner.Work<?> work, CompletableFuture<Boolean> committed) {}

  private final TransactionRunner ledger;
  private final Queue<Write> waiting = new ConcurrentLinkedQueue<>();

  GroupCommit(TransactionRunner ledger) {
    this.ledger = ledger;
  }

  /** Returns once the work is durable. After an exception it may or may not be. */
  void commit(TransactionRunner.Work<?> work) throws LedgerException {
    Write own = new Write(work, new CompletableFuture<>());
    waiting.add(own);
    synchronized (this) {
      if (!own.committed().isDone()) {
        commitWaiting();
      }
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
    try {
      var _ =
          ledger.commit(
              connection -> {
                for (Write each : group) {
                  var _ = each.work().run(connection);
                }
                return group;
              });
      group.forEach(each -> each.committed().complete(true));
    } catch (LedgerException | RuntimeException | Error e) {
      // Without an outcome, the others in the group would take their writes for durable.
      group.forEach(each -> each.committed().completeExceptionally(e));
    }
  }
}

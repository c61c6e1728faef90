package io.meshpay.gateway.service;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.replication.LedgerCopies;
import io.meshpay.gateway.replication.LedgerFile;
import io.meshpay.gateway.replication.LedgerLog;
import io.meshpay.gateway.replication.ReplicatedLedger;
import io.meshpay.gateway.replication.WriterRefusal;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of a replicated ledger: one runs its rounds, and one counts its copies. */
public final class ReplicationWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationWorker.class);

  private final LedgerLog log;
  private final LedgerFile file;
  private final ReplicatedLedger ledger;
  private final Consumer<WriterRefusal.RefusedException> onRefusal;
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(
          2, Thread.ofPlatform().daemon().name("replication-", 0).factory());
  private volatile LedgerCopies copies;
  private long countedChange;
  private String lastFailure = "";

  /**
   * Starts the threads.
   *
   * @param onRefusal called if the gateway must stop
   */
  public ReplicationWorker(
      LedgerLog log,
      LedgerFile file,
      ReplicatedLedger ledger,
      Consumer<WriterRefusal.RefusedException> onRefusal) {
    this.log = log;
    this.file = file;
    this.ledger = ledger;
    this.onRefusal = onRefusal;
    countedChange = ledger.acknowledged();
    copies = LedgerCopies.of(log.copies(), countedChange);
    long millis = ReplicatedLedger.ROUND_MILLIS;
    var _ = threads.scheduleWithFixedDelay(this::runRound, 0, millis, TimeUnit.MILLISECONDS);
    var _ = threads.scheduleWithFixedDelay(this::count, millis, millis, TimeUnit.MILLISECONDS);
  }

  public LedgerCopies copies() {
    return copies;
  }

  private void runRound() {
    try {
      try {
        file.storeSiteFiles(ledger.ledger());
      } finally {
        ledger.runRound(); // Its failure says more.
      }
      lastFailure = "";
    } catch (WriterRefusal.RefusedException e) {
      onRefusal.accept(e);
    } catch (IOException | LedgerException | RuntimeException e) {
      String failure = FailureText.describe(e);
      if (!threads.isShutdown() && !failure.equals(lastFailure)) {
        LOG.warn("will retry: {}", failure, e instanceof RuntimeException ? e : null);
      }
      lastFailure = failure;
    }
  }

  private void count() {
    LedgerCopies now = LedgerCopies.of(log.copies(), countedChange);
    countedChange = ledger.acknowledged();
    if (now.current() != copies.current() && !threads.isShutdown()) {
      LOG.info(
          "{} of the ledger's {} copies are current. {}",
          now.current(),
          now.expected(),
          now.problem());
    }
    copies = now;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}

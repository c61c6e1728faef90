package io.meshpay.gateway.site;

import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.LedgerClock;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.TransactionRunner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A ledger with what all site operations of one process share. */
public record SiteLedger(
    PrimaryLedger ledger,
    LedgerClock clock,
    KeyedLock locks,
    Requests requests,
    WriteQuota quota,
    Waiting waiting) {
  private static final long POLL_MILLIS = 20;

  /** Uses the machine's clocks and threads. */
  public static SiteLedger of(PrimaryLedger ledger) throws LedgerException {
    return of(ledger, System::currentTimeMillis, System::nanoTime, Waiting.ASLEEP);
  }

  public static SiteLedger of(
      PrimaryLedger ledger, LongSupplier wallMillis, LongSupplier nanoClock, Waiting waiting)
      throws LedgerException {
    KeyedLock locks = new KeyedLock(waiting, nanoClock);
    WriteQuota quota = new WriteQuota(nanoClock);
    return new SiteLedger(
        ledger,
        new LedgerClock(ledger.transactions(), wallMillis, nanoClock),
        locks,
        new Requests(ledger.transactions(), locks, quota),
        quota,
        waiting);
  }

  public TransactionRunner transactions() {
    return ledger.transactions();
  }

  public void pause(long millis) throws LedgerException {
    var _ = await(() -> false, millis);
  }

  /** Polls for something that another thread is about to commit, and returns whether it has. */
  public boolean await(
      TransactionRunner.Decision<Boolean, RuntimeException> condition, long millisMax)
      throws LedgerException {
    long endNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    try {
      while (!condition.run()) {
        if (clock.nanos() - endNanos >= 0) {
          return false;
        }
        waiting.await(new CompletableFuture<>(), POLL_MILLIS);
      }
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

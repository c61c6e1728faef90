package io.meshpay.gateway.credit;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.status.GatewayMetrics;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread of a running gateway that pays outstanding credits: immediately when this
 * process books one, and periodically for those booked by other processes. Failures are retried
 * with backoff. It also delivers withdrawal receipts to the authorities.
 */
public final class CreditWorker implements AutoCloseable {
  /** A task that runs repeatedly and may fail. */
  @FunctionalInterface
  public interface PeriodicTask {
    void run() throws LedgerException, IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(CreditWorker.class);
  private static final long POLL_SECONDS = 5;
  private static final long CLOSE_MILLIS = 5_000;

  private final CreditIssuer issuer;
  private final PeriodicTask receiptDelivery;
  private final GatewayMetrics metrics;
  private final RetrySchedule retry = new RetrySchedule(System::nanoTime);
  private final Semaphore booked = new Semaphore(0);
  private final Thread thread;
  private volatile boolean isClosed;

  /** Why credits cannot be paid at present; empty if they can. */
  private volatile String problem = "";

  private volatile boolean isLedgerBehind;
  private volatile boolean isLedgerVerified;

  private CreditWorker(CreditIssuer issuer, PeriodicTask receiptDelivery, GatewayMetrics metrics) {
    this.issuer = issuer;
    this.receiptDelivery = receiptDelivery;
    this.metrics = metrics;
    thread = Thread.ofPlatform().name("credits").unstarted(this::run);
  }

  /**
   * Starts the worker.
   *
   * @param receiptDelivery delivers withdrawal receipts to the authorities
   */
  public static CreditWorker start(
      CreditIssuer issuer, PeriodicTask receiptDelivery, GatewayMetrics metrics) {
    CreditWorker started = new CreditWorker(issuer, receiptDelivery, metrics);
    started.thread.start();
    return started;
  }

  /** Wakes the worker because a credit was booked or payments are possible again. Thread-safe. */
  public void booked() {
    booked.release();
  }

  /** Returns why credits cannot be paid at present; empty if they can. */
  public String problem() {
    return problem;
  }

  /** Whether the last check found that the ledger must be restored; see {@link #problem}. */
  public boolean isLedgerBehind() {
    return isLedgerBehind;
  }

  /** Whether the last pass checked the ledger against the mesh and found nothing missing. */
  public boolean isLedgerVerified() {
    return isLedgerVerified;
  }

  private void run() {
    while (!isClosed) {
      long pauseSeconds = POLL_SECONDS;
      try {
        PassListener pass = new PassListener();
        var _ = issuer.issue(pass);
        if (!pass.deferral.isEmpty() && !pass.deferral.equals(problem)) {
          LOG.warn("{}; other credits are not affected", pass.deferral);
        }
        problem = pass.deferral;
        isLedgerBehind = false;
        isLedgerVerified = true;
        retry.succeeded();
      } catch (NotPaidException
          | LedgerException
          | WalletException
          | IOException
          | RuntimeException e) {
        if (isClosed) {
          return; // The failure is expected: its dependencies are being closed too.
        }
        isLedgerVerified = false;
        problem = FailureText.describe(e);
        isLedgerBehind =
            e instanceof NotPaidException refusal
                && refusal.code().equals(LedgerGuard.LEDGER_BEHIND);
        metrics.creditFailed();
        pauseSeconds = retry.failed();
        LOG.warn(
            "cannot pay credits, retrying in {} s: {}", pauseSeconds, problem, stackTraceIfBug(e));
      }
      deliverReceipts();
      pause(pauseSeconds);
    }
  }

  /** Observes one pass over the owed credits. */
  private final class PassListener implements CreditIssuer.Listener {
    String deferral = "";

    @Override
    public void paid(OwedCredit owed, Payment payment) {
      metrics.creditPaid(owed.credit());
    }

    @Override
    public void deferred(OwedCredit owed, NotPaidException reason) {
      deferral = "credit " + owed.id() + " cannot be paid: " + reason.getMessage();
    }
  }

  private void deliverReceipts() {
    try {
      receiptDelivery.run();
    } catch (LedgerException | IOException | RuntimeException e) {
      if (!isClosed) {
        LOG.warn(
            "cannot deliver withdrawal receipts to the authorities, will retry: {}",
            FailureText.describe(e),
            stackTraceIfBug(e));
      }
    }
  }

  /**
   * Returns the exception if it indicates a bug and should be logged with its stack trace. The work
   * is retried anyway, because other credits may be waiting.
   */
  private static @Nullable Throwable stackTraceIfBug(Exception failure) {
    return failure instanceof RuntimeException ? failure : null;
  }

  private void pause(long seconds) {
    try {
      if (booked.tryAcquire(seconds, TimeUnit.SECONDS)) {
        var _ = booked.drainPermits();
      }
    } catch (InterruptedException e) {
      isClosed = true;
    }
  }

  /** Stops the worker. A payment in flight may be interrupted; the next start resumes it. */
  @Override
  public void close() {
    isClosed = true;
    booked.release();
    try {
      if (!thread.join(Duration.ofMillis(CLOSE_MILLIS))) {
        LOG.info("a payment was interrupted by the shutdown; the next start will complete it");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.meshpay.site.accounts.sales;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.BasketIndex;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SalesIndex;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link SalesFollower} for every stall and the {@link MoneyAudit} in the background. */
public final class SalesSubsystem implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SalesSubsystem.class);
  private static final FlowSettings SETTINGS =
      FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.SECONDS.toMicros(4));

  /** An authority accepts 256 long polls from one address, which a web node may share. */
  private static final int WATCHED_STALLS_MAX = 64;

  private static final long STALL_LIST_MILLIS = 1_000;
  private static final long ROUND_MILLIS = 3_000;
  private static final long IDLE_AUDIT_MILLIS = 60_000;
  private static final long MONEY_AGE_MILLIS_MAX = 5_000;
  private static final long MONEY_WAIT_MILLIS = 500;
  private static final long CLOSE_MILLIS = 2_000;

  /** A result of the audit, and when it and the last one with a quorum were taken. */
  record Reading(MoneySummary money, long atNanos, @Nullable Long quorumAtNanos) {}

  @FunctionalInterface
  private interface Task {
    void run() throws IOException, LedgerException, InterruptedException;
  }

  private final SalesSite site;
  private final PrimaryLedger ledger;
  private final SalesIndex index;
  private final CommitteeFlows client;
  private final ClientCalls calls;
  private final LongSupplier clockMillis;
  private final MoneyAudit audit;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, SalesFollower> followers = new ConcurrentHashMap<>();
  private final Wakeup auditWakeup = new Wakeup();
  private volatile CompletableFuture<Boolean> nextReading = new CompletableFuture<>();
  private volatile @Nullable Reading reading;

  private SalesSubsystem(
      SalesSite site, PrimaryLedger ledger, CommitteeFlows client, LongSupplier clockMillis) {
    this.site = site;
    this.ledger = ledger;
    this.client = client;
    this.clockMillis = clockMillis;
    index = new SalesIndex(ledger);
    calls =
        new ClientCalls(
            client,
            SETTINGS,
            () -> TimeUnit.NANOSECONDS.toMicros(System.nanoTime()),
            Waiting.ASLEEP,
            ClientCalls.ProgressDisplay.NONE);
    audit = new MoneyAudit(site, ledger, calls, this::differenceUnits, System::nanoTime);
  }

  /**
   * Starts counting. Close the result before the client and the ledger.
   *
   * @param clockMillis the gateway's clock, in epoch milliseconds
   */
  public static SalesSubsystem start(
      SalesSite site, PrimaryLedger ledger, CommitteeFlows client, LongSupplier clockMillis) {
    SalesSubsystem sales = new SalesSubsystem(site, ledger, client, clockMillis);
    sales.repeat("list the stalls", new Wakeup(), STALL_LIST_MILLIS, sales::followAll);
    sales.repeat("count the money", sales.auditWakeup, IDLE_AUDIT_MILLIS, sales::takeReading);
    return sales;
  }

  /** Serves the console's operations that {@code docs/reference/site-api.md} describes. */
  public void register(SiteOperations operations) {
    SalesOperations own = new SalesOperations(this, site, ledger, calls, clockMillis);
    operations
        .console("sales", own::sales)
        .console("products", new ProductSales(site, new BasketIndex(ledger.transactions()))::report)
        .console("money", _ -> own.money())
        .console("export", new CsvExport(site, ledger)::part)
        .console("balance", own::balance);
  }

  /** Takes a new reading with every voucher, which may take some seconds. */
  public MoneySummary countMoney() throws LedgerException {
    MoneySummary money = publish(audit.read(true));
    if (money.status() == MoneySummary.Status.CHECKING) {
      auditWakeup.request();
    }
    return money;
  }

  /** Returns the last reading. If that is old, it first waits briefly for a new one. */
  Reading lastReading() throws IOException {
    CompletableFuture<Boolean> next = nextReading.copy();
    Reading last = reading;
    if (last == null
        || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.atNanos())
            >= MONEY_AGE_MILLIS_MAX) {
      auditWakeup.request();
      var _ = next.completeOnTimeout(false, MONEY_WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
      last = reading;
    }
    if (last == null) {
      throw new IOException("the gateway is still counting; try again in a few seconds");
    }
    return last;
  }

  boolean isCurrent(StallAccount stall) {
    SalesFollower follower = followers.get(stall.id());
    return follower != null && follower.isCurrent();
  }

  private long differenceUnits(StallAccount stall) {
    SalesFollower follower = followers.get(stall.id());
    return follower == null ? 0 : follower.differenceUnits();
  }

  /** Follows a difference closely, so that two brief ones are not mistaken for a lasting one. */
  private void takeReading() throws LedgerException, InterruptedException {
    while (publish(audit.read(false)).status() == MoneySummary.Status.CHECKING) {
      auditWakeup.pause(MONEY_AGE_MILLIS_MAX);
    }
  }

  private MoneySummary publish(MoneySummary money) {
    Reading last = reading;
    Long nowNanos = System.nanoTime();
    Long earlierQuorumNanos = last == null ? null : last.quorumAtNanos();
    reading =
        new Reading(money, nowNanos, money.signedUnits() == null ? earlierQuorumNanos : nowNanos);
    CompletableFuture<Boolean> awaited = nextReading;
    nextReading = new CompletableFuture<>();
    awaited.complete(true);
    return money;
  }

  private void followAll() throws LedgerException {
    for (StallAccount stall : site.stalls().list()) {
      var _ = follower(stall);
    }
  }

  private synchronized SalesFollower follower(StallAccount stall) throws LedgerException {
    SalesFollower known = followers.get(stall.id());
    if (known != null) {
      return known;
    }
    SalesFollower follower = new SalesFollower(site, stall, index, calls, threads, clockMillis);
    followers.put(stall.id(), follower);
    Wakeup wakeup = new Wakeup();
    if (followers.size() <= WATCHED_STALLS_MAX) {
      client.watch(stall.key(), SETTINGS, wakeup);
    }
    repeat("follow the sales of " + stall.id(), wakeup, ROUND_MILLIS, follower::round);
    return follower;
  }

  /** Runs a task until the subsystem is closed, and logs each new kind of failure. */
  private void repeat(String purpose, Wakeup wakeup, long pauseMillis, Task task) {
    threads.execute(
        () -> {
          String problem = "";
          try {
            while (!threads.isShutdown()) {
              problem = attempt(purpose, task, problem);
              wakeup.pause(pauseMillis);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            wakeup.close();
          }
        });
  }

  /** Returns why the task failed; empty if it succeeded. */
  private String attempt(String purpose, Task task, String earlierProblem)
      throws InterruptedException {
    try {
      task.run();
      return "";
    } catch (IOException | LedgerException | RuntimeException e) {
      String problem = FailureText.describe(e);
      if (!problem.equals(earlierProblem) && !threads.isShutdown()) {
        LOG.warn(
            "cannot {}, will retry: {}",
            purpose,
            problem,
            e instanceof RuntimeException ? e : null);
      }
      return problem;
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

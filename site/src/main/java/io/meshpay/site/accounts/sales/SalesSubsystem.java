package io.meshpay.site.accounts.sales;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.contract.SalesRequest;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link SalesFollower} for every stall, and the {@link MoneyAudit}. After {@link #start},
 * threads run them. Otherwise the caller does, with {@link #runRound} and {@link #countMoney}.
 */
public final class SalesSubsystem implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SalesSubsystem.class);

  /** The settings for its calls. */
  public static final FlowSettings SETTINGS =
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
  record Reading(
      MoneySummary money, long stallDepositsUnits, long atNanos, @Nullable Long quorumAtNanos) {}

  /** Background work. */
  @FunctionalInterface
  public interface Task {
    void run() throws IOException, LedgerException, InterruptedException;
  }

  private final SalesSite site;
  private final PrimaryLedger ledger;
  private final SiteLedger siteLedger;
  private final Executor readers;
  private final Waiting waiting;
  private final ClientCalls calls;
  private final MoneyAudit audit;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, SalesFollower> followers = new ConcurrentHashMap<>();
  private final Wakeup auditWakeup = new Wakeup();
  private volatile CompletableFuture<Boolean> nextReading = new CompletableFuture<>();
  private volatile @Nullable Reading reading;
  private volatile SalesSite.DepositSource stallDeposits = () -> 0;

  /**
   * Creates a subsystem that starts no thread.
   *
   * @param readers runs one read of the mesh, and may do so on the calling thread
   * @param waiting how a round waits for those reads
   */
  public SalesSubsystem(
      SalesSite site, SiteLedger ledger, ClientCalls calls, Executor readers, Waiting waiting) {
    this.site = site;
    this.ledger = ledger.ledger();
    this.calls = calls;
    this.readers = readers;
    this.waiting = waiting;
    siteLedger = ledger;
    audit =
        new MoneyAudit(
            site,
            this.ledger,
            calls,
            readers,
            waiting,
            this::differenceUnits,
            ledger.clock()::nanos);
  }

  /** Adds the deposits to each reading. Their rules need this subsystem, so they come after it. */
  public void countDeposits(SalesSite.DepositSource source) {
    stallDeposits = source;
  }

  /** Starts counting in the background. Close this before the client and the ledger. */
  public void start(CommitteeFlows client) {
    Set<String> followed = new HashSet<>();
    repeat("list the stalls", STALL_LIST_MILLIS, () -> followNew(client, followed));
    repeat("count the money", auditWakeup, IDLE_AUDIT_MILLIS, this::takeReading);
  }

  /** Runs one round of every stall's follower. */
  public void runRound() throws IOException, LedgerException {
    for (StallAccount stall : site.stalls().list()) {
      var _ = catchUp(stall);
    }
  }

  /** Reads a stall's new payments into the index now. */
  public IndexState catchUp(StallAccount stall) throws IOException, LedgerException {
    SalesFollower follower = followers.get(stall.id());
    if (follower == null) {
      SalesFollower created = new SalesFollower(site, stall, siteLedger, calls, readers, waiting);
      follower = followers.computeIfAbsent(stall.id(), _ -> created);
    }
    return follower.round();
  }

  /** Serves the console's operations that {@code docs/reference/site-api.md} describes. */
  public void register(SiteOperations operations, SalesSite.ShiftSource shifts) {
    SalesOperations own =
        new SalesOperations(this, site, ledger, calls, siteLedger.clock()::wallMillis);
    ProductSales products = new ProductSales(site, new BasketIndex(ledger.transactions()));
    operations
        .serve(SalesRequest.Sales.class, (_, request) -> own.sales(request))
        .serve(SalesRequest.Products.class, (_, request) -> products.report(request))
        .serve(SalesRequest.Money.class, (_, _) -> own.money())
        .serve(
            SalesRequest.Export.class,
            (_, request) -> new ConsoleExport(site, ledger, shifts).part(request))
        .serve(SalesRequest.Balance.class, (_, request) -> own.balance(request));
  }

  /** Takes a new reading with every voucher, which may take some seconds. */
  public MoneySummary countMoney() throws LedgerException, IOException {
    MoneySummary money;
    // Requests queue here, where their wait is bounded, and not at the audit's monitor.
    try (var _ = siteLedger.locks().acquire("money count")) {
      money = publish(audit.read(true));
    }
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

  /** Returns the signed balance less that of the index if they differ persistently, or else 0. */
  public long differenceUnits(StallAccount stall) {
    SalesFollower follower = followers.get(stall.id());
    return follower == null ? 0 : follower.differenceUnits();
  }

  /** Follows a difference closely, so that two brief ones are not mistaken for a lasting one. */
  private void takeReading() throws LedgerException, InterruptedException {
    while (publish(audit.read(false)).status() == MoneySummary.Status.CHECKING) {
      auditWakeup.pause(MONEY_AGE_MILLIS_MAX);
    }
  }

  private MoneySummary publish(MoneySummary money) throws LedgerException {
    long depositsUnits = stallDeposits.units();
    Reading last = reading;
    Long nowNanos = System.nanoTime();
    Long earlierQuorumNanos = last == null ? null : last.quorumAtNanos();
    reading =
        new Reading(
            money,
            depositsUnits,
            nowNanos,
            money.signedUnits() == null ? earlierQuorumNanos : nowNanos);
    CompletableFuture<Boolean> awaited = nextReading;
    nextReading = new CompletableFuture<>();
    awaited.complete(true);
    return money;
  }

  private void followNew(CommitteeFlows client, Set<String> followed) throws LedgerException {
    for (StallAccount stall : site.stalls().list()) {
      if (followed.add(stall.id())) {
        Wakeup wakeup = new Wakeup();
        if (followed.size() <= WATCHED_STALLS_MAX) {
          client.watch(stall.key(), SETTINGS, wakeup);
        }
        repeat("follow the sales of " + stall.id(), wakeup, ROUND_MILLIS, () -> catchUp(stall));
      }
    }
  }

  /** Runs a task on a thread until the subsystem is closed, and logs each new kind of failure. */
  public void repeat(String purpose, long pauseMillis, Task task) {
    repeat(purpose, new Wakeup(), pauseMillis, task);
  }

  private void repeat(String purpose, Wakeup wakeup, long pauseMillis, Task task) {
    threads.execute(() -> {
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

package io.meshpay.simulator.event;

import static java.util.Objects.requireNonNull;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.SimulatedMeshPay;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.credit.IssuerAccount;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.credit.LedgerRestore;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.ledger.InMemoryLedger.KilledError;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.replication.ReplicatedLedger;
import io.meshpay.gateway.replication.WriterRefusal;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.gateway.withdrawal.SettlementNotifier;
import io.meshpay.gateway.withdrawal.WithdrawalDecider;
import io.meshpay.gateway.withdrawal.WithdrawalReconciler;
import io.meshpay.gateway.withdrawal.WithdrawalService;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import io.meshpay.site.accounts.SiteAccounts;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.SiteFiles;
import io.meshpay.site.accounts.plan.SitePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One process of the gateway, from its start until it is killed: the production code on a {@link
 * DeskDisk}. A request runs on its caller's thread. Background work runs when there may be some, so
 * that an idle night costs nothing.
 */
final class DeskProcess {
  private static final long RETRY_MILLIS = 5_000;

  @FunctionalInterface
  interface Round {
    void run() throws Exception;
  }

  final MeshClient client;

  private final EventWorld world;
  private final SplittableRandom random;
  private final DeskDisk disk;
  private final Consumer<Exception> onFailure;
  private final Worker credits = new Worker();
  private final Worker site = new Worker();
  private final Worker withdrawals = new Worker();
  private final Worker replication = new Worker();
  private final Queue<Runnable> requests = new ArrayDeque<>();
  private @Nullable PrimaryLedger servedLedger;
  private @Nullable SiteOperations operations;
  private @Nullable WithdrawalService service;
  private boolean isLedgerVerified;

  DeskProcess(
      EventWorld world, SplittableRandom random, DeskDisk disk, Consumer<Exception> onFailure) {
    this.world = world;
    this.random = random;
    this.disk = disk;
    this.onFailure = onFailure;
    client = new MeshClient(world, random.split(), world.gateway.paths::reachesAuthority);
  }

  boolean isServing() {
    return operations != null;
  }

  SiteOperations operations() {
    return requireNonNull(operations);
  }

  PrimaryLedger ledger() {
    return requireNonNull(servedLedger);
  }

  void onCreditBooked() {
    credits.wake();
  }

  /** Has the background work run once more. */
  void wake() {
    credits.wake();
    site.wake();
    replication.wake();
  }

  /**
   * Starts the work of a ledger that has a log.
   *
   * @param onRefusal called if the log has refused this machine
   */
  void replicate(ReplicatedLedger ledger, Runnable onRefusal) {
    replication.start(() -> {
      try {
        ledger.runRound();
        if (ledger.acknowledged() > 0 && world.strikes(Fault.DESK_LOSS, 12, random)) {
          ledger.snapshot();
        }
      } catch (WriterRefusal.RefusedException _) {
        onRefusal.run();
        throw new KilledError();
      }
    });
  }

  /** Starts a thread. An exception that production code does not expect ends the run. */
  void spawn(Round body) {
    var _ =
        world.threads.start(() -> {
          try {
            client.requireAlive();
            body.run();
          } catch (KilledError | SimulatedWalletStorage.KilledError _) {
            // The thread ends with its process.
          } catch (Invariant.ViolationException e) {
            throw e;
          } catch (Exception e) {
            throw Invariant.NO_EXCEPTION.violation("gateway: " + e, e);
          }
        });
  }

  /** Starts serving. */
  void serve(PrimaryLedger ledger, SitePlan plan)
      throws LedgerException, IOException, WalletException, OperatorException {
    SigningKey key = world.genesis.gatewayKey(0);
    RollbackMarker marker = disk.marker;
    ClientCalls calls = client.calls(FlowSettings.DEFAULT);
    LongSupplier nanos = () -> TimeUnit.MICROSECONDS.toNanos(world.scheduler.nowMicros());
    LongSupplier wallMicros = () -> TimeUnit.MILLISECONDS.toMicros(world.wallMillis());
    Signer signer = world.signatures.signer(key);
    MeshPay issuer = openIssuer(calls);
    CreditIssuer creditIssuer =
        new CreditIssuer(
            ledger,
            IssuerAccount.of(issuer),
            calls::committee,
            new LedgerGuard(ledger, new MeshAccountReader(calls), marker, issuer.address(), nanos),
            nanos);
    WithdrawalRepository repository = ledger.withdrawals();
    MeshReceipts receipts = MeshReceipts.of(calls);
    WithdrawalReconciler reconciler =
        new WithdrawalReconciler(calls::committee, repository, receipts);
    // The decider needs the real key, with which it decrypts payout details.
    WithdrawalDecider decider =
        new WithdrawalDecider(
            calls::committee,
            key,
            world.signatures.verifier(),
            repository,
            wallMicros,
            _ -> {},
            null);
    WithdrawalService opened =
        new WithdrawalService(decider, repository, receipts, reconciler, () -> true);
    opened.start();
    SettlementNotifier notifier = new SettlementNotifier(repository, reconciler, world::wallMillis);
    SiteAccounts.Assembly assembly =
        SiteAccounts.assemble(
            files(plan),
            new SiteAccounts.Environment(
                SiteLedger.of(ledger, world::wallMillis, nanos, client),
                client::calls,
                task -> spawn(task::run),
                signer,
                key,
                marker,
                this::requireVerified,
                credits::wake));
    servedLedger = ledger;
    service = opened;
    operations = assembly.operations();
    withdrawals.start(this::answerWallets);
    credits.start(() -> payCredits(creditIssuer));
    site.start(
        notifier::runRound,
        assembly.custody()::finishOrders,
        assembly.sales()::runRound,
        assembly.refunds()::runRound);
  }

  private MeshPay openIssuer(ClientCalls calls) throws IOException, WalletException {
    disk.wallet.startAgain();
    return SimulatedMeshPay.of(
        Wallet.open(disk.wallet),
        world.signatures.signer(world.genesis.gatewayKey(0)),
        client.flows(),
        calls,
        world.signatures.verifier(),
        () -> TimeUnit.MILLISECONDS.toMicros(world.wallMillis()));
  }

  private SiteFiles files(SitePlan plan) {
    return new SiteFiles(
        plan, world.keys, Path.of("site.secret"), Path.of("gateway.held"), disk.logCopy);
  }

  /** Takes the steps of {@code gateway restore} once the backup is in place. */
  void restore(PrimaryLedger ledger, SitePlan plan)
      throws LedgerException, IOException, WalletException, OperatorException, NotPaidException {
    ClientCalls calls = client.calls(FlowSettings.DEFAULT);
    PublicKey self = world.genesis.gatewayKey(0).publicKey();
    LongSupplier nanos = () -> TimeUnit.MICROSECONDS.toNanos(world.scheduler.nowMicros());
    SiteLedger siteLedger = SiteLedger.of(ledger, world::wallMillis, nanos, client);
    try (Custody custody = Custody.open(files(plan), siteLedger, calls, self, () -> {})) {
      custody.restore();
    }
    List<PublicKey> payers = world.stalls.stream().map(each -> each.account).toList();
    var _ =
        new LedgerRestore(openIssuer(calls), new MeshAccountReader(calls), disk.marker, null)
            .run(ledger, self, List.of(), payers, /* isGapAccepted= */ false);
  }

  private void payCredits(CreditIssuer creditIssuer)
      throws LedgerException, NotPaidException, IOException, WalletException {
    boolean hasSucceeded = false;
    try {
      var _ = creditIssuer.issue((_, _) -> {});
      hasSucceeded = true;
    } finally {
      isLedgerVerified = hasSucceeded;
    }
  }

  private void requireVerified() throws IOException {
    if (!isLedgerVerified) {
      throw new IOException("the gateway is still checking its ledger");
    }
  }

  void receive(Message.Request request, Consumer<Message.Response> wallet) {
    WithdrawalService opened = service;
    if (opened != null) {
      requests.add(() -> wallet.accept(opened.answer(request)));
      withdrawals.wake();
    }
  }

  /** One thread answers them all, because the service holds a monitor while it uses the ledger. */
  private void answerWallets() {
    for (Runnable next = requests.poll(); next != null; next = requests.poll()) {
      next.run();
    }
  }

  /** A thread that runs its rounds at the start, when it is woken, and again after a failure. */
  private final class Worker {
    private CompletableFuture<?> woken = new CompletableFuture<>();

    void wake() {
      woken.complete(null);
    }

    void start(Round... rounds) {
      spawn(() -> {
        long retryMillis = RETRY_MILLIS;
        while (true) {
          woken = new CompletableFuture<>();
          boolean hasFailed = false;
          for (Round each : rounds) {
            try {
              each.run();
            } catch (IOException | LedgerException | NotPaidException e) {
              onFailure.accept(e);
              hasFailed = true;
            }
          }
          client.await(woken, hasFailed ? retryMillis : Long.MAX_VALUE);
          // A refund can wait all night for the stall's money.
          retryMillis = hasFailed && !woken.isDone() ? 2 * retryMillis : RETRY_MILLIS;
        }
      });
    }
  }
}

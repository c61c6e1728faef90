package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;
import static java.util.Objects.requireNonNull;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.SimulatedMeshPay;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.deposit.DepositProcessor;
import io.meshpay.gateway.deposit.IssuerAccount;
import io.meshpay.gateway.deposit.LedgerGuard;
import io.meshpay.gateway.deposit.MeshAccountReader;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.InMemoryLedger.KilledError;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.gateway.withdrawal.SettlementNotifier;
import io.meshpay.gateway.withdrawal.WithdrawalDecider;
import io.meshpay.gateway.withdrawal.WithdrawalReconciler;
import io.meshpay.gateway.withdrawal.WithdrawalService;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import io.meshpay.site.accounts.SiteAccounts;
import io.meshpay.site.accounts.custody.LogCopy;
import io.meshpay.site.accounts.custody.SiteFiles;
import io.meshpay.site.accounts.custody.SitePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The site's gateway: the production code on a ledger, a wallet and a log's copy that outlive its
 * processes. A request runs on its caller's thread. Background work runs when there may be some, so
 * that an idle night costs nothing.
 */
final class SiteGateway {
  private static final int KILLS_MAX = 5;
  private static final long RETRY_MILLIS = 5_000;

  /** Creating a wallet serializes its key, which takes as long as several payments. */
  private static final Map<PublicKey, byte[]> NEW_WALLETS = new ConcurrentHashMap<>();

  /** What a command does with the ledger. */
  @FunctionalInterface
  interface Command<T> {
    T run(PrimaryLedger ledger) throws LedgerException;
  }

  @FunctionalInterface
  private interface Round {
    void run() throws Exception;
  }

  private record MemoryLogCopy(Map<Kind, List<String>> lines) implements LogCopy {
    @Override
    public void read(Kind kind, Consumer<String> reader) {
      List.copyOf(lines.getOrDefault(kind, List.of())).forEach(reader);
    }

    @Override
    public void append(Kind kind, List<String> added) {
      lines.computeIfAbsent(kind, _ -> new ArrayList<>()).addAll(added);
    }
  }

  final SitePlan plan;
  private final EventWorld world;
  private final SplittableRandom random;
  private final SigningKey key;
  private final InMemoryLedger database;
  private final PrimaryLedger commandLedger;
  private final RollbackMarker marker;
  private final SimulatedWalletStorage wallet;
  private final LogCopy logCopy = new MemoryLogCopy(new EnumMap<>(LogCopy.Kind.class));

  /** One in so many commits is struck, before or after it is durable. */
  private final int commitsPerFault;

  private @Nullable GatewayProcess process;
  private int kills;
  private long startedMillis;
  private String lastFailure = "none";

  SiteGateway(EventWorld world, SitePlan plan) throws IOException {
    this.world = world;
    this.plan = plan;
    random = world.random("gateway");
    key = world.genesis.gatewayKey(0);
    commitsPerFault = (int) SeededRandom.logUniform(10, 100, random);
    marker = InMemoryLedger.marker(() -> new UUID(random.nextLong(), random.nextLong()));
    wallet = new SimulatedWalletStorage(random.split());
    wallet.writeNext(NEW_WALLETS.computeIfAbsent(key.publicKey(), _ -> newWallet(key)));
    wallet.syncNext();
    wallet.replaceWithNext();
    wallet.syncDirectory();
    database = new InMemoryLedger(world::wallMillis);
    commandLedger = database.open(() -> interleave(world.phones), () -> {});
  }

  private static byte[] newWallet(SigningKey key) {
    SimulatedWalletStorage storage = new SimulatedWalletStorage(new SplittableRandom(0));
    try {
      Wallet.create(storage, key, null);
      return storage.read();
    } catch (IOException | WalletException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Lets other threads in between two transactions. */
  private void interleave(MeshClient client) {
    client.requireAlive();
    if (SeededRandom.oneIn(12, random)) {
      client.pause(random.nextLong(10));
    }
  }

  void start() {
    GatewayProcess started = new GatewayProcess();
    process = started;
    started.spawn(started::open);
  }

  /** Cuts the power, and starts again soon. */
  void kill() {
    if (process != null && kills++ < KILLS_MAX) {
      world.log("gateway", "is killed");
      end();
      world.scheduler.after(SeededRandom.logUniform(1_000, 3_000_000, random), this::start);
    }
  }

  private void end() {
    if (process != null) {
      process.client.kill();
      process = null;
      wallet.crash();
    }
  }

  /** Ends the run with all its threads. */
  void stop() {
    end();
    world.threads.stopAll();
    database.close();
  }

  /** Returns the true time at which the last process read the steady time from the ledger. */
  long startedMillis() {
    return startedMillis;
  }

  String lastFailure() {
    return lastFailure;
  }

  private void onFailure(String who, Exception failure) {
    lastFailure = String.valueOf(failure.getMessage());
    world.log(who, "gets no result: %s", lastFailure);
  }

  /** Returns null if the outcome is unknown. */
  @Nullable Reply call(Call call) {
    SiteOperations operations = process == null ? null : process.operations;
    if (operations == null) {
      return null;
    }
    try {
      return new Reply(
          "",
          requireNonNull(operations.at(call.path()), call.path())
              .call(call.caller(), call.body().toString()));
    } catch (SiteRefusal refusal) {
      return Reply.refused(refusal.code());
    } catch (IOException | LedgerException e) {
      onFailure(call.who(), e);
      return null;
    } catch (KilledError _) {
      return null;
    }
  }

  /** Takes a request of a wallet. */
  void receive(Message.Request request, Consumer<Message.Response> wallet) {
    if (process != null) {
      process.receive(request, wallet);
    }
  }

  /** Runs a command in a process of its own, which is never killed. */
  <T> T command(Command<T> command) {
    try {
      return command.run(commandLedger);
    } catch (LedgerException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Books credits as {@code gateway credit} does. It fails with the gateway, and is then repeated.
   */
  void bookCredits(Command<List<Credit>> credits, Channel channel) {
    while (true) {
      GatewayProcess current = process;
      try {
        if (current != null) {
          if (!current.ledger.book(credits.run(current.ledger), channel).isEmpty()) {
            current.credits.wake();
          }
          return;
        }
      } catch (LedgerException | KilledError _) {
        world.log("treasurer", "repeats an interrupted command");
      }
      world.site.backOff();
    }
  }

  /** Books money that has come in beside the desk and the bank. */
  void credit(Party party, PublicKey account, long units, Channel channel) {
    world.log(party.name, "pays in %d by %s", units, channel);
    Credit credit =
        new Credit(world.site.key(), Address.format(account), EventWorld.EURO.symbol(), units, "");
    bookCredits(_ -> List.of(credit), channel);
    party.creditUnits += units;
    world.count.add(channel.account(), units);
    world.count.report(channel == Channel.VOUCHER ? "in/vouchers" : "in/other", units);
  }

  /** Has the background work run once more. */
  void wake() {
    if (process != null) {
      process.credits.wake();
      process.site.wake();
    }
  }

  /** Waits until the messages in flight have arrived, and the background work pays nothing more. */
  void finishWork() {
    int orders;
    do {
      world.threads.sleep(TimeUnit.MINUTES.toMicros(1));
      orders = world.mesh.orders().size();
      wake();
      world.threads.sleep(TimeUnit.MINUTES.toMicros(1));
    } while (world.mesh.orders().size() != orders);
  }

  /** One process, from its start until it is killed. */
  private final class GatewayProcess {
    final MeshClient client = new MeshClient(world, random.split());
    final PrimaryLedger ledger = database.open(() -> interleave(client), this::atCommit);
    final Worker credits = new Worker();
    final Worker site = new Worker();
    @Nullable SiteOperations operations;

    private final Worker withdrawals = new Worker();
    private final Queue<Runnable> requests = new ArrayDeque<>();
    private @Nullable WithdrawalService service;
    private boolean isLedgerVerified;

    private void atCommit() throws SQLException {
      if (kills < KILLS_MAX && world.strikes(Fault.GATEWAY_KILL, commitsPerFault, random)) {
        if (SeededRandom.oneIn(4, random)) {
          kills++;
          throw new SQLException("simulated: the connection was lost");
        }
        kill();
        throw new KilledError();
      }
    }

    /** Starts a thread. An exception that production code does not expect ends the run. */
    void spawn(Round body) {
      var _ =
          world.threads.start(
              () -> {
                try {
                  client.requireAlive();
                  body.run();
                } catch (KilledError | SimulatedWalletStorage.KilledError _) {
                  // The thread ends with its process.
                } catch (Exception e) {
                  throw Invariant.NO_EXCEPTION.violation("gateway: " + e, e);
                }
              });
    }

    void open() throws IOException, WalletException, OperatorException {
      try {
        assemble();
      } catch (LedgerException e) {
        onFailure("gateway", e);
        end();
        start();
      }
    }

    private void assemble()
        throws LedgerException, IOException, WalletException, OperatorException {
      ClientCalls calls = client.calls(FlowSettings.DEFAULT);
      LongSupplier nanos = () -> TimeUnit.MICROSECONDS.toNanos(world.scheduler.nowMicros());
      LongSupplier wallMicros = () -> TimeUnit.MILLISECONDS.toMicros(world.wallMillis());
      Signer signer = world.signatures.signer(key);
      wallet.startAgain();
      MeshPay issuer =
          SimulatedMeshPay.of(
              Wallet.open(wallet),
              signer,
              client.flows(),
              calls,
              world.signatures.verifier(),
              wallMicros);
      DepositProcessor deposits =
          new DepositProcessor(
              ledger,
              IssuerAccount.of(issuer),
              calls::committee,
              new LedgerGuard(
                  ledger, new MeshAccountReader(calls), marker, issuer.address(), nanos),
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
      SettlementNotifier notifier =
          new SettlementNotifier(repository, reconciler, world::wallMillis);
      SiteAccounts.Assembly assembly =
          SiteAccounts.assemble(
              new SiteFiles(
                  plan, world.keys, Path.of("site.secret"), Path.of("gateway.held"), logCopy),
              new SiteAccounts.Environment(
                  SiteLedger.of(ledger, world::wallMillis, nanos, client),
                  client::calls,
                  task -> spawn(task::run),
                  signer,
                  marker,
                  this::requireVerified,
                  credits::wake));
      startedMillis = world.trueMillis();
      world.log("gateway", "has started");
      service = opened;
      operations = assembly.operations();
      withdrawals.start(this::answerWallets);
      credits.start(() -> payCredits(deposits));
      site.start(
          notifier::runRound,
          assembly.custody()::finishOrders,
          assembly.sales()::runRound,
          assembly.refunds()::runRound);
    }

    private void payCredits(DepositProcessor deposits)
        throws LedgerException, NotPaidException, IOException, WalletException {
      boolean hasSucceeded = false;
      try {
        var _ = deposits.payOut((_, _) -> {});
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

    /**
     * One thread answers them all, because the service holds a monitor while it uses the ledger.
     */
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
        spawn(
            () -> {
              long retryMillis = RETRY_MILLIS;
              while (true) {
                woken = new CompletableFuture<>();
                boolean hasFailed = false;
                for (Round each : rounds) {
                  try {
                    each.run();
                  } catch (IOException | LedgerException | NotPaidException e) {
                    onFailure("gateway", e);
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
}

package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.SimulatedMeshPay;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.credit.IssuerAccount;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.credit.LedgerRebuild;
import io.meshpay.gateway.credit.LedgerRestore;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.InMemoryLedger.KilledError;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.withdrawal.LedgerSuccession;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.gateway.withdrawal.SettlementNotifier;
import io.meshpay.gateway.withdrawal.WithdrawalDecider;
import io.meshpay.gateway.withdrawal.WithdrawalReconciler;
import io.meshpay.gateway.withdrawal.WithdrawalService;
import io.meshpay.gateway.withdrawal.WithdrawalSubsystem;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated gateway: the production code for credits, withdrawals and restores, with a ledger, a
 * wallet and a rollback marker that survive process crashes. One thread does all of its work.
 */
final class GatewayNode implements Node {
  private static final long PAUSE_MICROS = TimeUnit.MILLISECONDS.toMicros(10);
  private static final long QUERY_MICROS = TimeUnit.SECONDS.toMicros(5);
  private static final int REQUESTS_MAX = 4;
  private static final int NEVER = Integer.MAX_VALUE;

  private record Pending(Node from, Message.Request request) {}

  private final SimulatedWorld world;
  private final int index;
  private final SplittableRandom random;
  private final EventScheduler.Clock clock;
  private final SimulatedGatewayLedger ledger;
  private final Signer signer;
  private final Queue<Pending> requests = new ArrayDeque<>();
  private CompletableFuture<Void> wakeUp = new CompletableFuture<>();
  private @Nullable ClientProcess process;
  private final RollbackMarker marker;
  private final SimulatedWalletStorage storage;

  /** Each change of the ledger takes two steps, and a fault at the first discards it. */
  private int stepsUntilFault = NEVER;

  private boolean isFaultAKill;

  /** The contents of its committee file. */
  private Committee committee;

  /**
   * @param index the position among the committee's gateways
   */
  GatewayNode(SimulatedWorld world, int index, SimulatedGatewayLedger ledger) {
    this.world = world;
    this.index = index;
    this.ledger = ledger;
    committee = world.epoch().committee();
    random = world.seededRandom().streamFor(name());
    clock = world.scheduler().new Clock();
    signer = world.scenario().signatures().signer(world.genesis().gatewayKey(index));
    marker = InMemoryLedger.marker(() -> new UUID(random.nextLong(), random.nextLong()));
    storage = new SimulatedWalletStorage(random.split());
  }

  @Override
  public String name() {
    return "gateway-" + (index + 1);
  }

  @Override
  public int id() {
    return world.topology().gatewayId(index);
  }

  int index() {
    return index;
  }

  EventScheduler.Clock clock() {
    return clock;
  }

  SimulatedGatewayLedger ledger() {
    return ledger;
  }

  PublicKey key() {
    return signer.publicKey();
  }

  String address() {
    return Address.format(key());
  }

  /** Returns whether its committee file lists it as a gateway that is not revoked. */
  boolean isMember() {
    return index < committee.gateways().size() && !committee.isRetired(index);
  }

  /**
   * Kills the process now, during a write to its wallet or around a commit of the ledger, or lets a
   * commit fail with an unknown outcome.
   */
  void kill() {
    switch (random.nextInt(4)) {
      case 0 -> stop();
      case 1 -> storage.killAfter(1 + random.nextInt(10));
      default -> {
        stepsUntilFault = 1 + random.nextInt(random.nextBoolean() ? 2 : 12);
        isFaultAKill = !SeededRandom.oneIn(4, random);
      }
    }
  }

  private void atCommit() throws SQLException {
    if (--stepsUntilFault <= 0) {
      if (isFaultAKill) {
        throw new KilledError();
      }
      stepsUntilFault = NEVER;
      throw new SQLException("simulated: the connection was lost");
    }
  }

  /** Lets other gateways and faults in between two transactions. */
  private void beforeTransaction(SimulatedThread thread) {
    try {
      // Production code reports an interrupted call as an ordinary failure, but a killed process
      // must not continue.
      thread.throwIfTerminated();
      if (SeededRandom.oneIn(8, random)) {
        thread.sleepUntilWoken(random.nextLong(PAUSE_MICROS));
      }
    } catch (SimulatedThread.TerminatedException _) {
      throw new KilledError();
    }
  }

  /** Cuts the machine's power, and restarts the process after a random delay. */
  void stop() {
    stepsUntilFault = NEVER;
    if (process != null) {
      world.trace().log(name(), "is killed");
      terminate();
      world.scheduler().after(pauseMicros(), this::start);
    }
  }

  /** Ends the run of this gateway, and frees its ledger. */
  void end() {
    terminate();
    ledger.database.close();
  }

  private void terminate() {
    ClientProcess ending = process;
    process = null;
    requests.clear();
    if (ending != null) {
      storage.crash();
      ending.end();
    }
  }

  private long pauseMicros() {
    return world.pauseMicros(PAUSE_MICROS, random);
  }

  void start() {
    if (process != null || !isMember()) {
      return;
    }
    process = new ClientProcess(world, this, committee, random, this::serve, this::onExit, null);
    process.onCommitteeChange(next -> committee = next);
    process.start();
  }

  /** Starts a gateway that a change has added. */
  void join(Committee first) {
    committee = first;
    start();
  }

  /** The real gateway notices a change when it next queries its account. */
  void onNewEpoch() {
    world.scheduler().after(random.nextLong(QUERY_MICROS), this::wake);
  }

  void wake() {
    wakeUp.complete(null);
  }

  private boolean isBehind() {
    return committee.epoch() < world.epoch().committee().epoch();
  }

  /** Returns whether this gateway has no work left, or is not part of the newest committee. */
  boolean isIdle() {
    return !isInNewestCommittee() || ledger.isIdle(this);
  }

  /** Unlike {@link #isMember}, this is false even before the gateway learns of its revocation. */
  boolean isInNewestCommittee() {
    Committee newest = world.epoch().committee();
    return index < newest.gateways().size() && !newest.isRetired(index);
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (process == null) {
      return;
    }
    if (from instanceof AuthorityHost || SimulatorMessages.isResponse(message)) {
      process.receive(from, message);
    } else if (requests.size() < REQUESTS_MAX
        && !ledger.isBeingRestored()
        && SimulatorMessages.decodeOrNull(message) instanceof Message.Request request) {
      if (request instanceof LinkRequest asked) {
        answer(from, LinkResponse.of(committee.chain(), asked));
      } else {
        requests.add(new Pending(from, request));
        wake();
      }
    }
  }

  /** Serves requests. When there are none, it pays credits and redelivers receipts. */
  private void serve(SimulatedThread thread, ClientCalls calls)
      throws InterruptedException, LedgerException, IOException, WalletException {
    PrimaryLedger primary = ledger.database.open(() -> beforeTransaction(thread), this::atCommit);
    WithdrawalRepository books = primary.withdrawals();
    MeshAccountReader accounts = new MeshAccountReader(calls);
    // Most runs never need the wallet. A restore begins with a new process.
    MeshPay wallet =
        world.has(Fault.REPEATED_CREDITS) || ledger.unrestored.contains(this)
            ? openWallet(calls)
            : null;
    LongSupplier nanoClock = () -> TimeUnit.MILLISECONDS.toNanos(ledger.nowMillis());
    CreditIssuer creditIssuer =
        wallet == null
            ? null
            : new CreditIssuer(
                primary,
                IssuerAccount.of(wallet),
                calls::committee,
                new LedgerGuard(primary, accounts, marker, address(), nanoClock),
                nanoClock);
    MeshReceipts mesh = MeshReceipts.of(calls);
    WithdrawalReconciler reconciler = new WithdrawalReconciler(calls::committee, books, mesh);
    WithdrawalDecider desk =
        new WithdrawalDecider(
            calls::committee,
            signer,
            world.scenario().signatures().verifier(),
            books,
            clock::epochMicros,
            _ -> {},
            null);
    WithdrawalService service =
        new WithdrawalService(
            desk,
            books,
            mesh,
            reconciler,
            () -> WithdrawalSubsystem.isFirst(calls.committee(), signer.publicKey()));
    SettlementNotifier notifier = new SettlementNotifier(books, reconciler, ledger::nowMillis);
    Committee started = null;
    Committee paid = null;
    while (isMember()) {
      if (!committee.equals(started) && !ledger.isBeingRestored()) {
        ledger.unrestored.clear();
        started = committee;
        var _ = LedgerSuccession.holdIfCopied(started, key(), books);
        service.start();
        world.scheduler().after(0, this::wake);
      }
      if (requests.isEmpty()) {
        awaitWork(thread);
      }
      try {
        Pending next = requests.poll();
        if (next != null) {
          answer(next.from(), service.answer(next.request()));
          ledger.gateways().forEach(GatewayNode::wake); // Their cashiers race for the payout.
        } else if (ledger.unrestored.contains(this)) {
          restore(new LedgerRestore(requireNonNull(wallet), accounts, marker, null), primary);
          var _ = reconciler.compare(); // As "gateway status" does.
        } else if (started != null) {
          if (isBehind()) {
            var _ = calls.query(key());
          }
          bookCredits(primary);
          // After a change, the guard also looks for credits that a revoked gateway has left.
          Committee current = committee;
          if (ledger.contents().owing().contains(this)
              || (!current.equals(paid) && !ledger.requests.isEmpty())) {
            var _ = requireNonNull(creditIssuer).issue((_, _) -> {});
            paid = current;
          }
          service.takeOverFromRevoked();
          deliverReceipts(notifier, thread);
        }
        if (started != null) {
          ledger.treasurer.work(primary, reconciler, random);
          if (ledger.hasStallAndConsole) {
            ledger.stall.work(primary, random);
          }
        }
      } catch (IOException | LedgerException | NotPaidException e) {
        thread.throwIfTerminated();
        onFailure(e);
      }
    }
  }

  /** A real gateway does this on its own thread, so a failure must not stop the treasurer. */
  private void deliverReceipts(SettlementNotifier notifier, SimulatedThread thread)
      throws LedgerException, InterruptedException {
    try {
      notifier.runRound();
    } catch (IOException e) {
      thread.throwIfTerminated();
      onFailure(e);
    }
  }

  private MeshPay openWallet(ClientCalls calls) throws IOException, WalletException {
    storage.startAgain();
    if (!storage.exists()) {
      Wallet.create(storage, world.genesis().gatewayKey(index), null);
      storage.startAgain();
    }
    return SimulatedMeshPay.of(
        Wallet.open(storage),
        signer,
        requireNonNull(process).flows(),
        calls,
        world.scenario().signatures().verifier(),
        clock::epochMicros);
  }

  private void bookCredits(PrimaryLedger primary) throws LedgerException {
    List<Credit> credits = List.copyOf(ledger.unanswered);
    if (!credits.isEmpty()) {
      var _ = primary.book(credits);
      ledger.unanswered.removeAll(credits);
    }
  }

  /** Runs {@code gateway restore} with {@code --shared-with} and {@code --payer} for all. */
  private void restore(LedgerRestore restore, PrimaryLedger primary)
      throws LedgerException, NotPaidException, IOException, WalletException {
    var _ = restore.mesh().query(key());
    List<String> sharing = new ArrayList<>();
    for (GatewayNode other : world.gateways().subList(0, committee.gateways().size())) {
      if (other.ledger == ledger) {
        sharing.add(other.address());
      } else if (committee.isRetired(other.index)) {
        new RecoveryRepository(primary).keepSeparate(other.address());
      }
    }
    List<PublicKey> payers = world.genesis().wallets().stream().map(SigningKey::publicKey).toList();
    var _ = restore.run(primary, key(), sharing, payers, ledger.isGapAccepted);
    world.trace().log(name(), "has restored its ledger");
    ledger.unrestored.remove(this);
  }

  /** Reacts to the refusals that need an operator. */
  private void onFailure(Exception failure) {
    world.trace().log(name(), "will retry: " + failure.getMessage());
    String code = failure instanceof NotPaidException refusal ? refusal.code() : "";
    if (code.equals(LedgerRebuild.HISTORY_INCOMPLETE) || code.equals(NotPaidException.NO_ANSWER)) {
      ledger.isGapAccepted |= !world.isInFaultPhase();
    } else if (code.equals(LedgerGuard.LEDGER_BEHIND)) {
      if (committee.retiredGateways().isEmpty()) {
        throw Invariant.LEDGER_ADDS_UP.violation(name() + " reports that " + failure.getMessage());
      }
      world.scheduler().after(0, ledger::beginRestore);
    } else if (code.equals(NotPaidException.OUTCOME_UNKNOWN)
        && !world.isInFaultPhase()
        && !ledger.isBeingRestored()) {
      world.scheduler().after(0, ledger::beginRestore);
    }
  }

  private void awaitWork(SimulatedThread thread) throws InterruptedException {
    CompletableFuture<Void> awaited = new CompletableFuture<>();
    wakeUp = awaited;
    if (!ledger.isIdle(this) || isBehind()) {
      world.scheduler().after(pauseMicros(), () -> awaited.complete(null));
    }
    thread.await(awaited, Long.MAX_VALUE);
  }

  private void answer(Node to, Message.Response response) {
    if (process == null) {
      return;
    }
    if (response instanceof SettlementResponse ended) {
      world.checker().withdrawals().issued(ended.receipt());
    }
    world.network().send(this, to, SimulatorMessages.encode(response));
  }

  private void onExit(@Nullable Throwable why) {
    switch (why) {
      case null -> {
        world.trace().log(name(), "is revoked, and stops");
        terminate();
        ledger.gateways().forEach(GatewayNode::wake);
      }
      case KilledError _, SimulatedWalletStorage.KilledError _, LedgerException _ -> stop();
      case Invariant.ViolationException broken -> throw broken;
      default -> throw Invariant.NO_EXCEPTION.violation(name() + ": " + why, why);
    }
  }
}

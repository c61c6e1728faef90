package io.meshpay.simulator.world;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SimulatedWithdrawalRepository.KilledError;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.withdrawal.MeshReceipts;
import io.meshpay.gateway.withdrawal.SettlementNotifier;
import io.meshpay.gateway.withdrawal.WithdrawalDecider;
import io.meshpay.gateway.withdrawal.WithdrawalReconciler;
import io.meshpay.gateway.withdrawal.WithdrawalService;
import io.meshpay.gateway.withdrawal.WithdrawalSubsystem;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A simulated gateway: the production withdrawal service, with a ledger database that survives
 * process crashes.
 */
final class GatewayNode implements Node {
  private static final long PAUSE_MICROS = TimeUnit.MILLISECONDS.toMicros(10);
  private static final long QUERY_MICROS = TimeUnit.SECONDS.toMicros(5);
  private static final int REQUESTS_MAX = 4;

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

  boolean uses(SimulatedGatewayLedger other) {
    return ledger == other;
  }

  /** Kills the process, immediately or in the middle of its next ledger transaction. */
  void kill() {
    if (random.nextBoolean()) {
      stop();
    } else {
      ledger.books().killAfter(1 + random.nextInt(2));
    }
  }

  /** Kills the process and restarts it after a random delay. */
  void stop() {
    ledger.books().restart();
    if (process != null) {
      world.trace().log(name(), "is killed");
      end();
      world.scheduler().after(pauseMicros(), this::start);
    }
  }

  void end() {
    ClientProcess ending = process;
    process = null;
    requests.clear();
    if (ending != null) {
      ending.end();
    }
  }

  private long pauseMicros() {
    return world.pauseMicros(PAUSE_MICROS, random);
  }

  void start() {
    if (process != null || index >= committee.gateways().size() || committee.isRetired(index)) {
      return;
    }
    process = new ClientProcess(world, this, committee, random, this::serve, this::onExit);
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
    world.scheduler().after(random.nextLong(QUERY_MICROS), () -> wakeUp.complete(null));
  }

  private boolean isBehind() {
    return committee.epoch() < world.epoch().committee().epoch();
  }

  /** Returns whether this gateway has no work left, or is not part of the newest committee. */
  boolean isIdle() {
    Committee newest = world.epoch().committee();
    return index >= newest.gateways().size() || newest.isRetired(index) || ledger.isIdle();
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (process == null) {
      return;
    }
    if (from instanceof AuthorityHost || SimulatorMessages.isResponse(message)) {
      process.receive(from, message);
    } else if (requests.size() < REQUESTS_MAX
        && SimulatorMessages.decodeOrNull(message) instanceof Message.Request request) {
      if (request instanceof LinkRequest asked) {
        answer(from, LinkResponse.of(committee.chain(), asked));
      } else {
        requests.add(new Pending(from, request));
        wakeUp.complete(null);
      }
    }
  }

  /** Serves requests and, when idle, redelivers the receipts that no quorum has acknowledged. */
  private void serve(SimulatedThread thread, ClientCalls calls)
      throws InterruptedException, LedgerException {

    WithdrawalRepository books = ledger.books();
    MeshReceipts mesh = MeshReceipts.of(calls);
    WithdrawalReconciler reconciler = new WithdrawalReconciler(calls::committee, books, mesh);
    WithdrawalDecider desk =
        new WithdrawalDecider(
            calls::committee,
            signer,
            world.scenario().signatures().verifier(),
            books,
            clock::epochMicros,
            _ -> {});
    WithdrawalService service =
        new WithdrawalService(
            desk,
            books,
            mesh,
            reconciler,
            () -> WithdrawalSubsystem.isFirst(calls.committee(), signer.publicKey()));
    SettlementNotifier notifier = new SettlementNotifier(books, reconciler, ledger::nowMillis);
    Committee started = null;
    while (!committee.isRetired(index)) {
      if (!committee.equals(started)) {
        started = committee;
        service.start();
      }
      if (requests.isEmpty()) {
        awaitWork(thread);
      }
      Pending next = requests.poll();
      if (next == null) {
        deliverReceipts(calls, service, notifier);
      } else {
        answer(next.from(), service.answer(next.request()));
      }
      // Production code reports an interrupted call as an ordinary failure, but a killed process
      // must not continue.
      thread.throwIfTerminated();
      ledger.payOut();
    }
  }

  private void awaitWork(SimulatedThread thread) throws InterruptedException {
    CompletableFuture<Void> awaited = new CompletableFuture<>();
    wakeUp = awaited;
    if (!ledger.isIdle() || isBehind()) {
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

  private void deliverReceipts(
      ClientCalls calls, WithdrawalService service, SettlementNotifier notifier)
      throws LedgerException {
    try {
      if (isBehind()) {
        var _ = calls.query(signer.publicKey());
      }
      service.takeOverFromRevoked();
      notifier.runRound();
    } catch (IOException e) {
      world.trace().log(name(), "will retry: " + e.getMessage());
    }
  }

  private void onExit(@Nullable Throwable why) {
    switch (why) {
      case null -> {
        world.trace().log(name(), "is revoked, and stops");
        end();
      }
      case KilledError _ -> stop();
      case Invariant.ViolationException broken -> throw broken;
      default -> throw Invariant.NO_EXCEPTION.violation(name() + ": " + why, why);
    }
  }
}

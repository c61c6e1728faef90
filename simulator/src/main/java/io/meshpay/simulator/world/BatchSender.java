package io.meshpay.simulator.world;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.BatchMessage;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.BatchEvent;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An honest payment processor. It submits the orders of several payers at once, which the
 * production client sends as batches, and repeats them until all are confirmed. Its orders and
 * certificates survive a crash.
 */
final class BatchSender extends ClientNode implements Evidence {
  /** The client sends a payment singly if no other is in flight, and then needs two for a batch. */
  private static final int ROUND_ORDERS_MIN = 3;

  /**
   * A new connection's first round is sent singly, beside the question whether batches may follow.
   */
  private static final int ROUNDS_UNTIL_BATCH = 2;

  private static final int EXTRA_ROUNDS = 4;
  private static final long STRAGGLER_MICROS_MAX = 2_000;
  private static final long OUTCOME_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);

  private record Sent(Node to, long requestId) {}

  private final Map<PublicKey, Long> nextNumbers = new HashMap<>();
  private final List<TransferOrder> unconfirmed = new ArrayList<>();
  private final Map<OrderNumber, Certificate> persisted = new HashMap<>();
  private final List<Runnable> batchListeners = new ArrayList<>();

  /** The orders that were sent in a batch, and those that were also confirmed in one. */
  private final Set<Order> batched = new HashSet<>();

  private final Set<Order> confirmedInBatch = new HashSet<>();
  private final Set<Sent> confirmations = new HashSet<>();

  /** Not empty while the uplink stalls. These confirmations leave when the next epoch begins. */
  private final List<Runnable> stalled = new ArrayList<>();

  private @Nullable Supplier<TransferOrder> untrustedOrders;

  /** Null while the process is dead. */
  private @Nullable SimulatedThread running;

  /** Negative during the extra rounds in which it tries to confirm a batch. */
  private int roundsLeft;

  BatchSender(SimulatedWorld world) {
    super(world, "sender", world.topology().senderId());
    roundsLeft = world.scenario().payments();
    world.changes().beforeEveryChange(() -> addRounds(1, ChangeSchedule.raceMicros(random) / 4));
  }

  /** Starts to react to committee changes. */
  void followChanges() {
    world
        .changes()
        .inEveryEpoch(_ -> {
          stalled.forEach(send -> world.scheduler().after(ChangeSchedule.raceMicros(random), send));
          stalled.clear();
          addRounds(ROUNDS_UNTIL_BATCH, pauseMicros());
        });
  }

  private void addRounds(int rounds, long delayMicros) {
    roundsLeft = Math.max(0, roundsLeft) + rounds;
    world
        .scheduler()
        .after(
            delayMicros,
            () -> {
              if (running != null) {
                running.wake();
              }
            });
  }

  /** Adds orders to some rounds that may be invalid or conflict, and are not repeated. */
  void alsoSubmit(Supplier<TransferOrder> orders) {
    untrustedOrders = orders;
  }

  /** Runs an action whenever a batch with new orders leaves. */
  void onBatch(Runnable action) {
    batchListeners.add(action);
  }

  /**
   * Returns whether it has confirmed a batch, or has tried long enough. It must be able to send one
   * after the faults have stopped, but the members' trees may always differ.
   */
  boolean hasBatched() {
    return !confirmedInBatch.isEmpty() || (!batched.isEmpty() && roundsLeft <= -EXTRA_ROUNDS);
  }

  @Override
  boolean hasFinished() {
    return roundsLeft <= 0 && unconfirmed.isEmpty() && hasBatched();
  }

  @Override
  void onKilled() {
    running = null;
  }

  @Override
  void step(SimulatedThread thread, ClientCalls calls) throws InterruptedException {
    running = thread;
    if (hasFinished()) {
      thread.sleepUntilWoken();
    } else if (roundsLeft <= 0 && unconfirmed.isEmpty()) {
      thread.sleepUntilWoken(Math.max(pauseMicros(), -world.microsSinceFaultPhase()));
    } else {
      thread.sleepUntilWoken(pauseMicros());
    }
    if (hasFinished()) {
      return;
    }
    if (unconfirmed.isEmpty()) {
      signRound();
    }
    List<CompletableFuture<Void>> outcomes = new ArrayList<>();
    for (TransferOrder order : List.copyOf(unconfirmed)) {
      // A payment that starts alone while the others are under way waits for a batch.
      if (outcomes.size() >= ROUND_ORDERS_MIN && SeededRandom.oneIn(3, random)) {
        thread.sleepUntilWoken(1 + random.nextLong(STRAGGLER_MICROS_MAX));
      }
      outcomes.add(startPayment(order));
    }
    while (untrustedOrders != null && world.isInFaultPhase() && SeededRandom.oneIn(3, random)) {
      var _ = startPayment(untrustedOrders.get());
    }
    thread.await(
        CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new)), OUTCOME_MILLIS_MAX);
  }

  /** A payer's second order is refused until the first is executed. */
  private void signRound() {
    roundsLeft--;
    List<SigningKey> payers = new ArrayList<>(SimulatedGenesis.BATCH_PAYERS);
    Collections.shuffle(payers, random);
    if (SeededRandom.oneIn(3, random)) {
      payers.set(1 + random.nextInt(payers.size() - 1), payers.get(random.nextInt(payers.size())));
    }
    int orders =
        nextNumbers.isEmpty()
            ? ROUND_ORDERS_MIN
            : random.nextInt(ROUND_ORDERS_MIN, payers.size()) + 1;
    for (SigningKey payer : payers.subList(0, orders)) {
      long number = nextNumbers.merge(payer.publicKey(), 1L, Long::sum) - 1;
      unconfirmed.add(sign(world, payer, 1 + random.nextInt(5), number, random));
    }
  }

  /** Signs a payment to one of the honest payers. */
  static TransferOrder sign(
      SimulatedWorld world, SigningKey payer, long amount, long number, SplittableRandom random) {
    List<SigningKey> payees = SimulatedGenesis.BATCH_PAYERS;
    return TransferOrder.sign(
        world.scenario().signatures().signer(payer),
        world.genesis().committee().signingContext(),
        new UUID(random.nextLong(), random.nextLong()),
        payees.get(random.nextInt(payees.size())).publicKey(),
        1,
        amount,
        number,
        random.nextLong(Long.MAX_VALUE));
  }

  private CompletableFuture<Void> startPayment(TransferOrder order) {
    Payment payment = new Payment(order);
    Certificate certificate = persistedFor(order);
    if (certificate == null) {
      flows().pay(order, this, FlowSettings.DEFAULT, payment);
    } else {
      flows().deliver(certificate, this, FlowSettings.DEFAULT, payment);
    }
    return payment.ended;
  }

  private @Nullable Certificate persistedFor(Order order) {
    Certificate certificate = persisted.get(OrderNumber.of(order));
    return certificate != null && certificate.order().equals(order) ? certificate : null;
  }

  private final class Payment implements PaymentListener {
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final TransferOrder order;

    Payment(TransferOrder order) {
      this.order = order;
    }

    @Override
    public void onCertified(Certificate certificate) throws IOException {
      if (running == null || strikes(Fault.WALLET_DISK)) {
        throw new IOException("simulated: the certificate was not written");
      }
      persisted.put(OrderNumber.of(order), certificate);
      world.checker().certified(certificate);
      if (batched.contains(order) && strikes(Fault.WALLET_KILL)) {
        count(BatchEvent.SENDER_CRASH);
        kill(); // The rest of this event can neither write nor send.
      }
    }

    @Override
    public void onOutcome(PaymentOutcome outcome) {
      Certificate certificate = persistedFor(order);
      if (outcome instanceof PaymentOutcome.Confirmed) {
        world.checker().promised(order);
        unconfirmed.remove(order);
      } else if (certificate != null && world.changes().lacksHistoryOf(certificate)) {
        unconfirmed.remove(order);
      }
      ended.complete(null);
    }

    @Override
    public void onFailed(Exception cause) {
      if (!(cause instanceof IOException)) {
        abort(
            cause instanceof Invariant.ViolationException broken
                ? broken
                : Invariant.NO_EXCEPTION.violation(name() + ": " + cause, cause));
      }
      ended.complete(null);
    }
  }

  private boolean strikes(Fault fault) {
    return world.has(fault) && world.isInFaultPhase() && SeededRandom.oneIn(20, random);
  }

  /** Ends the run in an event of its own, because the client catches exceptions. */
  private void abort(Invariant.ViolationException violation) {
    world
        .scheduler()
        .after(
            0,
            () -> {
              throw violation;
            });
  }

  @Override
  BiConsumer<Node, byte[]> batchSink() {
    return this::send;
  }

  private void send(Node to, byte[] message) {
    Runnable send = () -> world.network().send(this, to, message);
    switch (BatchMessage.decodeOrNull(message)) {
      case BatchMessage.Transfers batch when batch.size() > 0 -> {
        count(BatchEvent.SENT);
        if (batched.addAll(batch.orders())) {
          batchListeners.forEach(Runnable::run);
        }
      }
      case BatchMessage.Confirmation batch -> {
        List<TransferOrder> orders = world.checker().batches().ordersOf(batch);
        orders.forEach(this::requirePersisted);
        if (!confirmations.add(new Sent(to, batch.requestId()))) {
          count(BatchEvent.ORDERS_RESENT);
        }
        boolean isFirst = confirmedInBatch.addAll(orders);
        if (!stalled.isEmpty()
            || (isFirst && !world.changes().areComplete() && random.nextBoolean())) {
          stalled.add(send);
        }
      }
      case null -> observeSingle(SimulatorMessages.decodeOrNull(message));
      default -> {}
    }
    if (stalled.isEmpty()) {
      send.run();
    }
  }

  private void observeSingle(@Nullable Message request) {
    if (request instanceof ConfirmationRequest(_, Certificate certificate)) {
      requirePersisted(certificate.order());
      if (batched.contains(certificate.order())
          && !confirmedInBatch.contains(certificate.order())) {
        count(BatchEvent.FALLBACK);
      }
    } else if (request instanceof RecertifyRequest again
        && confirmedInBatch.contains(again.certificate().order())) {
      count(BatchEvent.RECERTIFIED);
    }
  }

  private void requirePersisted(Order order) {
    if (persistedFor(order) == null) {
      abort(
          Invariant.PERSISTED_FIRST.violation(
              name()
                  + " confirms "
                  + SimulatorMessages.describe(order)
                  + " without storing its certificate"));
    }
  }

  private void count(BatchEvent event) {
    world.checker().batches().count(event);
  }

  @Override
  public @Nullable Certificate sent(PublicKey payer, long sequenceNumber) {
    return persisted.get(new OrderNumber(payer, sequenceNumber));
  }

  @Override
  public int receivedCount() {
    return 0;
  }

  @Override
  public @Nullable Certificate received(int index) {
    return null;
  }
}

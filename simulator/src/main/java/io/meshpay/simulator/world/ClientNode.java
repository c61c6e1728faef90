package io.meshpay.simulator.world;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.io.IOException;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A machine that submits signed orders without a wallet, in a process that faults can kill. */
abstract sealed class ClientNode implements Node permits BatchSender, OfflinePayer, OfflineTill {
  private static final long PAUSE_MICROS_MIN = TimeUnit.MILLISECONDS.toMicros(1);
  private static final long SUBMISSION_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);

  final SimulatedWorld world;
  final SplittableRandom random;
  private final String name;
  private final int id;
  private Committee committee;
  private @Nullable ClientProcess process;

  ClientNode(SimulatedWorld world, String name, int id) {
    this.world = world;
    this.name = name;
    this.id = id;
    random = world.seededRandom().streamFor(name);
    committee = world.genesis().committee();
  }

  /** Does the next piece of work, or sleeps until there is some. */
  abstract void step(SimulatedThread thread, ClientCalls calls)
      throws IOException, InterruptedException;

  abstract boolean hasFinished();

  /** Discards what the process has not stored. */
  void onKilled() {}

  /** See {@link ClientProcess#ClientProcess}. */
  @Nullable BiConsumer<Node, byte[]> batchSink() {
    return null;
  }

  /** Returns the event loop of the running process. */
  CommitteeFlows flows() {
    return Objects.requireNonNull(process).flows();
  }

  /** Signals that an authority is reachable again. */
  void onReachable(AuthorityHost authority) {
    if (process != null) {
      process.reaches(authority);
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int id() {
    return id;
  }

  void start() {
    process =
        new ClientProcess(world, this, committee, random, this::run, this::onExit, batchSink());
    process.onCommitteeChange(next -> committee = next);
    process.start();
  }

  private void run(SimulatedThread thread, ClientCalls calls)
      throws IOException, InterruptedException {
    while (true) {
      step(thread, calls);
    }
  }

  private void onExit(@Nullable Throwable why) {
    throw why instanceof Invariant.ViolationException broken
        ? broken
        : Invariant.NO_EXCEPTION.violation(name + " has ended: " + why);
  }

  void end() {
    if (process != null) {
      process.end();
      process = null;
    }
  }

  void kill() {
    if (process != null) {
      trace("is killed");
      end();
      onKilled();
      world.scheduler().after(pauseMicros(), this::start);
    }
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (process != null) {
      process.receive(from, message);
    }
  }

  long pauseMicros() {
    return world.pauseMicros(PAUSE_MICROS_MIN, random);
  }

  void trace(String what) {
    world.trace().log(name, what);
  }

  /** Has an order certified and executed, without any of the payer's certificates. */
  PaymentOutcome submit(SimulatedThread thread, TransferOrder order) throws InterruptedException {
    CompletableFuture<PaymentOutcome> outcome = new CompletableFuture<>();
    PaymentListener listener =
        new PaymentListener() {
          @Override
          public void onOutcome(PaymentOutcome ended) {
            outcome.complete(ended);
          }

          @Override
          public void onFailed(Exception cause) {
            outcome.completeExceptionally(cause);
          }
        };
    flows().pay(order, Evidence.NONE, FlowSettings.DEFAULT, listener);
    thread.await(outcome, SUBMISSION_MILLIS_MAX);
    if (world.trace().isEnabled()) {
      trace(
          "submits %s: %s"
              .formatted(
                  SimulatorMessages.describe(order),
                  outcome.resultNow().getClass().getSimpleName()));
    }
    return outcome.resultNow();
  }
}

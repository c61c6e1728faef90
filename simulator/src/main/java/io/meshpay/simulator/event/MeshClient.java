package io.meshpay.simulator.event;

import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.FlowRunner;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.InMemoryLedger.KilledError;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.world.Fault;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The connection of one process to the committee and the gateway, and the place where its threads
 * wait. Its event loop is the production {@link FlowRunner}.
 *
 * <p>Most messages take no time, and are exchanged by the thread that waits for them. That saves a
 * switch of threads, which costs more than the message.
 */
final class MeshClient implements Waiting {
  private static final int SIGNATURES_REMEMBERED = 64;
  private static final int DELAYED_ONE_IN = 6;
  private static final long DELAY_MICROS_MAX = TimeUnit.MILLISECONDS.toMicros(20);
  private static final long LONG_DELAY_MICROS_MAX = TimeUnit.SECONDS.toMicros(8);

  private final EventWorld world;
  private final SplittableRandom random;
  private final IntPredicate reachesAuthority;
  private final FlowRunner runner;
  private final Queue<Runnable> arrived = new ArrayDeque<>();
  private final Set<Runnable> waiters = new LinkedHashSet<>();
  private long wakeAtMicros = Flow.NEVER;
  private boolean isDispatching;
  private boolean isKilled;

  MeshClient(EventWorld world, SplittableRandom random) {
    this(world, random, _ -> true);
  }

  MeshClient(EventWorld world, SplittableRandom random, IntPredicate reachesAuthority) {
    this.reachesAuthority = reachesAuthority;
    this.world = world;
    this.random = random;
    Committee committee = world.mesh.committee();
    CertificateCheck check =
        new CertificateCheck(
            committee, world.signatures.verifier(), new VerifiedSignatures(SIGNATURES_REMEMBERED));
    runner =
        new FlowRunner(
            committee,
            AnswerCheck.of(check),
            new FlowRunner.Setup(world.scheduler::nowMicros, random.nextLong()),
            this::send);
  }

  CommitteeFlows flows() {
    return runner;
  }

  /** Its calls wait without a time-out, because every flow ends by its own deadline. */
  ClientCalls calls(FlowSettings settings) {
    return new ClientCalls(
        runner,
        settings,
        world.scheduler::nowMicros,
        (outcome, _) -> await(outcome, Long.MAX_VALUE),
        ClientCalls.ProgressDisplay.NONE);
  }

  @Override
  public void await(CompletableFuture<?> outcome, long millisMax) {
    dispatch();
    if (!outcome.isDone() && !isKilled) {
      CompletableFuture<?> waiter = outcome.copy();
      Runnable end = () -> waiter.complete(null);
      waiters.add(end);
      world.threads.await(waiter, TimeUnit.MILLISECONDS.toMicros(millisMax));
      waiters.remove(end);
    }
    requireAlive();
  }

  /** Lets other threads run, unless this is the event loop. */
  void pause(long millis) {
    if (!isDispatching) {
      await(new CompletableFuture<>(), millis);
    }
  }

  void requireAlive() {
    if (isKilled) {
      throw new KilledError();
    }
  }

  /** Ends the process. Each of its threads gets a {@link KilledError} at its next step. */
  void kill() {
    isKilled = true;
    waiters.forEach(Runnable::run);
  }

  private void send(int node, DirectBuffer buffer, int length, boolean overStream) {
    boolean isAuthority = node < runner.committee().members().size();
    if (isKilled || (isAuthority && !reachesAuthority.test(node))) {
      return;
    }
    byte[] request = new byte[length];
    buffer.getBytes(0, request);
    if (isAuthority) {
      transmit(() -> world.mesh.call(node, request).forEach(each -> respond(node, each)));
    } else {
      transmit(() ->
          world.gateway.receive(
              EventMesh.decode(request),
              response -> {
                respond(node, SimulatorMessages.encode(response));
                world.scheduler.after(0, this::dispatch);
              }));
    }
  }

  private void respond(int node, byte[] response) {
    transmit(() -> {
      if (!isKilled) {
        runner.onFrame(node, new UnsafeBuffer(response), 0, response.length);
      }
    });
  }

  private void transmit(Runnable arrival) {
    if (world.strikes(Fault.LOSS, 60, random)) {
      return;
    }
    if (!SeededRandom.oneIn(DELAYED_ONE_IN, random)) {
      arrived.add(arrival);
      return;
    }
    boolean isLong = world.strikes(Fault.DELAY, 15, random);
    world.scheduler.after(
        random.nextLong(isLong ? LONG_DELAY_MICROS_MAX : DELAY_MICROS_MAX),
        () -> {
          arrived.add(arrival);
          dispatch();
        });
  }

  private void dispatch() {
    isDispatching = true;
    try {
      for (Runnable next = arrived.poll(); next != null; next = arrived.poll()) {
        next.run();
      }
    } catch (KilledError _) {
      arrived.clear(); // The event loop may write to the ledger, too.
    } finally {
      isDispatching = false;
    }
    long dueMicros = isKilled ? Flow.NEVER : runner.wakeAtMicros();
    if (dueMicros < wakeAtMicros) {
      wakeAtMicros = dueMicros;
      world.scheduler.after(dueMicros - world.scheduler.nowMicros(), () -> onTime(dueMicros));
    }
  }

  private void onTime(long dueMicros) {
    if (!isKilled && wakeAtMicros == dueMicros) {
      wakeAtMicros = Flow.NEVER;
      arrived.add(runner::onTime);
      dispatch();
    }
  }
}

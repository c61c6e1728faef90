package io.meshpay.simulator.world;

import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.FlowRunner;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.SimulatedWalletStorage.KilledError;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client process that hosts a wallet or a gateway. Its event loop is the production
 * {@link FlowRunner}, and one further thread makes blocking calls through {@link ClientCalls}.
 */
final class ClientProcess implements SimulatedThread.Observer {
  private static final int SIGNATURES_REMEMBERED = 64;

  /** The process's main method. */
  @FunctionalInterface
  interface Program {
    void run(SimulatedThread thread, ClientCalls calls) throws Exception;
  }

  private final SimulatedWorld world;
  private final @Nullable BiConsumer<Node, byte[]> batchSink;
  private final Node node;
  private final FlowRunner runner;
  private final SimulatedThread thread;
  private final Consumer<@Nullable Throwable> onExit;
  private long wakeAtMicros = Flow.NEVER;
  private boolean isEnded;

  /**
   * @param committee the contents of the committee file
   * @param onExit receives what the program threw, or null if it returned; not called after {@link
   *     #end}
   * @param batchSink if not null, the process sends batches, and gives all its requests to this
   *     instead of to the network
   */
  ClientProcess(
      SimulatedWorld world,
      Node node,
      Committee committee,
      SplittableRandom random,
      Program program,
      Consumer<@Nullable Throwable> onExit,
      @Nullable BiConsumer<Node, byte[]> batchSink) {
    this.batchSink = batchSink;
    this.world = world;
    this.node = node;
    this.onExit = onExit;

    SignatureVerifier verifier = world.scenario().signatures().verifier();
    CertificateCheck check =
        new CertificateCheck(committee, verifier, new VerifiedSignatures(SIGNATURES_REMEMBERED));
    runner =
        new FlowRunner(
            committee,
            AnswerCheck.of(check),
            new FlowRunner.Setup(world.scheduler()::nowMicros, random.nextLong())
                .withThrift(batchSink == null && random.nextBoolean()),
            new Outlet());
    runner.onCommitteeChange(world.changes()::checkLink);
    thread =
        new SimulatedThread(world.scheduler(), person -> program.run(person, calls(person)), this);
  }

  private ClientCalls calls(SimulatedThread person) {
    return new ClientCalls(
        runner,
        FlowSettings.DEFAULT,
        world.scheduler()::nowMicros,
        person,
        ClientCalls.ProgressDisplay.NONE);
  }

  /** Adds a listener for the committees to which the client follows a link. */
  void onCommitteeChange(Consumer<Committee> listener) {
    runner.onCommitteeChange(listener);
  }

  /** Returns the event loop; only this process may call it. */
  CommitteeFlows flows() {
    return runner;
  }

  void start() {
    thread.start();
  }

  /** Kills the process. */
  void end() {
    isEnded = true;
    thread.end();
  }

  private final class Outlet implements FlowRunner.Outlet {
    @Override
    public void send(int index, DirectBuffer buffer, int length, boolean overStream) {
      if (!isEnded) {
        byte[] message = new byte[length];
        buffer.getBytes(0, message);
        world.checker().onRequest(message);
        Node to = world.topology().nodeAt(runner.committee(), index);
        if (batchSink == null) {
          world.network().send(node, to, message);
        } else {
          batchSink.accept(to, message);
        }
      }
    }

    @Override
    public int batchOrdersMin() {
      return batchSink == null ? Integer.MAX_VALUE : 2;
    }

    @Override
    public void scheduleFlush() {
      world.scheduler().after(0, () -> step(runner::flush));
    }
  }

  /** Delivers a response to the event loop. */
  void receive(Node from, byte[] message) {
    int sender = world.topology().indexOf(runner.committee(), from);
    if (sender >= 0) {
      step(() -> runner.onFrame(sender, new UnsafeBuffer(message), 0, message.length));
    }
  }

  /** Reports that a connection to an authority has been established again. */
  void reaches(AuthorityHost host) {
    int authority = world.topology().indexOf(runner.committee(), host);
    if (authority >= 0) {
      step(() -> runner.onReachable(authority));
    }
  }

  private void step(Runnable event) {
    try {
      event.run();
      planWake();
    } catch (KilledError killed) {
      onExit.accept(killed); // The event loop writes to the wallet's file, too.
    }
  }

  private void planWake() {
    long dueMicros = isEnded ? Flow.NEVER : runner.wakeAtMicros();
    if (dueMicros < wakeAtMicros) {
      wakeAtMicros = dueMicros;
      world.scheduler().after(dueMicros - world.scheduler().nowMicros(), () -> wake(dueMicros));
    }
  }

  private void wake(long dueMicros) {
    if (!isEnded && wakeAtMicros == dueMicros) {
      wakeAtMicros = Flow.NEVER;
      step(runner::onTime);
    }
  }

  @Override
  public void onBlocked() {
    planWake();
  }

  @Override
  public void onExited(@Nullable Throwable why) {
    onExit.accept(why);
  }
}

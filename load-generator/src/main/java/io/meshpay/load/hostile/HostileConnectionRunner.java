package io.meshpay.load.hostile;

import io.meshpay.mesh.security.ClientSession;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.Frames;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a load test's hostile connections (slow readers, churn) and probes until it is closed. They
 * have their own thread, so that they cannot delay a payment in this process.
 */
public final class HostileConnectionRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostileConnectionRunner.class);
  private static final long TURN_MILLIS = 2;
  private static final long REQUEST_ID = 1;

  private final List<ConnectionScenario> scenarios;
  private final LongSupplier nanoClock;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "hostile-connections");

  private HostileConnectionRunner(List<ConnectionScenario> scenarios, LongSupplier nanoClock) {
    this.scenarios = List.copyOf(scenarios);
    this.nanoClock = nanoClock;
    thread.setDaemon(true);
  }

  /**
   * Starts the connections.
   *
   * @param targets used round-robin
   * @param security null if the targets have no mesh key
   * @param account the account to query; an existing one gives the longest responses
   * @return null if the plan is empty
   */
  public static @Nullable HostileConnectionRunner start(
      HostileConnectionPlan plan,
      List<InetSocketAddress> targets,
      @Nullable MeshSecurity security,
      PublicKey account,
      HostileConnectionCounters counts,
      LongSupplier nanoClock) {
    if (plan.isNone()) {
      return null;
    }
    List<ConnectionScenario> scenarios = new ArrayList<>();
    byte[] request = MessageCodec.encode(new AccountInfoRequest(REQUEST_ID, account));
    long now = nanoClock.getAsLong();
    if (plan.slowReaders() > 0) {
      scenarios.add(
          new SlowReaders(
              plan.slowReaders(),
              SlowReaders.acceptedBytesMax(
                  Frames.LENGTH_BYTES
                      + request.length
                      + (security == null ? 0 : ClientSession.OVERHEAD_BYTES_MAX)),
              targets,
              security,
              request,
              counts,
              now));
    }
    if (plan.churnPerSecond() > 0) {
      scenarios.add(
          new ConnectionChurn(
              plan.churnPerSecond(),
              new SplittableRandom(plan.seed()),
              targets,
              request,
              counts,
              now));
    }
    scenarios.add(new NewClientProbe(targets, security, request, counts, now));
    HostileConnectionRunner started = new HostileConnectionRunner(scenarios, nanoClock);
    started.thread.start();
    return started;
  }

  private void run() {
    try {
      while (!ended.await(TURN_MILLIS, TimeUnit.MILLISECONDS)) {
        for (ConnectionScenario scenario : scenarios) {
          turn(scenario);
        }
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } finally {
      scenarios.forEach(scenario -> scenario.end(nanoClock.getAsLong()));
    }
  }

  private void turn(ConnectionScenario scenario) {
    try {
      scenario.turn(nanoClock.getAsLong());
    } catch (IOException localFailure) {
      // No local socket is available. That is not the target's fault, so fewer connections are
      // counted.
      LOG.debug("cannot open a hostile connection", localFailure);
    }
  }

  @Override
  public void close() {
    ended.countDown();
    try {
      thread.join();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}

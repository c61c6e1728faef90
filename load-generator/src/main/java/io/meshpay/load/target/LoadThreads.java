package io.meshpay.load.target;

import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.engine.LoadEngine;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseMonitor;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadRecorder;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The load generator's threads and their connections to a single authority. They run one load phase
 * after another.
 */
public final class LoadThreads implements AutoCloseable {
  /** Long enough for every started payment to complete or time out. */
  private static final long DRAIN_NANOS = 2 * CorpusWorkload.TIMEOUT_NANOS;

  private final List<LoadLoop> loops = new ArrayList<>();

  private final SampledSignatureVerifier samples;
  private final LongSupplier nanoClock;
  private int connections;
  private boolean allowsBatches;

  private LoadThreads(SampledSignatureVerifier samples, LongSupplier nanoClock) {

    this.samples = samples;
    this.nanoClock = nanoClock;
  }

  /**
   * Starts the threads and connects them to an authority of a committee. If the committee lists its
   * machines, each payment goes to the leader of its shard, and each thread's share of the
   * connections is rounded up to a multiple of the machines.
   */
  public static LoadThreads open(
      LoadTransport transport,
      Committee committee,
      @Nullable MeshSecurity security,
      int authority,
      int threads,
      int connections,
      int sideConnections,
      SampledSignatureVerifier samples,
      LongSupplier nanoClock)
      throws IOException, InterruptedException {
    List<Endpoint> machines = committee.machines(authority);
    List<Endpoint> endpoints =
        machines.isEmpty() ? List.of(committee.members().get(authority).endpoint()) : machines;
    List<InetSocketAddress> targets =
        endpoints.stream().map(each -> new InetSocketAddress(each.host(), each.port())).toList();
    LoadThreads opened =
        open(
            transport,
            targets,
            security,
            threads,
            connections,
            sideConnections,
            samples,
            nanoClock);
    if (!machines.isEmpty()) {
      opened.loops.forEach(loop -> loop.routeWithin(committee, authority));
    }
    return opened;
  }

  /**
   * Starts the threads and connects them.
   *
   * @param security null if the target has no mesh key
   * @param connections the total, at least one per thread
   * @param sideConnections extra connections per thread, for side traffic
   */
  public static LoadThreads open(
      LoadTransport transport,
      List<InetSocketAddress> targets,
      @Nullable MeshSecurity security,
      int threads,
      int connections,
      int sideConnections,
      SampledSignatureVerifier samples,
      LongSupplier nanoClock)
      throws IOException, InterruptedException {
    LoadThreads opened = new LoadThreads(samples, nanoClock);
    boolean isOpen = false;
    try {
      for (int i = 0; i < threads; i++) {
        int share = connections / threads + (i < connections % threads ? 1 : 0);
        int rounded = Math.ceilDiv(share, targets.size()) * targets.size();
        opened.loops.add(
            LoadLoop.open(transport, targets, security, rounded, sideConnections, i, nanoClock));
        opened.connections += rounded;
      }
      isOpen = true;
      return opened;
    } finally {
      if (!isOpen) {
        opened.close();
      }
    }
  }

  /** Lets the threads send batches. */
  public void allowBatches() {
    allowsBatches = true;
  }

  public int threads() {
    return loops.size();
  }

  public int connections() {
    return connections;
  }

  /**
   * Runs a load phase, then waits for the payments in flight.
   *
   * @param sideTrafficFactory creates the side traffic of each thread
   * @param listener called once a second during the phase
   */
  public LoadPhaseResult run(
      Corpus corpus,
      AccountProgress accountProgress,
      LoadModel model,
      SideTraffic.Factory sideTrafficFactory,
      long durationNanos,
      LoadSampleListener listener)
      throws InterruptedException {
    long begin = nanoClock.getAsLong() + LoadPhaseMonitor.START_DELAY_NANOS;
    List<LoadPhaseMonitor.ThreadPhase> parts = new ArrayList<>();
    for (int i = 0; i < loops.size(); i++) {
      LoadLoop loop = loops.get(i);
      LoadModel share = model.share(i, loops.size());
      SideTraffic sideTraffic = sideTrafficFactory.create(loop.sideTrafficOutbox());
      LoadRecorder recorder = new LoadRecorder(CorpusWorkload.ROUNDS);
      CorpusWorkload payments =
          new CorpusWorkload(
              corpus,
              accountProgress,
              new CorpusWorkload.Share(i, loops.size()),
              share.inFlightMax(),
              loop,
              allowsBatches ? loop.batchSupport() : null,
              samples,
              sideTraffic,
              recorder,
              work -> new LoadEngine(share, work, recorder, begin, begin + durationNanos));
      payments.engine().interruptWhen(listener::isInterrupted);
      parts.add(
          new LoadPhaseMonitor.ThreadPhase(
              payments.engine(), recorder, loop.run(payments, sideTraffic), loop::execute));
    }
    return new LoadPhaseMonitor(parts, begin, durationNanos, DRAIN_NANOS, nanoClock)
        .await(CorpusWorkload.ROUNDS, listener);
  }

  @Override
  public void close() {
    loops.forEach(LoadLoop::close);
  }
}

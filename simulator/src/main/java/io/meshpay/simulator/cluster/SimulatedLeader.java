package io.meshpay.simulator.cluster;

import io.meshpay.cluster.credit.CreditRequest;
import io.meshpay.cluster.credit.ShardCredits;
import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SteppedPipeline;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The services of one leadership: the receiver for clients, and the credits. */
final class SimulatedLeader {
  private static final long WAKE_MICROS_MAX = 500;
  private static final long CALL_TIMEOUT_MICROS = 40_000;

  private final SimulatedCluster cluster;
  private final SimulatedReplica replica;
  private final ReplicaProcess process;
  private final SplittableRandom random;
  private final FrameReceiver receiver;

  /** Null if the authority has only one shard. */
  private final @Nullable ShardCredits credits;

  private long pollAtMicros = Long.MAX_VALUE;
  private boolean isClosed;

  SimulatedLeader(
      SimulatedCluster cluster,
      SimulatedReplica replica,
      ReplicaProcess process,
      SteppedPipeline opened,
      ReplicatedFiles files,
      SplittableRandom random) {
    this.cluster = cluster;
    this.replica = replica;
    this.process = process;
    this.random = random;
    Pipeline pipeline = opened.pipeline();
    pipeline.setVoting(process.mayVote());
    pipeline.setWithdrawing(true);
    FrameReceiver ungated = pipeline.receiver(Map.of());
    if (cluster.map().shards() == 1) {
      credits = null;
      receiver = ungated;
      return;
    }
    credits =
        new ShardCredits(
            pipeline,
            opened.ledger(),
            opened.journal(),
            cluster.creditLimits(),
            new ShardCredits.Ports(
                replica.storage()::openReader, files, this::call, this::wake, this::onDataLoss),
            nowNanos());
    receiver = credits.gate(ungated);
    pipeline.onDurable(this::wake);
    wake();
  }

  private long nowNanos() {
    return TimeUnit.MICROSECONDS.toNanos(cluster.scheduler().nowMicros());
  }

  private void onDataLoss(String evidence) {
    cluster.fail(Invariant.NOTHING_FORGOTTEN.violation(evidence));
  }

  private void wake() {
    pollAfter(random.nextLong(WAKE_MICROS_MAX));
  }

  private void pollAfter(long micros) {
    long atMicros = cluster.scheduler().nowMicros() + micros;
    if (atMicros < pollAtMicros) {
      pollAtMicros = atMicros;
      process.after(micros, () -> poll(atMicros));
    }
  }

  private void poll(long atMicros) throws IOException {
    if (!isClosed && atMicros == pollAtMicros) {
      pollAtMicros = Long.MAX_VALUE;
      long delayNanos = Objects.requireNonNull(credits).poll(nowNanos());
      pollAfter(TimeUnit.NANOSECONDS.toMicros(delayNanos) + 1);
    }
  }

  /** Calls a replica of another shard, which may be a deposed leader. */
  private CompletableFuture<byte[]> call(int destination, byte[] bytes) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    CreditRequest request = CreditRequest.parse(bytes, cluster.map().shards());
    SimulatedReplica target = cluster.pickLeader(destination, random);
    if (cluster.trace().isEnabled()) {
      cluster.trace().log(replica.name(), "-> " + target.name() + " credits: " + request.credits());
    }
    cluster.network().send(() -> receive(target, request, result));
    process.after(CALL_TIMEOUT_MICROS, () -> result.cancel(false));
    return result;
  }

  private void receive(
      SimulatedReplica target, CreditRequest request, CompletableFuture<byte[]> result) {
    BiConsumer<byte @Nullable [], @Nullable Throwable> respond =
        (response, _) ->
            cluster
                .network()
                .send(
                    () -> {
                      var _ = response == null ? result.cancel(false) : result.complete(response);
                    });
    SimulatedLeader leader = SimulatedCluster.leadershipOf(target);
    if (leader == null) {
      respond.accept(null, null);
    } else {
      leader.process.run(
          () -> {
            var _ = Objects.requireNonNull(leader.credits).receive(request).whenComplete(respond);
          });
    }
  }

  /** Serves a client's request. The checker sees every response as it leaves the process. */
  void serve(ClientRequest request, Consumer<Message.Response> client) {
    byte[] frame = request.frame();
    Link link = new ResponseLink(cluster.checker().onRequest(request), client);
    process.run(() -> receiver.onFrame(link, new UnsafeBuffer(frame), 0, frame.length));
  }

  void close() throws IOException {
    isClosed = true;
    if (credits != null) {
      credits.close();
    }
  }

  private final class ResponseLink implements Link {
    private final ClusterChecker.ResponseCheck check;
    private final Consumer<Message.Response> client;
    private boolean isAnswered;
    private boolean isCompleted;

    ResponseLink(ClusterChecker.ResponseCheck check, Consumer<Message.Response> client) {
      this.check = check;
      this.client = client;
    }

    @Override
    public int messageBytesMax() {
      return cluster.pipelineLimits().messageBytesMax();
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      isAnswered = true;
      byte[] bytes = new byte[length];
      buffer.getBytes(offset, bytes);
      if (cluster.trace().isEnabled()) {
        cluster.trace().log(replica.name(), SimulatorMessages.describe(bytes));
      }
      Message.Response response = SimulatorMessages.response(bytes);
      if (!(response instanceof ErrorMessage) && process.opened() != null) {
        process.run(process::showJournal);
      }
      check.accept(replica.name(), response);
      cluster.network().send(() -> client.accept(response));
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {
      if (isCompleted || frames != 1) {
        throw Invariant.NO_EXCEPTION.violation(replica.name() + " completes a frame twice");
      }
      if (!isAnswered) {
        throw Invariant.LIVENESS.violation(
            replica.name() + " completes a request without a response");
      }
      isCompleted = true;
    }
  }
}

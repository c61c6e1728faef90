package io.meshpay.simulator.cluster;

import io.meshpay.cluster.route.BatchRouting;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.BatchEvent;
import io.meshpay.simulator.invariant.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Plays a {@link PayerScript} or a {@link BatchScript}, sending each attempt to any replica that
 * claims to lead.
 */
final class ClusterClient {
  private static final long PAUSE_MICROS_MAX = 15_000;
  private static final long RETRY_MICROS_MIN = 4_000;
  private static final long RETRY_MICROS_MAX = 300_000;

  private final SimulatedCluster cluster;
  private final ClusterFaults faults;
  private final String name;
  private final SplittableRandom random;
  private final Deque<List<ScriptedRequest>> rounds;
  private final List<ScriptedRequest> unanswered = new ArrayList<>();

  ClusterClient(
      SimulatedCluster cluster,
      ClusterFaults faults,
      String name,
      List<List<ScriptedRequest>> rounds,
      SplittableRandom random) {
    this.cluster = cluster;
    this.faults = faults;
    this.name = name;
    this.rounds = new ArrayDeque<>(rounds);
    this.random = random;
  }

  boolean isDone() {
    return rounds.isEmpty() && unanswered.isEmpty();
  }

  /** Gives up, because the epoch has ended. */
  void stop() {
    rounds.clear();
    unanswered.clear();
  }

  /** Describes what an unfinished client waits for. */
  String describeWait() {
    return name
        + " waits for an answer to "
        + unanswered.stream().map(request -> SimulatorMessages.describe(request.frame())).toList();
  }

  void startNextRound() {
    if (!rounds.isEmpty()) {
      unanswered.addAll(rounds.removeFirst());
      long pauseMicros = random.nextLong(PAUSE_MICROS_MAX);
      for (ScriptedRequest request : unanswered) {
        cluster.scheduler().after(pauseMicros, () -> attempt(request, RETRY_MICROS_MIN));
      }
    }
  }

  private void attempt(ScriptedRequest request, long retryMicros) {
    if (!unanswered.contains(request)) {
      return;
    }
    SimulatedReplica target = cluster.pickLeader(shardOf(request), random);
    if (cluster.trace().isEnabled()) {
      cluster
          .trace()
          .log(name, "-> " + target.name() + " " + SimulatorMessages.describe(request.frame()));
    }
    cluster.network().send(() -> arrive(target, request));
    cluster
        .scheduler()
        .after(
            retryMicros + random.nextLong(retryMicros),
            () -> attempt(request, Math.min(retryMicros * 3 / 2, RETRY_MICROS_MAX)));
  }

  private int shardOf(ScriptedRequest request) {
    return cluster.map().shardOf(request.parts().getFirst().account());
  }

  private void arrive(SimulatedReplica target, ScriptedRequest request) {
    SimulatedLeader leader = SimulatedCluster.leadershipOf(target);
    if (leader == null) {
      return;
    }
    ErrorMessage refusal = request instanceof BatchRequest batch ? route(target, batch) : null;
    if (refusal == null) {
      leader.serve(request, answer -> onAnswer(request, answer, false));
    } else {
      cluster.trace().log(target.name(), "declines a batch: " + refusal.code());
      cluster.network().send(() -> onAnswer(request, ClusterAnswer.of(request, refusal), true));
    }
  }

  /** Returns the refusal by the target's router, or null if the target's shard serves the batch. */
  private @Nullable ErrorMessage route(SimulatedReplica target, BatchRequest batch) {
    int ordersMax = target.isFinalized() ? BatchShape.ORDERS_MAX : 0;
    int route =
        BatchRouting.route(
            cluster.map(), ordersMax, new UnsafeBuffer(batch.frame()), 0, batch.frame().length);
    ErrorMessage refusal =
        route == target.shard()
            ? null
            : new ErrorMessage(
                0, BatchRouting.refusal(route), 0, BatchRouting.detail(cluster.map(), route));
    cluster.checker().batches().onRouted(target, batch, refusal);
    return refusal;
  }

  private void onAnswer(ScriptedRequest request, ClusterAnswer answer, boolean isFromRouter) {
    if (!unanswered.contains(request)) {
      return;
    }
    List<? extends ScriptedRequest> instead =
        request instanceof BatchRequest batch
            ? fallBack(batch, answer.error(), isFromRouter)
            : List.of();
    if (instead.isEmpty() && !isFinal(request, answer)) {
      if (!crowdsItselfOut(request, answer)) {
        return;
      }
      instead = request.parts();
    }
    unanswered.remove(request);
    unanswered.addAll(instead);
    instead.forEach(next -> attempt(next, RETRY_MICROS_MIN));
    if (request instanceof BatchRequest batch && !batch.isConfirmation() && answer.isSigned()) {
      faults.onBatchVotes(shardOf(batch));
    }
    if (unanswered.isEmpty()) {
      startNextRound();
    }
  }

  /**
   * A shard asks another about one payee for each payer and sequence number. Repeating an order
   * that is refused for good, which no real client does, would starve its payer's conflicting
   * order.
   */
  private static boolean crowdsItselfOut(ScriptedRequest request, ClusterAnswer answer) {
    List<ClientRequest> parts = request.parts();
    return parts.stream().map(ClientRequest::account).distinct().count() < parts.size()
        && answer.parts().stream()
            .anyMatch(
                each -> each instanceof ErrorMessage e && e.code() == ErrorCode.ACCOUNTS_FULL);
  }

  /** Returns the requests that replace a declined batch, if any. */
  private List<? extends ScriptedRequest> fallBack(
      BatchRequest batch, @Nullable ErrorMessage error, boolean isFromRouter) {
    if (error == null || batch.isMixed(cluster.map())) {
      return List.of();
    }
    if (error.code() == ErrorCode.MISSING_PREDECESSOR && batch.omitsOrders()) {
      cluster.checker().batches().count(BatchEvent.ORDERS_RESENT);
      return List.of(batch.withOrders(true));
    }
    // Only the router may decline, because no batch exceeds the limit of a pipeline.
    return error.code() == ErrorCode.UNSUPPORTED && isFromRouter ? batch.parts() : List.of();
  }

  /** Returns false if the request must be repeated, which a batch is as a whole. */
  private boolean isFinal(ScriptedRequest request, ClusterAnswer answer) {
    boolean isFinal = true;
    for (int i = 0; i < answer.parts().size(); i++) {
      if (answer.parts().get(i) instanceof ErrorMessage refusal) {
        ClientRequest part = request.parts().get(i);
        if (refusal.code() == ErrorCode.OVERLOADED || refusal.code() == ErrorCode.NOT_VOTING) {
          isFinal = false;
        } else if (!part.isInvalid() && !isExpected(part, refusal.code())) {
          throw Invariant.LIVENESS.violation(
              "%s gets %s for %s"
                  .formatted(name, refusal.code(), SimulatorMessages.describe(part.frame())));
        }
      }
    }
    return isFinal;
  }

  private boolean isExpected(ClientRequest request, ErrorCode code) {
    if (request.isExecution()) {
      return request.mayConflict() && code == ErrorCode.UNKNOWN_WITHDRAWAL;
    }
    return (request.mayConflict() && code == ErrorCode.CONFLICTING_ORDER)
        || (cluster.mayBeFull() && code == ErrorCode.ACCOUNTS_FULL)
        || code == ErrorCode.INSUFFICIENT_BALANCE;
  }
}

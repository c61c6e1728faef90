package io.meshpay.simulator.cluster;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/** Plays a {@link PayerScript}, sending each attempt to any replica that claims to lead. */
final class ClusterClient {
  private static final long PAUSE_MICROS_MAX = 15_000;
  private static final long RETRY_MICROS_MIN = 4_000;
  private static final long RETRY_MICROS_MAX = 300_000;

  private final SimulatedCluster cluster;
  private final String name;
  private final SplittableRandom random;
  private final Deque<List<ClientRequest>> rounds;
  private final List<ClientRequest> unanswered = new ArrayList<>();

  ClusterClient(
      SimulatedCluster cluster,
      String name,
      List<List<ClientRequest>> rounds,
      SplittableRandom random) {
    this.cluster = cluster;
    this.name = name;
    this.rounds = new ArrayDeque<>(rounds);
    this.random = random;
  }

  boolean isDone() {
    return rounds.isEmpty() && unanswered.isEmpty();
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
      for (ClientRequest request : unanswered) {
        cluster.scheduler().after(pauseMicros, () -> attempt(request, RETRY_MICROS_MIN));
      }
    }
  }

  private void attempt(ClientRequest request, long retryMicros) {
    if (!unanswered.contains(request)) {
      return;
    }
    SimulatedReplica target = cluster.pickLeader(cluster.map().shardOf(request.account()), random);
    if (cluster.trace().isEnabled()) {
      cluster
          .trace()
          .log(name, "-> " + target.name() + " " + SimulatorMessages.describe(request.frame()));
    }
    cluster
        .network()
        .send(
            () -> {
              SimulatedLeader leader = SimulatedCluster.leadershipOf(target);
              if (leader != null) {
                leader.serve(request, response -> onResponse(request, response));
              }
            });
    cluster
        .scheduler()
        .after(
            retryMicros + random.nextLong(retryMicros),
            () -> attempt(request, Math.min(retryMicros * 3 / 2, RETRY_MICROS_MAX)));
  }

  private void onResponse(ClientRequest request, Message.Response response) {
    if (!unanswered.contains(request)) {
      return;
    }
    if (response instanceof ErrorMessage refusal) {
      if (refusal.code() == ErrorCode.OVERLOADED || refusal.code() == ErrorCode.NOT_VOTING) {
        return;
      }
      if (!isExpected(request, refusal.code())) {
        throw Invariant.LIVENESS.violation(
            "%s gets %s for %s"
                .formatted(name, refusal.code(), SimulatorMessages.describe(request.frame())));
      }
    }
    unanswered.remove(request);
    if (unanswered.isEmpty()) {
      startNextRound();
    }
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

package io.meshpay.cluster.credit;

import io.meshpay.cluster.shard.Shards;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;

/**
 * A relay's calls, of which each destination has one in flight. A paused or partitioned leader
 * never answers, and waiting for the timeout would hold acknowledgements long after its successor
 * was elected. Repeating a credit is safe. The relay's thread checks the calls as it polls, which
 * is cheaper than a timer for each. Not thread-safe.
 */
final class PendingCalls {
  /** A leader that answers later than this has probably been replaced. */
  static final long TIMEOUT_MILLIS = 2_000;

  /** The machine of a call that does not leave this process. */
  static final int LOCAL = Integer.MIN_VALUE;

  private record Call(
      int shard, int machine, long startedNanos, CompletableFuture<byte[]> result) {}

  private final IntUnaryOperator leaderOf;
  private final List<Call> calls = new ArrayList<>();

  PendingCalls(IntUnaryOperator leaderOf) {
    this.leaderOf = leaderOf;
  }

  /** Tracks a call to a shard's leader, and returns its result. */
  CompletableFuture<byte[]> add(
      int shard, int machine, long nowNanos, CompletableFuture<byte[]> result) {
    calls.add(new Call(shard, machine, nowNanos, result));
    return result;
  }

  /**
   * Fails the calls that have timed out or whose shard has a new leader, and returns whether any
   * call remains.
   */
  boolean failAbandoned(long nowNanos) {
    for (Call call : calls) {
      if (nowNanos - call.startedNanos() >= TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS)) {
        fail(call, "did not answer in time");
      } else if (call.machine() != LOCAL) {
        int leader = leaderOf.applyAsInt(call.shard());
        if (leader != Shards.NO_LEADER && leader != call.machine()) {
          fail(call, "has a new leader");
        }
      }
    }
    calls.removeIf(call -> call.result().isDone());
    return !calls.isEmpty();
  }

  private static void fail(Call call, String reason) {
    call.result().completeExceptionally(new IOException("shard " + call.shard() + " " + reason));
  }
}

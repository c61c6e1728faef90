package io.meshpay.cluster.credit;

import io.meshpay.cluster.shard.Shards;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntUnaryOperator;

/**
 * A relay's calls to other machines, of which each destination has one in flight. A paused or
 * partitioned leader never answers, and waiting for the timeout would hold acknowledgements long
 * after its successor was elected. Repeating a credit is safe. Thread-safe.
 */
final class RemoteCalls {
  private record Call(int shard, int machine, CompletableFuture<byte[]> result) {}

  private final IntUnaryOperator leaderOf;
  private final Queue<Call> calls = new ConcurrentLinkedQueue<>();

  RemoteCalls(IntUnaryOperator leaderOf) {
    this.leaderOf = leaderOf;
  }

  /** Tracks a call to a shard's leader, and returns its result. */
  CompletableFuture<byte[]> add(int shard, int machine, CompletableFuture<byte[]> result) {
    calls.add(new Call(shard, machine, result));
    return result;
  }

  /** Fails the calls to shards that have a new leader, and returns whether any call remains. */
  boolean failSuperseded() {
    for (Call call : calls) {
      int leader = leaderOf.applyAsInt(call.shard());
      if (leader != Shards.NO_LEADER && leader != call.machine()) {
        call.result()
            .completeExceptionally(new IOException("shard " + call.shard() + " has a new leader"));
      }
    }
    calls.removeIf(call -> call.result().isDone());
    return !calls.isEmpty();
  }
}

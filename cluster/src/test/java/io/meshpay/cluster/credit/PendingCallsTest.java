package io.meshpay.cluster.credit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.shard.Shards;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PendingCallsTest {
  @Test
  void aCallFailsOnlyOnceItsShardHasAnotherLeader() {
    int[] leaders = {1, 1};
    PendingCalls calls = new PendingCalls(shard -> leaders[shard]);
    CompletableFuture<byte[]> first = calls.add(0, 1, 0, new CompletableFuture<>());
    CompletableFuture<byte[]> second = calls.add(1, 1, 0, new CompletableFuture<>());

    leaders[0] = Shards.NO_LEADER;
    assertTrue(calls.failAbandoned(0));
    assertFalse(first.isDone());

    leaders[0] = 2;
    assertTrue(calls.failAbandoned(0));
    assertTrue(first.isCompletedExceptionally());
    assertFalse(second.isDone());

    second.complete(new byte[0]);
    assertFalse(calls.failAbandoned(0));
  }

  @Test
  void aLocalCallFailsOnlyAtItsTimeout() {
    PendingCalls calls = new PendingCalls(_ -> 1);
    CompletableFuture<byte[]> call = calls.add(0, PendingCalls.LOCAL, 5, new CompletableFuture<>());
    long dueNanos = 5 + TimeUnit.MILLISECONDS.toNanos(PendingCalls.TIMEOUT_MILLIS);

    assertTrue(calls.failAbandoned(dueNanos - 1));
    assertFalse(call.isDone());

    assertFalse(calls.failAbandoned(dueNanos));
    assertTrue(call.isCompletedExceptionally());
  }
}

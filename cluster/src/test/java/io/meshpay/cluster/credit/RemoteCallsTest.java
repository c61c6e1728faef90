package io.meshpay.cluster.credit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.shard.Shards;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RemoteCallsTest {
  @Test
  void aCallFailsOnlyOnceItsShardHasAnotherLeader() {
    int[] leaders = {1, 1};
    RemoteCalls calls = new RemoteCalls(shard -> leaders[shard]);
    CompletableFuture<byte[]> first = calls.add(0, 1, new CompletableFuture<>());
    CompletableFuture<byte[]> second = calls.add(1, 1, new CompletableFuture<>());

    leaders[0] = Shards.NO_LEADER;
    assertTrue(calls.failSuperseded());
    assertFalse(first.isDone());

    leaders[0] = 2;
    assertTrue(calls.failSuperseded());
    assertTrue(first.isCompletedExceptionally());
    assertFalse(second.isDone());

    second.complete(new byte[0]);
    assertFalse(calls.failSuperseded());
  }
}

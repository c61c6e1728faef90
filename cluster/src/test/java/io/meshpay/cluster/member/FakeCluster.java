package io.meshpay.cluster.member;

import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Handler;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Machines in which machine k leads shard k, and one {@link LedgerService} answers for all. */
final class FakeCluster implements Shards, MachineCalls {
  final LedgerService service = new LedgerService();
  final LedgerClient client = new LedgerClient(this, this);
  final Set<Integer> down = new HashSet<>();
  private final ShardMap map;

  FakeCluster(int shards) {
    map = ShardMap.of(TestCommittee.of(1).committee(), shards);
  }

  @Override
  public ShardMap map() {
    return map;
  }

  @Override
  public int self() {
    return 0;
  }

  @Override
  public int leaderOf(int shard) {
    return shard;
  }

  @Override
  public @Nullable ShardLeader local(int shard) {
    return null;
  }

  @Override
  public void serve(Service name, Handler handler) {
    throw new AssertionError("tests add their operations to the service");
  }

  @Override
  public CompletableFuture<byte[]> call(
      int machine, Service name, byte[] request, long timeoutMillis) {
    return down.contains(machine)
        ? CompletableFuture.failedFuture(new IOException("machine " + machine + " is down"))
        : service.handle(request);
  }
}

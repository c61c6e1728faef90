package io.meshpay.cluster.replica;

import io.meshpay.cluster.shard.LeaderService;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import java.util.List;

/** One leadership of a shard, with the services that run for it. */
final class ServedLeadership {
  private static final long STOP_MILLIS = 10_000;

  private final ShardLeader leader;
  private final ShutdownSteps services = new ShutdownSteps();

  private ServedLeadership(ShardLeader leader) {
    this.leader = leader;
  }

  /** Starts the services in order. If one fails, those before it are stopped. */
  static ServedLeadership start(ShardLeader leader, List<LeaderService> services)
      throws OperatorException, InterruptedException {
    ServedLeadership leadership = new ServedLeadership(leader);
    try {
      for (LeaderService service : services) {
        AutoCloseable running = service.start(leader);
        leadership.services.add("a service of shard " + leader.shard(), _ -> running.close());
      }
      return leadership;
    } catch (OperatorException | InterruptedException | RuntimeException failure) {
      leadership.stop();
      throw failure;
    }
  }

  ShardLeader leader() {
    return leader;
  }

  void stop() {
    leader.pipeline().setVoting(false);
    var _ = services.close(STOP_MILLIS);
  }
}

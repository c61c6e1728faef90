package io.meshpay.cluster.shard;

import io.meshpay.node.run.OperatorException;

/** Work that runs wherever a shard's leader is. Called on a thread that may block briefly. */
public interface LeaderService {
  /**
   * Starts the work for one leadership, before the leader receives requests.
   *
   * @return stops the work; it is closed when the leadership ends, before the pipeline is
   */
  AutoCloseable start(ShardLeader leader) throws OperatorException, InterruptedException;
}

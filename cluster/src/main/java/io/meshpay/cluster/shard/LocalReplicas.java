package io.meshpay.cluster.shard;

import io.meshpay.node.run.OperatorException;

/** Operations on all replicas of this machine, whether they lead or follow. Thread-safe. */
public interface LocalReplicas {
  /**
   * Disables voting on this machine permanently, because the member's data is an older copy. It
   * also applies to pipelines that are opened later, and after a restart.
   *
   * @param reason the evidence
   */
  void revokeVoting(String reason);

  /** Makes earlier copies of this machine's data unusable. It blocks for an fsync. */
  void renewDataId() throws OperatorException;
}

package io.meshpay.cluster.admin;

/** What a replica is doing. The ordinal is sent on the wire, so add new roles at the end. */
public enum ReplicaRole {
  /** Loading its data. */
  STARTING,
  /** Copying the shard from another machine. */
  COPYING,
  /** It has the data, and waits to be added to the shard's group in place of a lost replica. */
  JOINING,
  FOLLOWER,
  LEADER,
  /** Reloading its ledger, which was ahead of the log when the replica lost its leadership. */
  REBUILDING,
  /** Out of service until the machine is repaired and restarted. */
  FAILED;

  /** Returns whether the replica counts towards its shard's redundancy. */
  public boolean isInService() {
    return this == FOLLOWER || this == LEADER;
  }
}

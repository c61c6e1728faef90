package io.meshpay.cluster.machine;

import io.meshpay.authority.Authority;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.cluster.shard.LocalReplicas;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether the leaders on this machine may vote. Thread-safe. */
final class ReplicaGuard implements LocalReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(Authority.class);

  private final MachineStorage storage;
  private final MachineShards shards;
  private volatile String revocation;
  private volatile boolean isInformed;
  private volatile boolean isHalted;

  ReplicaGuard(MachineStorage storage, MachineShards shards) throws IOException {
    this.storage = storage;
    this.shards = shards;
    revocation = storage.readRevocation();
  }

  boolean mayVote() {
    return isInformed && !isHalted && revocation.isEmpty();
  }

  /** Returns why voting is disabled permanently and what to do, or an empty string. */
  String revocation() {
    return revocation.isEmpty()
        ? ""
        : ServiceState.lostDataReason(revocation, storage.config().name());
  }

  /** Allows voting, because the other members have had the chance to show a loss of data. */
  void onInformed() {
    isInformed = true;
    shards.replicas().forEach(Replica::wake);
  }

  /** Stops voting at once, after a bug or a hardware failure. */
  void halt() {
    isHalted = true;
    shards.replicas().forEach(Replica::stopVoting);
  }

  @Override
  public synchronized void revokeVoting(String reason) {
    if (!revocation.isEmpty()) {
      return;
    }
    revocation = reason;
    shards.replicas().forEach(Replica::stopVoting);
    LOG.error(
        "{} must not vote: {}. See \"When an authority's data is lost\" in docs/recovery.md",
        storage.config().name(),
        reason);
    try {
      storage.writeRevocation(reason);
    } catch (IOException e) {
      LOG.error(
          "cannot record that voting is disabled; create a file named revoked in {} before the next"
              + " start: {}",
          storage.config().data(),
          FailureText.describe(e));
    }
  }

  @Override
  public void renewDataId() throws OperatorException {
    storage.renewDataId();
  }
}

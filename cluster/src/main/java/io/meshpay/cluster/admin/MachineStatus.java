package io.meshpay.cluster.admin;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.value.Digest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response of the STATUS service. An operator's request is empty.
 *
 * @param peerId the machine's Raft peer id, which changes when the machine is replaced
 * @param version the machine's MeshPay version
 * @param state the name of its {@link io.meshpay.authority.state.AuthorityState}
 * @param reason why it is not voting; empty while it is
 */
public record MachineStatus(
    String name,
    String peerId,
    String version,
    long epoch,
    Digest committeeId,
    int shards,
    String state,
    String reason,
    List<ReplicaStatus> replicas) {
  private static final int REPLICAS_MAX = 64;

  /** Returns the machine's replica of a shard, or null if it has none. */
  public @Nullable ReplicaStatus replica(int shard) {
    for (ReplicaStatus replica : replicas) {
      if (replica.shard() == shard) {
        return replica;
      }
    }
    return null;
  }

  public byte[] toBytes() {
    return new FieldWriter()
        .text(name)
        .text(peerId)
        .text(version)
        .i64(epoch)
        .fixed(committeeId)
        .i32(shards)
        .text(state)
        .remark(reason)
        .list(replicas, ReplicaStatus::write)
        .toBytes();
  }

  public static MachineStatus parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(
        bytes,
        "machine status",
        in ->
            new MachineStatus(
                in.text(),
                in.text(),
                in.text(),
                in.i64(),
                in.digest(),
                in.i32(),
                in.text(),
                in.text(),
                in.list(REPLICAS_MAX, ReplicaStatus::read)));
  }
}

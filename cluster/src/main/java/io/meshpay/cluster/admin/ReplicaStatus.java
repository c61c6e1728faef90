package io.meshpay.cluster.admin;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import java.util.List;

/**
 * One replica's own view of itself and its shard.
 *
 * @param leader the index of the machine that it believes to lead the shard, or -1
 * @param term its Raft term
 * @param position the last durable position of its journal; the difference from the leader's is its
 *     lag
 * @param peers the Raft peer ids of the shard's group, or an empty list if they are unknown
 * @param problem what is wrong with the replica; empty if it is healthy
 */
public record ReplicaStatus(
    int shard,
    ReplicaRole role,
    int leader,
    long term,
    long position,
    List<String> peers,
    String problem) {
  /** Begins the only problem that leaves a replica fit to lead. The format has no flag for it. */
  public static final String INCOMPLETE_ARCHIVE = "its archive is incomplete: ";

  private static final int PEERS_MAX = 16;

  /** Returns whether the problem is a reason for another replica to lead. */
  public boolean isImpaired() {
    return !problem.isEmpty() && !problem.startsWith(INCOMPLETE_ARCHIVE);
  }

  void write(FieldWriter out) {
    out.i32(shard).u8(role.ordinal()).i32(leader + 1).i64(term).i64(position);
    out.list(peers, (peer, each) -> each.text(peer)).remark(problem);
  }

  static ReplicaStatus read(FieldReader in) {
    return new ReplicaStatus(
        in.i32(),
        in.oneOf(ReplicaRole.values()),
        in.i32() - 1,
        in.i64(),
        in.i64(),
        in.list(PEERS_MAX, FieldReader::text),
        in.text());
  }
}

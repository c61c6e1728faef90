package io.meshpay.cluster.admin;

import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import java.util.List;

/**
 * The response of the SUMMARY service: what must be equal on the machines of a cluster.
 *
 * @param raftAddresses those of all machines, from this machine's cluster file
 */
public record MachineSummary(List<String> raftAddresses, List<Shard> shards) {
  private static final int SHARDS_MAX = 64;

  /**
   * One replica.
   *
   * @param hasConflict whether it has stopped because the shard's replicas contradict each other
   */
  public record Shard(int shard, JournalRoots roots, boolean hasConflict) {}

  public byte[] toBytes() {
    return new FieldWriter()
        .list(raftAddresses, (address, out) -> out.text(address))
        .list(
            shards,
            (each, out) -> each.roots().write(out.i32(each.shard()).flag(each.hasConflict())))
        .toBytes();
  }

  public static MachineSummary parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(
        bytes,
        "machine summary",
        in ->
            new MachineSummary(
                in.list(ClusterFile.MACHINES_MAX, FieldReader::text),
                in.list(SHARDS_MAX, MachineSummary::readShard)));
  }

  private static Shard readShard(FieldReader in) {
    int shard = in.i32();
    boolean hasConflict = in.flag();
    return new Shard(shard, JournalRoots.read(in), hasConflict);
  }
}

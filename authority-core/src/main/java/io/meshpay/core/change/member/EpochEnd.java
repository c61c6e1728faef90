package io.meshpay.core.change.member;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where each shard's journal ended in an epoch whose whole history the cluster has. A replica that
 * was behind when its machine moved on is shorter, and must not be served as that history.
 *
 * @param positions by shard
 */
public record EpochEnd(List<Long> positions) {
  private static final String FILE = "end";

  public EpochEnd {
    positions = List.copyOf(positions);
  }

  public static EpochEnd of(ShardHeads heads) {
    return new EpochEnd(heads.heads().stream().map(TreeHead::treeSize).toList());
  }

  /** Returns null if the epoch is incomplete, has not ended, or ended on a single machine. */
  public static @Nullable EpochEnd read(ReadableDisk epochFolder) throws IOException {
    return ChangeFiles.readDocument(epochFolder, FILE, EpochEnd::parse);
  }

  public void save(Disk epochFolder) throws IOException {
    FieldWriter out = new FieldWriter();
    write(out);
    ChangeFiles.writeDocument(ChangeStorage.of(epochFolder), FILE, out);
  }

  public static EpochEnd parse(FieldReader in) {
    return new EpochEnd(in.list(ShardMap.SHARDS_MAX, FieldReader::i64));
  }

  public void write(FieldWriter out) {
    out.list(positions, (position, to) -> to.i64(position));
  }
}

package io.meshpay.core.change.member;

import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tree heads of all shards at a moment when no credit is in flight. A report has room for one
 * head, so a sharded member reports a commitment to this list, and keeps the list in shard 0's
 * replicated files for audits.
 *
 * @param heads by shard
 */
public record ShardHeads(List<TreeHead> heads) {
  private static final byte[] MAGIC = "MeshPay shard heads1".getBytes(StandardCharsets.US_ASCII);

  public ShardHeads {
    heads = List.copyOf(heads);
    FieldReader.require(!heads.isEmpty(), "it has no shards");
  }

  /** Returns the head for the member's report. With one shard, that is the journal's own head. */
  public TreeHead combined() {
    if (heads.size() == 1) {
      return heads.getFirst();
    }
    FieldWriter hashed = new FieldWriter().raw(MAGIC);
    long size = 0;
    long timestampMicros = 0;
    for (TreeHead head : heads) {
      hashed.i64(head.treeSize()).fixed(head.root());
      size = Math.addExact(size, head.treeSize());
      timestampMicros = Math.max(timestampMicros, head.timestampMicros());
    }
    return new TreeHead(size, timestampMicros, BlobId.sha256(hashed.toBytes()));
  }

  /**
   * Returns the heads to which a reported head commits, or null if they are not stored.
   *
   * @param files the replicated files of shard 0
   * @throws IOException if the file is damaged or has other heads
   */
  public static @Nullable ShardHeads find(ReadableDisk files, long epoch, TreeHead reported)
      throws IOException {
    String name = name(epoch, reported);
    ShardHeads found = ChangeFiles.readDocument(files, name, ShardHeads::read);
    if (found != null
        && !(found.combined().root().equals(reported.root())
            && found.combined().treeSize() == reported.treeSize())) {
      throw new IOException("committee change file " + name + " does not match the reported head");
    }
    return found;
  }

  /** Stores the heads for {@link #find}. */
  public void save(ChangeStorage files, long epoch) throws IOException {
    FieldWriter out = new FieldWriter().list(heads, (head, to) -> to.raw(head.toBytes()));
    ChangeFiles.writeDocument(files, name(epoch, combined()), out);
  }

  private static String name(long epoch, TreeHead combined) {
    return ChangeFiles.name(epoch, "heads-" + combined.root().toHex());
  }

  public static ShardHeads read(FieldReader in) {
    return new ShardHeads(in.list(ShardMap.SHARDS_MAX, ShardHeads::readHead));
  }

  public static TreeHead readHead(FieldReader in) {
    return new TreeHead(in.i64(), in.i64(), in.digest());
  }
}

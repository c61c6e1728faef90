package io.meshpay.cluster.transfer;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import java.nio.file.Path;

/**
 * A request to the TRANSFER service.
 *
 * @param name a file in the area; empty for {@link Kind#MANIFEST}
 */
record ReplicaFileRequest(Kind kind, int shard, Area area, String name, long offset) {
  /** The length of every chunk but a file's last. */
  static final int CHUNK_BYTES = 1 << 20;

  enum Kind {
    /** Asks for a {@link Manifest}. */
    MANIFEST,
    /** Asks for the number of bytes in a journal segment that are valid records. */
    SEGMENT_END,
    /** Asks for a flag that says whether the file exists, and a chunk of it. */
    CHUNK
  }

  /** The subdirectories that are copied. Everything else is derived from them. */
  enum Area {
    FILES("files"),
    SNAPSHOTS(DataDirectory.SNAPSHOTS),
    JOURNAL(DataDirectory.JOURNAL),
    /** The replica's archive, which is elsewhere. Release 1.2.0 refuses such a request. */
    ARCHIVE("");

    private final String directory;

    Area(String directory) {
      this.directory = directory;
    }

    Path in(Path replicaFolder) {
      return replicaFolder.resolve(directory);
    }
  }

  static ReplicaFileRequest manifest(int shard) {
    return new ReplicaFileRequest(Kind.MANIFEST, shard, Area.FILES, "", 0);
  }

  byte[] toBytes() {
    FieldWriter out = new FieldWriter().u8(kind.ordinal()).i32(shard).u8(area.ordinal());
    return out.text(name).i64(offset).toBytes();
  }

  static ReplicaFileRequest parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(
        bytes,
        "transfer request",
        in -> {
          Kind kind = in.oneOf(Kind.values());
          int shard = in.i32();
          Area area = in.oneOf(Area.values());
          String name = kind == Kind.MANIFEST ? in.text() : Manifest.readName(in);
          return new ReplicaFileRequest(kind, shard, area, name, in.i64());
        });
  }
}

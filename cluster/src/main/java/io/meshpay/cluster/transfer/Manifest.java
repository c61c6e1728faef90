package io.meshpay.cluster.transfer;

import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import java.util.List;

/**
 * What a copy of a running replica consists of. The checkpoint is taken before anything is listed
 * or read, so the files have at least its effects. They may also have parts of later entries, which
 * the log delivers again.
 *
 * @param snapshots the newest snapshot, if there is one
 * @param segments the first position of each journal segment, in ascending order
 */
record Manifest(
    Checkpoint checkpoint, List<String> files, List<String> snapshots, List<Long> segments) {
  private static final int FILES_MAX = 10_000;

  /** 32 TB with segments of the default size, and the most that fits into one message. */
  private static final int SEGMENTS_MAX = 1_000_000;

  byte[] toBytes() {
    return new FieldWriter()
        .raw(CheckpointCodec.encode(checkpoint))
        .list(files, (name, out) -> out.text(name))
        .list(snapshots, (name, out) -> out.text(name))
        .list(segments, (first, out) -> out.i64(first))
        .toBytes();
  }

  static Manifest parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(
        bytes,
        "manifest",
        in ->
            new Manifest(
                CheckpointCodec.read(in),
                in.list(FILES_MAX, Manifest::readName),
                in.list(1, Manifest::readName),
                in.list(SEGMENTS_MAX, FieldReader::i64)));
  }

  /** Reads a file name that cannot refer to anything outside its directory. */
  static String readName(FieldReader in) {
    String name = in.text();
    FieldReader.require(name.matches("[A-Za-z0-9_-][A-Za-z0-9._-]*"), "a file name is invalid");
    return name;
  }
}

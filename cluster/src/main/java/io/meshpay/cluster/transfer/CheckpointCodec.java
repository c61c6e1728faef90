package io.meshpay.cluster.transfer;

import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import java.util.zip.CRC32C;

/** Encodes a checkpoint as three 64-bit numbers and their CRC-32C, on disk and on the wire. */
final class CheckpointCodec {
  private CheckpointCodec() {}

  static byte[] encode(Checkpoint checkpoint) {
    return fields(checkpoint).i64(checksum(checkpoint)).toBytes();
  }

  static Checkpoint decode(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(bytes, "checkpoint", CheckpointCodec::read);
  }

  static Checkpoint read(FieldReader in) {
    Checkpoint checkpoint = new Checkpoint(in.i64() - 1, in.i64() - 1, in.i64());
    FieldReader.require(in.i64() == checksum(checkpoint), "its checksum is wrong");
    return checkpoint;
  }

  private static FieldWriter fields(Checkpoint checkpoint) {
    return new FieldWriter()
        .i64(checkpoint.index() + 1)
        .i64(checkpoint.fencingToken() + 1)
        .i64(checkpoint.position());
  }

  private static long checksum(Checkpoint checkpoint) {
    CRC32C checksum = new CRC32C();
    checksum.update(fields(checkpoint).toBytes());
    return checksum.getValue();
  }
}

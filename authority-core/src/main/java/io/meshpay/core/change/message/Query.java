package io.meshpay.core.change.message;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.protocol.value.Digest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The payload of a CHANGE_REQUEST. The first byte is the type. */
public sealed interface Query
    permits Query.Status, Query.Blob, Query.Wake, Query.Authorize, CommandChunk {

  /**
   * Asks for the {@link MemberStatus}.
   *
   * @param plan the digest of the plan whose approval is wanted, if any
   */
  record Status(@Nullable Digest plan) implements Query {
    static final int TYPE = 1;
  }

  /** Asks for the {@link Answer.BlobChunk} at an offset. */
  record Blob(Digest hash, int offset) implements Query {}

  /** Announces that a link to this epoch exists, so that the member polls for it at once. */
  record Wake(long epoch) implements Query {}

  /** Presents approvals, after which the member accepts commands from their plan's coordinator. */
  record Authorize(List<Approval> approvals) implements Query {
    /** The number of approvals that fit into one payload. */
    public static final int APPROVALS_MAX = 5;
  }

  /** Returns whether a payload has the type of a {@link Status} query, without parsing it. */
  static boolean isStatus(byte[] payload) {
    return payload.length > 0 && payload[0] == Status.TYPE;
  }

  static Query parse(byte[] payload) throws InvalidChangeException {
    return FieldReader.parse(payload, "change request", Query::read);
  }

  private static Query read(FieldReader in) {
    return switch (in.u8()) {
      case Status.TYPE -> new Status(in.optional(FieldReader::digest));
      case 2 -> new Blob(in.digest(), in.i32());
      case 3 -> new Wake(in.i64());
      case 4 -> new Authorize(in.list(Authorize.APPROVALS_MAX, Approval::read));
      case CommandChunk.TYPE -> CommandChunk.read(in);
      default -> throw new IllegalArgumentException("its type is unknown");
    };
  }

  default byte[] toBytes() {
    FieldWriter out = new FieldWriter();
    switch (this) {
      case Status status ->
          out.u8(Status.TYPE).optional(status.plan, (digest, to) -> to.fixed(digest));
      case Blob blob -> out.u8(2).fixed(blob.hash).i32(blob.offset);
      case Wake wake -> out.u8(3).i64(wake.epoch);
      case Authorize authorize -> out.u8(4).list(authorize.approvals, Approval::write);
      case CommandChunk chunk -> chunk.write(out);
    }
    return out.toBytes();
  }
}

package io.meshpay.core.change.message;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.opening.Report;
import io.meshpay.protocol.value.Signature;
import org.jspecify.annotations.Nullable;

/** The payload of a CHANGE_RESPONSE. The first byte is the type. */
public sealed interface Answer
    permits MemberStatus,
        Answer.BlobChunk,
        Answer.Done,
        Answer.Incomplete,
        Answer.Busy,
        Answer.Promised,
        Answer.Reported,
        Answer.Signed,
        Answer.Refused {

  /** Part of a blob. Only a blob's last chunk is shorter than {@link #DATA_BYTES}. */
  @SuppressWarnings("ArrayRecordComponent") // Chunks are never compared.
  record BlobChunk(byte[] data) implements Answer {
    /** The length of a full chunk. */
    public static final int DATA_BYTES = 1272;
  }

  /** The request was carried out. */
  record Done() implements Answer {}

  /** The chunk was stored, and others of its command are missing. */
  record Incomplete() implements Answer {}

  /** The command is complete and has no result yet. */
  record Busy() implements Answer {}

  /**
   * The member has stopped and promised the ballot.
   *
   * @param lock the encoded {@link AcceptQuorum} that it last sealed, if any
   */
  record Promised(@Nullable BlobId lock) implements Answer {}

  /** The member's report. It serves both blobs that the report names. */
  record Reported(Report report) implements Answer {}

  /** The signature of an accept or a seal. */
  record Signed(Signature signature) implements Answer {}

  /**
   * The request changed nothing.
   *
   * @param promise the member's promise, if the reason is {@link Refusal#SUPERSEDED}
   */
  record Refused(Refusal reason, String detail, @Nullable SignedBallot promise) implements Answer {
    /** Creates a refusal without a promise. */
    public Refused(Refusal reason, String detail) {
      this(reason, detail, null);
    }
  }

  static Answer parse(byte[] payload) throws InvalidChangeException {
    return FieldReader.parse(payload, "change response", Answer::read);
  }

  private static Answer read(FieldReader in) {
    return switch (in.u8()) {
      case 1 -> MemberStatus.read(in);
      case 2 -> new BlobChunk(in.bytes());
      case 3 -> new Done();
      case 4 -> new Incomplete();
      case 5 -> new Busy();
      case 6 -> new Promised(in.optional(BlobId::read));
      case 7 -> new Reported(Report.read(in));
      case 8 -> new Signed(in.signature());
      case 9 -> new Refused(in.oneOf(Refusal.values()), in.text(), in.optional(SignedBallot::read));
      default -> throw new IllegalArgumentException("its type is unknown");
    };
  }

  @SuppressWarnings("EnumOrdinal") // The position is the documented wire code.
  default byte[] toBytes() {
    FieldWriter out = new FieldWriter();
    switch (this) {
      case MemberStatus status -> status.write(out.u8(1));
      case BlobChunk chunk -> out.u8(2).bytes(chunk.data);
      case Done _ -> out.u8(3);
      case Incomplete _ -> out.u8(4);
      case Busy _ -> out.u8(5);
      case Promised promised -> out.u8(6).optional(promised.lock, BlobId::write);
      case Reported reported -> reported.report.write(out.u8(7));
      case Signed signed -> out.u8(8).fixed(signed.signature);
      case Refused refused -> {
        out.u8(9).u8(refused.reason.ordinal()).remark(refused.detail);
        out.optional(refused.promise, SignedBallot::write);
      }
    }
    return out.toBytes();
  }
}

package io.meshpay.core.change.message;

import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.value.PublicKey;
import org.jspecify.annotations.Nullable;

/**
 * An authority's description of itself. It is unsigned, so it informs the operator and the
 * coordinator's timing, but never a safety decision.
 *
 * @param epoch the epoch in which it runs; in standby, the epoch that it waits to see end
 * @param newestEpoch the newest epoch to which it has a link
 * @param key its public key, or null if it is retired
 * @param approvedSerial the highest serial that it has approved in this epoch, or 0
 * @param approval its approval of the plan that the query names
 * @param promise the highest ballot that it has seen, if it is stopped
 * @param mandate the {@link Mandate} of that ballot, which it serves as a blob
 */
public record MemberStatus(
    MemberPhase phase,
    long epoch,
    long newestEpoch,
    @Nullable PublicKey key,
    MemberHealth health,
    long approvedSerial,
    @Nullable Approval approval,
    @Nullable SignedBallot promise,
    @Nullable BlobId mandate)
    implements Answer {

  /** Returns the highest serial that it has approved or promised. */
  public long highestSerial() {
    return Math.max(approvedSerial, promise == null ? 0 : promise.ballot().plan().serial());
  }

  /** Returns whether a change has stopped it and has not completed there. */
  public boolean isChanging() {
    return phase == MemberPhase.STOPPED
        || phase == MemberPhase.LOCKED
        || phase == MemberPhase.FOLLOWING;
  }

  static MemberStatus read(FieldReader in) {
    return new MemberStatus(
        in.oneOf(MemberPhase.values()),
        in.i64(),
        in.i64(),
        in.optional(FieldReader::key),
        MemberHealth.read(in),
        in.i64(),
        in.optional(Approval::read),
        in.optional(SignedBallot::read),
        in.optional(BlobId::read));
  }

  @SuppressWarnings("EnumOrdinal") // The position is the documented wire code.
  void write(FieldWriter out) {
    out.u8(phase.ordinal()).i64(epoch).i64(newestEpoch);
    health.write(out.optional(key, (value, to) -> to.fixed(value)));
    out.i64(approvedSerial).optional(approval, Approval::write);
    out.optional(promise, SignedBallot::write).optional(mandate, BlobId::write);
  }
}

package io.meshpay.core.change.ballot;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.value.Digest;
import org.jspecify.annotations.Nullable;

/**
 * What a stopped member has promised and signed. Each new state must be durable before the reply
 * that depends on it is sent.
 *
 * <p>{@code docs/safety/invariants.md} shows why these rules give every link the same successor,
 * and {@code authority-core/src/model/ballots.pml} model-checks them. Change the model when you
 * change a rule.
 *
 * @param promise the highest ballot seen; the member signs nothing for a lower one
 * @param accepted the digest of the successor accepted in the promised ballot, if any
 * @param lock the accept quorum that the member last sealed, if any
 * @param proposals the number of openings stored for the promised plan
 */
public record SealingState(
    SignedBallot promise, @Nullable Digest accepted, @Nullable AcceptQuorum lock, int proposals) {
  /** Bounds the disk space that the coordinator of one plan can take. */
  public static final int PROPOSALS_MAX = 64;

  /** Returns the state of a member that stops for this ballot. */
  public static SealingState first(SignedBallot ballot) {
    return new SealingState(ballot, null, null, 0);
  }

  /** Returns whether the member has promised to ignore this ballot. */
  public boolean isSuperseded(Ballot ballot) {
    return promise.ballot().isAbove(ballot);
  }

  /** Returns the state after promising a ballot that is above the current promise. */
  public SealingState promising(SignedBallot ballot) {
    boolean isSamePlan = ballot.ballot().plan().equals(promise.ballot().plan());
    return new SealingState(ballot, null, lock, isSamePlan ? proposals : 0);
  }

  /** Returns whether the member has already accepted another successor in the promised ballot. */
  public boolean hasAcceptedOther(Successor successor) {
    return accepted != null && !accepted.equals(successor.digest());
  }

  /**
   * Returns whether the lock permits accepting the successor.
   *
   * @param justification a verified accept quorum for that successor, if the coordinator has one
   */
  public boolean lockPermits(Successor successor, @Nullable AcceptQuorum justification) {
    return lock == null
        || lock.successor().digest().equals(successor.digest())
        || (justification != null && justification.ballot().isAbove(lock.ballot()));
  }

  /**
   * Returns the state after accepting a successor in the promised ballot.
   *
   * @param isStored whether the member stores an opening for it
   */
  public SealingState accepting(Successor successor, boolean isStored) {
    int added = isStored && accepted == null ? 1 : 0;
    return new SealingState(promise, successor.digest(), lock, proposals + added);
  }

  /** Returns whether the member may seal this verified quorum. */
  public boolean maySeal(AcceptQuorum quorum) {
    return quorum.ballot().equals(promise.ballot());
  }

  /** Returns the state after sealing. */
  public SealingState locking(AcceptQuorum quorum) {
    return new SealingState(promise, accepted, quorum, proposals);
  }

  public static SealingState read(FieldReader in) {
    return new SealingState(
        SignedBallot.read(in),
        in.optional(FieldReader::digest),
        in.optional(AcceptQuorum::read),
        in.i32());
  }

  public void write(FieldWriter out) {
    promise.write(out);
    out.optional(accepted, (digest, to) -> to.fixed(digest));
    out.optional(lock, AcceptQuorum::write).i32(proposals);
  }
}

package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.plan.PlanId;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The other ballots and locks that the coordinator has seen and verified. */
final class BallotHistory {
  /** The low bits of an attempt are random, so that two processes with one key rarely collide. */
  private static final int RANDOM_BITS = 24;

  private final ChangeSignatures signatures;
  private final PlanId plan;
  private long highestAttempt;
  private @Nullable AcceptQuorum highestLock;
  private String obstacle = "no member has answered";

  BallotHistory(ChangeSignatures signatures, PlanId plan) {
    this.signatures = signatures;
    this.plan = plan;
  }

  /** Returns a ballot above all known ballots of the plan. */
  Ballot nextBallot(RandomGenerator random) {
    long round = (highestAttempt >> RANDOM_BITS) + 1;
    highestAttempt = ((round << RANDOM_BITS) | random.nextLong(1L << RANDOM_BITS)) & Long.MAX_VALUE;
    return new Ballot(plan, highestAttempt);
  }

  void addPromise(SignedBallot promise) {
    Ballot ballot = promise.ballot();
    if (ballot.plan().equals(plan)
        && ballot.attempt() > highestAttempt
        && promise.isGenuine(signatures)) {
      highestAttempt = ballot.attempt();
    }
  }

  /** Returns whether another process with the coordinator key has begun a higher ballot. */
  boolean isPreempted(Ballot own) {
    return highestAttempt > own.attempt();
  }

  /** Records a member's encoded lock, and returns whether it is valid. */
  boolean addLock(byte[] bytes) {
    try {
      AcceptQuorum lock = FieldReader.parse(bytes, "lock", AcceptQuorum::read);
      lock.verify(signatures);
      addLock(lock);
      return true;
    } catch (InvalidChangeException forged) {
      return false;
    }
  }

  void addLock(AcceptQuorum verified) {
    if (highestLock == null || verified.ballot().isAbove(highestLock.ballot())) {
      highestLock = verified;
    }
  }

  /** Returns the accept quorum of the highest ballot. Its successor is the one to complete. */
  @Nullable AcceptQuorum highestLock() {
    return highestLock;
  }

  /** Returns what the change last waited for. */
  String obstacle() {
    return obstacle;
  }

  void setObstacle(String text) {
    obstacle = text;
  }
}

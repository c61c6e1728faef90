package io.meshpay.pipeline.signature;

import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;

/** Checks that the voters of a certificate are members, in committee order, and form a quorum. */
final class QuorumTally {
  private final long quorum;
  private final long[] votingPower;
  private long power;
  private int previous;

  QuorumTally(Committee committee) {
    quorum = committee.quorum();
    votingPower = committee.members().stream().mapToLong(AuthorityMember::votingPower).toArray();
  }

  void start() {
    power = 0;
    previous = -1;
  }

  /** Counts the next voter, or refuses the request and returns false. */
  boolean add(Slot slot, int authority) {
    if (authority >= votingPower.length) {
      slot.refuse(ErrorCode.UNKNOWN_AUTHORITY, authority);
      return false;
    }
    if (authority <= previous) {
      slot.refuse(ErrorCode.VOTES_OUT_OF_ORDER, authority);
      return false;
    }
    previous = authority;
    power += votingPower[authority];
    return true;
  }

  /** Returns whether the voters form a quorum, and refuses the request if not. */
  boolean isQuorum(Slot slot) {
    if (power < quorum) {
      slot.refuse(ErrorCode.TOO_FEW_VOTES, quorum - power);
    }
    return power >= quorum;
  }

  /** Returns the voting power counted since {@link #start}. */
  long power() {
    return power;
  }
}

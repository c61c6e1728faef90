package io.meshpay.core.change.codec;

import io.meshpay.protocol.committee.Committee;
import java.util.Map;
import java.util.function.IntPredicate;

/** Thresholds on the voting power of distinct members. */
public final class VotingPower {
  private VotingPower() {}

  /**
   * Returns the largest value that members with more than f voting power claim or exceed. Byzantine
   * members cannot raise it above every honest claim.
   *
   * @param claims by member index
   */
  public static long vouched(Committee committee, Map<Integer, Long> claims) {
    long largest = 0;
    for (long claim : claims.values()) {
      if (claim > largest
          && exceedsFaulty(committee, index -> claims.getOrDefault(index, -1L) >= claim)) {
        largest = claim;
      }
    }
    return largest;
  }

  /** Returns whether the members whose index matches are a quorum. */
  public static boolean isQuorum(Committee committee, IntPredicate isCounted) {
    return committee.power(isCounted) >= committee.quorum();
  }

  /** Returns whether the members whose index matches include at least one honest member. */
  public static boolean exceedsFaulty(Committee committee, IntPredicate isCounted) {
    return committee.power(isCounted) > committee.faultyMax();
  }
}

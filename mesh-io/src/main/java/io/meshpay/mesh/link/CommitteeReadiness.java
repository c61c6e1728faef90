package io.meshpay.mesh.link;

import io.meshpay.protocol.committee.Committee;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What one node knows at one moment about the members' readiness to vote.
 *
 * @param members by member index
 */
public record CommitteeReadiness(Committee committee, List<Readiness> members) {
  public CommitteeReadiness {
    members = List.copyOf(members);
  }

  /** Returns whether the members that would vote form a quorum. */
  public boolean canPay() {
    return committee.power(member -> members.get(member).isReady()) >= committee.quorum();
  }

  /** Names the members that would not vote, each with its state; empty if all would. */
  public String describeUnready() {
    return IntStream.range(0, members.size())
        .filter(member -> !members.get(member).isReady())
        .mapToObj(member ->
            committee.members().get(member).name()
                + (members.get(member).isKnown()
                    ? " is " + members.get(member).state()
                    : " does not answer"))
        .collect(Collectors.joining(", "));
  }
}

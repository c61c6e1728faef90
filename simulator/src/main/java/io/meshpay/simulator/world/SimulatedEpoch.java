package io.meshpay.simulator.world;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.simulator.invariant.EpochChecker;
import io.meshpay.simulator.replica.EpochStart;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One epoch of a run: its committee, the machines of its members, and its checker. */
final class SimulatedEpoch {
  private final EpochStart start;
  private final EpochChecker checker;
  private final SealObserver seals;
  private final List<AuthorityHost> members;
  private final Map<Integer, ByzantineAuthority> byzantine = new HashMap<>();

  /**
   * @param members the machines of the members, in committee order
   */
  SimulatedEpoch(EpochStart start, EpochChecker checker, List<AuthorityHost> members) {
    this.start = start;
    this.checker = checker;
    seals = new SealObserver(start.committee(), checker);
    this.members = List.copyOf(members);
  }

  Committee committee() {
    return start.committee();
  }

  EpochStart start() {
    return start;
  }

  EpochChecker checker() {
    return checker;
  }

  SealObserver seals() {
    return seals;
  }

  List<AuthorityHost> members() {
    return members;
  }

  /** Returns a node's index in the committee, or -1 if it is not a member. */
  int indexOf(Node node) {
    return members.indexOf(node);
  }

  long powerOf(AuthorityHost member) {
    return committee().members().get(indexOf(member)).votingPower();
  }

  boolean isHonest(Node node) {
    int index = indexOf(node);
    return index >= 0 && checker.isHonest(index);
  }

  List<AuthorityHost> honestMembers() {
    return members.stream().filter(this::isHonest).toList();
  }

  /** Returns whether the faulty voting power stays within f if this member becomes faulty. */
  boolean tolerates(AuthorityHost member) {
    return !isHonest(member) || checker.faultyPower() + powerOf(member) <= committee().faultyMax();
  }

  /** Makes a member Byzantine for the rest of this epoch. */
  void corrupt(ByzantineAuthority behaviour) {
    checker.markFaulty(behaviour.index());
    byzantine.put(behaviour.index(), behaviour);
  }

  /** Returns the Byzantine behaviour of a member, or null if it runs only production code. */
  @Nullable ByzantineAuthority byzantine(int index) {
    return byzantine.get(index);
  }

  /** Returns whether every member that is expected to has finished starting. */
  boolean isReady() {
    return members.stream().allMatch(member -> member.isReadyIn(this));
  }

  /**
   * Returns whether a quorum could have voted for a withdrawal, or claimed that it would, since the
   * given time.
   *
   * @param later the following epochs; a member that is faulty in one of them can mislead a client
   *     that is still in this epoch
   */
  boolean admitsWithdrawalsSince(long micros, List<SimulatedEpoch> later) {
    long power = 0;
    for (AuthorityHost member : members) {
      AuthorityNode authority = member.authorityOf(this);
      boolean isFaulty =
          !isHonest(member)
              || later.stream()
                  .anyMatch(epoch -> epoch.members.contains(member) && !epoch.isHonest(member));
      if (isFaulty || (authority != null && !authority.isPartitionedSince(micros))) {
        power += powerOf(member);
      }
    }
    return power >= committee().quorum();
  }
}

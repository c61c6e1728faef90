package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Assembles certificates of the newest epoch for an attacker. */
final class VoteCollector {
  private final SimulatedWorld world;
  private final Map<Digest, Map<Integer, SignedLeaf>> votes = new HashMap<>();
  private SimulatedEpoch epoch;
  private CertificateCheck check;

  VoteCollector(SimulatedWorld world) {
    this.world = world;
    epoch = world.epoch();
    check = newCheck(world);
  }

  private static CertificateCheck newCheck(SimulatedWorld world) {
    return new CertificateCheck(
        world.epoch().committee(), world.scenario().signatures().verifier());
  }

  /** Returns the votes for an order in the newest epoch, by authority. */
  Map<Integer, SignedLeaf> of(Order order) {
    if (epoch != world.epoch()) {
      epoch = world.epoch();
      check = newCheck(world);
      votes.clear();
    }
    return votes.computeIfAbsent(order.digest(), _ -> new TreeMap<>());
  }

  boolean hasVote(Order order, int authority) {
    return of(order).containsKey(authority);
  }

  void clear() {
    votes.clear();
  }

  /** Counts an untrusted vote, and returns the certificate if this vote completes the quorum. */
  @Nullable Certificate add(Order order, SignedLeaf vote) {
    Map<Integer, SignedLeaf> given = of(order);
    if (isQuorum(epoch.committee(), given.keySet())
        || !check.checkVote(order.digest(), vote).isValid()) {
      return null;
    }
    given.put(vote.authority(), vote);
    return isQuorum(epoch.committee(), given.keySet())
        ? Certificate.of(epoch.committee(), order, given.values(), 0)
        : null;
  }

  static boolean isQuorum(Committee committee, Set<Integer> authorities) {
    return authorities.stream().mapToLong(i -> committee.members().get(i).votingPower()).sum()
        >= committee.quorum();
  }
}

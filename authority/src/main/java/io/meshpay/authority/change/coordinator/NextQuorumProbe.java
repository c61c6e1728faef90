package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.net.Scope;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Asks the members of a proposed committee whether they could start it. A seal cannot be revoked,
 * and a committee without a quorum can never be changed again, so this check immediately precedes
 * the seal: machines may have been lost since the preflight check.
 */
final class NextQuorumProbe {
  /** All answers must arrive within this time, so that none of them is stale. */
  private static final long ROUND_MICROS = 5_000_000;

  private final BallotSession session;
  private final Committee base;
  private final Mandate mandate;
  private final ChangePlan plan;
  private final BitSet ready = new BitSet();
  private final Map<Integer, String> obstacles = new HashMap<>();

  NextQuorumProbe(BallotSession session, Mandate mandate) {
    this.session = session;
    this.mandate = mandate;
    plan = mandate.plan();
    base = session.signatures().committee();
  }

  /** Returns whether a quorum of the draft's members answers, and reports no obstacle. */
  boolean isReady(Committee draft)
      throws BallotSession.EndedException, InterruptedException, InvalidChangeException {
    ready.clear();
    obstacles.clear();
    Scope round = session.scope().child();
    boolean isOwn = mandate.successor(base, draft.genesisDigest()).id().equals(draft.id());
    for (int index = 0; index < draft.members().size(); index++) {
      AuthorityMember next = draft.members().get(index);
      AuthorityMember current =
          base.members().stream()
              .filter(each -> each.name().equals(next.name()))
              .findAny()
              .orElse(null);
      if (current == null || (isOwn && !plan.continues(next.name()))) {
        ask(round, index, next, Set.of(next.key()));
      } else if (isOwn) {
        ask(round, index, current, Set.of(current.key()));
      } else {
        // Another plan's committee does not say who was replaced, so its address decides.
        ask(round, index, next, Set.of(next.key(), current.key()));
        if (current.endpoint().equals(next.endpoint())) {
          ask(round, index, current, Set.of(current.key()));
        }
      }
    }
    try {
      return session.await(() -> VotingPower.isQuorum(draft, ready::get), ROUND_MICROS);
    } finally {
      round.cancel();
    }
  }

  private void ask(Scope round, int index, AuthorityMember peer, Set<PublicKey> keys) {
    session
        .requests()
        .query(
            round,
            peer,
            new Query.Status(plan.digest()),
            answer -> {
              if (answer instanceof MemberStatus status
                  && status.key() != null
                  && keys.contains(status.key())) {
                obstacles.put(index, status.health().obstacle());
                ready.set(index, status.health().obstacle().isEmpty());
              }
            });
  }

  /** Describes the members that were not ready in the latest round. */
  String missing(Committee draft) {
    return IntStream.range(0, draft.members().size())
        .filter(index -> !ready.get(index))
        .mapToObj(index ->
            draft.members().get(index).name() + ": " + obstacles.getOrDefault(index, "no answer"))
        .collect(Collectors.joining("; "));
  }
}

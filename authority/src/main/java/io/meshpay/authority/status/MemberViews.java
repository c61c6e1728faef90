package io.meshpay.authority.status;

import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.mesh.link.CommitteeReadiness;
import io.meshpay.mesh.link.Readiness;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.committee.Committee;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One authority's view of each member's ability to vote. It combines the answers to its polls,
 * which use its own connections, with the heartbeats, which use theirs.
 *
 * @param peers null if this authority listens to no heartbeats; the answers alone then decide
 */
record MemberViews(CommitteeReadiness answers, int self, @Nullable CommitteeView peers) {
  /** What is known about a member. Only a READY one counts towards a quorum. */
  enum View {
    READY,
    /** It says that it would not vote. */
    NOT_READY,
    /** Either its answers or its heartbeats are missing. */
    ONE_WAY,
    SILENT
  }

  View of(int member) {
    Readiness answer = answers.members().get(member);
    if (answer.isKnown() && !answer.isReady()) {
      return View.NOT_READY;
    }
    boolean isHeard =
        (member == self || peers == null)
            ? answer.isKnown()
            : !peers.unheard().contains(name(member));
    return isHeard != answer.isKnown() ? View.ONE_WAY : isHeard ? View.READY : View.SILENT;
  }

  String name(int member) {
    return answers.committee().members().get(member).name();
  }

  long power(View view) {
    return answers.committee().power(member -> of(member) == view);
  }

  boolean canPay() {
    return power(View.READY) >= answers.committee().quorum();
  }

  /**
   * Returns whether stopping this member costs the quorum nothing that waiting could save. A small
   * committee never has a member to spare, so it is enough that all are ready.
   */
  boolean canStop() {
    Committee committee = answers.committee();
    long others = committee.power(member -> member != self && of(member) == View.READY);
    return others >= committee.quorum() || power(View.READY) == committee.totalPower();
  }

  ArrayNode toJson() {
    ArrayNode members = JsonTrees.array();
    for (int member = 0; member < answers.members().size(); member++) {
      ObjectNode entry =
          members.addObject().put("name", name(member)).put("view", of(member).name());
      Readiness answer = answers.members().get(member);
      if (answer.isKnown()) {
        entry.put("state", answer.state());
      }
      if (!answer.contact().isEmpty()) {
        entry.put("contact", answer.contact());
      }
      if (answer.hasWarnings()) {
        entry.put("warnings", true);
      }
    }
    return members;
  }
}

package io.meshpay.core.change.plan;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Describes a plan to the operator who is asked to approve it. */
final class PlanDifferences {
  private PlanDifferences() {}

  static List<String> of(Committee base, ChangePlan plan) {
    List<String> lines = new ArrayList<>();
    describeMembers(base, plan, lines);
    describeGateways(base, plan, lines);
    for (Token token : plan.tokens()) {
      if (base.token(token.id()) == null) {
        lines.add(
            "add token %s (id %d, %d decimals)"
                .formatted(token.symbol(), token.id(), token.decimals()));
      }
    }
    return List.copyOf(lines);
  }

  private static void describeMembers(Committee base, ChangePlan plan, List<String> lines) {
    Map<String, AuthorityMember> leaving = new LinkedHashMap<>();
    base.members().forEach(member -> leaving.put(member.name(), member));
    List<String> continuing = new ArrayList<>();
    for (ChangePlan.Member next : plan.members()) {
      AuthorityMember current = leaving.remove(next.name());
      if (current == null || next.key() != null) {
        lines.add(
            "%s authority %s: address %s, voting power %d, key %s"
                .formatted(
                    current == null ? "add" : "replace",
                    next.name(),
                    next.endpoint(),
                    next.votingPower(),
                    next.key()));
        continue;
      }
      continuing.add(next.name());
      if (current.votingPower() != next.votingPower()) {
        lines.add(
            "change the voting power of %s from %d to %d"
                .formatted(next.name(), current.votingPower(), next.votingPower()));
      }
      // A local edit of an endpoint that the plan repeats is kept.
      Endpoint original =
          Objects.requireNonNullElse(base.originalEndpoint(current.key()), current.endpoint());
      if (!original.equals(next.endpoint())) {
        lines.add("move %s from %s to %s".formatted(next.name(), original, next.endpoint()));
      }
    }
    leaving.keySet().forEach(name -> lines.add("remove authority " + name));
    if (!continuing.isEmpty()) {
      lines.add("rotate the keys of " + String.join(", ", continuing));
    }
  }

  private static void describeGateways(Committee base, ChangePlan plan, List<String> lines) {
    for (int index = 0; index < plan.gateways().size(); index++) {
      GatewayMember gateway = plan.gateways().get(index);
      String address = Objects.toString(gateway.endpoint(), "no address");
      boolean isNew = index >= base.gateways().size();
      if (isNew) {
        lines.add(
            "add gateway %s, which may issue money: %s, key %s"
                .formatted(gateway.name(), address, gateway.key()));
      } else if (gateway.endpoint() != null
          && !gateway.endpoint().equals(base.gateways().get(index).endpoint())
          && !gateway.endpoint().equals(base.originalEndpoint(gateway.key()))) {
        lines.add(
            "move gateway %s to %s, except in committee files in which its address was edited"
                .formatted(gateway.name(), address));
      }
      if (plan.retired().contains(index) && (isNew || !base.isRetired(index))) {
        lines.add("revoke gateway " + gateway.name());
      }
    }
  }
}

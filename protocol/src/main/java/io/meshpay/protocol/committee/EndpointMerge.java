package io.meshpay.protocol.committee;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A three-way merge of endpoints across a committee change. Operators edit the endpoints in their
 * copy of the committee file, whereas a link lists all endpoints. Comparing the link with the
 * {@linkplain Committee#originalEndpoint original endpoints} shows which ones the plan has changed.
 */
final class EndpointMerge {
  private EndpointMerge() {}

  /** Returns the next committee with the local endpoints of its predecessor that still apply. */
  static Committee carryOver(Committee local, Committee next) {
    List<AuthorityMember> members =
        next.members().stream().map(member -> merge(local, next, member)).toList();
    List<GatewayMember> gateways = new ArrayList<>(next.gateways());
    for (int index = 0; index < local.gateways().size(); index++) {
      gateways.set(index, merge(local, next, local.gateways().get(index), gateways.get(index)));
    }
    boolean isSame = members.equals(next.members()) && gateways.equals(next.gateways());
    return (isSame ? next : next.withEndpointsOf(members, gateways)).withMachinesOf(local);
  }

  /** A changed address overrides a local edit, because the member may have been replaced. */
  private static AuthorityMember merge(Committee local, Committee next, AuthorityMember member) {
    for (AuthorityMember before : local.members()) {
      if (before.name().equals(member.name())
          && member.endpoint().equals(next.originalEndpoint(member.key()))
          && member.endpoint().equals(local.originalEndpoint(before.key()))) {
        return new AuthorityMember(
            member.name(), member.key(), before.endpoint(), member.votingPower());
      }
    }
    return member;
  }

  /** A gateway is never replaced under its name, so a local edit always stays. */
  private static GatewayMember merge(
      Committee local, Committee next, GatewayMember before, GatewayMember gateway) {
    Endpoint own = before.endpoint();
    boolean isKept =
        own != null
            && Objects.equals(gateway.endpoint(), next.originalEndpoint(gateway.key()))
            && (gateway.endpoint() == null || !own.equals(local.originalEndpoint(before.key())));
    return isKept ? before : gateway;
  }
}

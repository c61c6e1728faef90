package io.meshpay.protocol.committee;

import java.util.List;

/**
 * The rules for the committee of the next epoch. Gateways and tokens are only appended, because old
 * receipts and orders refer to them by index and id. Authorities get fresh keys, so that the old
 * ones can be erased.
 */
final class SuccessionRules {
  private SuccessionRules() {}

  static void check(Committee previous, Committee next) {
    for (AuthorityMember member : next.members()) {
      Committee.check(
          previous.indexOf(member.key()) < 0,
          "authority "
              + member.name()
              + " needs a fresh key: its key was in use in epoch "
              + previous.epoch());
    }
    checkGateways(previous, next);
    List<Token> tokens = previous.tokens();
    Committee.check(
        next.tokens().size() >= tokens.size()
            && next.tokens().subList(0, tokens.size()).equals(tokens),
        "tokens can be added with higher ids, but not changed or removed");
    Committee.check(
        previous.chain().linkBytes() + CommitteeLink.BYTES_MAX <= CommitteeChain.LINK_BYTES_MAX,
        "the chain of committees has reached its limit of "
            + CommitteeChain.LINK_BYTES_MAX
            + " bytes");
  }

  private static void checkGateways(Committee previous, Committee next) {
    for (int index = 0; index < previous.gateways().size(); index++) {
      GatewayMember before = previous.gateways().get(index);
      GatewayMember after = index < next.gateways().size() ? next.gateways().get(index) : null;
      Committee.check(
          after != null && after.name().equals(before.name()) && after.key().equals(before.key()),
          "gateway " + before.name() + " can be revoked, but must keep its position, name and key");
      Committee.check(
          !previous.isRetired(index) || next.isRetired(index),
          "gateway "
              + before.name()
              + " was revoked and cannot be reinstated; add a gateway with a new key");
    }
    for (int index : next.retiredGateways()) {
      Committee.check(
          index >= 0 && index < previous.gateways().size(),
          "cannot revoke gateway "
              + index
              + ": epoch "
              + previous.epoch()
              + " has no such gateway");
    }
  }
}

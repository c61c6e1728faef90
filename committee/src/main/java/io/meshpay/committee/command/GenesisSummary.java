package io.meshpay.committee.command;

import io.meshpay.client.command.Output;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.ObjectNode;

/**
 * Everything that a member of a new committee agrees to.
 *
 * @param fingerprint the SHA-256 of the committee file's bytes. Unlike the committee id, it also
 *     covers the addresses; both cover the opening balances through the genesis digest
 */
record GenesisSummary(Committee committee, Genesis genesis, Digest fingerprint) {
  static GenesisSummary of(Committee committee, Genesis genesis, byte[] committeeFile) {
    return new GenesisSummary(committee, genesis, Digest.sha256(ByteBuffer.wrap(committeeFile)));
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "A payment needs voting power %d of %d."
            .formatted(committee.quorum(), committee.totalPower()));
    for (AuthorityMember each : committee.members()) {
      lines.add(
          "  authority %s: address %s, voting power %d, key %s"
              .formatted(each.name(), each.endpoint(), each.votingPower(), each.key().toHex()));
    }
    for (GatewayMember each : committee.gateways()) {
      lines.add(
          "  gateway %s, which may issue money: %s, key %s"
              .formatted(
                  each.name(),
                  Objects.toString(each.endpoint(), "no address"),
                  each.key().toHex()));
    }
    for (Token each : committee.tokens()) {
      lines.add(
          "  token %s: %d decimals, opening supply %s"
              .formatted(each.symbol(), each.decimals(), each.format(genesis.supply(each.id()))));
    }
    for (OpeningBalance each : genesis.balances()) {
      Token token = Objects.requireNonNull(committee.token(each.token()));
      lines.add(
          "  opening balance of %s: %s %s"
              .formatted(
                  Address.format(each.account()), token.format(each.amount()), token.symbol()));
    }
    warnings().forEach(text -> lines.add("warning: " + text));
    lines.add("Fingerprint: " + fingerprint.toHex());
    return lines;
  }

  private List<String> warnings() {
    return committee.members().stream()
        .filter(each -> each.votingPower() > committee.faultyMax())
        .map(each ->
            "the committee tolerates no fault of %s, which has a third of the voting power or more"
                .formatted(each.name()))
        .toList();
  }

  ObjectNode json(String status) {
    ObjectNode json = Output.object().put("status", status).put("fingerprint", fingerprint.toHex());
    json.put("committeeId", committee.id().toHex());
    warnings().forEach(json.putArray("warnings")::add);
    return json;
  }
}

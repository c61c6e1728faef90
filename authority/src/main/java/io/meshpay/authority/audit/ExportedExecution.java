package io.meshpay.authority.audit;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;

/**
 * One row of {@code audit export}: an executed certificate, formatted but not verified. Tokens and
 * voters unknown to the committee appear as numbers.
 *
 * @param order the certified order, or a transfer that the certified thaw pays
 */
record ExportedExecution(
    Committee committee, int shard, long position, Certificate certificate, Order order) {
  private static final List<String> NAMES =
      List.of(
          "position",
          "kind",
          "sender",
          "recipient",
          "token",
          "amount",
          "sequenceNumber",
          "time",
          "orderId",
          "orderDigest",
          "voters",
          "epoch",
          "shard");

  /** Returns the field names. The last two are present only if they can vary. */
  static List<String> names(Committee newest, boolean isSharded) {
    return isSharded ? NAMES : NAMES.subList(0, NAMES.size() - (newest.requiresEpochs() ? 1 : 2));
  }

  /**
   * Returns the values for {@link #names}: numbers and strings, except for the voters, which are a
   * list of strings.
   */
  List<Object> values() {

    OrderFormatter text = new OrderFormatter(committee, order);
    return List.of(
        position,
        certificate.order().kind().name().toLowerCase(Locale.ROOT),
        text.payer(),
        text.recipient(),
        text.token(),
        new BigDecimal(text.amount()),
        order.sequenceNumber(),
        text.time(),
        order.orderId().toString(),
        order.digest().toHex(),
        certificate.votes().stream().map(this::voter).toList(),
        committee.epoch(),
        shard);
  }

  private String voter(SignedLeaf vote) {
    AuthorityMember member = committee.member(vote.authority());
    return member == null ? Integer.toString(vote.authority()) : member.name();
  }
}

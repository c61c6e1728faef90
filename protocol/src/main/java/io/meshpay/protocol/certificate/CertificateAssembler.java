package io.meshpay.protocol.certificate;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Builds a certificate from an order and its votes, sorting the votes into canonical order (by
 * authority index).
 */
final class CertificateAssembler {
  private static final Comparator<SignedLeaf> BY_AUTHORITY =
      Comparator.comparingInt(SignedLeaf::authority);

  private CertificateAssembler() {}

  static Certificate assemble(
      Committee committee, Order order, Collection<SignedLeaf> votes, long createdAtMicros) {
    SignedLeaf[] all = votes.toArray(new SignedLeaf[0]);
    Arrays.sort(all, BY_AUTHORITY);
    List<SignedLeaf> sorted = List.of(all);
    return switch (order) {
      case TransferOrder transfer -> new TransferCertificate(committee.epoch(), transfer, sorted);
      case DepositOrder deposit -> new DepositCertificate(committee.epoch(), deposit, sorted);
      case ThawOrder thaw -> new ThawCertificate(committee.epoch(), thaw, sorted);
      case WithdrawalOrder withdrawal ->
          new WithdrawalCertificate(
              withdrawal,
              new QuorumProof(committee.epoch(), power(committee, sorted), committee.quorum()),
              createdAtMicros,
              withdrawal.expiryMicros(),
              sorted);
    };
  }

  /** Returns the total voting power of the votes. Votes from non-members count as zero. */
  static long power(Committee committee, List<SignedLeaf> votes) {
    long power = 0;
    for (SignedLeaf vote : votes) {
      AuthorityMember member = committee.member(vote.authority());
      // Cannot overflow for votes from distinct authorities, the only case in which the sum
      // matters.
      power += member == null ? 0 : member.votingPower();
    }
    return power;
  }
}

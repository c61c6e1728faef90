package io.meshpay.core.change.opening;

import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which pending orders the next epoch takes over. A payee may hold a certificate that no
 * authority has seen. Its voters and the reporters share an honest member, so its order is either
 * executed in the reported state or reported as pending. The rule carries every order that may have
 * such a certificate.
 */
public final class CarryRule {
  private final Committee committee;
  private final EpochState state;
  private final CertificateCheck orders;

  /**
   * @param state the state that the reports name
   */
  public CarryRule(ChangeSignatures signatures, EpochState state) {
    this.state = state;
    committee = signatures.committee();
    orders = new CertificateCheck(committee, signatures.verifier());
  }

  /** Returns all orders that the next epoch carries, given verified reports. */
  public List<Order> carried(ReportQuorum reports) {
    Map<Order, Long> support = new LinkedHashMap<>();
    for (ReportQuorum.Entry entry : reports.entries()) {
      long power = committee.members().get(entry.report().authority()).votingPower();
      entry.pending().orders().forEach(order -> support.merge(order, power, Long::sum));
    }
    long absent = absentPower(reports);
    List<Order> carried = new ArrayList<>(carriedBefore());
    support.forEach((order, power) -> {
      if (mayHaveCertificate(power, absent)
          && !hasCarriedOrders(order.payer())
          && isPayable(order)
          && isSignedByPayer(order)) {
        carried.add(order);
      }
    });
    return carried;
  }

  /**
   * The orders that an earlier opening carried stay carried, unchanged, until its number is spent.
   */
  private List<Order> carriedBefore() {
    return state.carried();
  }

  private boolean hasCarriedOrders(PublicKey account) {
    return !state.carried(account).isEmpty();
  }

  /** A member that has not reported may have voted for any order. */
  private long absentPower(ReportQuorum reports) {
    return committee.power(index -> !reports.includes(index));
  }

  /** Byzantine reporters may conceal their votes. */
  private long concealedPower() {
    return committee.faultyMax();
  }

  private boolean mayHaveCertificate(long reportingPower, long absentPower) {
    return reportingPower + absentPower >= committee.quorum() - concealedPower();
  }

  /** No honest reporter voted for an order that fails the vote rule in the reported state. */
  private boolean isPayable(Order order) {
    return state.canCarry(order, committee, AccountKeys::isAcceptable);
  }

  private boolean isSignedByPayer(Order order) {
    return orders.checkOrder(order).isValid();
  }
}

package io.meshpay.simulator.invariant;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Genesis;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import java.util.List;
import java.util.function.Predicate;

/** Checks the first state of a later epoch against everything that was observed before it. */
public final class OpeningChecker {
  private final long epoch;
  private final List<Order> carried;
  private final ReferenceLedger model;

  /**
   * Checks the balances, sequence numbers and withdrawals of an opening.
   *
   * @param ledger holds the imported opening
   * @param carried the orders that the opening carries
   */
  public OpeningChecker(
      InvariantChecker observed,
      Committee next,
      Genesis genesis,
      Ledger ledger,
      AccountView view,
      List<Order> carried) {
    this.carried = List.copyOf(carried);
    epoch = next.epoch();
    carried.forEach(observed::signed);
    Predicate<OrderNumber> isExecuted =
        number -> {
          ledger.readAccount(Buffers.of(number.payer().toBytes()), 0, view);
          return number.number() < view.nextSequenceNumber();
        };
    model =
        new ReferenceLedger(
            observed,
            next,
            genesis,
            isExecuted,
            order ->
                observed
                    .withdrawals()
                    .carriedOver(
                        order,
                        ledger.withdrawals().receipt(order.payer(), order.sequenceNumber())));
    model.requireEqual("the opening of epoch " + epoch, ledger, view, Invariant.CARRIED_OVER);
    for (Certificate certificate : observed.certificates()) {
      if (certificate.order() instanceof ThawOrder thaw && !model.isPaid(thaw)) {
        observed.dropThaw(thaw);
      }
      requireExecutedOrCarried(certificate.order());
    }
  }

  /** Checks an order that a quorum may have acknowledged. */
  void requireExecuted(Order order) {
    if (!model.isPaid(order)) {
      throw lost(order, "was final, but is not executed");
    }
  }

  /** Checks an order that may have a certificate. A thaw's certificate promises nothing. */
  void requireExecutedOrCarried(Order order) {
    if (!(order instanceof ThawOrder) && !model.isPaid(order) && !carried.contains(order)) {
      throw lost(order, "has the votes for a certificate, but is neither executed nor carried");
    }
  }

  private Invariant.ViolationException lost(Order order, String how) {
    return Invariant.CERTIFICATE_PAID.violation(
        SimulatorMessages.describe(order) + " " + how + " in the opening of epoch " + epoch);
  }
}

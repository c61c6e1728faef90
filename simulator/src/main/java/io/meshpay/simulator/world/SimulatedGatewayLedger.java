package io.meshpay.simulator.world;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.SimulatedWithdrawalRepository;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.WithdrawalChecker;
import java.util.Base64;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A simulated gateway ledger database, including a treasurer who pays out every withdrawal listed
 * as payable.
 */
final class SimulatedGatewayLedger {
  private static final int PAYOUTS_MAX = 100;

  private final SimulatedWorld world;
  private SimulatedWithdrawalRepository ledger;

  SimulatedGatewayLedger(SimulatedWorld world) {
    this.world = world;
    ledger = new SimulatedWithdrawalRepository(this::nowMillis);
  }

  /**
   * Returns the ledger's time. Its clock runs 1000 times faster, so that no run has to wait for it.
   */
  long nowMillis() {
    return world.scheduler().nowMicros();
  }

  SimulatedWithdrawalRepository books() {
    return ledger;
  }

  /**
   * Returns whether a quorum has acknowledged every receipt and every payable withdrawal is paid.
   * Conflicting receipts may stay pending, because with a faulty authority neither may ever reach a
   * quorum.
   */
  boolean isIdle() {
    WithdrawalChecker checker = world.checker().withdrawals();
    return ledger.payable(1).isEmpty()
        && ledger.unacknowledged(Long.MAX_VALUE, Integer.MAX_VALUE).stream()
            .map(pending -> receipt(pending.withdrawal()))
            .allMatch(receipt -> checker.hasRival(receipt));
  }

  /**
   * Pays all payable withdrawals. The bank transfer and its ledger entry are atomic here.
   *
   * @throws KilledError if the process is killed meanwhile
   */
  void payOut() {
    for (BookedWithdrawal due : ledger.payable(PAYOUTS_MAX)) {
      try {
        var _ = ledger.paid(due.id(), "");
      } finally {
        WithdrawalRecord withdrawal = due.withdrawal();
        BookedWithdrawal after = ledger.find(withdrawal.account(), withdrawal.number());
        if (after != null && after.paidMillis() != null) {
          Settlement receipt = receipt(withdrawal);
          world.trace().log("treasurer", "pays out " + SimulatorMessages.describe(receipt));
          world.checker().withdrawals().paidOut(receipt);
        }
      }
    }
  }

  private static Settlement receipt(WithdrawalRecord withdrawal) {
    byte[] block = Base64.getUrlDecoder().decode(withdrawal.receipt());
    return Settlement.readBlock(new UnsafeBuffer(block), 0);
  }

  /** Takes a backup now, and restores it after the given time. */
  void restoreLater(long micros) {
    SimulatedWithdrawalRepository backup = ledger.copy();
    world.scheduler().after(micros, () -> restore(backup));
  }

  private void restore(SimulatedWithdrawalRepository backup) {
    if (world.isInFaultPhase()) {
      world.trace().log("operator", "restores a gateway's ledger from a backup");
      world.gateways().stream().filter(gateway -> gateway.uses(this)).forEach(GatewayNode::stop);
      ledger = backup;
      var _ = ledger.holdUnpaid(); // Mirrors "gateway restore".
    }
  }
}

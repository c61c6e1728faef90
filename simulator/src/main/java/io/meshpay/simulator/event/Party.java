package io.meshpay.simulator.event;

import io.meshpay.gateway.ledger.CupDepositId;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.invariant.Invariant;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** A visitor or a stall, and what the replies and payments that it has seen entitle it to. */
final class Party {
  final String name;
  final boolean isStall;
  final Set<PublicKey> accounts = new HashSet<>();
  String iban = "";

  /** Whether another IBAN awaits its confirmation, so that no transfer may be made. */
  boolean isSuspended;

  /** What it has paid in or earned, less what it has spent. A stall's fees are not deducted. */
  long creditUnits;

  /** What it has topped up by bank card, less the refunds on the terminal. */
  long terminalUnits;

  private long terminalCorrectionUnits;

  /** What it has got in cash or by bank, less what its bank has returned. */
  private long receivedUnits;

  private final EventWorld world;

  Party(EventWorld world, String name, boolean isStall) {
    this.world = world;
    this.name = name;
    this.isStall = isStall;
  }

  /** Takes cash, or the cancellation of a mistyped top-up. */
  void receiveCash(long units, boolean isCorrection) {
    receive(units);
    world.count.report(
        isCorrection ? "in/cash" : isStall ? "out/stallsCash" : "out/visitorsCash",
        isCorrection ? -units : units);
  }

  /** Takes the cancellation of a mistyped top-up by bank card. */
  void receiveOnBankCard(long units) {
    receive(units);
    world.count.report("in/terminal", -units);
    terminalCorrectionUnits += units;
    checkBankCard();
  }

  /** Takes a withdrawal as a refund on the card terminal. */
  void receiveTerminalRefund(long units) {
    receive(units);
    world.count.report("out/visitorsTerminal", units);
    terminalUnits -= units;
    checkBankCard();
  }

  /** Takes a withdrawal back as balance, because the card terminal has declined its refund. */
  void receiveAsBalance(long units) {
    world.log(name, "gets a declined refund of %d back", units);
    receive(units);
    creditUnits += units;
  }

  private void checkBankCard() {
    if (terminalUnits < terminalCorrectionUnits) {
      throw Invariant.NO_OVERPAYMENT.violation(
          name + " gets more on a bank card than it has paid with one");
    }
  }

  /** Takes a bank transfer, or gives one back. */
  void receiveTransfer(long units) {
    receive(units);
    world.count.report(isStall ? "out/stallsBank" : "out/visitorsBank", units);
  }

  /** Gives up a withdrawal, which the journal and the report must then show. */
  void leaveToOrganiser(long units, String account, String row) {
    receive(units);
    world.count.add(account, -units);
    world.count.report(row, units);
  }

  private void receive(long units) {
    world.log(name, "receives %d", units);
    receivedUnits += units;
    if (dueUnits() < 0) {
      throw Invariant.NO_OVERPAYMENT.violation(
          "%s has received %d, which is %d more than its settled withdrawals"
              .formatted(name, receivedUnits, -dueUnits()));
    }
  }

  /** Returns what it has withdrawn and not received yet. */
  long dueUnits() {
    return sent(each ->
        each instanceof WithdrawalOrder order && world.mesh.outcome(order) == Outcome.SETTLED)
        - receivedUnits;
  }

  long feeUnits() {
    PublicKey fees = world.keys.feeAccount();
    return sent(each ->
        each instanceof TransferOrder order
            && order.recipient().equals(fees)
            && !CupDepositId.marks(order));
  }

  long owedUnits() {
    return creditUnits - feeUnits() - receivedUnits;
  }

  private long sent(Predicate<Order> filter) {
    long units = 0;
    for (Order each : world.mesh.orders()) {
      units += accounts.contains(each.payer()) && filter.test(each) ? each.amount() : 0;
    }
    return units;
  }
}

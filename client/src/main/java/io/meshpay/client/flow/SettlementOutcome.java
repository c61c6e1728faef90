package io.meshpay.client.flow;

import io.meshpay.protocol.message.Settlement;
import java.util.List;

/** The outcome of settling or voiding a certified withdrawal. */
public sealed interface SettlementOutcome {
  /** A gateway has settled or voided the withdrawal, and a quorum has acknowledged its receipt. */
  record Ended(Settlement receipt) implements SettlementOutcome {}

  /**
   * A gateway has settled or voided the withdrawal, but no quorum acknowledged its receipt before
   * the deadline.
   *
   * @param acknowledgedPower the voting power that acknowledged it
   */
  record Receipted(
      Settlement receipt, long acknowledgedPower, long quorum, List<AuthorityAnswer> answers)
      implements SettlementOutcome {
    public Receipted {
      answers = List.copyOf(answers);
    }
  }

  /**
   * No gateway receipt was obtained before the deadline, or the committee has rejected the receipt
   * because its gateway is retired.
   *
   * @param answers the responses of the authorities, followed by those of any gateways asked
   */
  record NoReceipt(List<AuthorityAnswer> answers) implements SettlementOutcome {
    public NoReceipt {
      answers = List.copyOf(answers);
    }
  }
}

package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a payment flow. */
public sealed interface PaymentOutcome {
  /**
   * A quorum has executed and acknowledged the certificate, or an earlier epoch has executed it.
   *
   * @param certificate the order's certificate, of any epoch; a thaw's certificate if that thaw has
   *     paid the order and the order has no certificate of its own
   * @param times the timestamps of the payment's phases
   */
  record Confirmed(Certificate certificate, PaymentTimes times) implements PaymentOutcome {}

  /**
   * The payment is final, but no quorum acknowledged it before the deadline. A thaw is the
   * exception: it is not final until it is confirmed.
   *
   * @param acknowledgedPower the voting power that acknowledged it
   */
  record Certified(
      Certificate certificate,
      PaymentTimes times,
      long acknowledgedPower,
      long quorum,
      List<AuthorityAnswer> answers)
      implements PaymentOutcome {
    public Certified {
      answers = List.copyOf(answers);
    }
  }

  /**
   * The order was rejected with the same code by enough authorities that at least one is honest and
   * no quorum is possible.
   *
   * @param detail the code-specific detail that most of them reported
   * @param conflicting another order that the account signed with the same sequence number; null
   *     unless the code is CONFLICTING_ORDER, or SEQUENCE_ALREADY_USED with proof that the other
   *     order was executed
   */
  record Refused(ErrorCode code, long detail, @Nullable Order conflicting)
      implements PaymentOutcome {}

  /**
   * The deadline passed before a quorum voted. Some authorities may have voted, so the order stays
   * pending. For a certificate of an earlier epoch, it means that the payment is unconfirmed.
   */
  record NoQuorum(long votedPower, long quorum, List<AuthorityAnswer> answers)
      implements PaymentOutcome {
    public NoQuorum {
      answers = List.copyOf(answers);
    }
  }
}

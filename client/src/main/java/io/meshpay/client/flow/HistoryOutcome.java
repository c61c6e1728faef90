package io.meshpay.client.flow;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
import java.util.List;

/** The outcome of a history query. */
public sealed interface HistoryOutcome {
  /**
   * The history reported by one authority. Every payment is verified, so none can be forged, but
   * the authority may have omitted some.
   *
   * @param authority the reporting authority, to whose journal the positions refer
   * @param payments the payments, newest first
   * @param nextBeforePosition the cursor for the next page from the same authority; 0 if there is
   *     none
   * @param lacksOlder whether the authority has pruned older payments, so that the next page is
   *     available only after its archive is restored
   */
  record Answered(
      int authority, List<ExecutedPayment> payments, long nextBeforePosition, boolean lacksOlder)
      implements HistoryOutcome {
    public Answered {
      payments = List.copyOf(payments);
    }
  }

  /** No queried authority returned a valid response. */
  record NoAnswer(List<AuthorityAnswer> answers) implements HistoryOutcome {
    public NoAnswer {
      answers = List.copyOf(answers);
    }

    /** Returns whether any authority responded with this error. */
    public boolean hasError(ErrorCode code) {
      return answers.stream().anyMatch(answer -> answer.code() == code);
    }
  }
}

package io.meshpay.command.client;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/** Fetches an account's complete history from one authority, page by page. */
public final class CommitteePages {
  /**
   * Bounds memory use, at about 1 KiB per payment. Beyond this limit, the result carries a cursor
   * for the next query.
   */
  public static final int PAYMENTS_MAX = 50_000;

  private CommitteePages() {}

  /** Returns whether any authority responded with HISTORY_UNAVAILABLE. */
  public static boolean isPruned(HistoryOutcome.NoAnswer none) {
    return none.answers().stream()
        .anyMatch(answer -> answer.code() == ErrorCode.HISTORY_UNAVAILABLE);
  }

  /**
   * Fetches all payments in a time range, such as a day. Every page must be read, because pages are
   * in execution order while timestamps come from the payers' clocks.
   *
   * @param first the query for the first page; later pages are requested from the authority that
   *     responds to it
   * @param timeFilter selects payments by timestamp, in epoch microseconds
   * @return the payments as a single page, or the failure of the page that could not be fetched
   */
  public static HistoryOutcome ask(
      ClientCalls calls, HistoryQuestion first, LongPredicate timeFilter) throws IOException {
    List<ExecutedPayment> payments = new ArrayList<>();
    HistoryQuestion request = first;
    while (true) {
      HistoryOutcome outcome = calls.history(request);
      if (outcome instanceof HistoryOutcome.NoAnswer none) {
        // The authority's retained history may end exactly at a page boundary.
        return request.beforePosition() != first.beforePosition() && isPruned(none)
            ? new HistoryOutcome.Answered(
                request.authority(), payments, request.beforePosition(), true)
            : none;
      }
      HistoryOutcome.Answered page = (HistoryOutcome.Answered) outcome;
      for (ExecutedPayment payment : page.payments()) {
        if (timeFilter.test(payment.certificate().order().timestampMicros())) {
          payments.add(payment);
        }
      }
      long next = page.nextBeforePosition();
      if (next == 0
          || page.lacksOlder()
          || page.payments().isEmpty() // the page's deadline passed without progress
          || payments.size() > PAYMENTS_MAX - first.paymentsMax()) {
        return new HistoryOutcome.Answered(page.authority(), payments, next, page.lacksOlder());
      }
      request =
          new HistoryQuestion(
              first.account(), first.roles(), page.authority(), next, first.paymentsMax());
    }
  }
}

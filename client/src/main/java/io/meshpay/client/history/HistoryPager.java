package io.meshpay.client.history;

import io.meshpay.client.flow.AuthorityAnswer;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Pages backwards through an account's history. Positions are specific to one authority, so the
 * authority that serves the first page is asked for all later ones.
 *
 * <p>Paging ends after the oldest page, when a query fails, and after a page that makes no
 * progress, so that a Byzantine authority cannot keep the caller paging. The caller decides whether
 * the pages that it has read are enough, and whom to ask next.
 */
public final class HistoryPager {
  /** Fetches one page. */
  @FunctionalInterface
  public interface Source {
    HistoryOutcome history(HistoryQuestion question) throws IOException;
  }

  /** Bounds the memory of a caller that collects pages, at about 1 KiB per payment. */
  public static final int PAYMENTS_MAX = 50_000;

  private final Source source;
  private final int laterPaymentsMax;
  private @Nullable HistoryQuestion question;
  private HistoryOutcome.@Nullable NoAnswer failure;
  private boolean isPruned;

  public HistoryPager(Source source, HistoryQuestion first) {
    this(source, first, first.paymentsMax());
  }

  /** Creates a pager whose pages after the first hold up to {@code laterPaymentsMax} payments. */
  public HistoryPager(Source source, HistoryQuestion first, int laterPaymentsMax) {
    this.source = source;
    this.laterPaymentsMax = laterPaymentsMax;
    question = first;
  }

  /** Queries the next older page, or returns null if paging has ended. */
  public @Nullable HistoryOutcome next() throws IOException {
    HistoryQuestion asked = question;
    if (asked == null) {
      return null;
    }
    question = null;
    return switch (source.history(asked)) {
      case HistoryOutcome.NoAnswer none -> {
        failure = none;
        isPruned =
            asked.authority() != HistoryQuestion.ANY
                && none.hasError(ErrorCode.HISTORY_UNAVAILABLE);
        yield none;
      }
      case HistoryOutcome.Answered page -> {
        long next = page.nextBeforePosition();
        boolean isOlder = asked.beforePosition() == 0 || next < asked.beforePosition();
        if (next != 0 && isOlder && !page.payments().isEmpty()) {
          question =
              new HistoryQuestion(
                  asked.account(), asked.roles(), page.authority(), next, laterPaymentsMax);
        }
        yield page;
      }
    };
  }

  /** Returns whether paging has ended because the one authority asked has pruned the next page. */
  public boolean isPruned() {
    return isPruned;
  }

  /** Returns the authorities that did not respond to the query that ended the paging. */
  public List<Integer> silentAuthorities() {
    return failure == null
        ? List.of()
        : failure.answers().stream()
            .filter(each -> each.state() == AuthorityAnswer.State.SILENT)
            .map(AuthorityAnswer::authority)
            .toList();
  }

  /**
   * Fetches all payments in a time range, such as a day. Every page must be read, because pages are
   * in execution order while timestamps come from the payers' clocks. Beyond {@link #PAYMENTS_MAX},
   * the result carries a cursor for the next query.
   *
   * @param timeFilter selects payments by timestamp, in epoch microseconds
   * @return the payments as a single page, or the failure of the page that could not be fetched
   */
  public static HistoryOutcome readAll(
      Source source, HistoryQuestion first, LongPredicate timeFilter) throws IOException {
    HistoryPager pager = new HistoryPager(source, first);
    List<ExecutedPayment> payments = new ArrayList<>();
    HistoryOutcome.Answered last = null;
    while (pager.next() instanceof HistoryOutcome.Answered page) {
      last = page;
      page.payments().stream()
          .filter(each -> timeFilter.test(each.certificate().order().timestampMicros()))
          .forEachOrdered(payments::add);
      if (page.lacksOlder() || payments.size() > PAYMENTS_MAX - first.paymentsMax()) {
        break;
      }
    }
    // The authority's retained history may end exactly at a page boundary.
    if (last == null || (pager.failure != null && !pager.isPruned)) {
      return Objects.requireNonNull(pager.failure);
    }
    return new HistoryOutcome.Answered(
        last.authority(), payments, last.nextBeforePosition(), last.lacksOlder() || pager.isPruned);
  }
}

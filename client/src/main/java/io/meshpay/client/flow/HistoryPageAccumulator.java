package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates and accumulates the history pages received from one authority. */
final class HistoryPageAccumulator {
  private final HistoryQuestion request;
  private final AnswerCheck check;
  private final List<ExecutedPayment> payments = new ArrayList<>();

  /** The most recently seen sequence number of each payer. */
  private final Map<PublicKey, Long> lastSequenceNumbers = new HashMap<>();

  /** Replaces the sequence check if the committee allows thaws; null otherwise. */
  private final @Nullable ThawedSequenceCheck thawed;

  private long beforePosition;

  HistoryPageAccumulator(Committee committee, HistoryQuestion request, AnswerCheck check) {
    thawed = committee.requiresEpochs() ? new ThawedSequenceCheck(request) : null;
    this.request = request;
    this.check = check;
    beforePosition = request.beforePosition();
  }

  /**
   * Adds a page.
   *
   * @return false if an honest authority could not have sent it; the accumulated pages must then be
   *     discarded
   */
  boolean add(HistoryResponse page) {
    if (!page.account().equals(request.account())
        || page.payments().size() > remaining()
        || !isInOrder(page)) {
      return false;
    }
    for (ExecutedPayment payment : page.payments()) {
      if (!isValid(payment)) {
        return false;
      }
      payments.add(payment);
    }
    beforePosition = page.nextBeforePosition();
    return thawed == null || !thawed.hasOmission(beforePosition == 0);
  }

  /** Returns whether positions strictly decrease, within the page and across pages. */
  private boolean isInOrder(HistoryResponse page) {
    long last = beforePosition == 0 ? Long.MAX_VALUE : beforePosition;
    for (ExecutedPayment payment : page.payments()) {
      if (payment.position() < 1 || payment.position() >= last) {
        return false;
      }
      last = payment.position();
    }
    long next = page.nextBeforePosition();
    // An empty page may also advance the cursor, to a pruned range that the authority then rejects.
    boolean advances = page.payments().isEmpty() ? next < last : next <= last;
    return next == 0 || (next > 0 && advances);
  }

  private boolean isValid(ExecutedPayment payment) {
    Order order = payment.certificate().order();
    return request.includes(order)
        && (thawed == null ? isInSequence(order) : thawed.add(order))
        && check.isCertificateOfAnyEpoch(payment.certificate());
  }

  /**
   * Checks the payer's sequence number. Execution is in sequence order, so the numbers must
   * decrease, which excludes duplicates. If the query covers all sent payments, they must also be
   * contiguous, which detects omissions.
   */
  private boolean isInSequence(Order order) {
    long number = order.sequenceNumber();
    Long last = lastSequenceNumbers.put(order.payer(), number);
    if (number < 0 || last == null) {
      return number >= 0;
    }
    boolean isContiguous = request.includesAllSent() && request.isSent(order);
    return isContiguous ? number == last - 1 : number < last;
  }

  /** Returns how many more payments the query allows. */
  int remaining() {
    return request.paymentsMax() - payments.size();
  }

  /** Returns whether there is nothing more to fetch. Valid only after the first page. */
  boolean isComplete() {
    return remaining() == 0 || beforePosition == 0;
  }

  /** Returns the cursor for the next page: 0 before the first page and after the last. */
  long beforePosition() {
    return beforePosition;
  }

  List<ExecutedPayment> payments() {
    return payments;
  }
}

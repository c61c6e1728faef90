package io.meshpay.client.session;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Fetches and verifies the certificates of an account's sent payments from the authorities. A
 * wallet is missing them if a copy of it has paid, or if it was restored from a backup.
 */
final class SentCertificateFetcher {
  /**
   * Extra payments to request, because results are newest first and there may be newer ones than
   * expected.
   */
  private static final int NEWER_MAX = 8;

  /**
   * Each query gets the remaining time divided by this value, which leaves time for the payment.
   */
  private static final int TIMEOUT_DIVISOR = 4;

  private static final int QUERIES_MAX = 4;

  private final SharedDeadlineCalls calls;
  private final PublicKey account;

  SentCertificateFetcher(SharedDeadlineCalls calls, PublicKey account) {
    this.calls = calls;
    this.account = account;
  }

  /**
   * Returns as many certificates as are available with sequence numbers from {@code first} to
   * {@code end}, exclusive. If the range exceeds one query's limit, returns the newest. The result
   * is in ascending order. A thaw comes with the certificates of its payments, which share one
   * number.
   */
  List<Certificate> fetch(long first, long end) throws IOException {
    Map<Order, Certificate> found = new LinkedHashMap<>();
    Set<Long> covered = new HashSet<>();
    long missing = Math.min(end - first, HistoryQuestion.PAYMENTS_MAX - NEWER_MAX);
    if (missing < 1) {
      return List.of();
    }

    int authority = HistoryQuestion.ANY;
    int answered = HistoryQuestion.ANY;
    for (int i = 0; i < QUERIES_MAX && covered.size() < missing; i++) {
      HistoryQuestion request =
          new HistoryQuestion(
              account, HistoryRoles.SENT, authority, 0, Math.toIntExact(missing) + NEWER_MAX);
      if (calls.history(request, TIMEOUT_DIVISOR) instanceof HistoryOutcome.Answered answer) {
        answered = authority == HistoryQuestion.ANY ? answer.authority() : answered;
        for (ExecutedPayment payment : answer.payments()) {
          Order order = payment.certificate().order();
          if (order.sequenceNumber() >= first && order.sequenceNumber() < end) {
            found.put(order, payment.certificate());
            covered.add(order.sequenceNumber());
            if (order instanceof ThawOrder thaw && thaw.thawedSequenceNumber() >= first) {
              covered.add(thaw.thawedSequenceNumber());
            }
          }
        }
      }
      // The first authority to respond may lag.
      authority++;
      if (authority == answered) {
        authority++;
      }
      if (authority >= calls.committee().members().size()) {
        break;
      }
    }
    return found.values().stream()
        .sorted(Comparator.comparingLong(each -> each.order().sequenceNumber()))
        .toList();
  }
}

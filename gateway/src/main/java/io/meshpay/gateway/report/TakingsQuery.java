package io.meshpay.gateway.report;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.gateway.list.PayeeList.Payee;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Queries the authorities for the payments that payees received and refunded on one day.
 *
 * <p>An authority cannot forge a payment but can omit some. The query therefore continues until the
 * responding authorities have enough voting power to include at least one honest authority. It
 * counts every payment that any of them reports.
 */
public final class TakingsQuery {
  /**
   * After this many consecutive payments from before the day, the day's history is complete, even
   * if the authority has pruned older ones. A single one may come from a phone with a slow clock.
   */
  private static final int EARLIER_PAYMENTS_TO_STOP = 20;

  private final Committee committee;
  private final HistorySource histories;
  private final PaymentDates dates;
  private final long fromMicros;
  private final long toMicros;
  private final Set<Integer> silent = new HashSet<>();

  /** Fetches account histories from the authorities. */
  @FunctionalInterface
  public interface HistorySource {
    /**
     * Fetches a page of an account's history.
     *
     * @param isWanted selects payments by timestamp, in epoch microseconds
     */
    HistoryOutcome query(HistoryQuestion request, LongPredicate isWanted) throws IOException;
  }

  /**
   * @param fromMicros the start of the day, inclusive, in epoch microseconds
   * @param toMicros the end of the day, exclusive
   */
  public TakingsQuery(
      Committee committee,
      HistorySource histories,
      PaymentDates dates,
      long fromMicros,
      long toMicros) {
    this.committee = committee;
    this.histories = histories;
    this.dates = dates;
    this.fromMicros = fromMicros;
    this.toMicros = toMicros;
  }

  /** Queries the takings of one payee. */
  public Takings query(Payee payee) throws IOException {
    PublicKey account = account(payee);
    Map<Digest, Order> all = new HashMap<>();
    Map<Integer, Set<Digest>> known = new LinkedHashMap<>();
    Set<Digest> merged = new HashSet<>();
    long power = 0;
    for (int queried = HistoryQuestion.ANY;
        queried < committee.members().size() && power <= committee.faultyMax();
        queried++) {
      if (known.containsKey(queried) || silent.contains(queried) || areAllSilent()) {
        continue;
      }
      AuthorityHistory history = fetchHistory(account, queried);
      if (history.isComplete && committee.requiresEpochs()) {
        fetchThaws(account, history);
      }
      all.putAll(history.payments);
      merged.addAll(history.merged);
      if (history.isComplete) {
        known.put(history.authority, history.payments.keySet());
        power += committee.members().get(history.authority).votingPower();
      }
    }
    all.keySet().removeAll(merged);
    Map<Digest, Order> otherDays = new HashMap<>();
    all.forEach((digest, order) -> {
      long micros = dates.date(payee.address(), order, fromMicros);
      if (micros < fromMicros || micros >= toMicros) {
        otherDays.put(digest, order);
      }
    });
    all.keySet().removeAll(otherDays.keySet());
    if (power > committee.faultyMax()) {
      dates.markReported(payee.address());
    }
    Map<Integer, Integer> missingCounts = new HashMap<>();
    known.forEach((authority, payments) ->
        all.keySet().stream()
            .filter(digest -> !payments.contains(digest))
            .forEach(_ -> missingCounts.merge(authority, 1, Integer::sum)));
    return new Takings(
        payee, all, List.copyOf(otherDays.values()), List.copyOf(known.keySet()), missingCounts);
  }

  private static PublicKey account(Payee payee) {
    try {
      return Address.parse(payee.address());
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException("invalid address: " + payee.address(), e);
    }
  }

  private boolean areAllSilent() {
    return silent.size() == committee.members().size();
  }

  /** The payments according to one authority. */
  private static final class AuthorityHistory {
    final Map<Digest, Order> payments = new HashMap<>();

    /** The orders that a thaw has paid together with a duplicate, which counts for both. */
    final Set<Digest> merged = new HashSet<>();

    int authority;
    boolean isComplete;
    boolean isPruned;

    AuthorityHistory(int authority) {
      this.authority = authority;
    }

    void add(PublicKey account, ExecutedPayment payment) {
      Order order = payment.certificate().order();
      if (!(order instanceof ThawOrder thaw)) {
        payments.put(order.digest(), order);
        return;
      }
      for (TransferOrder each : thaw.orders()) {
        if (!thaw.paymentFor(each).equals(each)) {
          merged.add(each.digest());
        } else if (each.sender().equals(account) || each.recipient().equals(account)) {
          payments.put(each.digest(), each);
        }
      }
    }
  }

  private AuthorityHistory fetchHistory(PublicKey account, int queried) throws IOException {
    AuthorityHistory history = new AuthorityHistory(queried);
    DayScan day = new DayScan();
    HistoryPager pager =
        new HistoryPager(
            question -> histories.query(question, day),
            new HistoryQuestion(
                account, HistoryRoles.BOTH, queried, 0, HistoryQuestion.PAYMENTS_MAX));
    // Read to the end: a payment that this report does not date is taken for a new one later.
    while (!history.isPruned && pager.next() instanceof HistoryOutcome.Answered page) {
      history.authority = page.authority();
      page.payments().forEach(each -> history.add(account, each));
      history.isPruned = page.lacksOlder();
      history.isComplete = page.lacksOlder() ? day.isOver() : page.nextBeforePosition() == 0;
    }
    silent.addAll(pager.silentAuthorities());
    return history;
  }

  /** Adds what thaws have paid to the account. Such payments may have no certificates. */
  private void fetchThaws(PublicKey account, AuthorityHistory history) throws IOException {
    HistoryQuestion request =
        new HistoryQuestion(
            account, HistoryRoles.THAWED, history.authority, 0, HistoryQuestion.PAYMENTS_MAX);
    // Unless its old history is pruned, an authority with a gap is a cluster that cannot list a
    // thaw.
    history.isComplete =
        switch (histories.query(request, _ -> true)) {
          case HistoryOutcome.Answered answered -> {
            answered.payments().forEach(each -> history.add(account, each));
            yield answered.nextBeforePosition() == 0 || history.isPruned;
          }
          // Versions without this query respond with MALFORMED.
          case HistoryOutcome.NoAnswer none ->
              none.hasError(ErrorCode.MALFORMED)
                  || (none.hasError(ErrorCode.HISTORY_UNAVAILABLE) && history.isPruned);
        };
  }

  /**
   * Detects when the scan has passed the day. It selects every payment, because a timestamp alone
   * does not decide the day. Receives the newest payments first.
   */
  private final class DayScan implements LongPredicate {
    private int earlierInRow;

    @Override
    public boolean test(long epochMicros) {
      earlierInRow = epochMicros < fromMicros ? earlierInRow + 1 : 0;
      return true;
    }

    boolean isOver() {
      return earlierInRow >= EARLIER_PAYMENTS_TO_STOP;
    }
  }
}

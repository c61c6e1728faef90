package io.meshpay.site.accounts.sales;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Reads a stall's history from the authorities. The source verifies every certificate. */
record StallHistory(HistoryPager.Source source, PublicKey account) {
  /** Most reads find one new payment, and each certificate on a page costs a verification. */
  private static final int FIRST_PAGE_PAYMENTS = 2;

  /** The last page may be read almost in vain, so it must not be much longer than the others. */
  private static final int PAGE_GROWTH = 2;

  /** Ends the read of a Byzantine authority that repeats its certificates for ever. */
  private static final int PAGES_MAX = 10_000;

  /** Receives the certificates of a read. */
  @FunctionalInterface
  interface Batches {
    /** Takes consecutive certificates, oldest first. Later batches are older. */
    void accept(List<Certificate> batch) throws LedgerException;
  }

  /**
   * Reads what one authority has executed after a position, or as much of that as it retains.
   *
   * @return the new cursor; empty if the authority stopped responding before the old one
   */
  OptionalLong readAfter(int authority, long cursor, Batches batches)
      throws IOException, LedgerException {
    int[] pagePayments = {FIRST_PAGE_PAYMENTS};
    HistoryPager pager =
        new HistoryPager(
            next ->
                source.history(
                    new HistoryQuestion(
                        account,
                        next.roles(),
                        next.authority(),
                        next.beforePosition(),
                        pagePayments[0])),
            new HistoryQuestion(account, HistoryRoles.BOTH, authority, 0, FIRST_PAGE_PAYMENTS));
    List<Certificate> newestFirst = new ArrayList<>();
    long newest = cursor;
    boolean isDone = false;
    for (int pages = 0;
        !isDone && pages < PAGES_MAX && pager.next() instanceof HistoryOutcome.Answered page;
        pages++) {
      if (newestFirst.size() >= HistoryQuestion.PAYMENTS_MAX) {
        batches.accept(List.copyOf(newestFirst.reversed()));
        newestFirst.clear();
      }
      isDone = page.nextBeforePosition() == 0 || page.lacksOlder();
      for (ExecutedPayment payment : page.payments()) {
        newest = Math.max(newest, payment.position());
        isDone |= payment.position() <= cursor;
        if (payment.position() > cursor) {
          newestFirst.add(payment.certificate());
        }
      }
      pagePayments[0] = Math.min(PAGE_GROWTH * pagePayments[0], HistoryQuestion.PAYMENTS_MAX);
    }
    batches.accept(newestFirst.reversed());
    return isDone || pager.isPruned() ? OptionalLong.of(newest) : OptionalLong.empty();
  }

  /**
   * Returns the final thaws that pay the account. A thaw's certificate alone proves nothing,
   * because a committee change drops a thaw that no quorum has executed.
   */
  List<ThawOrder> finalThaws(Committee committee) throws IOException {
    Map<ThawOrder, Long> listingPower = new LinkedHashMap<>();
    for (int i = 0; committee.requiresEpochs() && i < committee.members().size(); i++) {
      HistoryQuestion question =
          new HistoryQuestion(account, HistoryRoles.THAWED, i, 0, HistoryQuestion.PAYMENTS_MAX);
      if (source.history(question) instanceof HistoryOutcome.Answered page) {
        long power = committee.members().get(i).votingPower();
        page.payments().stream()
            .map(each -> (ThawOrder) each.certificate().order())
            .distinct()
            .forEach(thaw -> listingPower.merge(thaw, power, Long::sum));
      }
    }
    listingPower.values().removeIf(power -> power < committee.quorum());
    return List.copyOf(listingPower.keySet());
  }
}

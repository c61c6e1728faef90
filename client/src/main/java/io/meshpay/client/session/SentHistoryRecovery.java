package io.meshpay.client.session;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.client.wallet.History;
import io.meshpay.client.wallet.HistoryEntry;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Fills the gaps in the record of what a wallet has sent. Sequence numbers are consecutive, so the
 * history is provably complete when it holds a certificate for every number that the wallet has
 * used. No authority has to be trusted for that.
 */
final class SentHistoryRecovery {
  private final Wallet wallet;
  private final ClientCalls calls;

  SentHistoryRecovery(Wallet wallet, ClientCalls calls) {
    this.wallet = wallet;
    this.calls = calls;
  }

  /** Returns null if the history is complete afterwards, otherwise the reason why it is not. */
  @Nullable PaymentResult recover() throws IOException, WalletException {
    PendingOrder pending = wallet.pendingOrder();
    long end = pending == null ? wallet.nextSequenceNumber() : pending.order().sequenceNumber();
    LongHashSet known = knownNumbers(end);
    if (known.size() == end) {
      return null;
    }
    if (calls.query(wallet.account()) instanceof QueryOutcome.NoQuorum none) {
      return new PaymentResult.NoQuorum(
          none.answeredPower(),
          none.quorum(),
          none.answers(),
          "the wallet's history is missing sent payments, so this payment may have been"
              + " made already. Nothing was signed; try again later");
    }

    for (int authority = 0;
        authority < calls.committee().members().size() && known.size() < end;
        authority++) {
      fetch(authority, known, end);
    }
    return known.size() == end ? null : incomplete();
  }

  static PaymentResult incomplete() {
    return new PaymentResult.Refused(
        "OUTCOME_UNKNOWN",
        "this payment may have been made already: the wallet's history is missing sent"
            + " payments, and no authority supplied them. Nothing was signed. Try again"
            + " later, or restore the newest .history file. Alternatively, ask the payee"
            + " whether they were paid and, if not, pay directly to their address");
  }

  private LongHashSet knownNumbers(long end) throws IOException, WalletException {
    LongHashSet known = new LongHashSet();
    History.Reader reader = wallet.view().history().read();
    for (HistoryEntry entry = reader.next(); entry != null; entry = reader.next()) {
      if (entry instanceof HistoryEntry.Sent(Certificate sent)
          && sent.order().payer().equals(wallet.account())
          && sent.order().sequenceNumber() < end) {
        note(known, sent);
      }
    }
    return known;
  }

  /** A thaw also accounts for the number before its own, which may have no certificate. */
  private static void note(LongHashSet known, Certificate sent) {
    known.add(sent.order().sequenceNumber());
    if (sent.order() instanceof ThawOrder thaw) {
      known.add(thaw.thawedSequenceNumber());
    }
  }

  /** Pages backwards through one authority's history until no gap is left. */
  private void fetch(int authority, LongHashSet known, long end)
      throws IOException, WalletException {
    HistoryPager pager =
        new HistoryPager(
            calls::history,
            new HistoryQuestion(
                wallet.account(), HistoryRoles.SENT, authority, 0, HistoryQuestion.PAYMENTS_MAX));
    long oldestSeen = Long.MAX_VALUE;
    while (known.size() < end
        && pager.next() instanceof HistoryOutcome.Answered page
        && !page.payments().isEmpty()) {
      List<Certificate> missing = new ArrayList<>();
      long previousOldest = oldestSeen;
      for (ExecutedPayment payment : page.payments().reversed()) {
        long number = payment.certificate().order().sequenceNumber();
        oldestSeen = Math.min(oldestSeen, number);
        if (number < end) {
          note(known, payment.certificate());
          missing.add(payment.certificate());
        }
      }
      Long unconfirmed = wallet.unconfirmedFrom();
      wallet.takeIn(calls.committee(), missing, unconfirmed == null ? end : unconfirmed);
      if (oldestSeen == previousOldest) {
        return; // A Byzantine authority could repeat the same payments at ever lower positions.
      }
    }
  }
}

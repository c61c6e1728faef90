package io.meshpay.client.session;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the payments that thaws of other accounts have made to a payee. They are missing from the
 * payee's history until somebody fetches their receipts, which needs no key, so the payee does it.
 */
final class ThawedArrivals {
  /** An authority is skipped after the timeout divided by this value. */
  private static final int TIMEOUT_DIVISOR = 4;

  private final ClientCalls calls;
  private final PublicKey account;
  private final WalletAccess wallet;
  private final Map<Order, IncomingPayments.Thawed> withoutReceipt = new ConcurrentHashMap<>();

  ThawedArrivals(ClientCalls calls, PublicKey account, WalletAccess wallet) {
    this.calls = calls;
    this.account = account;
    this.wallet = wallet;
  }

  List<IncomingPayments.Thawed> withoutReceipt() {
    return List.copyOf(withoutReceipt.values());
  }

  /**
   * Takes in the thaws that one authority lists.
   *
   * @param needsAll whether the caller's period includes any history that the authority lacks
   * @return false if a payment may be missing
   */
  boolean takeIn(int authority, boolean needsAll, long nowMicros)
      throws IOException, WalletException {
    if (!calls.committee().requiresEpochs()) {
      return true;
    }
    HistoryQuestion question =
        new HistoryQuestion(
            account, HistoryRoles.THAWED, authority, 0, HistoryQuestion.PAYMENTS_MAX);
    return switch (calls.begin().history(question, TIMEOUT_DIVISOR)) {
      case HistoryOutcome.Answered page -> {
        boolean isComplete =
            page.nextBeforePosition() == 0
                || (page.lacksOlder() && !needsAll && lacksOldHistory(authority));
        for (ExecutedPayment each : page.payments().reversed()) {
          isComplete &=
              each.certificate() instanceof ThawCertificate thaw && takeIn(thaw, nowMicros);
        }
        yield isComplete;
      }
      // Versions without this query respond with MALFORMED.
      case HistoryOutcome.NoAnswer none ->
          none.hasError(ErrorCode.MALFORMED)
              || (none.hasError(ErrorCode.HISTORY_UNAVAILABLE)
                  && !needsAll
                  && lacksOldHistory(authority));
    };
  }

  /**
   * Tells a gap at the start of an authority's history from a thaw that a cluster cannot list,
   * which may be recent.
   */
  private boolean lacksOldHistory(int authority) throws IOException {
    if (authority == HistoryQuestion.ANY) {
      return false;
    }
    HistoryQuestion oldest = new HistoryQuestion(account, HistoryRoles.RECEIVED, authority, 2, 1);
    return calls.begin().history(oldest, TIMEOUT_DIVISOR) instanceof HistoryOutcome.NoAnswer none
        && none.hasError(ErrorCode.HISTORY_UNAVAILABLE);
  }

  private boolean takeIn(ThawCertificate thaw, long nowMicros) throws IOException, WalletException {
    boolean isComplete = true;
    for (TransferOrder payment : thaw.order().payments()) {
      if (!payment.recipient().equals(account)
          || withoutReceipt.containsKey(payment)
          || isStored(thaw.order(), payment)) {
        continue;
      }
      switch (calls
          .begin()
          .pay(payment, Evidence.NONE, SharedDeadlineCalls.PaymentRecorder.NOTHING)) {
        case PaymentOutcome.Confirmed(ThawCertificate paid, _) ->
            withoutReceipt.put(payment, new IncomingPayments.Thawed(payment, paid));
        case PaymentOutcome.Confirmed made -> store(made.certificate(), nowMicros);
        case PaymentOutcome.Certified made -> store(made.certificate(), nowMicros);
        case PaymentOutcome.Refused _, PaymentOutcome.NoQuorum _ -> isComplete = false;
      }
    }
    return isComplete;
  }

  private boolean isStored(ThawOrder thaw, TransferOrder payment)
      throws IOException, WalletException {
    return !wallet
        .read(view ->
            view.history()
                .received(order ->
                    order instanceof TransferOrder listed
                        && thaw.lists(listed)
                        && thaw.paymentFor(listed).equals(payment)))
        .isEmpty();
  }

  private void store(Certificate receipt, long nowMicros) throws IOException, WalletException {
    var _ = wallet.write(open -> open.receive(calls.committee(), List.of(receipt), nowMicros));
  }
}

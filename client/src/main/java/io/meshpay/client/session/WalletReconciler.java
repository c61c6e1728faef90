package io.meshpay.client.session;

import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles a wallet with the payments that other copies of it have made, as reported by the
 * authorities. This is also how a wallet restored from a backup learns of its own later payments.
 */
final class WalletReconciler {
  private final Wallet wallet;
  private final SharedDeadlineCalls calls;

  private final String resumeCommand;
  private @Nullable String notice;

  WalletReconciler(Wallet wallet, SharedDeadlineCalls calls, String resumeCommand) {
    this.wallet = wallet;
    this.calls = calls;

    this.resumeCommand = resumeCommand;
  }

  /** Returns a warning for the owner about imported payments, or null if there is none. */
  @Nullable String notice() {
    return notice;
  }

  /**
   * Imports the account's sent payments that this wallet is missing, and prepares a warning for the
   * owner.
   *
   * @param first the lowest sequence number that may be missing
   * @param end the exclusive upper bound
   * @param executedBelow a quorum has executed all payments below this sequence number
   * @return the number of new certificates
   */
  int importSent(long first, long end, long executedBelow) throws IOException, WalletException {
    if (first >= end) {
      return 0;
    }
    // A thaw with the first sequence number includes payments of the preceding one.
    long from = first > 0 && calls.committee().requiresEpochs() ? first - 1 : first;
    List<Certificate> found = new SentCertificateFetcher(calls, wallet.account()).fetch(from, end);
    return importSent(found, executedBelow);
  }

  private int importSent(List<Certificate> found, long executedBelow)
      throws IOException, WalletException {
    int imported = wallet.takeIn(calls.committee(), found, executedBelow);
    if (imported > 0) {
      notice =
          "imported "
              + (imported == 1 ? "a payment" : imported + " payments")
              + " of this account that the wallet did not know about, up to sequence number "
              + found.getLast().order().sequenceNumber()
              + ": either a copy of the wallet is in use, or it was restored from a backup."
              + " Use only one copy";
    }
    return imported;
  }

  /**
   * Returns an order of this account that authorities have voted for and this wallet does not know,
   * or null. It must be completed first, because signing another order with its sequence number
   * would be an equivocation.
   */
  @Nullable Order unfinished(QueryOutcome.Answered account) {
    long known = Math.max(wallet.nextSequenceNumber(), account.nextSequenceNumber());
    return account.pendingOrders().stream()
        .filter(order -> order.sequenceNumber() >= known)
        .findFirst()
        .orElse(null);
  }

  /** Returns the rejection for a frozen account, or null if the account is not frozen. */
  PaymentResult.@Nullable Refused frozen(QueryOutcome.Answered account) {
    // The wallet holds a certificate for every sequence number that it has completed, whatever the
    // authorities report.
    boolean isFinished =
        wallet.pendingOrder() == null && account.nextSequenceNumber() < wallet.nextSequenceNumber();
    return account.isFrozen() && !isFinished
        ? new PaymentResult.Refused(
            "ACCOUNT_FROZEN",
            Wording.frozen(calls.committee(), account, Wording.unfreezeCommand(resumeCommand)))
        : null;
  }

  /**
   * Handles a report that the pending order's sequence number is already used. If a quorum confirms
   * that, the order is void, unless it is the order that was executed. In that case the payment
   * succeeded, and the authorities have its certificate.
   */
  PaymentResult onSpent(Order order) throws IOException, WalletException {
    return switch (calls.query(wallet.account())) {
      case QueryOutcome.NoQuorum none ->
          new PaymentResult.NoQuorum(
              none.answeredPower(), none.quorum(), none.answers(), staysPending());
      case QueryOutcome.Answered account ->
          account.nextSequenceNumber() > order.sequenceNumber()
              ? spent(order, account)
              : outcomeUnknown(order);
    };
  }

  private PaymentResult spent(Order order, QueryOutcome.Answered account)
      throws IOException, WalletException {
    long next = account.nextSequenceNumber();
    long number = order.sequenceNumber();
    List<Certificate> found =
        new SentCertificateFetcher(calls, wallet.account()).fetch(number, next);
    List<Certificate> later =
        found.stream().filter(each -> each.order().sequenceNumber() > number).toList();
    Certificate following =
        later.isEmpty() || later.getFirst().order().sequenceNumber() > number + 1
            ? null
            : later.getFirst();
    Certificate spent = found.size() == later.size() ? null : found.getFirst();
    Certificate thawed = spent instanceof ThawCertificate ? spent : following;
    if (thawed instanceof ThawCertificate thaw) {
      PaymentResult result = onThawed(order, thaw);
      if (wallet.pendingOrder() == null) {
        importSent(later, next);
      }
      return result;
    }
    if (spent != null && spent.order().equals(order)) {
      PaymentResult result = finishExecuted(spent);
      importSent(later, next);
      return result;
    }
    PaymentResult reopened = spent == null ? recertifyIfOpen(order, account) : null;
    if (reopened != null) {
      if (wallet.pendingOrder() == null) {
        importSent(later, next);
      }
      return reopened;
    }
    // An unknown order with the next sequence number may be a thaw that has paid this order too.
    boolean mayBeThawed =
        following == null && next > number + 1 && calls.committee().requiresEpochs();
    if (spent != null && !mayBeThawed) {
      wallet.supersede(spent, true);
      importSent(later, next);
      return numberSpent(order, spent.order());
    }
    wallet.supersede();
    importSent(later, next);
    return outcomeUnknown(order);
  }

  /**
   * Obtains a new certificate for an executed withdrawal that no authority's history has any more.
   * Without one its amount would stay locked forever. Authorities vote again only for the
   * withdrawal that they hold open.
   *
   * @return null if the order is not the account's open withdrawal
   */
  private @Nullable PaymentResult recertifyIfOpen(Order order, QueryOutcome.Answered account)
      throws IOException {
    boolean mayBeOpen =
        order instanceof WithdrawalOrder
            && calls.committee().requiresEpochs()
            && account.balances().stream()
                .anyMatch(each -> each.token() == order.token() && each.locked().signum() > 0);
    if (!mayBeOpen) {
      return null;
    }
    return switch (calls.pay(
        order, wallet.evidence(), SharedDeadlineCalls.PaymentRecorder.NOTHING)) {
      case PaymentOutcome.Confirmed made -> finishExecuted(made.certificate());
      case PaymentOutcome.Certified made -> finishExecuted(made.certificate());
      case PaymentOutcome.NoQuorum none ->
          new PaymentResult.NoQuorum(
              none.votedPower(), none.quorum(), none.answers(), staysPending());
      case PaymentOutcome.Refused _ -> null;
    };
  }

  private PaymentResult finishExecuted(Certificate certificate) throws IOException {
    wallet.certified(certificate);
    wallet.finish(true);
    return new PaymentResult.Confirmed(certificate, true);
  }

  /** Ends the pending order after a copy of the wallet has unfrozen the account. */
  PaymentResult onThawed(Order order, ThawCertificate thaw) throws IOException, WalletException {
    ThawRunner runner = new ThawRunner(wallet, calls, resumeCommand);
    UnfreezeResult result = runner.adopt(thaw);
    if (result instanceof UnfreezeResult.Unfrozen) {
      notice =
          "a copy of this wallet has unfrozen the account, which paid "
              + Wording.payments(calls.committee(), thaw.order().payments())
              + ". Use only one copy";
    }
    return runner.resultFor(order, result);
  }

  private boolean isInUnfinishedThaw(Order order) throws IOException {
    return calls.committee().requiresEpochs()
        && order instanceof TransferOrder transfer
        && calls.conflicts(wallet.account(), order.sequenceNumber() + 1)
            instanceof ConflictOutcome.Found found
        && found.thaws().stream().anyMatch(thaw -> thaw.orders().contains(transfer));
  }

  private PaymentResult numberSpent(Order order, Order by) throws IOException {
    if (isInUnfinishedThaw(order)) {
      return new PaymentResult.Refused(
          "OUTCOME_UNKNOWN",
          "a copy of this wallet has started to unfreeze the account, which would also pay "
              + Wording.payment(calls.committee(), order)
              + ". Do not repeat that payment; run: "
              + Wording.unfreezeCommand(resumeCommand));
    }
    return new PaymentResult.Refused(
        "NUMBER_SPENT",
        "sequence number "
            + order.sequenceNumber()
            + " of this account was used by another payment, of "
            + Wording.payment(calls.committee(), by)
            + ", which a copy of this wallet started and which is now in the history; "
            + Wording.payment(calls.committee(), order)
            + " was not paid: repeat the payment if you still want to make it");
  }

  private PaymentResult outcomeUnknown(Order order) {
    return new PaymentResult.Refused(
        "OUTCOME_UNKNOWN",
        "sequence number "
            + order.sequenceNumber()
            + " of this account was used, either by this payment or by one from a copy of"
            + " this wallet; before you pay again, ask the payee whether they received the"
            + " payment of "
            + Wording.payment(calls.committee(), order));
  }

  /**
   * Handles a conflict: authorities have voted, or will only vote, for another order with the
   * pending order's sequence number, so the pending order cannot reach a quorum.
   *
   * @param rival the other order, as reported by one of them
   */
  PaymentResult onConflict(Order order, @Nullable Order rival) throws IOException, WalletException {
    PaymentResult result = yieldToConflictingOrder(order);
    if (result != null) {
      return result;
    }
    return rival != null
        ? finish(rival, order)
        : new PaymentResult.Refused(
            "CONFLICTING_ORDER",
            "authorities have voted for another payment with the same sequence number,"
                + " which a copy of this wallet started; "
                + staysPending());
  }

  /**
   * Checks whether authorities have voted for another order with the pending order's sequence
   * number. That order is equally the account's own, so it is completed instead if it is closer to
   * a quorum: any further vote for the pending order could freeze the account.
   *
   * @return the result, or null if the caller should request votes for the pending order
   */
  @Nullable PaymentResult yieldToConflictingOrder(Order order) throws IOException, WalletException {
    return switch (calls.query(wallet.account())) {
      case QueryOutcome.NoQuorum none ->
          new PaymentResult.NoQuorum(
              none.answeredPower(), none.quorum(), none.answers(), staysPending());
      case QueryOutcome.Answered account -> {
        PaymentResult frozen = frozen(account);
        if (frozen != null) {
          yield frozen;
        }
        if (account.nextSequenceNumber() > order.sequenceNumber()) {
          yield spent(order, account);
        }
        Order first =
            account.pendingOrders().stream()
                .filter(each -> each.sequenceNumber() == order.sequenceNumber())
                .findFirst()
                .orElse(order);
        yield first.equals(order) ? null : finish(first, order);
      }
    };
  }

  private PaymentResult finish(Order other, Order instead) throws IOException, WalletException {
    return switch (calls.pay(other, wallet.evidence(), new ReplacementRecorder(wallet))) {
      case PaymentOutcome.Confirmed(ThawCertificate thaw, _) -> onThawed(instead, thaw);
      case PaymentOutcome.Confirmed _ -> replacedUnlessThawed(instead, other);
      case PaymentOutcome.Certified _ -> numberSpent(instead, other);
      case PaymentOutcome.NoQuorum none ->
          new PaymentResult.NoQuorum(
              none.votedPower(), none.quorum(), none.answers(), staysPending());
      case PaymentOutcome.Refused refused when Wording.isOfFrozenAccount(refused.code()) ->
          frozen(refused.code());
      case PaymentOutcome.Refused refused ->
          new PaymentResult.Refused(
              refused.code().name(),
              "the payment of "
                  + Wording.payment(calls.committee(), other)
                  + ", which a copy of this wallet started and which must be completed first,"
                  + " was rejected: "
                  + Wording.advice(refused.code())
                  + ". "
                  + staysPending());
    };
  }

  /**
   * Has another order certified with the pending one's number. Returns whether that made the
   * pending one void.
   */
  boolean replace(Order pending, Order other) throws IOException, WalletException {
    return finish(other, pending) instanceof PaymentResult.Refused refused
        && refused.code().equals("NUMBER_SPENT")
        && wallet.pendingOrder() == null;
  }

  /** The other order's certificate may be a receipt from a thaw that has paid both orders. */
  private PaymentResult replacedUnlessThawed(Order order, Order other)
      throws IOException, WalletException {
    if (!calls.committee().requiresEpochs()) {
      return numberSpent(order, other);
    }
    if (!(calls.query(wallet.account()) instanceof QueryOutcome.Answered account)) {
      return outcomeUnknown(order);
    }
    long following = order.sequenceNumber() + 1;
    long next = account.nextSequenceNumber();
    if (next <= following) {
      return numberSpent(order, other);
    }
    importSent(following, next, next);
    Certificate paid = ThawedPayments.sent(wallet.view().history(), order::equals).get(order);
    if (paid != null) {
      return paid instanceof ThawCertificate
          ? ThawRunner.paidWithoutReceipt(calls.committee(), order)
          : new PaymentResult.Confirmed(paid, true);
    }
    return wallet.evidence().sent(wallet.account(), following) == null
        ? outcomeUnknown(order)
        : numberSpent(order, other);
  }

  /** Returns the rejection for an order that authorities refuse until the account is unfrozen. */
  PaymentResult frozen(ErrorCode code) {
    return new PaymentResult.Refused(
        "ACCOUNT_FROZEN",
        (code == ErrorCode.THAW_PENDING
                ? "a copy of this wallet has started to unfreeze the account"
                : "this account is frozen: copies of this wallet signed several payments with one sequence number")
            + ". The payment stays pending. To unfreeze the account, run: "
            + Wording.unfreezeCommand(resumeCommand));
  }

  private String staysPending() {
    return "the payment stays pending; complete it with: " + resumeCommand;
  }

  /** Persists the certificate of an order that replaces the pending one. */
  private record ReplacementRecorder(Wallet wallet) implements SharedDeadlineCalls.PaymentRecorder {
    @Override
    public void certified(Certificate certificate) throws IOException {
      // After a committee change, the order may be certified a second time.
      if (wallet.pendingOrder() != null) {
        wallet.supersede(certificate, false);
      }
    }

    @Override
    public void ended(PaymentOutcome outcome) throws IOException {
      if (outcome instanceof PaymentOutcome.Confirmed && wallet.pendingOrder() == null) {
        wallet.confirmAll();
      }
    }
  }
}

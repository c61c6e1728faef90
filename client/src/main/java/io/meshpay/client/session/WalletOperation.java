package io.meshpay.client.session;

import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.flow.WithdrawalProbe;
import io.meshpay.client.wallet.OpenWithdrawal;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.client.wallet.Reception;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a {@link WalletSession}. Before signing, it queries a quorum for the account's
 * next sequence number and balance, so that the order is certain to get votes; see {@link
 * io.meshpay.client.flow.AccountQuery}. A signed order is completed before another is signed.
 */
final class WalletOperation {
  /** A query that only improves an error message gets the remaining time divided by this value. */
  private static final int DIAGNOSIS_TIMEOUT_DIVISOR = 4;

  private final Wallet wallet;
  private final SharedDeadlineCalls calls;
  private final WalletReconciler reconciler;

  private final SignatureVerifier verifier;
  private final LongSupplier epochMicros;
  private final Supplier<UUID> orderIds;
  private final String resumeCommand;

  /** If set, the only sequence number that may be signed. */
  private @Nullable Long requiredSequenceNumber;

  private Draft.@Nullable Intent intent;
  private @Nullable String notice;
  private boolean isUnchecked;
  private @Nullable Reception reception;
  private UnfreezeResult.@Nullable Unfrozen unfrozen;

  WalletOperation(
      Wallet wallet,
      SharedDeadlineCalls calls,
      SignatureVerifier verifier,
      LongSupplier epochMicros,
      Supplier<UUID> orderIds,
      String resumeCommand) {
    this.wallet = wallet;
    this.calls = calls;
    reconciler = new WalletReconciler(wallet, calls, resumeCommand);

    this.verifier = verifier;
    this.epochMicros = epochMicros;
    this.orderIds = orderIds;
    this.resumeCommand = resumeCommand;
  }

  /** Restricts signing to this sequence number. */
  WalletOperation requireSequenceNumber(long number) {
    requiredSequenceNumber = number;
    return this;
  }

  /** Takes the order id and the timestamp from an intent. */
  WalletOperation requireIntent(Draft.Intent required) {
    intent = required;
    return this;
  }

  PaymentResult pay(Signer signer, Draft draft) throws IOException, WalletException {
    PaymentResult result = signAndSubmit(signer, draft);
    // A gateway's ledger tracks the numbers of its wallet, so the gateway decides for itself.
    boolean isBlocked =
        result instanceof PaymentResult.Refused refused
            && refused.code().equals(ErrorCode.ACCOUNTS_FULL.name())
            && !calls.committee().issuers().contains(wallet.account());
    return isBlocked && abandon(signer)
        ? refused(
            ErrorCode.ACCOUNTS_FULL.name(),
            "the authorities have no capacity for this order, so it was dropped. No money has moved, and the wallet can make other payments. Ask the committee's operator for more capacity, and then repeat it. If only this account is refused, it is beyond its quota, which a top-up of any amount restores")
        : result;
  }

  /** See {@link WalletSession#abandon}. */
  boolean abandon(Signer signer) throws IOException, WalletException {
    PendingOrder pending = wallet.pendingOrder();
    if (pending == null || pending.certificate() != null || wallet.view().thaw() != null) {
      return false;
    }
    Order order = pending.order();
    if (!(calls.query(wallet.account(), DIAGNOSIS_TIMEOUT_DIVISOR)
            instanceof QueryOutcome.Answered account)
        || account.nextSequenceNumber() != order.sequenceNumber()) {
      return false;
    }
    // The second order must not split the votes.
    boolean isFree =
        account.pendingOrders().isEmpty()
            || (calls.committee().requiresEpochs()
                && calls.conflicts(wallet.account(), order.sequenceNumber())
                    instanceof ConflictOutcome.Found found
                && found.hasQuorumWithout(_ -> true));
    return isFree
        && available(account, order.token()).signum() > 0
        && reconciler.replace(order, placeholder(signer, order));
  }

  /**
   * Signs a transfer that uses an order's sequence number and moves no money. Every device signs
   * the same bytes.
   */
  private TransferOrder placeholder(Signer signer, Order order) {
    return TransferOrder.sign(
        signer,
        calls.committee().signingContext(),
        new UUID(0, 0),
        wallet.account(),
        order.token(),
        1,
        order.sequenceNumber(),
        0);
  }

  private PaymentResult signAndSubmit(Signer signer, Draft draft)
      throws IOException, WalletException {
    wallet.checkLedger(calls.committee());
    if (wallet.view().thaw() != null) {
      return refused(
          "PAYMENT_PENDING",
          "the account is being unfrozen; complete that first with: " + resumeCommand);
    }
    PendingOrder pending = wallet.pendingOrder();
    if (pending != null) {
      Order order = pending.order();
      boolean isSame =
          draft.isSame(order)
              && (requiredSequenceNumber == null
                  || requiredSequenceNumber == order.sequenceNumber());
      return isSame ? resume() : unfinished(order);
    }
    OpenWithdrawal begun = wallet.openWithdrawal();
    boolean isNew = begun == null || !draft.isSame(begun.certificate().order());
    String mistyped =
        isNew && draft instanceof Draft.Withdrawal withdrawal
            ? Wording.invalidIban(withdrawal.recipient())
            : null;
    if (mistyped != null) {
      return refused("INVALID_IBAN", mistyped);
    }
    confirmEarlier();
    if (draft instanceof Draft.Withdrawal && begun != null) {
      if (draft.isSame(begun.certificate().order())) {
        return new PaymentResult.Confirmed(
            begun.certificate(), true); // Only the settlement remains.
      }
      if (begun.receipt() != null) {
        var _ = new WithdrawalSettler(wallet, calls).settle();
      }
    }
    QueryOutcome state = calls.query(wallet.account());
    if (state instanceof QueryOutcome.Answered account && replay(account.nextSequenceNumber())) {
      state = calls.query(wallet.account());
    }
    return switch (state) {
      case QueryOutcome.NoQuorum none -> unreachable(none);
      case QueryOutcome.Answered account -> pay(signer, account, draft);
    };
  }

  /**
   * Has the orders of earlier epochs from this sequence number on certified again, because an epoch
   * that starts from a backup lacks them. Returns whether any was executed.
   */
  private boolean replay(long first) throws IOException, WalletException {
    long number = first;
    for (; number < wallet.nextSequenceNumber(); number++) {
      Certificate lost = wallet.evidence().sent(wallet.account(), number);
      if (lost == null
          || lost.epoch() >= calls.committee().epoch()
          || !(calls.deliverFirst(lost, wallet.evidence()) instanceof PaymentOutcome.Confirmed)) {
        break;
      }
      if (lost instanceof WithdrawalCertificate withdrawal) {
        new WithdrawalSettler(wallet, calls).replayReceipt(withdrawal);
      }
    }
    return number > first;
  }

  PaymentResult pay(Signer signer, QueryOutcome.Answered account, Draft draft)
      throws IOException, WalletException {
    int gateway = calls.committee().issuers().indexOf(wallet.account());
    if (gateway >= 0 && calls.committee().isRetired(gateway)) {
      return refused(
          ErrorCode.UNKNOWN_GATEWAY.name(),
          "this wallet belongs to a gateway that the committee has revoked, so it"
              + " cannot pay. Nothing was signed; use another gateway");
    }
    importExecuted(account);
    PaymentResult frozen = reconciler.frozen(account);
    if (frozen != null) {
      return frozen;
    }
    Order unfinished = reconciler.unfinished(account);
    if (unfinished != null) {
      wallet.adopt(calls.committee(), unfinished);
      return refused(
          "PAYMENT_PENDING",
          "this account has a pending payment of "
              + Wording.payment(calls.committee(), unfinished)
              + ", which a copy of this wallet started; complete it first with: "
              + resumeCommand);
    }
    OpenWithdrawal open = wallet.openWithdrawal();
    if (draft instanceof Draft.Withdrawal && open != null) {
      return refused(
          ErrorCode.WITHDRAWAL_UNDER_WAY.name(),
          "the withdrawal of "
              + Wording.payment(calls.committee(), open.certificate().order())
              + " is still open; complete it first with: "
              + resumeCommand);
    }
    BigInteger available = available(account, draft.token());
    long amount =
        draft.amount() == Draft.EVERYTHING
            ? available.min(BigInteger.valueOf(Long.MAX_VALUE)).longValueExact()
            : draft.amount();
    if (amount < 1 || available.compareTo(BigInteger.valueOf(amount)) < 0) {
      return refused(
          ErrorCode.INSUFFICIENT_BALANCE.name(),
          "the account has "
              + Wording.amount(calls.committee(), draft.token(), available)
              + " available");
    }
    long next = Math.max(wallet.nextSequenceNumber(), account.nextSequenceNumber());
    if (requiredSequenceNumber != null && requiredSequenceNumber != next) {
      return refused(
          "NUMBER_SPENT", "the account's next sequence number is " + next + "; nothing was paid");
    }
    String revoked =
        draft instanceof Draft.Transfer transfer
            ? Wording.revokedPayee(calls.committee(), transfer.recipient())
            : null;
    if (revoked != null) {
      return refused("PAYEE_REVOKED", revoked);
    }
    PaymentResult unavailable = draft instanceof Draft.Withdrawal ? probe(draft.token()) : null;
    return unavailable != null ? unavailable : vote(sign(signer, draft, amount, next), false);
  }

  /**
   * Returns null if a quorum currently accepts withdrawals, and otherwise the reason for not
   * signing one.
   */
  private @Nullable PaymentResult probe(int token) throws IOException {
    Order probe =
        WithdrawalProbe.create(calls.committee(), wallet.account(), token, epochMicros.getAsLong());
    return calls.pay(probe, Evidence.NONE, SharedDeadlineCalls.PaymentRecorder.NOTHING)
            instanceof PaymentOutcome.NoQuorum none
        ? new PaymentResult.NoQuorum(
            none.votedPower(),
            none.quorum(),
            none.answers(),
            "too few authorities accept withdrawals at the moment. Nothing was signed,"
                + " and the wallet can still pay; try the withdrawal again later")
        : null;
  }

  private Order sign(Signer signer, Draft draft, long amount, long next)
      throws IOException, WalletException {
    long nowMicros = epochMicros.getAsLong();
    return switch (draft) {
      case Draft.Transfer payment ->
          wallet.sign(
              signer,
              calls.committee(),
              next,
              intent == null ? orderIds.get() : intent.orderId(),
              payment.recipient(),
              payment.token(),
              amount,
              intent == null ? nowMicros : intent.timestampMicros());
      case Draft.Withdrawal withdrawal ->
          wallet.signWithdrawal(
              signer,
              calls.committee(),
              next,
              orderIds.get(),
              withdrawal.recipient(),
              withdrawal.token(),
              amount,
              nowMicros,
              nowMicros + withdrawal.validMicros());
    };
  }

  /**
   * Settles the open withdrawal.
   *
   * @param cancelling the wallet's key, to void the withdrawal instead; otherwise null
   * @return null if no withdrawal is open
   */
  @Nullable SettlementOutcome settle(@Nullable Signer cancelling)
      throws IOException, WalletException {
    wallet.checkLedger(calls.committee());
    if (cancelling != null) {
      wallet.cancelWithdrawal(cancelling, calls.committee());
    }
    if (wallet.openWithdrawal() == null) {
      return null;
    }
    // Authorities accept the receipt only after the certificate.
    confirmEarlier();
    return new WithdrawalSettler(wallet, calls).settle();
  }

  /** Returns the rejection for a new payment while another is pending, or for a frozen account. */
  private PaymentResult unfinished(Order order) throws IOException {
    if (calls.query(wallet.account(), DIAGNOSIS_TIMEOUT_DIVISOR)
        instanceof QueryOutcome.Answered account) {
      PaymentResult frozen = reconciler.frozen(account);
      if (frozen != null) {
        return frozen;
      }
    }
    return refused(
        "PAYMENT_PENDING",
        "the payment of "
            + Wording.payment(calls.committee(), order)
            + " is still pending; complete it first with: "
            + resumeCommand);
  }

  UnfreezeResult planUnfreeze() throws IOException, WalletException {
    return new UnfreezePlanner(wallet, calls, reconciler, resumeCommand).plan();
  }

  UnfreezeResult unfreeze(Signer signer, UnfreezeResult.Planned plan)
      throws IOException, WalletException {
    ThawOrder signed = plan.signed();
    ThawOrder thaw =
        signed == null
            ? ThawOrder.signMerged(
                signer,
                calls.committee().signingContext(),
                plan.orders().isEmpty()
                    ? List.of(placeholder(signer, plan.cancelled().getFirst()))
                    : plan.orders())
            : signed;
    return new ThawRunner(wallet, calls, resumeCommand).start(thaw);
  }

  /** Returns the unfreeze that this operation has resumed and finished, or null. */
  UnfreezeResult.@Nullable Unfrozen unfrozen() {
    return unfrozen;
  }

  PaymentResult resume() throws IOException, WalletException {
    wallet.checkLedger(calls.committee());
    PendingOrder pending = wallet.pendingOrder();
    if (wallet.view().thaw() != null) {
      ThawRunner runner = new ThawRunner(wallet, calls, resumeCommand);
      UnfreezeResult result = runner.resume();
      unfrozen = result instanceof UnfreezeResult.Unfrozen done ? done : null;
      if (wallet.view().thaw() != null || unfrozen != null) {
        return runner.resultFor(pending == null ? null : pending.order(), result);
      }
      // The thaw was dropped, because the account is no longer frozen.
    }
    PaymentResult cancelled = dropThawedWithdrawal();
    if (cancelled != null) {
      return cancelled;
    }
    if (pending == null) {
      Certificate last = lastUnconfirmed();
      if (last instanceof ThawCertificate) {
        confirmEarlier(); // An imported thaw is no payment to report.
        return resumeUnknown();
      }
      return last == null ? resumeUnknown() : resumeUnconfirmed(last);
    }
    Certificate certificate = pending.certificate();
    if (certificate == null) {
      PaymentResult other = reconciler.yieldToConflictingOrder(pending.order());
      return other != null ? other : vote(pending.order(), true);
    }
    checkOwn(certificate);
    if (wasExecutedInEarlierEpoch(certificate)) {
      wallet.finish(true);
      return new PaymentResult.Confirmed(certificate, true);
    }
    PaymentOutcome outcome =
        calls.deliver(certificate, wallet.evidence(), new WalletRecorder(wallet));
    return conclude(pending.order(), outcome, true);
  }

  /**
   * Returns whether the committee has used the sequence number of a certificate that this wallet
   * obtained in an earlier epoch. That epoch was current at the time, so no other order can have
   * used the number, and no history is needed.
   */
  private boolean wasExecutedInEarlierEpoch(Certificate own) throws IOException {
    return own.epoch() < calls.committee().epoch()
        && !(own instanceof ThawCertificate)
        && calls.query(wallet.account(), DIAGNOSIS_TIMEOUT_DIVISOR)
            instanceof QueryOutcome.Answered account
        && account.nextSequenceNumber() > own.order().sequenceNumber();
  }

  PaymentResult receive(Certificate receipt, String sale) throws IOException, WalletException {
    ReceiptAcceptance acceptance = new ReceiptAcceptance(wallet, calls);
    PaymentResult result = acceptance.receive(receipt, sale, epochMicros.getAsLong());
    reception = acceptance.reception();
    return result;
  }

  /**
   * Returns the prior state of the receipt that this operation received, or null if it received
   * none.
   */
  @Nullable Reception reception() {
    return reception;
  }

  /** Returns whether {@link #resume} found nothing pending, but could not ask a quorum. */
  boolean isUnchecked() {
    return isUnchecked;
  }

  /** Returns a warning to show with the result, or null if there is none. */
  @Nullable String notice() {
    return notice == null ? reconciler.notice() : notice;
  }

  /**
   * Closes an open withdrawal of an earlier epoch that was never executed, and that a thaw has
   * cancelled. No gateway can end it.
   *
   * @return null if there is no such withdrawal
   */
  private @Nullable PaymentResult dropThawedWithdrawal() throws IOException, WalletException {
    OpenWithdrawal open = wallet.openWithdrawal();
    if (open == null || open.certificate().epoch() >= calls.committee().epoch()) {
      return null;
    }
    Order order = open.certificate().order();
    long following = order.sequenceNumber() + 1;
    if (!(calls.query(wallet.account(), DIAGNOSIS_TIMEOUT_DIVISOR)
            instanceof QueryOutcome.Answered account)
        || account.nextSequenceNumber() <= following) {
      return null;
    }
    if (wallet.pendingOrder() == null) {
      importExecuted(account);
    }
    if (!(wallet.evidence().sent(wallet.account(), following) instanceof ThawCertificate)) {
      return null;
    }
    wallet.dropWithdrawal();
    return refused(
        "NUMBER_SPENT",
        "a copy of this wallet has unfrozen the account, which cancelled the withdrawal of "
            + Wording.payment(calls.committee(), order)
            + ". The amount is still in the account: repeat the withdrawal if you still want it");
  }

  private PaymentResult vote(Order order, boolean isResumed) throws IOException, WalletException {
    PaymentOutcome outcome = calls.pay(order, wallet.evidence(), new WalletRecorder(wallet));
    if (outcome instanceof PaymentOutcome.Refused refused
        && refused.code() == ErrorCode.SEQUENCE_TOO_HIGH
        && (reconciler.importSent(refused.detail(), order.sequenceNumber(), refused.detail()) > 0
            || replay(refused.detail())
            || redeliverPredecessor(order))) {
      // The imported certificates can now be sent to the lagging authorities.
      outcome = calls.pay(order, wallet.evidence(), new WalletRecorder(wallet));
    }
    return conclude(order, outcome, isResumed);
  }

  private PaymentResult conclude(Order order, PaymentOutcome outcome, boolean isResumed)
      throws IOException, WalletException {
    if (outcome instanceof PaymentOutcome.Confirmed(ThawCertificate thaw, _)) {
      return reconciler.onThawed(order, thaw);
    }
    if (outcome instanceof PaymentOutcome.Refused refused) {
      return switch (refused.code()) {
        case SEQUENCE_ALREADY_USED -> reconciler.onSpent(order);
        case CONFLICTING_ORDER -> reconciler.onConflict(order, refused.conflicting());
        default -> refused(refused);
      };
    }
    return result(outcome, isResumed);
  }

  /**
   * Completes the previous order if a committee change has interrupted it. A change drops a thaw
   * that is not final, and a certificate of an earlier epoch needs new votes to be executed.
   */
  private boolean redeliverPredecessor(Order order) throws IOException {
    Certificate previous = wallet.evidence().sent(wallet.account(), order.sequenceNumber() - 1);
    return previous != null
        && (previous instanceof ThawCertificate || previous.epoch() < calls.committee().epoch())
        && calls.deliverFirst(previous, wallet.evidence()) instanceof PaymentOutcome.Confirmed;
  }

  private void importExecuted(QueryOutcome.Answered account) throws IOException, WalletException {
    long next = account.nextSequenceNumber();
    reconciler.importSent(wallet.nextSequenceNumber(), next, next);
  }

  /**
   * Imports a withdrawal that only the committee knows about. Returns false if no quorum responded.
   */
  boolean recoverWithdrawal() throws IOException, WalletException {
    wallet.checkLedger(calls.committee());
    if (!(calls.query(wallet.account(), DIAGNOSIS_TIMEOUT_DIVISOR)
        instanceof QueryOutcome.Answered account)) {
      return false;
    }
    if (wallet.pendingOrder() == null) {
      importExecuted(account);
      if (reconciler.unfinished(account) instanceof WithdrawalOrder order) {
        wallet.adopt(calls.committee(), order);
      }
    }
    return true;
  }

  /** Completes an order that is pending at the authorities but unknown to this wallet. */
  private PaymentResult resumeUnknown() throws IOException, WalletException {
    return switch (calls.query(wallet.account())) {
      case QueryOutcome.NoQuorum _ -> {
        notice =
            "no quorum responded, so it is unknown whether a copy of this wallet has"
                + " started a payment";
        isUnchecked = true;
        yield new PaymentResult.NothingPending();
      }
      case QueryOutcome.Answered account -> {
        importExecuted(account);
        PaymentResult frozen = reconciler.frozen(account);
        if (frozen != null) {
          yield frozen;
        }
        Order unfinished = reconciler.unfinished(account);
        if (unfinished == null) {
          yield new PaymentResult.NothingPending();
        }
        wallet.adopt(calls.committee(), unfinished);
        yield vote(unfinished, true);
      }
    };
  }

  private PaymentResult resumeUnconfirmed(Certificate last) throws IOException {
    if (wasExecutedInEarlierEpoch(last)) {
      wallet.confirmAll();
      return new PaymentResult.Confirmed(last, true);
    }
    PaymentOutcome outcome =
        calls.deliver(last, wallet.evidence(), SharedDeadlineCalls.PaymentRecorder.NOTHING);
    if (outcome instanceof PaymentOutcome.Confirmed) {
      wallet.confirmAll();
    }
    return outcome instanceof PaymentOutcome.Refused refused
        ? refused(
            refused.code().name(),
            "the committee rejects the payment of "
                + Wording.payment(calls.committee(), last.order())
                + ", which was certified in an earlier epoch: "
                + Wording.advice(refused.code())
                + ". Tell the committee's operator")
        : result(outcome, true);
  }

  /** Delivers unacknowledged certificates to the committee before the next payment. */
  private void confirmEarlier() throws IOException {
    Certificate last = lastUnconfirmed();
    if (last != null
        && (wasExecutedInEarlierEpoch(last)
            || calls.deliverFirst(last, wallet.evidence()) instanceof PaymentOutcome.Confirmed)) {
      wallet.confirmAll();
    }
  }

  /**
   * Returns the last sent certificate if no quorum has acknowledged it. Delivering it also delivers
   * its predecessors.
   */
  private @Nullable Certificate lastUnconfirmed() {
    Long first = wallet.unconfirmedFrom();
    if (first == null) {
      return null;
    }
    Evidence evidence = wallet.evidence();
    for (long number = wallet.nextSequenceNumber() - 1; number >= first; number--) {
      Certificate certificate = evidence.sent(wallet.account(), number);
      if (certificate != null) {
        return certificate;
      }
    }
    return null;
  }

  private BigInteger available(QueryOutcome.Answered account, int token) {
    BigInteger balance = account.balance(token).subtract(notYetDebited(account, token));
    return calls.committee().issuers().contains(wallet.account())
        ? balance.add(BigInteger.valueOf(Long.MAX_VALUE))
        : balance;
  }

  /** Returns the total of sent certificates that the committee has not executed yet. */
  private BigInteger notYetDebited(QueryOutcome.Answered account, int token) {
    BigInteger sum = BigInteger.ZERO;
    if (wallet.unconfirmedFrom() == null) {
      return sum;
    }
    Evidence evidence = wallet.evidence();
    for (long number = account.nextSequenceNumber();
        number < wallet.nextSequenceNumber();
        number++) {
      Certificate certificate = evidence.sent(wallet.account(), number);
      if (certificate != null && certificate.order().token() == token) {
        sum = sum.add(BigInteger.valueOf(certificate.order().amount()));
      }
    }
    return sum;
  }

  private PaymentResult result(PaymentOutcome outcome, boolean isResumed) {
    return switch (outcome) {
      case PaymentOutcome.Confirmed confirmed ->
          new PaymentResult.Confirmed(confirmed.certificate(), isResumed);
      case PaymentOutcome.Certified certified ->
          new PaymentResult.Certified(
              certified.certificate(),
              isResumed,
              certified.acknowledgedPower(),
              certified.quorum(),
              certified.answers());
      case PaymentOutcome.NoQuorum none ->
          new PaymentResult.NoQuorum(
              none.votedPower(),
              none.quorum(),
              none.answers(),
              "the payment stays pending; complete it with: " + resumeCommand);
      case PaymentOutcome.Refused refused -> refused(refused);
    };
  }

  private PaymentResult refused(PaymentOutcome.Refused refused) {
    if (Wording.isOfFrozenAccount(refused.code())) {
      return reconciler.frozen(refused.code());
    }
    Order order = Objects.requireNonNull(wallet.pendingOrder()).order();
    String why =
        Wording.refusal(
            calls.committee(),
            order,
            refused.code(),
            refused.detail(),
            epochMicros.getAsLong(),
            resumeCommand);
    String wayOut =
        order instanceof WithdrawalOrder
            ? " To give it up, run: " + Wording.cancelCommand(resumeCommand)
            : "";
    return refused(refused.code().name(), why + ". The payment stays pending." + wayOut);
  }

  private PaymentResult unreachable(QueryOutcome.NoQuorum none) {
    return new PaymentResult.NoQuorum(
        none.answeredPower(), none.quorum(), none.answers(), "nothing was signed; try again later");
  }

  private static PaymentResult refused(String code, String message) {
    return new PaymentResult.Refused(code, message);
  }

  /** Verifies a certificate read from the wallet file, which is not trusted. */
  private void checkOwn(Certificate certificate) throws IOException, WalletException {
    if (certificate.epoch() > calls.committee().epoch()) {
      var _ = calls.query(wallet.account()); // Fetches the missing links.
    }
    Verdict verdict = new CertificateCheck(calls.committee(), verifier).checkAnyEpoch(certificate);
    if (!verdict.isValid()) {
      throw new WalletException(
          WalletException.Reason.DAMAGED,
          "the wallet's pending certificate is not valid for this committee file");
    }
  }

  private record WalletRecorder(Wallet wallet) implements SharedDeadlineCalls.PaymentRecorder {
    @Override
    public void certified(Certificate certificate) throws IOException {
      wallet.certified(certificate);
    }

    @Override
    public void ended(PaymentOutcome outcome) throws IOException {
      switch (outcome) {
        case PaymentOutcome.Confirmed(ThawCertificate _, _) -> {} // The caller adopts the thaw.
        case PaymentOutcome.Confirmed _ -> wallet.finish(true);
        case PaymentOutcome.Certified _ -> wallet.finish(false);
        case PaymentOutcome.Refused _, PaymentOutcome.NoQuorum _ -> {}
      }
    }
  }
}

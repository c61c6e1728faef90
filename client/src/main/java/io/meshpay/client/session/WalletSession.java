package io.meshpay.client.session;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.client.wallet.Reception;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The blocking operations on an open wallet and its committee: pay, withdraw, resume and receive.
 * Each call has its own deadline.
 */
public final class WalletSession {
  /** The withdrawal amount that stands for the entire available balance. */
  public static final long EVERYTHING = Draft.EVERYTHING;

  private final Wallet wallet;
  private final ClientCalls calls;
  private final SignatureVerifier verifier;
  private final LongSupplier epochMicros;
  private final Supplier<UUID> orderIds;
  private final String resumeCommand;
  private @Nullable WalletOperation last;

  /**
   * Creates a session.
   *
   * @param epochMicros the clock for order timestamps, in microseconds since 1970
   * @param orderIds supplies unique order ids
   * @param resumeCommand the command that calls {@link #resume}, quoted in messages to the owner
   */
  public WalletSession(
      Wallet wallet,
      ClientCalls calls,
      LongSupplier epochMicros,
      Supplier<UUID> orderIds,
      String resumeCommand) {
    this(wallet, calls, SignatureVerifiers.ready(), epochMicros, orderIds, resumeCommand);
  }

  /**
   * Creates a session with a given signature verifier.
   *
   * @param verifier verifies certificates read from the wallet file; responses from authorities are
   *     verified by the client
   */
  public WalletSession(
      Wallet wallet,
      ClientCalls calls,
      SignatureVerifier verifier,
      LongSupplier epochMicros,
      Supplier<UUID> orderIds,
      String resumeCommand) {
    this.wallet = wallet;
    this.calls = calls;
    this.verifier = verifier;
    this.epochMicros = epochMicros;
    this.orderIds = orderIds;
    this.resumeCommand = resumeCommand;
  }

  /**
   * Makes a payment, or resumes the pending payment if it is the same.
   *
   * @param signer the wallet's key
   * @param amount at least 1, in the token's smallest unit
   */
  public PaymentResult pay(Signer signer, PublicKey recipient, int token, long amount)
      throws IOException, WalletException {
    return begin().pay(signer, new Draft.Transfer(recipient, token, amount));
  }

  /**
   * Makes a payment only if it gets this sequence number, and otherwise rejects it with the code
   * {@code NUMBER_SPENT}.
   *
   * @param number the account's expected next sequence number
   */
  public PaymentResult pay(Signer signer, PublicKey recipient, int token, long amount, long number)
      throws IOException, WalletException {
    return begin()
        .requireSequenceNumber(number)
        .pay(signer, new Draft.Transfer(recipient, token, amount));
  }

  /**
   * Like {@link #pay(Signer, PublicKey, int, long, long)} with the wallet's next sequence number,
   * but without querying the account again. The wallet must have nothing to {@link #resume}.
   *
   * @param state the result of a {@link #query} since which the wallet has signed nothing
   */
  public PaymentResult pay(
      Signer signer, PublicKey recipient, int token, long amount, QueryOutcome.Answered state)
      throws IOException, WalletException {
    if (!state.account().equals(wallet.account())
        || state.nextSequenceNumber() != wallet.nextSequenceNumber()) {
      throw new IllegalArgumentException("the state is not the wallet's current one; query again");
    }
    return begin().pay(signer, state, new Draft.Transfer(recipient, token, amount));
  }

  /**
   * Like {@link #pay(Signer, PublicKey, int, long, long)}, for an order that every device signs
   * alike.
   */
  PaymentResult pay(Signer signer, Draft.Intent intent, long number)
      throws IOException, WalletException {
    return begin()
        .requireSequenceNumber(number)
        .requireIntent(intent)
        .pay(signer, intent.transfer());
  }

  long nowMicros() {
    return epochMicros.getAsLong();
  }

  /**
   * Gives up a pending order that authorities do not vote for, so that the wallet can pay again. A
   * transfer of one unit to the account itself takes its sequence number.
   *
   * @param signer the wallet's key
   * @return whether the order can now never be paid; otherwise see {@link #resume}
   */
  public boolean abandon(Signer signer) throws IOException, WalletException {
    return begin().abandon(signer);
  }

  /**
   * Certifies a withdrawal and locks its amount; call {@link #settle} next to have it paid out.
   * Resumes the pending withdrawal if it is the same.
   *
   * @param signer the wallet's key
   * @param recipient the payout destination, in the gateway's format. Only the gateway learns it;
   *     the ledger gets a salted hash
   * @param amount the amount in the token's smallest unit, or {@link #EVERYTHING}
   * @param validMicros how long a gateway may accept the withdrawal
   */
  public PaymentResult withdraw(
      Signer signer, String recipient, int token, long amount, long validMicros)
      throws IOException, WalletException {
    PaymentReferences known = wallet.view().references();
    return begin().pay(signer, new Draft.Withdrawal(recipient, token, amount, validMicros, known));
  }

  /** The same as {@link #withdraw}. */
  public PaymentResult withdrawPrivately(
      Signer signer, String recipient, int token, long amount, long validMicros)
      throws IOException, WalletException {
    return withdraw(signer, recipient, token, amount, validMicros);
  }

  /**
   * Asks a gateway to settle the certified withdrawal, and delivers its receipt to the committee. A
   * cancelled withdrawal is voided instead.
   *
   * @return the outcome, or null if no withdrawal is open
   */
  public @Nullable SettlementOutcome settle() throws IOException, WalletException {
    return begin().settle(null);
  }

  /**
   * Voids the certified withdrawal, which returns its amount to the account. If a gateway has
   * already settled it, the outcome says so.
   *
   * @param signer the wallet's key
   * @return the outcome, or null if no withdrawal is open
   */
  public @Nullable SettlementOutcome cancel(Signer signer) throws IOException, WalletException {
    return begin().settle(signer);
  }

  /**
   * Imports a withdrawal that a copy of the wallet started, or that was started after the backup
   * from which the wallet was restored, so that it can be cancelled.
   *
   * @return false if no quorum responded
   */
  public boolean recoverWithdrawal() throws IOException, WalletException {
    return begin().recoverWithdrawal();
  }

  /**
   * Completes the pending payment, and delivers any certificates that the committee has not
   * acknowledged. It also completes an interrupted unfreeze: the result then describes the pending
   * payment, if any, and {@link #unfrozen} has the others.
   */
  public PaymentResult resume() throws IOException, WalletException {
    return begin().resume();
  }

  /**
   * Finds out whether conflicting payments have frozen the account, and what unfreezing it would
   * pay. Signs nothing.
   *
   * @return never {@link UnfreezeResult.Unfrozen}
   */
  public UnfreezeResult planUnfreeze() throws IOException, WalletException {
    return begin().planUnfreeze();
  }

  /**
   * Unfreezes the account by paying every payment of the plan. The thaw is stored before it is
   * sent, and {@link #resume} completes it after a failure.
   *
   * @param signer the wallet's key
   * @param plan a result of {@link #planUnfreeze}, to which the owner has agreed
   * @return {@link UnfreezeResult.Unfrozen} or {@link UnfreezeResult.Failed}
   */
  public UnfreezeResult unfreeze(Signer signer, UnfreezeResult.Planned plan)
      throws IOException, WalletException {
    return begin().unfreeze(signer, plan);
  }

  /** Returns the unfreeze that the last {@link #resume} has finished, or null. */
  public UnfreezeResult.@Nullable Unfrozen unfrozen() {
    return last == null ? null : last.unfrozen();
  }

  /** Like {@link #receive(Certificate, String)}, without a sale. */
  public PaymentResult receive(Certificate certificate) throws IOException, WalletException {
    return receive(certificate, "");
  }

  /**
   * Records a receipt that a payer presents, and delivers it to the committee. If the receipt was
   * already redeemed, the result is {@link PaymentResult.Refused} with the code {@code
   * ALREADY_RECEIVED}.
   *
   * <p>A receipt of an earlier epoch is recorded only after the current committee has confirmed it,
   * because retired keys may have leaked. Otherwise the result is {@link PaymentResult.NoQuorum},
   * or {@link PaymentResult.Refused} with the code {@code NOT_VALID}.
   *
   * @param certificate a valid certificate that credits this wallet
   * @param sale identifies the purchase; repeating the call with the same sale gives the same
   *     result. If empty, the receipt is rejected as a duplicate once a quorum has acknowledged it
   */
  public PaymentResult receive(Certificate certificate, String sale)
      throws IOException, WalletException {
    return begin().receive(certificate, sale);
  }

  /**
   * Checks online that a receipt of an earlier epoch is genuine, unless the wallet knows that.
   *
   * @return null if the payment can be relied on, otherwise the reason why not
   */
  @Nullable PaymentResult checkEarlierEpoch(Certificate receipt)
      throws IOException, WalletException {
    return new ReceiptAcceptance(wallet, calls.begin()).check(receipt);
  }

  /** Like {@link #checkEarlierEpoch}, but first looks for a change that the wallet has missed. */
  @Nullable PaymentResult checkInNewestEpoch(Certificate receipt)
      throws IOException, WalletException {
    return new ReceiptAcceptance(wallet, calls.begin()).checkInNewestEpoch(receipt);
  }

  /** Returns the newest committee that the session knows. It may change during any call. */
  public Committee committee() {
    return calls.committee();
  }

  /** Returns the prior state of the receipt if the last call received one, or null otherwise. */
  public @Nullable Reception reception() {
    return last == null ? null : last.reception();
  }

  /** Returns whether the last {@link #resume} found nothing pending, but could not ask a quorum. */
  public boolean isUnchecked() {
    return last != null && last.isUnchecked();
  }

  /** Returns a warning to show with the last result, or null if there is none. */
  public @Nullable String notice() {
    return last == null ? null : last.notice();
  }

  /** Queries the committee for the state of the wallet's account. */
  public QueryOutcome query() throws IOException {
    return calls.query(wallet.account());
  }

  /**
   * Fetches the certificates of sent payments that are missing from the wallet's history. Uses the
   * network only if there is a gap.
   *
   * @return null if the history is complete, otherwise the reason why it is not
   */
  public @Nullable PaymentResult recoverSentHistory() throws IOException, WalletException {
    return new SentHistoryRecovery(wallet, calls).recover();
  }

  /**
   * Returns whether a payment was rejected after a copy of the wallet had used the sequence number
   * {@code number}.
   */
  boolean isOvertaken(PaymentResult result, long number) {
    return result instanceof PaymentResult.Refused refused
        && !refused.code().equals(ErrorCode.ACCOUNTS_FULL.name())
        && wallet.pendingOrder() == null
        && wallet.nextSequenceNumber() > number;
  }

  /**
   * Reports an unknown outcome if an unknown payment used the sequence number, because it may have
   * been this one.
   */
  PaymentResult explainOvertaken(PaymentResult result, long number) {
    return result instanceof PaymentResult.Refused refused
            && refused.code().equals("NUMBER_SPENT")
            && wallet.nextSequenceNumber() == number
        ? SentHistoryRecovery.incomplete()
        : result;
  }

  private WalletOperation begin() {
    WalletOperation call =
        new WalletOperation(wallet, calls.begin(), verifier, epochMicros, orderIds, resumeCommand);
    last = call;
    return call;
  }
}

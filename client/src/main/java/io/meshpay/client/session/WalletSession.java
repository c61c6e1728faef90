package io.meshpay.client.session;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.wallet.Reception;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a person does with a wallet and its committee, for as long as the wallet is open. The time
 * of each call counts from its beginning.
 */
public final class WalletSession {
  /** Instead of an amount to withdraw: all that there is. */
  public static final long EVERYTHING = Draft.EVERYTHING;

  private final Wallet wallet;
  private final ClientCalls calls;
  private final SignatureVerifier verifier;
  private final LongSupplier epochMicros;
  private final Supplier<UUID> orderIds;
  private final String resumeCommand;
  private @Nullable WalletCall last;

  /**
   * @param epochMicros microseconds since 1970, for orders' timestamps
   * @param orderIds fresh ids
   * @param resumeCommand how the wallet's owner has {@link #resume} called, for messages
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
   * The same with a verifier of the caller's choice.
   *
   * @param verifier of what the wallet's file has; what authorities answer is verified before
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
   * Pays; resumes the pending payment if that is the same.
   *
   * @param signer the wallet's key
   * @param amount at least 1, in the token's smallest unit
   */
  public PaymentResult pay(Signer signer, PublicKey recipient, int token, long amount)
      throws IOException, WalletException {
    return begin().pay(signer, new Draft.Transfer(recipient, token, amount));
  }

  /**
   * Pays if the payment would have this number, else refuses with the code {@code NUMBER_SPENT}.
   *
   * @param number the account's next one
   */
  public PaymentResult pay(Signer signer, PublicKey recipient, int token, long amount, long number)
      throws IOException, WalletException {
    return begin().under(number).pay(signer, new Draft.Transfer(recipient, token, amount));
  }

  /**
   * Has a withdrawal certified, and its amount locked; {@link #settle} then has it paid out.
   * Resumes the pending one if that is the same.
   *
   * @param signer the wallet's key
   * @param recipient who is paid outside of the mesh, as the gateway understands it
   * @param amount in the token's smallest unit; {@link #EVERYTHING} for all that there is
   * @param validMicros for how long a gateway may pay it out
   */
  public PaymentResult withdraw(
      Signer signer, String recipient, int token, long amount, long validMicros)
      throws IOException, WalletException {
    return begin().pay(signer, new Draft.Withdrawal(recipient, token, amount, validMicros));
  }

  /**
   * Has the certified withdrawal paid out by a gateway, and brings the committee its receipt. One
   * that was cancelled is voided instead.
   *
   * @return null if there is none that isn't over
   */
  public @Nullable SettlementOutcome settle() throws IOException, WalletException {
    return begin().settle(null);
  }

  /**
   * Has the certified withdrawal voided, so that its amount is in the account again; if a gateway
   * has paid it out already, the outcome says so.
   *
   * @param signer the wallet's key
   * @return null if there is none that isn't over
   */
  public @Nullable SettlementOutcome cancel(Signer signer) throws IOException, WalletException {
    return begin().settle(signer);
  }

  /**
   * Takes in a withdrawal that a copy of the wallet began, or that was begun after the backup from
   * which it was restored, so that it can be cancelled.
   *
   * @return false if no quorum answered
   */
  public boolean recoverWithdrawal() throws IOException, WalletException {
    return begin().recoverWithdrawal();
  }

  /** Finishes the pending payment, and brings the committee those that it hasn't confirmed. */
  public PaymentResult resume() throws IOException, WalletException {
    return begin().resume();
  }

  /**
   * Takes in a receipt and delivers it, as {@link #receive(Certificate, String)} does without a
   * sale.
   */
  public PaymentResult receive(Certificate certificate) throws IOException, WalletException {
    return receive(certificate, "");
  }

  /**
   * Takes in a receipt that somebody shows, and delivers it. If he had something for it before, the
   * result is {@link PaymentResult.Refused} with the code {@code ALREADY_RECEIVED}.
   *
   * @param certificate one that verifies and credits this wallet
   * @param sale what it is shown for: when that is repeated, so is the answer. Empty if it isn't
   *     said; then it is refused as soon as a quorum has acknowledged it
   */
  public PaymentResult receive(Certificate certificate, String sale)
      throws IOException, WalletException {
    return begin().receive(certificate, sale);
  }

  /** What the wallet knew of the receipt, if the last call received one; else null. */
  public @Nullable Reception reception() {
    return last == null ? null : last.reception();
  }

  /** What the owner should be told beside the last result; null if there is nothing. */
  public @Nullable String notice() {
    return last == null ? null : last.notice();
  }

  /** Asks what the committee knows of the wallet's account. */
  public QueryOutcome query() throws IOException {
    return calls.query(wallet.account());
  }

  /**
   * Fetches the certificates of sent payments that the wallet's history lacks. It uses the network
   * only if there is a gap.
   *
   * @return null if the history is complete, otherwise the reason why it is not
   */
  public @Nullable PaymentResult recoverSentHistory() throws IOException, WalletException {
    return new SentHistoryRecovery(wallet, calls).recover();
  }

  /** Whether a payment under {@code number} was refused after a copy of the wallet had used it. */
  boolean isOvertaken(PaymentResult result, long number) {
    return result instanceof PaymentResult.Refused
        && wallet.pendingOrder() == null
        && wallet.nextSequenceNumber() > number;
  }

  /** A number that was spent by an unknown payment may have been spent by this very one. */
  PaymentResult explainOvertaken(PaymentResult result, long number) {
    return result instanceof PaymentResult.Refused refused
            && refused.code().equals("NUMBER_SPENT")
            && wallet.nextSequenceNumber() == number
        ? SentHistoryRecovery.incomplete()
        : result;
  }

  private WalletCall begin() {
    WalletCall call =
        new WalletCall(wallet, calls.begin(), verifier, epochMicros, orderIds, resumeCommand);
    last = call;
    return call;
  }
}

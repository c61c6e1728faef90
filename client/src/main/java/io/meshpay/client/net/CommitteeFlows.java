package io.meshpay.client.net;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.flow.UnfreezePlan;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous payments and queries against a committee and its successors. Any number may run
 * concurrently. Each reports to its listener, which may start further operations.
 *
 * <p>When the committee changes, running operations continue with the new one until their original
 * deadline. Authority indexes in outcomes refer to the committee at the time of the outcome.
 */
public interface CommitteeFlows {
  /** Returns the newest verified committee. */
  Committee committee();

  /**
   * Registers a listener for later committees. It is called before any operation continues with the
   * new committee, so an owner can persist the committee here.
   */
  default void onCommitteeChange(Consumer<Committee> listener) {}

  /**
   * Continues with a committee that was verified elsewhere, if it is later than the current one. A
   * committee on another branch of the chain stops all operations with a {@link
   * CommitteeForkException}.
   *
   * @throws IllegalArgumentException if the committee belongs to another ledger
   */
  default void adopt(Committee newer) {
    throw new UnsupportedOperationException("adopt is not implemented");
  }

  /**
   * Queries the orders that block an account, to {@linkplain UnfreezePlan plan} a thaw. The
   * committee must {@linkplain Committee#requiresEpochs allow thaws}.
   *
   * @param sequenceNumber the account's next sequence number
   */
  default void conflicts(
      PublicKey account, long sequenceNumber, FlowSettings settings, ConflictListener listener) {
    listener.onFailed(new UnsupportedOperationException("conflicts is not implemented"));
    listener.onEnded();
  }

  /**
   * Certifies and executes a thaw. It is final only if the outcome is {@code Confirmed}. After
   * that, {@link #pay} returns an ordinary certificate for each listed transfer without paying it
   * again.
   *
   * @param order a signed thaw; a wallet must have persisted it already
   */
  default void thaw(
      ThawOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    listener.onFailed(new UnsupportedOperationException("thaw is not implemented"));
    listener.onEnded();
  }

  /**
   * Makes a payment.
   *
   * @param order a signed order; a wallet must have persisted it already
   * @param evidence the certificates available to help lagging authorities catch up
   */
  void pay(TransferOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener);

  /**
   * Certifies a withdrawal and locks its amount.
   *
   * @param order a signed order; a wallet must have persisted it already
   * @param evidence the certificates available to help lagging authorities catch up
   */
  void withdraw(
      WithdrawalOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener);

  /**
   * Asks a gateway to settle or void a certified withdrawal, and delivers its receipt to all
   * authorities.
   *
   * @param withdrawal a valid certificate
   * @param voiding the payer's signed void request; null to settle the withdrawal
   */
  void settle(
      WithdrawalCertificate withdrawal,
      @Nullable Signature voiding,
      FlowSettings settings,
      SettlementListener listener);

  /** Like {@link #settle}, for a withdrawal to {@code bank:HASH} that is to be paid out. */
  default void payOut(
      WithdrawalCertificate withdrawal,
      PayoutDetails details,
      FlowSettings settings,
      SettlementListener listener) {
    listener.onFailed(new UnsupportedOperationException("payOut is not implemented"));
    listener.onEnded();
  }

  /** Delivers a valid gateway receipt to all authorities. */
  void deliver(Settlement receipt, FlowSettings settings, SettlementListener listener);

  /**
   * Delivers a valid certificate to all authorities. One of an earlier epoch is certified again
   * first, unless it has been executed already. It is forged if the outcome is {@code Refused} with
   * a conflicting order, and unconfirmed if the outcome is {@code NoQuorum}.
   */
  void deliver(
      Certificate certificate, Evidence evidence, FlowSettings settings, PaymentListener listener);

  /** Queries a quorum for the receipt that ended a withdrawal. */
  default void findReceipt(
      PublicKey account,
      long sequenceNumber,
      FlowSettings settings,
      ReceiptListener<ReceiptLookup> listener) {
    listener.onFailed(new UnsupportedOperationException("findReceipt is not implemented"));
    listener.onEnded();
  }

  /**
   * Delivers a valid gateway receipt, and determines whether a quorum has accepted exactly that
   * receipt.
   */
  default void confirm(
      Settlement receipt, FlowSettings settings, ReceiptListener<ReceiptConfirmation> listener) {
    listener.onFailed(new UnsupportedOperationException("confirm is not implemented"));
    listener.onEnded();
  }

  /** Queries the committee for an account's state. */
  void query(PublicKey account, FlowSettings settings, QueryListener listener);

  /**
   * Fetches part of an account's history from a given authority, or from the first to respond.
   *
   * @param request must name an authority of the committee, or any
   */
  void history(HistoryQuestion request, FlowSettings settings, HistoryListener listener);

  /**
   * Watches for payments to an account until the listener cancels. The deadline in the settings
   * does not apply.
   */
  void watch(PublicKey account, FlowSettings settings, ArrivalListener listener);
}

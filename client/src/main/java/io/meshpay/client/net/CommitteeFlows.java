package io.meshpay.client.net;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import org.jspecify.annotations.Nullable;

/**
 * Payments and questions to one committee, any number at once. Each goes on in the background and
 * tells its listener, which may begin further ones.
 */
public interface CommitteeFlows {
  /** Who is paid with and asked. */
  Committee committee();

  /**
   * Pays.
   *
   * @param order signed; persisted already if it is a wallet's
   * @param evidence what lagging authorities can be brought
   */
  void pay(TransferOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener);

  /**
   * Has a withdrawal certified, and its amount locked.
   *
   * @param order signed; persisted already if it is a wallet's
   * @param evidence what lagging authorities can be brought
   */
  void withdraw(
      WithdrawalOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener);

  /**
   * Has a gateway pay a certified withdrawal out, or void it, and tells all authorities.
   *
   * @param withdrawal a certificate that verifies
   * @param voiding the payer's signature under his wish to have it voided; null to have it paid out
   */
  void settle(
      WithdrawalCertificate withdrawal,
      @Nullable Signature voiding,
      FlowSettings settings,
      SettlementListener listener);

  /** Brings a gateway's receipt, which verifies, to all authorities. */
  void deliver(Settlement receipt, FlowSettings settings, SettlementListener listener);

  /** Delivers a certificate, which verifies, to all authorities. */
  void deliver(
      Certificate certificate, Evidence evidence, FlowSettings settings, PaymentListener listener);

  /** Asks a quorum how a withdrawal ended. */
  default void findReceipt(
      PublicKey account,
      long sequenceNumber,
      FlowSettings settings,
      ReceiptListener<ReceiptLookup> listener) {
    listener.onFailed(new UnsupportedOperationException("findReceipt is not implemented"));
    listener.onEnded();
  }

  /** Delivers a receipt, which verifies, and asks whether a quorum has accepted that very one. */
  default void confirm(
      Settlement receipt, FlowSettings settings, ReceiptListener<ReceiptConfirmation> listener) {
    listener.onFailed(new UnsupportedOperationException("confirm is not implemented"));
    listener.onEnded();
  }

  /** Asks what the committee knows of an account. */
  void query(PublicKey account, FlowSettings settings, QueryListener listener);

  /**
   * Asks one authority, or whichever answers first, for a part of an account's history.
   *
   * @param question of an authority that there is
   */
  void history(HistoryQuestion question, FlowSettings settings, HistoryListener listener);

  /**
   * Says when to look for payments to an account, until the listener has enough of it. The deadline
   * of the settings is none for this.
   */
  void watch(PublicKey account, FlowSettings settings, ArrivalListener listener);
}

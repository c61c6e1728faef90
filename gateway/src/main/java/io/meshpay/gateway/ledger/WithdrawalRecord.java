package io.meshpay.gateway.ledger;

import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.text.SavedText;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A withdrawal that a gateway has settled or voided.
 *
 * @param account the payer's address
 * @param number the sequence number of the payer's order
 * @param token the token's symbol
 * @param amount in the token's smallest unit
 * @param recipient who is paid outside the mesh: the payout details if the gateway has them, and
 *     otherwise the text in the order
 * @param isVoided whether it was voided, which returns the money to the payer
 * @param gateway the address of the gateway that settled or voided it
 * @param certificate the payer's certificate, in the text form of a receipt
 * @param receipt the gateway's receipt, in base64url
 */
public record WithdrawalRecord(
    String account,
    long number,
    String token,
    long amount,
    String recipient,
    boolean isVoided,
    String gateway,
    String certificate,
    String receipt) {
  /** The recipient for display, in which no character hides or reorders others. */
  public String visibleRecipient() {
    return SavedText.visible(recipient);
  }

  /** Returns whether a visitor collects it at a cash desk (docs/reference/site-api.md). */
  public boolean isForDesk() {
    return recipient.startsWith("cash:");
  }

  /** Returns whether it confirms the correction of a top-up, and so stands for no cash. */
  public boolean isCorrection() {
    return recipient.startsWith("cash:000000000000");
  }

  /** Returns the credit that would put it back on its account. */
  public Credit reversal() {
    return Credit.reversal(account, number, token, amount);
  }

  /** Returns a copy with another recipient. */
  public WithdrawalRecord withRecipient(String other) {
    return new WithdrawalRecord(
        account, number, token, amount, other, isVoided, gateway, certificate, receipt);
  }

  /** Returns whether it is settled, but the ledger has only the hash of its payout details. */
  public boolean lacksDetails() {
    return !isVoided && PayoutDetails.isCommitment(recipient);
  }

  /** Returns the recipient in the signed order, which a ledger rebuilt from the mesh has too. */
  public String signedRecipient() {
    WithdrawalOrder order = order();
    return order == null ? recipient : SavedText.printable(order.externalRecipient());
  }

  /** Returns the signed order, or null if the certificate cannot be read. */
  public @Nullable WithdrawalOrder order() {
    try {
      return Receipt.parse(certificate.getBytes(StandardCharsets.UTF_8)).certificate().order()
              instanceof WithdrawalOrder order
          ? order
          : null;
    } catch (MalformedMessageException e) {
      return null;
    }
  }
}

package io.meshpay.gateway.ledger;

import io.meshpay.protocol.text.SavedText;

/**
 * A withdrawal that a gateway has settled or voided.
 *
 * @param account the payer's address
 * @param number the sequence number of the payer's order
 * @param token the token's symbol
 * @param amount in the token's smallest unit
 * @param recipient who is paid outside the mesh
 * @param isVoided whether it was voided, which returns the money to the payer
 * @param gateway the address of the gateway that settled or voided it
 * @param certificate the payer's certificate, in the text form of a receipt
 * @param receipt the gateway's receipt, in base64url
 */
public record Withdrawal(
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
}

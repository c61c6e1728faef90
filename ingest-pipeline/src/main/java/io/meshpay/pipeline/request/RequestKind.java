package io.meshpay.pipeline.request;

import io.meshpay.protocol.sbe.AccountInfoRequestDecoder;
import io.meshpay.protocol.sbe.ConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.ConflictRequestDecoder;
import io.meshpay.protocol.sbe.RecertifyRequestDecoder;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.ThawReceiptRequestDecoder;
import io.meshpay.protocol.sbe.ThawRequestDecoder;
import io.meshpay.protocol.sbe.TransferRequestDecoder;
import io.meshpay.protocol.sbe.WithdrawalRequestDecoder;

/**
 * The kinds of request that the pipeline serves. {@link FrameRoutingTable} determines the kind
 * once. Every stage then switches over it without a default, so the compiler finds all places that
 * a new kind affects.
 */
public enum RequestKind implements FrameDestination {
  /** Requests a vote for a transfer order. */
  TRANSFER(TransferRequestDecoder.TEMPLATE_ID),

  /** Requests the execution of a certified transfer. */
  CONFIRMATION(ConfirmationRequestDecoder.TEMPLATE_ID),

  /** Requests a vote for a withdrawal order. */
  WITHDRAWAL(WithdrawalRequestDecoder.TEMPLATE_ID),

  /** Requests the execution of a certified withdrawal. */
  WITHDRAWAL_CONFIRMATION(ConfirmationRequestDecoder.TEMPLATE_ID),

  /** Completes a withdrawal with a gateway's receipt. */
  SETTLEMENT(SettlementDecoder.TEMPLATE_ID),

  /** Reads an account from the ledger. */
  ACCOUNT_INFO(AccountInfoRequestDecoder.TEMPLATE_ID),
  /** Requests a vote for a transfer that has a certificate of an earlier epoch. */
  RECERTIFY(RecertifyRequestDecoder.TEMPLATE_ID),
  /** Requests a vote for a withdrawal that has a certificate of an earlier epoch. */
  WITHDRAWAL_RECERTIFY(RecertifyRequestDecoder.TEMPLATE_ID),
  /** Requests a vote for a thaw. */
  THAW(ThawRequestDecoder.TEMPLATE_ID),
  /** Requests the execution of a certified thaw. */
  THAW_CONFIRMATION(ConfirmationRequestDecoder.TEMPLATE_ID),
  /** Requests a vote for a transfer that a final thaw has paid. */
  THAW_RECEIPT(ThawReceiptRequestDecoder.TEMPLATE_ID),
  /** Reads the orders that block an account. The response is not signed. */
  CONFLICT(ConflictRequestDecoder.TEMPLATE_ID);

  private final int templateId;

  RequestKind(int templateId) {
    this.templateId = templateId;
  }

  /** Returns whether the request delivers a certificate or a receipt for execution. */
  public boolean isExecution() {
    return templateId == ConfirmationRequestDecoder.TEMPLATE_ID || this == SETTLEMENT;
  }

  /** Returns the message's SBE template ID, which an error response echoes. */
  public int templateId() {
    return templateId;
  }
}

package io.meshpay.protocol.message;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.sbe.RecertifyRequestDecoder;

/**
 * RECERTIFY_REQUEST: requests a vote in the current epoch for the order of a certificate from an
 * earlier epoch. The response is a {@link WithdrawalResponse} for a withdrawal, and otherwise a
 * {@link TransferResponse}. If several orders are carried under one sequence number, only this
 * request can obtain a vote.
 *
 * <p>Layout: header 8, requestId i64, u16-length-prefixed certificate.
 */
public record RecertifyRequest(long requestId, Certificate certificate) implements Message.Request {

  @Override
  public int templateId() {
    return RecertifyRequestDecoder.TEMPLATE_ID;
  }
}
